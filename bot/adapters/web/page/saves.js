// The queued answers of a quiz's fields. Each names the revision that it replaces, so it can be repeated, however late.

import { RequestError, randomId } from "./api.js";
import { chat, refresh } from "./chat.js";
import { Kind } from "./queue.js";
import { _ } from "./texts.js";

/** @import { Actions, Queries, SavedAnswer, StoredAttempt } from "./action_types.js" */
/** @import { Quiz } from "./quiz.js" */

/**
 * @typedef {object} Save
 * @property {string} field its name among all fields of the chat
 * @property {number} pressedOn the message with the field
 * @property {Queries["quiz_attempt"]["data"]} shown
 * @property {Pick<Actions["save_answer"]["data"], "question" | "kind" | "checks">} [target] a read has none
 * @property {boolean} [isTimed]
 * @property {string} words the content of the field
 * @property {number} replaces
 * @property {number} [position]
 * @property {"held" | "delayed" | "queued" | "refused"} status a held one waits for the user
 * @property {number} [changedMs] when the user last changed the field
 * @property {number} [untilMs] the next possible deadline; a change after it does not take this one's place
 * @property {boolean} [isText] the user would miss its words
 * @property {boolean} [isRead] it only asks for what is stored
 * @property {boolean} [wasOffline] it has waited for a connection, or in a closed tab
 * @property {"kept" | "lost"} [tooLate] it arrived after the end; a kept one waits for an instructor
 * @property {string} [id] of its request, once the server may have that
 * @property {string} [reason] why it is not saved yet
 * @property {Result["answer"]} [other] what was stored from elsewhere meanwhile
 *
 * @typedef {{refusal: string} & Partial<SavedAnswer & StoredAttempt>} Result
 * @typedef {{save: Save, result: Result} | null} Done
 */

/**
 * `done` is the last save that has got a result. A field has at most one save on its way, and behind it one for
 * each `untilMs`. Because of their deadlines, saves pass messages and uploads.
 * @type {Kind<Save, {done: Done}>}
 */
export const saves = new Kind(
  {
    next,
    isUrgent: () => true,
    request,
    settle: receive,
    refuse: (save, { message }) => receive(save, { refusal: message }),
    wait,
  },
  { done: /** @type {Done} */ (null) },
);

const NAME_CHARACTERS = 40;

const withoutFields = new WeakSet();
/**
 * After an outage, the deadlines are read before a field's older version is sent.
 * @type {WeakMap<Save, "reading" | "read">}
 */
const deadlineReads = new WeakMap();

/**
 * The field keeps its name when the quiz is opened again, unless another question has taken its place.
 * @param {Quiz} quiz
 * @param {number} at
 */
export function fieldOf({ quiz, attempt, questions }, at) {
  const { kind, content } = questions[at];
  return [
    quiz,
    attempt,
    at,
    kind,
    content
      .map(({ text }) => text)
      .join("")
      .slice(0, NAME_CHARACTERS),
  ].join(" ");
}

/** @param {Quiz} quiz a page that a newer one has replaced */
export function noteWithoutFields(quiz) {
  withoutFields.add(quiz);
  saves.set({});
}

/** Removes and returns the refused saves that no field of the chat shows any longer. */
export function takeOrphans() {
  const refused = saves.state.items.filter(({ status }) => status === "refused");
  if (refused.length === 0) return [];
  const pages = chat.state.messages
    .flatMap(({ blocks }) => blocks ?? [])
    .filter(({ kind }) => kind === "QuizPage");
  const quizzes = /** @type {Quiz[]} */ (/** @type {unknown} */ (pages));
  const fields = quizzes
    .filter((quiz) => !withoutFields.has(quiz))
    .flatMap((quiz) => quiz.questions.map((_question, at) => fieldOf(quiz, at)));
  const orphans = refused.filter(({ field }) => !fields.includes(field));
  if (orphans.length > 0) saves.replace(saves.state.items.filter((each) => !orphans.includes(each)));
  return orphans;
}

/**
 * The save with the field's latest content.
 * @param {string} field
 */
export function saveOf(field) {
  return saves.state.items.findLast((each) => each.field === field);
}

/**
 * Whether it has an answer that is sent without the user.
 * @param {Save} save
 */
export function isUnderWay({ status, isRead }) {
  return !isRead && ["delayed", "queued"].includes(status);
}

/**
 * Takes the place of the field's save that is not on its way. A conflict stays until `save.other` is null.
 * @param {Save} save
 * @param {number} [milliseconds] after which a delayed one is sent; further changes do not put that off
 */
export function addSave(save, milliseconds = 0) {
  const last = saveOf(save.field);
  if (saves.state.items.some(({ status, wasOffline }) => wasOffline && status === "queued"))
    save.wasOffline = true;
  if (last && isUnderWay(last) && last.untilMs !== save.untilMs) save.replaces = last.replaces;
  else if (last && !last.id) {
    const isConflict = last.other && save.other === undefined;
    const wasDelayed = last.status === "delayed";
    const changes = isConflict ? { words: save.words } : { reason: "", ...save };
    // The field may have got a newer revision since the user began to write.
    const replaces = last.status === "refused" && !isConflict ? save.replaces : last.replaces;
    Object.assign(last, changes, { replaces });
    if (last.status === "delayed" && !wasDelayed) setTimeout(() => sendNow(last, "delayed"), milliseconds);
    return saves.replace(saves.state.items);
  }
  if (save.status === "delayed") setTimeout(() => sendNow(save, "delayed"), milliseconds);
  saves.replace([...saves.state.items, save]);
}

/**
 * @param {Save | undefined} save
 * @param {Save["status"][]} statuses those in which it is sent
 */
export function sendNow(save, ...statuses) {
  if (!save || !statuses.includes(save.status)) return;
  Object.assign(save, { status: "queued", reason: "" });
  saves.replace(saves.state.items);
}

/** @param {string} field */
export function discardSaves(field) {
  saves.replace(saves.state.items.filter((each) => each.field !== field));
}

/**
 * Continues the saves of a tab that was closed or reloaded, or of the user's last session.
 * @param {Save[]} left
 */
export function resumeSaves(left) {
  for (const save of left) {
    if (save.status === "delayed") save.status = "queued";
    Object.assign(save, { wasOffline: true, position: 0 });
  }
  if (left.length > 0) saves.replace([...left, ...saves.state.items]);
}

/** What was changed before a deadline goes before all that was changed after it. */
function next() {
  const { items } = saves.state;
  let first = items.find(({ status }) => status === "queued");
  if (!first?.untilMs) return first;
  const waiting = items.filter(isUnderWay);
  for (const each of waiting) if ((each.untilMs ?? 0) < (first.untilMs ?? 0)) first = each;
  return waiting.find(({ field }) => field === first.field);
}

/**
 * Keeps the field's last version before each deadline, and its newest.
 * @param {Save} save the field's oldest
 * @param {number[]} deadlines
 */
function dropNeedlessVersions(save, deadlines) {
  const versions = saves.state.items.filter(({ field }) => field === save.field);
  const missed = versions.map(({ untilMs = 0 }) => deadlines.filter((each) => each < untilMs).length);
  const needless = versions.filter((_version, at) => missed[at] === missed[at + 1]);
  saves.replace(saves.state.items.filter((each) => !needless.includes(each)));
}

/** @param {Save} save */
function request(save) {
  const { shown, target, words, replaces, untilMs, changedMs, wasOffline } = save;
  const isOlderVersion = untilMs && wasOffline && !save.id && saveOf(save.field) !== save;
  if (isOlderVersion && !deadlineReads.has(save)) deadlineReads.set(save, "reading");
  save.status = "queued";
  save.id ??= randomId();
  if (!target || deadlineReads.get(save) === "reading")
    return { path: "api/actions/quiz_attempt", body: { data: shown } };
  const count = [...words].length - chat.state.limits.textCharacters;
  if (count > 0) throw new RequestError(_("The text is too long by {count} characters.", { count }), 413);
  /** @type {Actions["save_answer"]["data"]} */
  const data = { shown, ...target, words, replaces };
  const waitedMs = changedMs ? Date.now() - changedMs : 0;
  return { path: "api/actions/save_answer", body: { id: save.id, data, waitedMs, wasOffline } };
}

/**
 * @param {Save} save
 * @param {import("./actions.js").Outcome<Partial<Result>>} outcome
 */
function receive(save, { result, refusal = result ? "" : _("An earlier step needs your confirmation.") }) {
  if (deadlineReads.get(save) === "reading") {
    deadlineReads.set(save, "read");
    save.id = undefined;
    if (result?.deadlinesMs) dropNeedlessVersions(save, result.deadlinesMs);
  } else {
    settle(save, { ...result, refusal });
    // The saves from before a reload are encrypted with a key that only the course servers have.
    if (save.isRead && !chat.state.storageKey) void refresh();
  }
}

/**
 * @param {Save} save
 * @param {RequestError} [error]
 */
function wait(save, error) {
  if (error) save.reason = error.status === 503 ? _("The course servers do not answer.") : error.message;
  for (const each of saves.state.items) each.wasOffline = true;
  saves.set({});
}

/**
 * @param {Save} save
 * @param {Result} result
 */
function settle(save, result) {
  const { items } = saves.state;
  const latest = saveOf(save.field) ?? save;
  const { refusal, answer, isTooLate, heldRevision } = result;
  const tooLate = heldRevision ? "kept" : isTooLate ? "lost" : undefined;
  const stays = refusal && !save.isRead && (latest === save || answer);
  const versions = items.filter(({ field }) => field === save.field);
  if (stays)
    Object.assign(latest, { status: "refused", reason: refusal, other: answer, id: undefined, tooLate });
  else for (const each of versions) each.replaces = heldRevision || (answer?.revision ?? save.replaces);
  const left = items.filter((each) => (stays ? each === latest || !versions.includes(each) : each !== save));
  saves.replace(left, { done: { save, result } });
}
