// The controls that weeks and their items share.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { icon } from "../icons";
import { _ } from "../texts";

type Position = { at: number; count: number; onMove: (to: number) => void };

const STEPS: Record<string, number> = { ArrowUp: -1, ArrowDown: 1 };

/** Moves its row by dragging, or with the arrow keys. */
export function Handle({
  title,
  place: { at, count, onMove },
  onDrag,
}: {
  title: string;
  place: Position;
  onDrag: (event: PointerEvent) => void;
}) {
  function onKeyDown(event: KeyboardEvent) {
    if (!STEPS[event.key]) return;
    event.preventDefault();
    const to = at + STEPS[event.key];
    if (to >= 0 && to < count) onMove(to);
  }
  return (
    <button
      type="button"
      class="handle"
      aria-label={_("Move “{title}”", { title })}
      title={_("Drag, or use the arrow keys")}
      onPointerDown={onDrag}
      onKeyDown={onKeyDown}
    >
      {icon("grip")}
    </button>
  );
}

export const menuItem = (label: string, onClick: () => unknown, name?: string) => (
  <button key={label} type="button" class={name} onClick={onClick}>
    {label}
  </button>
);

/** For those who can neither drag nor use keys. */
export function moveItems({ at, count, onMove }: Position) {
  return [
    ...(at > 0 && count > 1 ? [menuItem(_("Move up"), () => onMove(at - 1))] : []),
    ...(at < count - 1 ? [menuItem(_("Move down"), () => onMove(at + 1))] : []),
  ];
}

/** Edits a title in its row. `onSave` resolves to the refusal, if there is one. */
export function TitleForm({
  title,
  onSave,
  onClose,
  field,
}: {
  title: string;
  onSave: (title: string) => Promise<string | undefined>;
  onClose: () => void;
  field?: ComponentChildren;
}) {
  const [typed, setTyped] = useState(title);
  const [problem, setProblem] = useState("");
  const [isSaving, setSaving] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const opener = useRef(document.activeElement);
  useLayoutEffect(() => {
    input.current?.focus();
    input.current?.select();
  }, []);
  function close() {
    const hasFocus = input.current?.form?.contains(document.activeElement);
    if (hasFocus && opener.current instanceof HTMLElement) opener.current.focus();
    onClose();
  }
  async function save(event: Event) {
    event.preventDefault();
    if (isSaving) return;
    setSaving(true);
    const refusal = typed.trim() ? await onSave(typed.trim()) : _("This is required.");
    setSaving(false);
    if (refusal) setProblem(refusal);
    else close();
  }
  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Escape") return;
    event.stopPropagation();
    close();
  }
  return (
    <form class="title-form" onSubmit={save} onKeyDown={onKeyDown}>
      <label>
        <span>{_("Title")}</span>
        <input
          ref={input}
          type="text"
          value={typed}
          aria-invalid={Boolean(problem)}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {field}
      <div class="buttons">
        <button class="button primary" aria-disabled={isSaving}>
          {isSaving ? _("Saving…") : _("Save")}
        </button>
        <button type="button" class="button" onClick={close}>
          {_("Cancel")}
        </button>
      </div>
    </form>
  );
}
