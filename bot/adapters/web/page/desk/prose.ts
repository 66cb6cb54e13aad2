// Text that is typed outside a field. It becomes a comment, so the Enter at its end never saves a grade.

import { beginComment, editing, isReady, keyOf, missedDigits, toggle } from "./actions";
import { expectedWork } from "./steps";
import { keepTyped, typedAt } from "./typed";

export type Beginning = { character: string; time: number; commentKey?: string }[];

const PAUSE_MS = 1000;

/**
 * The digits and spaces since the last click or other key, with the comments that they have switched.
 * Only the next character tells whether they begin a sentence.
 */
export let beginning: Beginning = [];

/** The text that was typed before the work was visible. */
let waiting = "";
let waitingSince = 0;

/** On a clock that a reload does not reset. */
const timeOf = ({ timeStamp }: Event): number => performance.timeOrigin + timeStamp;

export const isTextWaiting = () => waiting !== "";

export function extendBeginning(event: KeyboardEvent, commentId?: string) {
  beginning.push({ character: event.key, time: timeOf(event), commentKey: commentId && keyOf(commentId) });
}

export function restoreBeginning(beforeReload: Beginning) {
  beginning = [...beforeReload, ...beginning];
}

export function forgetBeginning() {
  if (!isTextWaiting()) beginning = [];
}

export function forgetText() {
  beginning = [];
  waiting = "";
}

/** Returns the last keys of the beginning, which the text continues. The digits before them were decisions. */
function continuedKeys() {
  if (/^[-−–+]/.test(waiting) && beginning.some(({ commentKey }) => commentKey)) return [];
  const times = [...beginning.map(({ time }) => time), waitingSince];
  const pausesAfter = (at: number) => Math.abs(times[at + 1] - times[at]) > PAUSE_MS;
  const isSpace = (at: number) => beginning[at]?.character === " ";
  let start = beginning.length;
  if (isSpace(start - 1)) {
    // A writer may think before a space or after it. Several spaces, or one between pauses, have scrolled.
    if (start < 2 || isSpace(start - 2) || (pausesAfter(start - 2) && pausesAfter(start - 1))) return [];
    start -= 2;
  }
  while (start > 0 && !pausesAfter(start - 1)) start -= 1;
  return beginning.slice(start);
}

export function writeText(text: string, event: Event) {
  if (!isTextWaiting()) waitingSince = timeOf(event);
  waiting += text;
  moveToEditor();
}

/** Adds the text to a new comment, and undoes what its first digits have done. */
function moveToEditor() {
  if (!isReady()) return;
  const firstKeys = continuedKeys();
  const words = firstKeys.map(({ character }) => character).join("") + waiting;
  for (const { character, commentKey } of firstKeys) {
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
  if (isTextWaiting()) moveToEditor();
}
