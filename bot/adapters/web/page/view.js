// What this tab showed and had sent when the user began a message. The bot decides by it what that answers.

import { chat } from "./chat.js";

const REQUESTS_MAX = 16;

/**
 * @typedef {object} View
 * @property {number} began the chat's `moment` at the first character or file
 * @property {string[]} before the ids of this tab's latest messages and presses until then
 * @property {number} [sent] the `moment` when the user sent it
 * @property {string[]} [meanwhile] the ids of those in between
 */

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
export function endView(view) {
  return { ...view, sent: chat.state.moment, meanwhile: requests.filter((id) => !view.before.includes(id)) };
}
