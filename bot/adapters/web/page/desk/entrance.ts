// Opens the desk.

import type { Desk, PieceKeyData, Pile } from "../action_types";
import { actions } from "../actions";
import { chat } from "../chat";
import { reopeners } from "../failed_actions";
import { CHAT, DESK, go, navigation, redirect } from "../navigation";
import { outbox } from "../outbox";
import { Store } from "../store";
import type { Beginning } from "./prose";
import { dropTyped } from "./typed";

/**
 * What this tab needs to show the same desk after a reload. It has only ids, and names of parts and graders.
 */
type Bookmark = {
  owner: string;
  /** Whose block has opened the desk. */
  message: number;
  /** False after Stop and at the end of the pile. */
  isOpen: boolean;
  /** Without it, the nodes choose one from the pile. */
  piece: PieceKeyData | null;
  pile: Pile;
  /** Set while the grader goes through graded work. */
  check: Check | null;
  /** The address to return to after this one submission. */
  origin: string;
  /** The conversation has opened the desk, and not a place. */
  isFromChat: boolean;
  /** Where the grader was before a reload. */
  typing: Typing | null;
};

type Typing = { piece: string; editor: string; field: string; beginning: Beginning };

/** `at` is a submission. */
export type Check = { part: string; grader: string; comment: string; at: string };

const KEY = `homeroom-desk:${location.pathname}`;

/** `visit` is a new object each time the desk opens. It has a `block` if that has just arrived. */
export const entrance = new Store({
  bookmark: storedBookmark(),
  visit: {} as { block?: Desk },
});

function storedBookmark(): Bookmark {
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

export function setBookmark(changes: Partial<Bookmark>) {
  entrance.set({ bookmark: { ...entrance.state.bookmark, ...changes } });
  try {
    sessionStorage.setItem(KEY, JSON.stringify(entrance.state.bookmark));
  } catch {
    // A reload shows the chat.
  }
}

/** @param isFresh otherwise its piece may have been graded long ago */
export function openDesk(message: number, block: Desk, isFresh: boolean = false) {
  const { assignment, part, work } = block;
  const piece = work && (isFresh || work.isGraded) ? { submissionId: work.submission, part } : null;
  const check = block.beginsCheck ? { part, grader: "", comment: "", at: work?.submission ?? "" } : null;
  enter(
    { message, isOpen: Boolean(work), piece, pile: { assignment, resumes: true }, check, origin: "" },
    isFresh ? { block } : {},
  );
}

/** Opens one submission, graded or not. Save and Stop lead back. */
export function openWork(assignment: string, submissionId: string) {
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

function enter(bookmark: Partial<Bookmark>, visit: { block?: Desk }) {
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
      const block = blocks?.find(({ kind }) => kind === "Desk") as Desk | undefined;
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
