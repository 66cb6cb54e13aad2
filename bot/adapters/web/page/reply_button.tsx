// A button of a reply, and what it can do where the reply is shown.

import type { Button, FormValues } from "./protocol";
import type { Upload } from "./uploads";

/** What a block can do in the place where it is shown. */
export type Controls = {
  /** The id of the message. */
  id: number;
  /** False once the reply has lost that button. */
  offers: (button: Button) => boolean;
  press: (data: string) => void;
  /** The data of the press that is under way. */
  pressed: string | undefined;
  /** A command that fields have written; see `commandLine`. */
  send: (line: string, files?: Upload[], values?: FormValues) => void;
  /** Handles a command within a text. */
  onCommand: ((command: string) => void) | undefined;
  /** Whether what the panel has is shown too. */
  isWhole: boolean;
  openPanel?: () => void;
  /** Given only if a task shows the message. */
  closeTask?: () => void;
};

export function ReplyButton({
  button: { label, data, weight },
  controls,
  class: name,
  text,
}: {
  button: Button;
  controls: Controls;
  class?: string;
  text?: string;
}) {
  return (
    <button
      type="button"
      class={`${name ?? `button ${weight ?? ""}`} ${controls.pressed === data ? "pressed" : ""}`}
      aria-disabled={controls.pressed !== undefined}
      aria-label={text && label.includes(text) ? label : undefined}
      data-press={data}
      onClick={() => controls.press(data)}
    >
      {text || label}
    </button>
  );
}

/**
 * The buttons that the blocks show themselves.
 * @param value blocks, or any part of one
 */
export function buttonsIn(value: unknown): Button[] {
  if (typeof value !== "object" || value === null) return [];
  if ("label" in value && "data" in value) return [value as Button];
  return Object.values(value).flatMap(buttonsIn);
}
