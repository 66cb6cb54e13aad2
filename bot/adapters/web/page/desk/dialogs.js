// What interrupts the grader: a question of the bot, or another piece than the one that they were reading.

import { dismiss } from "../actions.js";
import { IconButton } from "../icons.js";
import { Spans } from "../spans.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef } from "../ui.js";
import { missedDigits } from "./actions.js";
import { failedSave, isLeaving, sitting, take } from "./steps.js";

/** @import { Actions } from "../action_types.js" */

/**
 * No button gets the focus, since the Enter that was meant to save may still come.
 * @param {{title: string, onClose: () => void, children: unknown}} props
 */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.focus();
  }, []);
  return html`
    <dialog class="card desk-dialog" ref=${dialog} tabindex="-1" aria-label=${title} aria-describedby="desk-dialog-text" onClose=${onClose}>
      <h2>${title}</h2>
      <div id="desk-dialog-text">${children}</div>
      <${IconButton} name="close" label=${_("Back to the desk")} onClick=${onClose} />
    </dialog>`;
}

/** It takes the keys that were meant for the next piece. */
export function Interruption() {
  const failed = failedSave();
  /** @type {typeof sitting.state.interruption | undefined} */
  const cause = sitting.state.interruption ?? (failed?.failure && { step: failed, outcome: failed.failure });
  if (!cause || isLeaving()) return null;
  const { name, data, note, label } = cause.step;
  const { refusal, question, result } = cause.outcome;

  /** @param {() => void} [next] */
  function close(next) {
    if (failed) dismiss(failed);
    missedDigits.clear();
    sitting.set({ interruption: null });
    next?.();
  }

  /** @type {(label: string, next?: () => void, look?: string) => unknown} */
  const button = (label, next, look = "") =>
    html`<button type="button" class="button ${look}" onClick=${() => close(next)}>${label}</button>`;
  const again = { ...note, leaves: true };
  const confirm = () =>
    take(/** @type {keyof Actions} */ (name), data, again, { label, effects: question?.effects });
  const title = failed ? _("Not saved: {work}", { work: failed.label ?? "" }) : _("Please check");
  return html`
    <${Dialog} key=${cause.step.id} title=${title} onClose=${() => close()}>
      <p class="typed">${question ? note.asks : refusal}</p>
      ${question && html`<${Spans} spans=${question.spans} />`}
      <div class="buttons">
        ${result?.choices.map(({ label, request }) => button(label, () => take("write_comment", request, again)))}
        ${question && [button(_("Confirm"), confirm, name === "delete_comment" ? "dangerous" : "primary"), button(_("Cancel"))]}
        ${!question && !result?.question && button(_("Continue"), undefined, "primary")}
      </div>
    <//>`;
}
