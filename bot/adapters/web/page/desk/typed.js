// What a grader has typed or chosen at the desk, until the nodes have it. `unsent` keeps it over a reload.

import { Store } from "../store.js";

/**
 * The content of a field or of the editor of a comment, or a choice.
 * @typedef {object} Typed
 * @property {string} key
 * @property {string} words
 * @property {string[]} [replaces] the stored texts that the grader has had in this field
 * @property {string} [points]
 * @property {string} [criterion]
 * @property {boolean} [onlyHere]
 * @property {import("../viewer/view.js").Place | null} [place]
 * @property {Choice} [choice]
 */

/** @typedef {import("../action_types.js").GiveComment & {takesBack?: boolean}} Choice */

const ENTRIES_MAX = 200;

export const typed = new Store({ entries: /** @type {Typed[]} */ ([]) });

/** @param {string} key */
export function typedAt(key) {
  return typed.state.entries.find((each) => each.key === key);
}

/** @param {Typed[]} added */
export function keepTyped(...added) {
  const others = typed.state.entries.filter(({ key }) => !added.some((each) => each.key === key));
  typed.set({ entries: [...others, ...added].slice(-ENTRIES_MAX) });
}

/**
 * After a reload, a step has a copy of its entry.
 * @param {Typed} entry
 * @param {Typed | undefined} other
 */
export function isSameEntry(entry, other) {
  return entry.key === other?.key && JSON.stringify(entry) === JSON.stringify(other);
}

/**
 * What was typed later under the same key stays.
 * @param {Typed | undefined} entry
 */
export function dropTyped(entry) {
  if (entry) typed.set({ entries: typed.state.entries.filter((each) => !isSameEntry(each, entry)) });
}
