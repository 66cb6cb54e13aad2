// What the user has entered into forms and not sent yet. `unsent` keeps it over a reload.

import { chat } from "./chat.js";
import { Store } from "./store.js";

/**
 * @typedef {object} Filled
 * @property {string} tag of the form's dialog. The next question of that dialog continues with these values
 * @property {boolean} isOpen the user has opened a form that is folded
 * @property {Record<string, {before: string, value: string}>} edits by argument
 * @property {import("./uploads.js").Upload[]} files added ones
 * @property {string[]} removed the ids of the dialog's files that are no longer wanted
 */

const FORMS_MAX = 8;

export const filled = new Store({ forms: /** @type {Filled[]} */ ([]) });

/** @param {Filled[]} added */
export function keepFilled(added) {
  const others = filled.state.forms.filter(({ tag }) => !added.some((each) => each.tag === tag));
  filled.set({ forms: [...others, ...added].slice(-FORMS_MAX) });
}

/** @param {(form: Filled) => boolean} isObsolete */
export function discardFilled(isObsolete) {
  const { forms } = filled.state;
  if (forms.some(isObsolete)) filled.set({ forms: forms.filter((form) => !isObsolete(form)) });
}

// A form that was sent or saved leaves the chat. So does one whose session has ended, but `unsent` keeps that.
chat.subscribe((before) => {
  const { messages, owner, user } = chat.state;
  const isSameUser = owner === before.owner && user === before.user;
  if (messages === before.messages || !isSameUser || filled.state.forms.length === 0) return;
  /** @param {typeof messages} shown */
  const tagsIn = (shown) => shown.flatMap(({ blocks }) => blocks ?? []).map(({ tag }) => tag);
  const [earlier, now] = [tagsIn(before.messages), tagsIn(messages)];
  discardFilled(({ tag }) => earlier.includes(tag) && !now.includes(tag));
});
