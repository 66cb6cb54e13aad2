// The desk's state. Each step of the grader is an action, whose result has the whole desk.

import type { Actions, Desk, DeskResult, PieceKeyData } from "../action_types";
import { act, actions, dismiss, type Item, type Outcome, query } from "../actions";
import { RequestError } from "../api";
import { chat } from "../chat";
import { go } from "../navigation";
import { Store } from "../store";
import { _ } from "../texts";
import { checked, neighbour } from "./checked_work";
import { giveDigits } from "./digits";
import { entrance, setBookmark, showsDesk } from "./entrance";
import { deskAfter, type Request, workAfter } from "./expected";
import { dropTyped, type Typed, typed } from "./typed";

/** What the queue keeps with a step. */
export type Note = {
  /** What the grader has entered for it. */
  typed?: Typed;
  /** Its result is not known, so no step may follow. */
  leaves?: boolean;
  /** It does not depend on the steps before. */
  opens?: boolean;
  /** The grader has chosen its piece in the list, and stays with their own if it is refused. */
  isListed?: boolean;
  /** The receipt of the save which has led to it. */
  receipt?: string;
  /** The piece to show when it has succeeded. */
  reopens?: PieceKeyData;
  /** The headline of its question about effects. */
  asks?: string;
};

type Step = Omit<Item, "note"> & { note: Note };

const CLOSED = {
  /** As the nodes have confirmed it. */
  desk: null as Desk | null,
  /** The piece that a save will probably lead to. */
  ahead: null as Desk | null,
  /** The desk at the key that has saved it, and the one that is shown until that save is decided. */
  saving: null as { seen: Desk; next: Desk | null } | null,
  /** The work on the screen, and when it appeared, as an event's `timeStamp`. */
  visible: { piece: "", at: Infinity },
  note: "",
  /** It takes the last save back, while the desk shows that save's note. */
  undo: null as { button: string; piece: PieceKeyData; note: string } | null,
  problem: "",
  /** The key of the field whose content was refused. */
  refusedField: "",
  /** The bot has refused the last step, perhaps because somebody else has the piece. */
  isRefused: false,
  /** A step that needs the grader's attention before any further key. */
  interruption: null as { step: Step; outcome: Outcome<DeskResult> } | null,
};

const CHANGE_ALL_WORK = ["reword_comment", "delete_comment"];

export const sitting = new Store(CLOSED);

const allSteps = (): Step[] => actions.state.items.filter(({ note }) => note?.atDesk) as Step[];

/** The steps that are under way. */
export const steps = () => allSteps().filter(({ failure }) => !failure);

/** A save that has failed stays in the queue until the grader has read why. */
export const failedSave = () => allSteps().find(({ failure, label }) => failure && label);

export const isSaving = () => steps().some(({ name }) => name === "save_piece");

/** Otherwise the grader checks graded work, or has come for one submission. */
export const followsPile = () => !entrance.state.bookmark.check && !entrance.state.bookmark.origin;

export function isLeaving() {
  return steps().some(
    ({ name, note }) => note.leaves && !(name === "save_piece" && sitting.state.saving?.next),
  );
}

/** A name for a work and its part. */
export const nameOf = (piece?: PieceKeyData) => (piece ? `${piece.submissionId}/${piece.part ?? ""}/` : "");

export const pieceOf = (desk: Desk | null | undefined) => nameOf(desk?.work?.piece);

export const stepsFor = (desk: Desk | null) =>
  steps().filter(({ data }) => nameOf(data.piece) === pieceOf(desk));

/** The desk as it will be after the steps that are under way. */
export function shownDesk() {
  const { desk: confirmed, saving } = sitting.state;
  const desk = confirmed?.work && saving?.next ? deskAfter(confirmed.work, saving.next) : confirmed;
  if (!desk?.work) return desk;
  const [before, requests] = [desk.work, stepsFor(desk) as Request[]];
  return { ...desk, work: requests.reduce((work, request) => workAfter(work, request, before), before) };
}

export const expectedWork = () => shownDesk()?.work ?? null;

export function visibleAt() {
  const { piece, at } = sitting.state.visible;
  return piece === pieceOf(shownDesk()) ? at : Infinity;
}

/**
 * A step that does not succeed cancels those behind it, since a Save was meant for the work with that step.
 * @param options only a save has a label
 */
export function take<Name extends keyof Actions>(
  name: Name,
  data: Actions[Name]["data"],
  note: Note = {},
  options: { label?: string; effects?: string } = {},
) {
  if (isLeaving() && !note.opens) return;
  const seen = shownDesk();
  if (options.label && seen) {
    const { ahead } = sitting.state;
    const fits =
      ahead?.work?.submission === seen.work?.nextSubmission && ahead?.hidesNames === seen.hidesNames;
    const asksFirst = Boolean(seen.work?.undecidedParts?.length);
    sitting.set({
      saving: { seen, next: fits && !asksFirst && name === "save_piece" && followsPile() ? ahead : null },
      note: "",
    });
  }
  if (name === "save_piece" && followsPile()) setBookmark({ piece: null });
  sitting.set({ problem: "", isRefused: false, refusedField: "" });
  const isTransient = ["open_pile", "open_piece", "leave_piece", "undo"].includes(name);
  void act(name, data, {
    ...options,
    isTransient,
    hasOwnUndo: true,
    chain: note.opens ? "" : "desk",
    note: { ...note, atDesk: true },
  });
}

export async function readAhead(signal: AbortSignal) {
  const { work, part } = sitting.state.desk ?? {};
  if (!work?.nextSubmission || work.regrade || !followsPile()) return;
  const data = { piece: { submissionId: work.nextSubmission, part }, followsUngraded: !work.isGraded };
  try {
    const { desk } = await query("piece_ahead", data, { signal });
    if (!signal.aborted) sitting.set({ ahead: desk });
  } catch (error) {
    // Without it, the desk waits for the save.
    if (!(error instanceof RequestError || signal.aborted)) throw error;
  }
}

function show(desk: Desk) {
  const { assignment, part, work } = desk;
  giveDigits(desk);
  // After a reload, only the nodes know whether a save has led to the next piece.
  setBookmark({
    isOpen: Boolean(work),
    piece: work && !(isSaving() && followsPile()) ? work.piece : null,
    pile: { assignment, part },
  });
  // The last receipt names a student.
  if (desk.hidesNames !== sitting.state.desk?.hidesNames) sitting.set({ note: "" });
  if (pieceOf(desk) !== pieceOf(sitting.state.desk)) sitting.set({ note: "", ahead: null });
  sitting.set({ desk });
}

function open() {
  const { visit, bookmark } = entrance.state;
  const note = { leaves: true, opens: true };
  sitting.set({ note: "", problem: "", isRefused: false, refusedField: "", interruption: null });
  if (visit.block && steps().length === 0) show(visit.block);
  else if (bookmark.piece) take("open_piece", { piece: bookmark.piece }, note);
  else take("open_pile", bookmark.pile, note);
}

const broughtBack: WeakSet<Step> = new WeakSet();

/** Opens the piece of a failed save if the desk shows another, as after a reload. */
export function bringBack() {
  const failed = failedSave();
  if (!failed || broughtBack.has(failed) || steps().length > 0) return;
  broughtBack.add(failed);
  const { piece } = failed.data;
  if (nameOf(piece) !== pieceOf(sitting.state.desk)) take("open_piece", { piece }, { leaves: true });
}

function settle(step: Step, outcome: Outcome<DeskResult>) {
  const { result, refusal, question } = outcome;
  const { saving } = sitting.state;
  const asks = Boolean(question || result?.question);
  const isDecided = saving && !steps().some(({ label }) => label);
  if (isDecided) sitting.set({ saving: null });
  if (step.label || CHANGE_ALL_WORK.includes(step.name)) checked.set({ changes: checked.state.changes + 1 });
  if (step.name === "save_piece" && outcome.undo) {
    const { submissionId, part } = step.data.piece;
    sitting.set({ undo: { button: outcome.undo, piece: { submissionId, part }, note: result?.note ?? "" } });
  }
  if (step.note.isListed && settleListed(step, refusal)) return;
  if (result && !refusal && step.note.reopens) return reopen(step.note.reopens);
  if (result && !refusal && !asks && showsDesk() && goesOn(step, result)) return;
  if (isDecided && refusal && result?.desk && !result.desk.work) showLostPiece(saving.seen);
  else if (result?.desk) show(result.desk);
  else if (step.note.opens) sitting.set({ desk: null });
  const note = result?.note || step.note.receipt;
  if (note) sitting.set({ note });
  if (asks) sitting.set({ interruption: { step, outcome } });
  else if (refusal) sitting.set({ problem: refusal, isRefused: true, refusedField: step.note.typed?.key });
  else if (isDecided && saving.next && pieceOf(saving.next) !== pieceOf(result?.desk)) {
    for (const each of stepsFor(saving.next)) dismiss(each);
    const why = _("Your grade is saved. The next submission, {work}, is no longer free to grade.", {
      work: saving.next.title,
    });
    sitting.set({ interruption: { step, outcome: { refusal: why } } });
  }
  if (showsDesk()) for (const each of allSteps()) if (each.failure && !each.label) dismiss(each);
}

/** Returns whether the desk stays as it is, such as when a colleague has the chosen piece. */
function settleListed(step: Step, refusal?: string) {
  const { check } = entrance.state.bookmark;
  if (!refusal) {
    if (check) setBookmark({ check: { ...check, at: step.data.piece.submissionId } });
    return false;
  }
  checked.set({ changes: checked.state.changes + 1 });
  sitting.set({ problem: refusal });
  for (const each of allSteps()) if (each.failure && !each.label) dismiss(each);
  return true;
}

export function undoSave() {
  const { undo } = sitting.state;
  if (undo)
    take(
      "undo",
      { button: undo.button },
      { leaves: true, reopens: undo.piece, asks: _("Undo this change?") },
    );
}

/** @param piece whose save was undone */
function reopen(piece: PieceKeyData) {
  const { check } = entrance.state.bookmark;
  sitting.set({ undo: null });
  checked.set({ changes: checked.state.changes + 1 });
  if (!showsDesk()) return;
  if (check) setBookmark({ check: { ...check, at: piece.submissionId } });
  take("open_piece", { piece }, { leaves: true, receipt: _("Undone") });
}

/**
 * Outside the pile, the page decides what follows a save and Stop. Returns whether it opens another piece.
 */
function goesOn({ name, label }: Step, { desk, note }: DeskResult) {
  const { check, origin } = entrance.state.bookmark;
  if (desk?.work || !(label || name === "leave_piece")) return false;
  if (origin) go(origin);
  if (!label) setBookmark({ check: null });
  const at = label && neighbour(1);
  if (!check || !at) return false;
  setBookmark({ check: { ...check, at } });
  take("open_piece", { piece: { submissionId: at, part: check.part } }, { leaves: true, receipt: note });
  return true;
}

/** The nodes no longer open this piece for the grader, who may want to copy from it. */
function showLostPiece(seen: Desk) {
  for (const each of typed.state.entries) if (nameOf(each.choice?.piece) === pieceOf(seen)) dropTyped(each);
  show(seen);
}

/** Call it once, when the desk is first shown. */
export function followVisits() {
  entrance.subscribe((before) => entrance.state.visit !== before.visit && open());
  actions.subscribe((before) => {
    const { done } = actions.state;
    if (done !== before.done && done?.item.note?.atDesk) settle(done.item as Step, done.outcome);
  });
  chat.subscribe((before) => {
    const { owner, user, generation } = chat.state;
    const isIdle = sitting.state.desk?.work && !sitting.state.interruption && !isLeaving() && !isSaving();
    if (owner !== before.owner || user !== before.user) sitting.set(CLOSED);
    else if (generation !== before.generation && showsDesk() && isIdle) entrance.set({ visit: {} });
  });
  if (showsDesk()) open();
}
