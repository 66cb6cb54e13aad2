// What interrupts the grader: a question of the bot, or another piece than the one that they were reading.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Actions } from "../action_types";
import { dismiss } from "../actions";
import { IconButton } from "../icons";
import { Spans } from "../spans";
import { _ } from "../texts";
import { missedDigits } from "./actions";
import { failedSave, isLeaving, sitting, take } from "./steps";

/** No button gets the focus, since the Enter that was meant to save may still come. */
export function Dialog({
  title,
  onClose,
  children,
}: {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.focus();
  }, []);
  return (
    <dialog
      class="card desk-dialog"
      ref={dialog}
      tabindex={-1}
      aria-label={title}
      aria-describedby="desk-dialog-text"
      onClose={onClose}
    >
      <h2>{title}</h2>
      <div id="desk-dialog-text">{children}</div>
      <IconButton name="close" label={_("Back to the desk")} onClick={onClose} />
    </dialog>
  );
}

/** It takes the keys that were meant for the next piece. */
export function Interruption() {
  const failed = failedSave();
  const cause: typeof sitting.state.interruption | undefined =
    sitting.state.interruption ?? (failed?.failure && { step: failed, outcome: failed.failure });
  if (!cause || isLeaving()) return null;
  const { name, data, note, label } = cause.step;
  const { refusal, question, result } = cause.outcome;

  function close(next?: () => void) {
    if (failed) dismiss(failed);
    missedDigits.clear();
    sitting.set({ interruption: null });
    next?.();
  }

  const button = (label: string, next?: () => void, look = "") => (
    <button type="button" class={`button ${look}`} onClick={() => close(next)}>
      {label}
    </button>
  );
  const again = { ...note, leaves: true };
  const confirm = () => take(name as keyof Actions, data, again, { label, effects: question?.effects });
  const title = failed ? _("Not saved: {work}", { work: failed.label ?? "" }) : _("Please check");
  return (
    <Dialog key={cause.step.id} title={title} onClose={() => close()}>
      <p class="typed">{question ? note.asks : refusal}</p>
      {question && <Spans spans={question.spans} />}
      <div class="buttons">
        {result?.choices.map(({ label, request }) =>
          button(label, () => take("write_comment", request, again)),
        )}
        {question && [
          button(_("Confirm"), confirm, name === "delete_comment" ? "dangerous" : "primary"),
          button(_("Cancel")),
        ]}
        {!question && !result?.question && button(_("Continue"), undefined, "primary")}
      </div>
    </Dialog>
  );
}
