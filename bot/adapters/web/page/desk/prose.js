// Text that is typed outside a field. It becomes a comment, so the Enter at its end never saves a grade.

import { beginComment, editing, isReady, keyOf, missedDigits, toggle } from "./actions.js";
import { expectedWork } from "./steps.js";
import { keepTyped, typedAt } from "./typed.js";

/** @typedef {{character: string, commentKey?: string}[]} Beginning */

/**
 * The digits and spaces since the last click or other key, with the comments that they have switched.
 * Only the next character tells whether they begin a sentence.
 * @type {Beginning}
 */
export let beginning = [];

/** The text that was typed before the work was visible. */
let waiting = "";

export const isTextWaiting = () => waiting !== "";

/**
 * @param {string} character
 * @param {string} [commentId]
 */
export function extendBeginning(character, commentId) {
  beginning.push({ character, commentKey: commentId && keyOf(commentId) });
}

/** @param {Beginning} beforeReload */
export function restoreBeginning(beforeReload) {
  beginning = [...beforeReload, ...beginning];
}

export function forgetBeginning() {
  if (!isTextWaiting()) beginning = [];
}

export function forgetText() {
  beginning = [];
  waiting = "";
}

/**
 * Adds the text to a new comment, and undoes what its first digits have done.
 * @param {string} text
 */
export function writeText(text) {
  waiting += text;
  if (!isReady()) return;
  const words = beginning.map(({ character }) => character).join("") + waiting;
  for (const { character, commentKey } of beginning) {
    const switched = expectedWork()?.comments.find(({ id }) => keyOf(id) === commentKey);
    if (switched) toggle(switched);
    missedDigits.delete(character);
  }
  forgetText();
  beginComment(null);
  const entry = typedAt(editing.state.key);
  if (entry) keepTyped({ ...entry, words: entry.words + words });
}

export function showWaitingText() {
  if (isTextWaiting()) writeText("");
}
