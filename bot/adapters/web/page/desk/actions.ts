// What a grader can do with the piece at the desk, by key or by button.

import type { Actions, DeskComment, DeskWork, MarkPlaceData, Pile, SeenMarks } from "../action_types";
import { randomId } from "../api";
import { Store } from "../store";
import { _ } from "../texts";
import type { Place } from "../viewer/view";
import { neighbour } from "./checked_work";
import { entrance, setBookmark } from "./entrance";
import { readPoints } from "./points";
import {
  expectedWork,
  failedSave,
  followsPile,
  isLeaving,
  isSaving,
  type Note,
  nameOf,
  pieceOf,
  shownDesk,
  sitting,
  steps,
  stepsFor,
  take,
  visibleAt,
} from "./steps";
import { type Choice, dropTyped, isSameEntry, keepTyped, type Typed, typed, typedAt } from "./typed";

export type FieldName = "feedback" | "adjustment" | "total" | "answer" | `part/${string}`;

/** `key` names what the open editor has in `typed`. `comment` is the one that it changes, if it is not new. */
export const editing = new Store({ key: "", comment: null as DeskComment | null });

/** The grader's choice between one member and the team, for one version of a piece. */
export const recipients = new Store({ key: "", alone: false });

/** The digits that were pressed before the piece was visible, and not again. */
export const missedDigits = new Set();

/** The places of the comments that were taken back from this piece. They return with their comment. */
export const formerPlaces: Map<string, DeskComment["places"]> = new Map();

export const keyOf = (name: string) => pieceOf(shownDesk()) + name;

const choiceKey = (work: DeskWork) => keyOf(`v${work.piece.version}`);

export const chooseAlone = (work: DeskWork, alone: boolean) =>
  recipients.set({ key: choiceKey(work), alone });

const chosenAlone = (work: DeskWork) =>
  recipients.state.key === choiceKey(work) ? recipients.state.alone : null;

export const isAlone = (work: DeskWork) => Boolean(work.team && (chosenAlone(work) ?? work.team.isAlone));

/** Whether the grader could see the present piece at that time. */
export function isReady(time: number = performance.now()) {
  return !isLeaving() && visibleAt() <= time;
}

function placesOf(place?: Place | null): MarkPlaceData[] {
  if (!place) return [];
  const { sha256, member, page, x, y, width, height, first_line: firstLine, last_line, cell } = place;
  if (page) return [{ sha256, member, page, x, y, width, height }];
  return [{ sha256, member, ...(cell ? { cell } : { firstLine, lastLine: last_line || firstLine }) }];
}

function sendChoice(entry: Typed) {
  if (!entry.choice) return;
  const { takesBack, ...data } = entry.choice;
  take(takesBack ? "take_back_comment" : "give_comment", data, { typed: entry });
}

/** Gives or takes back a known comment, or one of its places. */
export function choose(choice: Omit<Choice, "piece">) {
  const work = expectedWork();
  if (!work || !isReady()) return;
  const entry = { key: randomId(), words: "", choice: { ...choice, piece: work.piece } };
  keepTyped(entry);
  sendChoice(entry);
}

/** Sends the choices for this piece that the failure of another step has left behind. */
export function resumeChoices() {
  const { desk, interruption, problem, isRefused } = sitting.state;
  if (steps().length > 0 || interruption || failedSave() || !desk?.work) return;
  const { piece } = desk.work;
  const left = typed.state.entries.filter(
    ({ choice }) => nameOf(choice?.piece) === nameOf(piece) && choice?.piece.version === piece.version,
  );
  for (const entry of left) sendChoice(entry);
  if (left.length > 0) sitting.set({ problem, isRefused });
}

export function toggle({ id, isChosen, onlyHere, places }: DeskComment) {
  if (!isReady() || !id) return;
  const open = typedAt(editing.state.key);
  if (open?.place && !open.words && !open.points) return chooseInEditor({ id });
  if (onlyHere && !confirm(_("This comment is only on this work. Delete it?"))) return;
  const isSettled = !stepsFor(shownDesk()).some(
    ({ name, data }) => name === "give_comment" && data.id === id,
  );
  if (isChosen && (isSettled || !formerPlaces.has(id))) formerPlaces.set(id, places);
  if (isChosen) return choose({ id, takesBack: true });
  const [first, ...others] = formerPlaces.get(id) ?? [];
  for (const each of [first, ...others]) choose({ id, places: each ? [each.place] : [] });
}

/** Uses a known comment instead of the new one in the editor. */
export function chooseInEditor({ id }: { id: string }) {
  choose({ id, places: placesOf(typedAt(editing.state.key)?.place) });
  closeEditor(true);
}

/** Opens the editor for a new comment. If it is open, it gets the place. */
export function beginComment(place: Place | null, criterion?: string) {
  if (!isReady()) return;
  const open = editing.state.comment ? undefined : typedAt(editing.state.key);
  const entry = open ?? { key: keyOf(`new/${randomId()}`), words: "", criterion };
  keepTyped({ ...entry, place: place ?? open?.place });
  editing.set({ key: entry.key, comment: null });
}

export function editComment(comment: DeskComment) {
  if (!isReady() || !comment.id) return;
  closeEditor();
  editing.set({ key: comment.onlyHere ? keyOf(comment.id) : comment.id, comment });
}

/** Returns the comment that the entry with this key changes, if that is only for this work. */
function commentAt(key: string) {
  return expectedWork()?.comments.find(({ id }) => keyOf(id) === key) ?? null;
}

export function resumeComment({ key }: Typed) {
  if (editing.state.key !== key) closeEditor();
  const shared = expectedWork()?.comments.find(({ id }) => id === key);
  editing.set({ key, comment: shared ?? commentAt(key) });
}

/** @param discards otherwise its words stay with the piece */
export function closeEditor(discards: boolean = false) {
  const hadInput = isWritingComment();
  if (discards || !hadInput) dropTyped(typedAt(editing.state.key));
  editing.set({ key: "", comment: null });
  if (hadInput && !sitting.state.isRefused) pointFields().every(sendField);
}

function isWritingComment() {
  const entry = typedAt(editing.state.key);
  return Boolean(entry?.words.trim() || entry?.points);
}

function isUnderWay(entry: Typed) {
  return steps().some(({ note }) => isSameEntry(entry, note.typed));
}

/** The comments for this piece that were begun or changed, and are not on their way. */
export function unfinishedComments() {
  return typed.state.entries.filter(
    (each) =>
      (each.key.startsWith(keyOf("new/")) || commentAt(each.key)) &&
      (each.words.trim() || each.points) &&
      !isUnderWay(each),
  );
}

/**
 * Adds a comment, or changes one that is only for this work.
 * @param comment a new one has no id
 */
export function writeComment(
  entry: Typed,
  { id, ...wording }: Pick<DeskComment, "id" | "words" | "points" | "criterion">,
) {
  const piece = expectedWork()?.piece;
  if (!piece) return;
  const data = { piece, wording, places: placesOf(entry.place) };
  if (id) take("give_comment", { ...data, id }, { typed: entry });
  else take("write_comment", { ...data, decision: entry.onlyHere ? "here" : null }, { typed: entry });
}

/** @param stored what the field shows while nothing is typed */
export function typeInField(name: FieldName, words: string, stored: string) {
  const old = typedAt(keyOf(name));
  const replaces = [...(old?.replaces ?? []), ...(!old || isUnderWay(old) ? [stored] : [])];
  keepTyped({ key: keyOf(name), words, replaces });
}

/**
 * Sends what was typed into a field. Returns false if that is not understood.
 * Points wait for the comment that is being written, which would otherwise change them.
 */
export function sendField(name: FieldName) {
  const entry = typedAt(keyOf(name));
  const piece = expectedWork()?.piece;
  if (!entry || !piece || isUnderWay(entry) || name === "answer") return true;
  const words = entry.words.trim();
  if (name === "feedback") {
    take("set_feedback", { piece, words, replaces: entry.replaces ?? [""] }, { typed: entry });
    return true;
  }
  if (isWritingComment()) return true;
  let part = name.startsWith("part/") ? name.slice("part/".length) : "";
  const isTotal = part !== "" || (name === "total" && words !== "");
  const points = readPoints(words, isTotal ? 1 : NaN);
  if (Number.isNaN(points) || (isTotal && !/^[\d.,]/.test(words))) {
    const problem = isTotal
      ? _("Type the points as a number, such as 7.5.")
      : _("Type the adjustment with its sign, such as -1 or +0.5.");
    sitting.set({ problem });
    return false;
  }
  if (isTotal) part ||= onlyCriterion(points);
  take("adjust_points", { piece, points, isTotal, part, isBesideParts: !isTotal }, { typed: entry });
  return true;
}

/**
 * A total corrects the typed points of a rubric's only criterion, if nothing else counts. Returns its name.
 */
function onlyCriterion(total: number) {
  const work = expectedWork();
  if (work?.parts.length !== 1 || !work.inParts || work.inParts !== work.adjustment) return "";
  const [{ name, maximum }] = work.parts;
  const hasOthers = work.comments.some(
    ({ isChosen, points, criterion }) => isChosen && points && criterion !== name,
  );
  return hasOthers || maximum !== work.maximum || total > maximum ? "" : name;
}

export const fieldOfPart = ({ name }: { name: string }): FieldName => `part/${name}`;

const pointFields = (): FieldName[] => [
  ...(expectedWork()?.parts ?? []).map(fieldOfPart),
  "adjustment",
  "total",
];

/** Only the nodes calculate points, so they are unknown until the nodes have every change. */
export function arePointsKnown() {
  const isChanging = stepsFor(shownDesk()).some(({ name, note }) => !note.leaves && name !== "set_feedback");
  return (
    !isChanging && !typedAt(editing.state.key)?.points && !pointFields().some((name) => typedAt(keyOf(name)))
  );
}

export function sendFields() {
  return sendField("feedback") && pointFields().every(sendField);
}

function marksOf({ maximum, adjustment, ownFeedback, comments, members }: DeskWork): SeenMarks {
  const chosen = comments
    .filter(({ isChosen }) => isChosen)
    .map(({ words, points, criterion }) => ({ words, points, criterion }));
  return { maximum, adjustment, feedback: ownFeedback, comments: chosen, members };
}

/** Adds the comment in the open editor. Returns false if the editor shows an error, or the grader gets a question. */
function sendEditor() {
  const { key, comment } = editing.state;
  if (!isWritingComment()) return true;
  (document.querySelector(".desk-editor") as HTMLFormElement | null)?.requestSubmit();
  return !editing.state.key && !(comment && !comment.onlyHere && typedAt(key));
}

/** Saves the piece as the card and the editor show it now, and answers its regrade request. */
export function save() {
  if (!isReady() || !sendEditor() || !sendFields()) return;
  if (isSaving())
    return sitting.set({
      problem: _("Not saved yet, because the grade before it was still on its way. Save again."),
    });
  const [desk, [unfinished]] = [shownDesk(), unfinishedComments()];
  if (!desk?.work) return;
  if (unfinished) {
    resumeComment(unfinished);
    return sitting.set({ problem: _("Not saved yet. Add this comment or discard it first.") });
  }
  if (missedDigits.size > 0) {
    const keys = [...missedDigits].join(", ");
    missedDigits.clear();
    return sitting.set({
      problem: _(
        "Not saved yet. You pressed {keys} before this work was visible, which had no effect. Check the comments, and save again.",
        { keys },
      ),
    });
  }
  closeEditor();
  const { piece, earned, shown, regrade } = desk.work;
  const expected = steps().length > 0 ? marksOf(desk.work) : null;
  const data = { piece, earned, shown, expected, alone: chosenAlone(desk.work) };
  if (!regrade)
    return take("save_piece", { ...data, stops: !followsPile() }, { leaves: true }, { label: desk.title });
  const entry = typedAt(keyOf("answer"));
  const reply = { answer: entry?.words.trim() ?? "", messagesRead: regrade.messages.length };
  take("answer_regrade", { ...data, ...reply }, { leaves: true, typed: entry }, { label: desk.title });
}

/** Sends the typed answer. The request stays open, and the grade as it is. */
export function replyOnly() {
  const [piece, entry] = [expectedWork()?.piece, typedAt(keyOf("answer"))];
  if (!piece || !isReady() || (entry && isUnderWay(entry))) return;
  const answer = entry?.words.trim();
  if (answer) return take("reply_to_regrade", { piece, answer }, { typed: entry });
  sitting.set({ problem: _("Type your answer first.") });
  document.getElementById("desk-answer")?.focus();
}

/** Leaves the piece without saving it. Its marks and words stay with it. */
function leave<Name extends keyof Actions>(name: Name, data: Actions[Name]["data"], note: Note = {}) {
  if (isLeaving()) return;
  closeEditor();
  missedDigits.clear();
  // Words that the bot refuses must not keep the grader here.
  if (!sitting.state.isRefused) sendFields();
  take(name, data, { ...note, leaves: true });
}

export function goToPile(pile: Pile) {
  if (!isLeaving()) setBookmark({ check: null, origin: "" });
  leave("open_pile", pile);
}

/** @param at a submission */
export function goToChecked(at: string | undefined) {
  const { check } = entrance.state.bookmark;
  if (!check || !at || isLeaving()) return;
  setBookmark({ check: { ...check, at } });
  leave("open_piece", { piece: { submissionId: at, part: check.part } });
}

export function goToListed(submissionId: string) {
  const part = sitting.state.desk?.part ?? "";
  leave("open_piece", { piece: { submissionId, part } }, { isListed: true });
}

/** The result is not known in advance, so Save has to wait until the grader can see it. */
export function takeOver() {
  const work = expectedWork();
  if (work?.canTakeOver && isReady() && sendFields())
    take("take_over", { piece: work.piece }, { leaves: true });
}

export function goBack() {
  if (!followsPile()) return goToChecked(neighbour(-1));
  const piece = shownDesk()?.previousPiece;
  if (piece) leave("open_piece", { piece });
}

export function giveBack(then: "skip" | "stop") {
  if (then === "skip" && !followsPile()) return goToChecked(neighbour(1));
  const piece = expectedWork()?.piece;
  if (piece) leave("leave_piece", { piece, skips: then === "skip" });
}
