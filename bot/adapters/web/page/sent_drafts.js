// Keeps the work that the bot has collected for a hand-in, and gives it to the next process of the server.
// The process that received it can die before the cluster has a copy. All tabs share it in localStorage.

import { RequestError, request } from "./api.js";
import { chat } from "./chat.js";
import { Upload } from "./uploads.js";

/**
 * @import { DraftsCopy } from "./protocol.js"
 * @import { SavedUpload } from "./uploads.js"
 * @typedef {Omit<DraftsCopy, "files"> & {owner: string, files: SavedUpload[]}} Kept
 */

const KEY = `homeroom-drafts:${location.pathname}`;

/** @type {Promise<void> | null} */
let handingOver = null;

/** @returns {Kept | null} */
export function sentDrafts() {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? "null");
  } catch {
    return null;
  }
}

export function deleteSentDrafts() {
  if (sentDrafts()) localStorage.removeItem(KEY);
}

/**
 * @param {DraftsCopy | null | undefined} drafts undefined from a server of an earlier release
 * @param {string} owner
 * @param {Upload[]} sent the files of the message that was just handled
 */
export function keepSentDrafts(drafts, owner, sent) {
  if (drafts === undefined || owner !== chat.state.owner || !chat.state.user) return;
  if (!drafts) return deleteSentDrafts();
  const known = [...(sentDrafts()?.files ?? []), ...sent.map((file) => file.toJSON())];
  const files = known.filter(({ id }) => drafts.files.includes(id));
  try {
    localStorage.setItem(KEY, JSON.stringify({ ...drafts, owner, files }));
  } catch {
    deleteSentDrafts(); // the browser's storage is turned off or full
  }
}

/** Throws a RequestError if it has to be repeated. */
export function handOver() {
  handingOver ??= send().finally(() => {
    handingOver = null;
  });
  return handingOver;
}

async function send() {
  const kept = sentDrafts();
  if (!kept) return;
  try {
    const { missing, drafts } = await request("api/drafts", { body: { copy: kept.copy } });
    // The bot asks for a file that fails here.
    for (const file of kept.files.filter(({ id }) => missing.includes(id))) await new Upload(file).restore();
    if (sentDrafts()?.copy === kept.copy) keepSentDrafts(drafts, kept.owner, []);
  } catch (error) {
    if (!(error instanceof RequestError) || error.isOutage || error.retryAfter) throw error;
    deleteSentDrafts(); // a copy that is refused must not block the chat
  }
}

/** Does not wait for the next message, so that the card is complete when the user reads it. */
export function handOverAfterMoves() {
  chat.subscribe((before) => {
    const { process } = chat.state;
    if (process !== before.process && process !== sentDrafts()?.process) handOver().catch(() => {});
  });
}
