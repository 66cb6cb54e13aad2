// What a grader can do with the piece at the desk, by key or by button.

import { randomId } from "../api.js";
import { Store } from "../store.js";
import { _ } from "../texts.js";
import { readPoints, shownChange, signed } from "./points.js";
import { expectedWork, isLeaving, lineOf, pieceOf, sitting, take } from "./steps.js";
import { dropTyped, keepTyped, typed, typedAt } from "./typed.js";

/** @import { Place } from "../viewer/view.js" */
/** @import { DeskComment, DeskWork } from "./block.js" */
/** @import { Step } from "./steps.js" */
/** @import { Choice, Typed } from "./typed.js" */
/** @typedef {"feedback" | "adjustment" | "total" | "answer"} FieldName */

/** `key` names what the open editor has in `typed`. `comment` is the one that it changes, if it is not new. */
export const editing = new Store({ key: "", comment: /** @type {DeskComment | null} */ (null) });

/** The digits that were pressed before the piece was visible, and not again. */
export const missedDigits = new Set();

/**
 * The places of the comments that were taken back from this piece. They return with their comment.
 * @type {Map<string, DeskComment["places"]>}
 */
export const formerPlaces = new Map();

/** @param {string} name */
export const keyOf = (name) => pieceOf(sitting.state.desk) + name;

/**
 * Whether the grader could see the present piece at that time.
 * @param {number} [time]
 */
export function isReady(time = performance.now()) {
  return !isLeaving() && sitting.state.visibleAt <= time;
}

/**
 * @param {Parameters<typeof lineOf>[1]} options
 * @param {Partial<Step>} [more]
 */
export function change(options, more) {
  take({ line: (work) => lineOf(work.call, options), ...more });
}

/** @param {Place | null} [place] */
function placeOption(place) {
  if (!place) return "";
  const { sha256, member, page, x, y, width, height, first_line, last_line, cell } = place;
  const file = [sha256 || "text", member].filter(Boolean).join("/");
  if (page) return `${file}:page ${page}@${width || height ? [x, y, width, height] : [x, y]}`;
  return cell ? `${file}:cell ${cell}` : `${file}:${first_line}-${last_line || first_line}`;
}

/**
 * @param {string} id
 * @param {Partial<DeskComment>} changes
 * @returns {Step["expected"]}
 */
function withComment(id, changes) {
  return (work) => ({
    ...work,
    comments: work.comments.map((each) => (each.id === id ? { ...each, ...changes } : each)),
  });
}

/**
 * @param {Typed} entry with a choice
 * @returns {Step}
 */
function stepOfChoice(entry) {
  const { call, ...options } = entry.choice ?? { call: "" };
  const expected = withComment(options.add ?? options.remove ?? "", { isChosen: !options.remove });
  return { line: lineOf(call, options), typed: entry, expected };
}

/**
 * Gives or takes back a known comment, or one of its places.
 * @param {Choice} choice
 */
export function choose(choice) {
  const work = expectedWork();
  if (!work || !isReady()) return;
  const entry = { key: randomId(), words: "", choice: { ...choice, call: work.call } };
  take(stepOfChoice(entry));
  keepTyped(entry);
}

/** Sends the choices for this piece that a reload, or the failure of another step, has left behind. */
export function resumeChoices() {
  const { desk, steps, question, inChat, problem, isRefused } = sitting.state;
  if (steps.length > 0 || question || inChat) return;
  const left = typed.state.entries.filter(({ choice }) => choice && choice.call === desk?.work?.call);
  for (const entry of left) take(stepOfChoice(entry));
  if (left.length > 0) sitting.set({ problem, isRefused });
}

/** @param {DeskComment} comment */
export function toggle({ id, isChosen, onlyHere, places }) {
  if (!isReady() || !id) return;
  const open = typedAt(editing.state.key);
  if (open?.place && !open.words && !open.points) return chooseInEditor({ id });
  if (onlyHere && !confirm(_("This comment is only on this work. Delete it?"))) return;
  const isSettled = !sitting.state.steps.some((step) => step.typed?.choice?.add === id);
  if (isChosen && (isSettled || !formerPlaces.has(id))) formerPlaces.set(id, places);
  if (isChosen) return choose({ remove: id });
  const [first, ...others] = formerPlaces.get(id) ?? [];
  for (const place of [first, ...others]) choose({ add: id, at: place?.at });
}

/**
 * Uses a known comment instead of the new one in the editor.
 * @param {{id: string}} comment
 */
export function chooseInEditor({ id }) {
  choose({ add: id, at: placeOption(typedAt(editing.state.key)?.place) });
  closeEditor(true);
}

/**
 * Opens the editor for a new comment. If it is open, it gets the place.
 * @param {Place | null} place
 * @param {string} [criterion]
 */
export function beginComment(place, criterion) {
  if (!isReady()) return;
  const open = editing.state.comment ? undefined : typedAt(editing.state.key);
  const entry = open ?? { key: keyOf(`new/${randomId()}`), words: "", criterion };
  keepTyped({ ...entry, place: place ?? open?.place });
  editing.set({ key: entry.key, comment: null });
}

/** @param {DeskComment} comment */
export function editComment(comment) {
  if (!isReady() || !comment.id) return;
  closeEditor();
  editing.set({ key: comment.onlyHere ? keyOf(comment.id) : comment.id, comment });
}

/**
 * Returns the comment that the entry with this key changes, if that is only for this work.
 * @param {string} key
 */
function commentAt(key) {
  return expectedWork()?.comments.find(({ id }) => keyOf(id) === key) ?? null;
}

/** @param {Typed} entry */
export function resumeComment({ key }) {
  if (editing.state.key !== key) closeEditor();
  editing.set({ key, comment: commentAt(key) });
}

/** @param {boolean} [discards] otherwise its words stay with the piece */
export function closeEditor(discards = false) {
  const entry = typedAt(editing.state.key);
  if (discards || !(entry?.words.trim() || entry?.points)) dropTyped(entry);
  editing.set({ key: "", comment: null });
}

/** @param {Typed} entry */
function isUnderWay(entry) {
  return sitting.state.steps.some((step) => step.typed === entry);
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
 * @param {Typed} entry
 * @param {Pick<DeskComment, "id" | "words" | "points" | "criterion">} comment a new one has no id
 */
export function writeComment(entry, comment) {
  const { id, words, points, criterion } = comment;
  const shown = {
    ...comment,
    content: [{ text: words, style: "plain", detail: "" }],
    price: shownChange(points),
  };
  const added = { ...shown, uses: 0, isChosen: true, onlyHere: Boolean(entry.onlyHere), places: [] };
  const options = { add: id, comment: words, points: points ? signed(points) : "", criterion };
  change(
    { ...options, at: placeOption(entry.place), only_here: entry.onlyHere ? "yes" : "" },
    {
      typed: entry,
      expected: id ? withComment(id, shown) : (work) => ({ ...work, comments: [...work.comments, added] }),
    },
  );
}

/** @param {string} text */
const bare = (text) => text.replace(/\s/g, "").toLowerCase();

/**
 * @param {FieldName} name
 * @param {string} words
 * @param {string} stored what the field shows while nothing is typed
 */
export function typeInField(name, words, stored) {
  const old = typedAt(keyOf(name));
  const replaces = [...(old?.replaces ?? []), ...(!old || isUnderWay(old) ? [stored] : [])];
  keepTyped({ key: keyOf(name), words, replaces });
}

/**
 * The nodes keep feedback that was written elsewhere, unless `shown` says that this field has shown it.
 * @param {Typed} entry
 */
function sendFeedback(entry) {
  const words = entry.words.trim();
  /** @param {DeskWork} work */
  function line({ call, ownFeedback, shown }) {
    const isSeen = [words, ...(entry.replaces ?? [])].map(bare).includes(bare(ownFeedback));
    return lineOf(call, { shown: isSeen ? shown : "0", feedback: words, clear: words ? "" : "feedback" });
  }
  take({ line, typed: entry, expected: (work) => ({ ...work, ownFeedback: words }) });
}

/**
 * Sends what was typed into a field. Returns false if that is not understood.
 * @param {FieldName} name
 */
export function sendField(name) {
  const entry = typedAt(keyOf(name));
  if (!entry || isUnderWay(entry) || name === "answer") return true;
  const words = entry.words.trim();
  if (name === "feedback") {
    sendFeedback(entry);
    return true;
  }
  const isTotal = name === "total" && words !== "";
  const points = readPoints(words, isTotal ? 1 : NaN);
  if (Number.isNaN(points) || (isTotal && !/^[\d.,]/.test(words))) {
    const problem = isTotal
      ? _("Type the points as a number, such as 7.5.")
      : _("Type the adjustment with its sign, such as -1 or +0.5.");
    sitting.set({ problem });
    return false;
  }
  /** @param {DeskWork} work */
  const adjustment = (work) => (isTotal ? points - work.earned + work.adjustment : points);
  take({
    line: (work) => lineOf(work.call, { adjust: signed(adjustment(work)) }),
    typed: entry,
    expected: (work) => ({ ...work, adjustment: adjustment(work) }),
  });
  return true;
}

/** Only the nodes calculate points, so they are unknown until the nodes have every change. */
export function arePointsKnown() {
  const isChanging = sitting.state.steps.some(
    (step) => step.expected && step.typed?.key !== keyOf("feedback"),
  );
  return !isChanging && !typedAt(keyOf("adjustment")) && !typedAt(keyOf("total"));
}

export function sendFields() {
  return sendField("feedback") && sendField("adjustment") && sendField("total");
}

/**
 * What a grader agrees to with Save, as a text to compare.
 * @param {DeskWork} work
 */
function summary({ submission, maximum, adjustment, ownFeedback, comments }) {
  const chosen = comments
    .filter(({ isChosen }) => isChosen)
    .map(({ words, points, criterion }) => `${points} ${criterion} ${bare(words)}`);
  return JSON.stringify([submission, maximum, adjustment, bare(ownFeedback), [...new Set(chosen)].sort()]);
}

/** Saves the piece as the card shows it now, and answers its regrade request. */
export function save() {
  if (!isReady() || !sendFields()) return;
  const [seen, [unfinished]] = [expectedWork(), unfinishedComments()];
  if (!seen) return;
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
  const answer = seen.regrade ? typedAt(keyOf("answer")) : undefined;
  const words = answer?.words.trim();
  const options = seen.regrade ? { answer: words, close: words ? "" : "yes" } : {};
  closeEditor();
  take({
    line: (work) => (summary(work) === summary(seen) ? lineOf(`${work.call}:${work.save}`, options) : ""),
    typed: answer,
    leaves: true,
  });
}

/**
 * Leaves the piece without saving it. Its marks and words stay with it.
 * @param {string} call
 */
export function goTo(call) {
  if (!call || isLeaving()) return;
  closeEditor();
  missedDigits.clear();
  // Words that the bot refuses must not keep the grader here.
  if (!sitting.state.isRefused) sendFields();
  take({ line: lineOf(call), leaves: true });
}

/** @param {"skip" | "stop"} then */
export function giveBack(then) {
  const work = expectedWork();
  if (work) goTo(`${work.call}:then=${then}`);
}
