// The queued answers of a quiz's fields. Each names the revision that it replaces, so it can be repeated, however late.

import type { Actions, Queries, SavedAnswer, StoredAttempt } from "./action_types";
import type { Outcome } from "./actions";
import { RequestError, randomId } from "./api";
import { chat, refresh } from "./chat";
import { Kind } from "./queue";
import type { Quiz } from "./quiz";
import { _ } from "./texts";

export type Save = {
  /** Its name among all fields of the chat. */
  field: string;
  /** The message with the field. */
  pressedOn: number;
  shown: Queries["quiz_attempt"]["data"];
  /** A read has none. */
  target?: Pick<Actions["save_answer"]["data"], "question" | "kind" | "checks">;
  isTimed?: boolean;
  /** The content of the field. */
  words: string;
  replaces: number;
  position?: number;
  /** A held one waits for the user. */
  status: "held" | "delayed" | "queued" | "refused";
  /** When the user last changed the field. */
  changedMs?: number;
  /** The next possible deadline; a change after it does not take this one's place. */
  untilMs?: number;
  /** The user would miss its words. */
  isText?: boolean;
  /** It only asks for what is stored. */
  isRead?: boolean;
  /** It has waited for a connection, or in a closed tab. */
  wasOffline?: boolean;
  /** It arrived after the end; a kept one waits for an instructor. */
  tooLate?: "kept" | "lost";
  /** Of its request, once the server may have that. */
  id?: string;
  /** Why it is not saved yet. */
  reason?: string;
  /** What was stored from elsewhere meanwhile. */
  other?: Result["answer"];
};

type Result = { refusal: string } & Partial<SavedAnswer & StoredAttempt>;

type Done = { save: Save; result: Result } | null;

/**
 * `done` is the last save that has got a result. A field has at most one save on its way, and behind it one for
 * each `untilMs`. Because of their deadlines, saves pass messages and uploads.
 */
export const saves: Kind<Save, { done: Done }> = new Kind(
  {
    next,
    isUrgent: () => true,
    request,
    settle: receive,
    refuse: (save, { message }) => receive(save, { refusal: message }),
    wait,
  },
  { done: null as Done },
);

const NAME_CHARACTERS = 40;

const withoutFields = new WeakSet();
/** After an outage, the deadlines are read before a field's older version is sent. */
const deadlineReads: WeakMap<Save, "reading" | "read"> = new WeakMap();

/** The field keeps its name when the quiz is opened again, unless another question has taken its place. */
export function fieldOf({ quiz, attempt, questions }: Quiz, at: number) {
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

/** @param quiz a page that a newer one has replaced */
export function noteWithoutFields(quiz: Quiz) {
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
  const quizzes = pages as unknown as Quiz[];
  const fields = quizzes
    .filter((quiz) => !withoutFields.has(quiz))
    .flatMap((quiz) => quiz.questions.map((_question, at) => fieldOf(quiz, at)));
  const orphans = refused.filter(({ field }) => !fields.includes(field));
  if (orphans.length > 0) saves.replace(saves.state.items.filter((each) => !orphans.includes(each)));
  return orphans;
}

/** The save with the field's latest content. */
export function saveOf(field: string) {
  return saves.state.items.findLast((each) => each.field === field);
}

/** Whether it has an answer that is sent without the user. */
export function isUnderWay({ status, isRead }: Save) {
  return !isRead && ["delayed", "queued"].includes(status);
}

/**
 * Takes the place of the field's save that is not on its way. A conflict stays until `save.other` is null.
 * @param milliseconds after which a delayed one is sent; further changes do not put that off
 */
export function addSave(save: Save, milliseconds: number = 0) {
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

/** @param statuses those in which it is sent */
export function sendNow(save: Save | undefined, ...statuses: Save["status"][]) {
  if (!save || !statuses.includes(save.status)) return;
  Object.assign(save, { status: "queued", reason: "" });
  saves.replace(saves.state.items);
}

export function discardSaves(field: string) {
  saves.replace(saves.state.items.filter((each) => each.field !== field));
}

/** Continues the saves of a tab that was closed or reloaded, or of the user's last session. */
export function resumeSaves(left: Save[]) {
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
 * @param save the field's oldest
 */
function dropNeedlessVersions(save: Save, deadlines: number[]) {
  const versions = saves.state.items.filter(({ field }) => field === save.field);
  const missed = versions.map(({ untilMs = 0 }) => deadlines.filter((each) => each < untilMs).length);
  const needless = versions.filter((_version, at) => missed[at] === missed[at + 1]);
  saves.replace(saves.state.items.filter((each) => !needless.includes(each)));
}

function request(save: Save) {
  const { shown, target, words, replaces, untilMs, changedMs, wasOffline } = save;
  const isOlderVersion = untilMs && wasOffline && !save.id && saveOf(save.field) !== save;
  if (isOlderVersion && !deadlineReads.has(save)) deadlineReads.set(save, "reading");
  save.status = "queued";
  save.id ??= randomId();
  if (!target || deadlineReads.get(save) === "reading")
    return { path: "api/actions/quiz_attempt", body: { data: shown } };
  const count = [...words].length - chat.state.limits.textCharacters;
  if (count > 0) throw new RequestError(_("The text is too long by {count} characters.", { count }), 413);
  const data: Actions["save_answer"]["data"] = { shown, ...target, words, replaces };
  const waitedMs = changedMs ? Date.now() - changedMs : 0;
  return { path: "api/actions/save_answer", body: { id: save.id, data, waitedMs, wasOffline } };
}

function receive(
  save: Save,
  { result, refusal = result ? "" : _("An earlier step needs your confirmation.") }: Outcome<Partial<Result>>,
) {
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

function wait(save: Save, error?: RequestError) {
  if (error) save.reason = error.status === 503 ? _("The course servers do not answer.") : error.message;
  for (const each of saves.state.items) each.wasOffline = true;
  saves.set({});
}

function settle(save: Save, result: Result) {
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
