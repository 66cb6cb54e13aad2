// Opens the desk.

import { chat } from "../chat.js";
import { CHAT, DESK, go, navigation, redirect } from "../navigation.js";
import { outbox } from "../outbox.js";
import { Store } from "../store.js";

/** @import { Desk } from "./block.js" */

/**
 * What this tab needs to show the same desk after a reload. It has only ids, and names of parts.
 * @typedef {object} Bookmark
 * @property {string} owner
 * @property {number} message whose block has opened the desk
 * @property {string} call reads what the desk shows. It is empty after Stop and at the end of the pile
 * @property {string} pile the call that continues with the next piece
 * @property {Record<string, string[]>} digits by assignment and part, the ids of the numbered comments
 */

const KEY = `homeroom-desk:${location.pathname}`;

/** `visit` is a new object each time the desk opens. It has a `block` if that has just arrived. */
export const entrance = new Store({
  bookmark: storedBookmark(),
  visit: /** @type {{block?: Desk}} */ ({}),
});

/** @returns {Bookmark} */
function storedBookmark() {
  const none = { owner: "", message: 0, call: "", pile: "", digits: {} };
  try {
    return { ...none, ...JSON.parse(sessionStorage.getItem(KEY) ?? "{}") };
  } catch {
    return none;
  }
}

/** @param {Partial<Bookmark>} changes */
export function setBookmark(changes) {
  entrance.set({ bookmark: { ...entrance.state.bookmark, ...changes } });
  try {
    sessionStorage.setItem(KEY, JSON.stringify(entrance.state.bookmark));
  } catch {
    // A reload shows the chat.
  }
}

/**
 * @param {number} message
 * @param {Desk} block
 * @param {boolean} [isFresh] otherwise its piece may have been graded long ago
 */
export function openDesk(message, block, isFresh = false) {
  const call = isFresh || block.work?.isGraded ? (block.work?.call ?? "") : block.call;
  setBookmark({ owner: chat.state.owner, message, call, pile: block.call });
  entrance.set({ visit: isFresh ? { block } : {} });
  go(DESK);
}

export function showsDesk() {
  const { user, owner } = chat.state;
  return Boolean(user) && navigation.state.address === DESK && entrance.state.bookmark.owner === owner;
}

/** Opens the desk for a reply that this tab has asked for, and after Back, Forward and a reload. */
export function followDesk() {
  let hasAsked = false;
  // All tabs have the same chat, and a reply is for the one that has acted last.
  const tabs = new BroadcastChannel(KEY);
  tabs.onmessage = () => {
    hasAsked = false;
  };
  outbox.subscribe((before) => {
    if (outbox.state.actions === before.actions) return;
    hasAsked = true;
    tabs.postMessage(null);
  });
  chat.subscribe((before) => {
    if (chat.state.news === before.news || !hasAsked) return;
    for (const { id, blocks } of chat.state.news) {
      const block = /** @type {Desk | undefined} */ (blocks?.find(({ kind }) => kind === "Desk"));
      if (!block) continue;
      hasAsked = outbox.state.items.length > 1;
      if (showsDesk() || (block.work && !document.hidden)) openDesk(id, block, true);
    }
  });
  navigation.subscribe((before) => {
    const { address, arrival } = navigation.state;
    if (address !== DESK || arrival === before.arrival || !chat.state.user) return;
    // A link must not claim a piece.
    if (showsDesk() && entrance.state.bookmark.call) entrance.set({ visit: {} });
    else redirect(CHAT);
  });
}
