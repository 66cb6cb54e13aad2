// Opens the desk.

import { actions } from "../actions.js";
import { chat } from "../chat.js";
import { reopeners } from "../failed_actions.js";
import { CHAT, DESK, go, navigation, redirect } from "../navigation.js";
import { outbox } from "../outbox.js";
import { Store } from "../store.js";
import { dropTyped } from "./typed.js";

/** @import { Desk, PieceKeyData, Pile } from "../action_types.js" */

/**
 * What this tab needs to show the same desk after a reload. It has only ids, and names of parts and graders.
 * @typedef {object} Bookmark
 * @property {string} owner
 * @property {number} message whose block has opened the desk
 * @property {boolean} isOpen false after Stop and at the end of the pile
 * @property {PieceKeyData | null} piece without it, the nodes choose one from the pile
 * @property {Pile} pile
 * @property {Check | null} check while the grader goes through graded work
 * @property {string} origin the address to return to after this one submission
 * @property {boolean} isFromChat the conversation has opened the desk, and not a place
 * @property {Typing | null} typing where the grader was before a reload
 *
 * @typedef {{piece: string, editor: string, field: string, beginning: import("./prose.js").Beginning}} Typing
 * @typedef {{part: string, grader: string, comment: string, at: string}} Check `at` is a submission
 */

const KEY = `homeroom-desk:${location.pathname}`;

/** `visit` is a new object each time the desk opens. It has a `block` if that has just arrived. */
export const entrance = new Store({
  bookmark: storedBookmark(),
  visit: /** @type {{block?: Desk}} */ ({}),
});

/** @returns {Bookmark} */
function storedBookmark() {
  const none = {
    owner: "",
    message: 0,
    isOpen: false,
    piece: null,
    pile: { assignment: "" },
    check: null,
    origin: "",
    isFromChat: true,
    typing: null,
  };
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
  const { assignment, part, work } = block;
  const piece = work && (isFresh || work.isGraded) ? { submissionId: work.submission, part } : null;
  const check = block.beginsCheck ? { part, grader: "", comment: "", at: work?.submission ?? "" } : null;
  enter(
    { message, isOpen: Boolean(work), piece, pile: { assignment, resumes: true }, check, origin: "" },
    isFresh ? { block } : {},
  );
}

/**
 * Opens one submission, graded or not. Save and Stop lead back.
 * @param {string} assignment
 * @param {string} submissionId
 */
export function openWork(assignment, submissionId) {
  const origin = navigation.state.address;
  enter(
    {
      message: 0,
      check: null,
      origin,
      isOpen: true,
      piece: { submissionId, part: "" },
      pile: { assignment },
    },
    {},
  );
}

/**
 * @param {Partial<Bookmark>} bookmark
 * @param {{block?: Desk}} visit
 */
function enter(bookmark, visit) {
  const { address } = navigation.state;
  if (address !== DESK) setBookmark({ isFromChat: address === CHAT });
  setBookmark({ owner: chat.state.owner, ...bookmark });
  entrance.set({ visit });
  go(DESK);
}

export const returnToDesk = () => enter({}, {});

export function leaveDesk() {
  go(entrance.state.bookmark.isFromChat ? CHAT : navigation.state.place);
}

export function showsDesk() {
  const { user, owner } = chat.state;
  return Boolean(user) && navigation.state.address === DESK && entrance.state.bookmark.owner === owner;
}

/** Opens the desk for a reply that this tab has asked for, and after Back, Forward and a reload. */
export function followDesk() {
  for (const name of ["save_piece", "answer_regrade"])
    reopeners.set(name, ({ data }) => enter({ isOpen: true, piece: data.piece, check: null }, {}));
  // A step can end after a reload that does not show the desk.
  actions.subscribe((before) => {
    const { done } = actions.state;
    const entry = done !== before.done && done?.item.note?.atDesk && done.item.note.typed;
    if (entry && (entry.choice || !(done.outcome.refusal || done.outcome.question))) dropTyped(entry);
  });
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
    if (showsDesk() && entrance.state.bookmark.isOpen) entrance.set({ visit: {} });
    else redirect(entrance.state.bookmark.isFromChat ? CHAT : navigation.state.place);
  });
}
