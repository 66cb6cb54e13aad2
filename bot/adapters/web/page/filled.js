// What the user has entered into forms and not sent yet. `unsent` keeps it over a reload.

import { Store } from "./store.js";

/** @import { FormBlock, GridRow } from "./protocol.js" */

/**
 * @typedef {object} Filled
 * @property {string} tag of the form's dialog. The next question of that dialog continues with these values
 * @property {boolean} isOpen the user has opened a form that is folded
 * @property {boolean} [isSent] since its last edit
 * @property {Record<string, {label: string, before: string, value: string, rows?: GridRow[]}>} edits by argument. With `rows`, `value` is their text
 * @property {import("./uploads.js").Upload[]} files added ones
 * @property {string[]} removed the ids of the dialog's files that are no longer wanted
 */

const FORMS_MAX = 8;

export const filled = new Store({ forms: /** @type {Filled[]} */ ([]) });

/**
 * The choices in the tree of /sync. They outlast their message, because the bot may show the same card again.
 * @typedef {object} Ticked
 * @property {string} tree what they are about
 * @property {[string, boolean][]} folders
 * @property {[string, [number, boolean]][]} files
 * @property {string} start
 */

export const ticked = new Store({ folder: /** @type {Ticked | null} */ (null) });

/**
 * The grid for rating a team.
 * @typedef {object} Rated
 * @property {string} assignment
 * @property {Record<string, string>} values by the names of the fields
 */

export const rated = new Store({ ratings: /** @type {Rated | null} */ (null) });

/** @param {Filled[]} added */
export function keepFilled(added) {
  const others = filled.state.forms.filter(({ tag }) => !added.some((each) => each.tag === tag));
  filled.set({ forms: [...others, ...added].slice(-FORMS_MAX) });
}

/** @param {Filled} form */
export function hasInput({ edits, files }) {
  return files.length > 0 || Object.values(edits).some(({ before, value }) => value !== before);
}

/** @param {(form: Filled) => boolean} isObsolete */
export function discardFilled(isObsolete) {
  const { forms } = filled.state;
  if (forms.some(isObsolete)) filled.set({ forms: forms.filter((form) => !isObsolete(form)) });
}

/** @param {import("./protocol.js").Message[]} messages */
export function formsIn(messages) {
  const forms = messages.flatMap(({ blocks }) => blocks ?? []).filter(({ kind }) => kind === "Form");
  return /** @type {FormBlock[]} */ (/** @type {unknown} */ (forms));
}

/**
 * The edits as a message, for when their form is gone.
 * @param {Filled} form
 * @param {FormBlock} [block] as it was last shown. A typed answer in it is newer than the edit
 */
export function asMessage({ edits, files }, block) {
  const lines = Object.entries(edits).flatMap(([name, { label, before, value }]) => {
    const isAnswered = block?.fields.some((field) => field.name === name && field.value !== before);
    return isAnswered || value === before || !value.trim() ? [] : [`${label}: ${value}`];
  });
  return { text: lines.join("\n"), files, replyTo: null };
}
