// What this tab showed and had sent when the user began a message. The bot decides by it what that answers.

import { chat } from "./chat.js";
import { Store } from "./store.js";

const REQUESTS_MAX = 16;
const LEFT_KEY = `homeroom-left:${location.pathname}`;

/**
 * @typedef {object} View
 * @property {number} began the chat's `moment` at the first character or file
 * @property {string[]} before the ids of this tab's latest messages and presses until then
 * @property {number} [sent] the `moment` when the user sent it
 * @property {string[]} [meanwhile] the ids of those in between
 * @property {import("./protocol.js").Recipient | null} [to] whom the box named at the beginning
 * @property {string} [left] the `showing` of the recipient that the user had left when they sent it
 */

/** The recipient that the user has left in this tab. It returns when the bot asks again. */
export const left = new Store({ showing: "", offersReturn: true });

try {
  left.set(JSON.parse(sessionStorage.getItem(LEFT_KEY) ?? "{}"));
} catch {
  // Without the browser's storage, the box names the recipient again after a reload.
}
left.subscribe(() => {
  try {
    if (left.state.showing) sessionStorage.setItem(LEFT_KEY, JSON.stringify(left.state));
    else sessionStorage.removeItem(LEFT_KEY);
  } catch {
    // As above.
  }
});
chat.subscribe((before) => before.user && !chat.state.user && left.set({ showing: "" }));

export function hasLeftRecipient() {
  return chat.state.recipient?.showing === left.state.showing;
}

/** Who gets a text from this tab; null for the bot and the tutor. */
export function currentRecipient() {
  const { recipient, user } = chat.state;
  return user && recipient && !hasLeftRecipient() ? recipient : null;
}

/** @type {string[]} */
let requests = [];

/** @param {string} id */
export function noteRequest(id) {
  requests = [...requests, id].slice(-REQUESTS_MAX);
}

/** @returns {View} */
export function beginView() {
  return { began: chat.state.moment, before: requests };
}

/**
 * @param {View} view
 * @returns {View}
 */
export function endView({ began, before }) {
  const meanwhile = requests.filter((id) => !before.includes(id));
  return { began, before, sent: chat.state.moment, meanwhile, left: left.state.showing };
}
