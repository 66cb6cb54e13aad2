// The numbers of the comments. Within a tab, a number never passes to another comment.

import { entrance, setBookmark } from "./entrance.js";

/** @import { Desk, DeskComment } from "../action_types.js" */
/** @typedef {DeskComment & {label: string, hasKey: boolean}} Numbered */

const DIGITS = "1234567890";

/** @param {Desk} desk */
const pileOf = ({ assignment, part }) => `${assignment}/${part}`;

/**
 * Numbers the new comments. If the digits do not suffice, the most used comments get them.
 * @param {Desk} desk
 */
export function giveDigits(desk) {
  const { digits } = entrance.state.bookmark;
  const known = digits[pileOf(desk)] ?? [];
  const added = (desk.work?.comments ?? []).filter(({ id, onlyHere }) => !onlyHere && !known.includes(id));
  if (known.length + added.length > DIGITS.length) added.sort((a, b) => b.uses - a.uses);
  setBookmark({ digits: { ...digits, [pileOf(desk)]: [...known, ...added.map(({ id }) => id)] } });
}

/**
 * The comments in the order of their numbers. Those that are only for this work follow, with letters.
 * @param {Desk} desk
 * @param {DeskComment[]} comments
 * @returns {Numbered[]}
 */
export function numbered(desk, comments) {
  const ids = entrance.state.bookmark.digits[pileOf(desk)] ?? [];
  const shared = ids.flatMap((id, at) =>
    comments
      .filter((each) => each.id === id && !each.onlyHere)
      .map((each) => ({ ...each, label: DIGITS[at] ?? `${at + 1}`, hasKey: at < DIGITS.length })),
  );
  const others = comments
    .filter(({ id, onlyHere }) => onlyHere || !ids.includes(id))
    .map((each, at) => ({ ...each, label: each.id ? (at + 10).toString(36) : "…", hasKey: false }));
  return [...shared, ...others];
}
