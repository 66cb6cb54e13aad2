// The desk's keys, and the table that explains them.

import { _ } from "../texts.js";
import { html } from "../ui.js";
import {
  beginComment,
  chooseInEditor,
  closeEditor,
  editing,
  giveBack,
  goBack,
  isReady,
  missedDigits,
  save,
  takeOver,
  toggle,
} from "./actions.js";
import { commentNumbered, numbered, toNextQuestion } from "./digits.js";
import { expectedWork, followsPile, shownDesk } from "./steps.js";

/**
 * @typedef {object} Surroundings
 * @property {import("../viewer/view.js").WorkControls | null} viewer
 * @property {() => void} focusWork
 * @property {(name: import("./actions.js").FieldName) => void} focusField
 * @property {() => void} explain
 */

const FIELDS = "textarea, select, input:not([type=checkbox])";
const TAKES_ENTER = "button, a, summary, video, audio, [role=button], .desk-editor *";

/**
 * A French keyboard has other characters in the row of the digits, unless Shift is held.
 * @param {KeyboardEvent} event
 */
function nameOf({ key = "", code, shiftKey }) {
  if (!shiftKey && /^Digit\d$/.test(code)) return code.slice(-1);
  return (/^[^\P{L}\p{Script=Latin}]$/u.test(key) ? code.replace("Key", "") : key).toLowerCase();
}

/**
 * @param {string} digit
 * @param {number} time
 */
function pressDigit(digit, time) {
  const [desk, work] = [shownDesk(), expectedWork()];
  if (!desk || !work) return;
  if (!isReady(time)) return void missedDigits.add(digit);
  missedDigits.delete(digit);
  const comment = commentNumbered(numbered(desk, work.comments), digit);
  if (!comment) return;
  (!editing.state.comment && document.activeElement?.closest(".desk-known") ? chooseInEditor : toggle)(
    comment,
  );
  document
    .querySelector(`[aria-keyshortcuts="${digit}"]`)
    ?.closest("li")
    ?.scrollIntoView({ block: "nearest" });
}

/**
 * @param {KeyboardEvent} event
 * @param {Surroundings} surroundings
 */
export function onKey(event, { viewer, focusWork, focusField, explain }) {
  const { target, repeat, timeStamp } = event;
  if (event.defaultPrevented || event.isComposing || document.querySelector("dialog[open]")) return;
  const is = (/** @type {string} */ selector) => target instanceof Element && target.matches(selector);
  const [name, withControl] = [nameOf(event), event.ctrlKey || event.metaKey];
  if (name === "escape") {
    if (editing.state.key) closeEditor();
    return focusWork();
  }
  if (is(".composer *")) return;
  if (name === "enter" && withControl) {
    event.preventDefault();
    return void (isReady(timeStamp) && save());
  }
  if (withControl || event.altKey || is(FIELDS) || (name === "enter" && is(TAKES_ENTER))) return;
  /** @type {Record<string, (() => void) | undefined>} */
  const forPiece = {
    // The key that saves a draft must not release a grade.
    enter: expectedWork()?.regrade ? () => focusField("answer") : save,
    s: followsPile() ? () => giveBack("skip") : undefined,
    t: takeOver,
    c: () => beginComment(null),
    m: () => viewer?.point(),
    a: () => focusField("adjustment"),
    p: () => focusField("total"),
    f: () => focusField("feedback"),
  };
  /** @type {Record<string, (() => void) | undefined>} */
  const atAnyTime = {
    "?": explain,
    b: goBack,
    s: () => giveBack("skip"),
    q: () => toNextQuestion(shownDesk()),
    j: () => viewer?.turnPage(1),
    k: () => viewer?.turnPage(-1),
    i: () => viewer?.zoom(1),
    o: () => viewer?.zoom(-1),
    "+": () => viewer?.zoom(1),
    "-": () => viewer?.zoom(-1),
    r: () => viewer?.rotate(),
  };
  const action = /^\d$/.test(name) ? () => pressDigit(name, timeStamp) : (forPiece[name] ?? atAnyTime[name]);
  if (!action) return;
  event.preventDefault();
  if (!repeat && (!forPiece[name] || isReady(timeStamp))) action();
}

/**
 * A held Enter would press whatever gets the focus next, such as Confirm.
 * @param {KeyboardEvent} event
 */
export function ignoreHeldEnter(event) {
  if (!event.repeat || event.key !== "Enter") return;
  event.preventDefault();
  event.stopPropagation();
}

export function KeyTable() {
  const rows = [
    ["1 … 9 0", _("Give a comment, or take it back")],
    ["Enter", _("Save, and go to the next submission")],
    ["B", _("Go back to the submission before")],
    ["S", _("Skip this submission")],
    ["Q", _("Give the digits to the next question, if several have the same")],
    ["T", _("Take over the grading of the earlier attempt")],
    ["C", _("Write a comment, or search for one")],
    ["M", _("Mark a place with the arrow keys and Enter. Shift makes a box")],
    ["A P F", _("Type an adjustment, the points, or feedback")],
    ["Esc", _("Leave a field. Its words are kept")],
    [_("Ctrl+Enter"), _("Save from a field, or answer a regrade request")],
    ["J K", _("Next page, previous page")],
    ["I O R", _("Zoom in, zoom out, rotate")],
  ];
  const keys = (/** @type {string} */ names) =>
    names.split(" ").map((name) => (name === "…" ? "… " : html`<kbd>${name}</kbd>${" "}`));
  return html`<dl class="desk-keys">${rows.map(([names, effect]) => html`<dt>${keys(names)}</dt><dd>${effect}</dd>`)}</dl>`;
}
