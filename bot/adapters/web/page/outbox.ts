// The messages and presses in the queue.

import type { ChosenWork } from "./action_types";
import { lastingActions } from "./actions";
import { RequestError, randomId } from "./api";
import { chat, refresh, wake } from "./chat";
import { type Addressee, type Content, draft, EMPTY, inField, isEmpty, park, parked } from "./draft";
import type { FormValues } from "./protocol";
import { advance, Kind } from "./queue";
import { askingTask } from "./tasks/steps";
import { _ } from "./texts";
import { uploads } from "./uploads";
import { beginView, currentRecipient, endView, hasLeftRecipient, noteRequest } from "./view";

const ITEMS_MAX = 50;
const UPLOADS_MAX = 3;
const WITH_CREDENTIALS = /^\s*\/((login\s+\S+|password|start)\s+\S|(login|adduser)\s.*password=)/i;

type Sending = {
  id: string;
  position?: number;
  status: "sending" | "waiting" | "refused";
  /** When the user sent it, by the clock of this device. */
  sentMs?: number;
  /** The reason of the refusal. */
  reason?: string;
  press?: string;
  /** A command that the fields of the message `pressedOn` have written. */
  line?: string;
  /** Of a form, whose `line` only names its command. */
  values?: FormValues;
  pressedOn?: number;
  /** The id of the task that shows its replies; empty for the conversation. */
  task?: string;
  /** The question of a task that it answers. */
  to?: Addressee;
  /** It is for the text or the files of the open dialog, whatever it says. */
  adds?: boolean;
  /** With `adds`: the message that showed the dialog. */
  card?: number;
  /** Of the demo, to sign in. */
  account?: string;
  /** The query with which the OpenID provider has sent the browser back. */
  provider?: string;
  /** Whether it comes from the password field. */
  secret?: boolean;
  /** Never shown, stored or given back. */
  hidden?: boolean;
  /** It may change the owner at the user's wish. */
  signsIn?: boolean;
  /** How often its files were uploaded, if more than once. */
  uploads?: number;
  /** Hand in was pressed behind it. */
  pressed?: { work: ChosenWork; stamp: string };
  /** The server may have it. */
  posted?: boolean;
};

export type Item = Content & Sending;

/** `actions` counts what the user has sent or pressed. */
export const outbox: Kind<Item, { actions: number }> = new Kind(
  { next, isUrgent: isSignOut, request, settle, refuse, wait },
  { actions: 0 },
);
uploads.subscribe(advance);

/** `navigation` knows where a request begins, and sets this function. It imports this module. */
export const origin = { taskFor: (_item: Item) => "" };

export const taskField = {
  /** While a task or a sheet on the screen asks for files, it gets those that the message box sends without a text. */
  takeFiles: null as ((files: Content["files"]) => void) | null,
  /** Sends what is written in the field, before the main button's press. Returns false if it cannot. */
  sendWritten: null as (() => boolean) | null,
};

/** The cards with choices that the bot does not have yet. A typed "yes" would confirm them without these. */
export const editedCards = new Set();

/** The forms of the open dialog that have unsent edits. A typed answer would go on without these. */
export const editedForms = new Set();

/** Each tells whether a sign-out would delete something that the user has written. */
export const unsentChecks: Set<() => boolean> = new Set();

/** The last item that went back into the draft. It keeps its time if it is sent again unchanged. */
let takenBack: Item | null = null;

export function mayHoldCredentials(text: string) {
  return WITH_CREDENTIALS.test(text);
}

/** Sends the draft, if it is within the limits. */
export function sendDraft() {
  postDraft(false);
}

/**
 * Sends the draft before a press of the open card's main button, if it was written for that card.
 * Returns false if it cannot be sent.
 */
export function addDraftToCard() {
  const { text, replyTo, view } = draft.state;
  const isForCard = chat.state.prompt?.adds && view?.to && view.to.key === currentRecipient()?.key;
  if (!isForCard || replyTo || text.trim().startsWith("/")) return true;
  postDraft(true);
  return isEmpty(draft.state);
}

function postDraft(adds: boolean) {
  const { text, files, replyTo } = draft.state;
  const limit = chat.state.limits.textCharacters;
  const count = [...text].length;
  if (isEmpty(draft.state)) return;
  if (taskField.takeFiles && !text.trim() && !replyTo) {
    taskField.takeFiles(files);
    return draft.set(EMPTY);
  }
  if (count > limit) {
    const problem = _("The message has {count} characters; the limit is {limit}. Send it as a file.", {
      count,
      limit,
    });
    return draft.set({ problem });
  }
  if (!text.trim().startsWith("/") && !hasLeftRecipient()) {
    if (editedCards.size > 0) return draft.set({ problem: _("Apply or reset your choices first.") });
    const question = _("Your changes in the form are not sent yet. Send this message without them?");
    if (editedForms.size > 0 && !confirm(question)) return;
  }
  const hidden = mayHoldCredentials(text);
  const view = endView(draft.state.view ?? beginView());
  const sentMs = timeOfSending(draft.state);
  if (add({ text, files, replyTo, view, adds, hidden, signsIn: hidden, sentMs, task: "" })) draft.set(EMPTY);
}

/** @param text which is sent to the chat as if it was typed */
export function sendText(text: string) {
  add({ text, view: endView(beginView()), task: "" });
}

function timeOfSending({ text, files }: Content) {
  const isUnchanged = takenBack?.text === text && files.every((file) => takenBack?.files.includes(file));
  const sentMs = isUnchanged ? takenBack?.sentMs : Date.now();
  takenBack = null;
  return sentMs;
}

/** Sends the field of a task. Returns false if the queue is full. */
export function sendAnswer(content: Content, to: Addressee, task: string, adds: boolean) {
  const { text, files } = content;
  if (!chat.state.prompt && to.press) pressInTask(to.press, task); // the dialog has expired
  const view = { ...endView(content.view ?? beginView()), left: "" };
  return add({
    text,
    files,
    view,
    to,
    task,
    adds,
    hidden: mayHoldCredentials(text),
    sentMs: timeOfSending(content),
  });
}

/** @param data of a button that no message needs to have */
export function pressInTask(data: string, task: string) {
  add({ press: data, task });
}

export function sendCommand(text: string, files: Content["files"] = []) {
  add({ text, files });
}

/**
 * The command as one would type it.
 * @param parts those of a button's data, then values as `[value]` or `[name, value]`
 */
export function commandLine([command, ...parts]: (string | string[])[]) {
  const words = parts.map((part) => {
    const pair = typeof part === "string" ? (part.match(/^([a-z_]+)=(.*)$/s)?.slice(1) ?? [part]) : part;
    return [...pair.slice(0, -1), `"${pair.at(-1)?.replace(/["\\]/g, "\\$&")}"`].join("=");
  });
  return [`/${command}`, ...words].join(" ");
}

/** Sends a command for the fields of a message. The chat does not show it. */
export function sendLine(
  line: string,
  pressedOn: number,
  files: Content["files"] = [],
  values: Item["values"] = undefined,
) {
  add({ line, values, pressedOn, files });
}

export function sendPassword(text: string) {
  add({ text, secret: true, hidden: true, signsIn: true });
}

export function sendLinkCode(code: string) {
  add({ text: `/start ${code}`, hidden: true, signsIn: true });
}

export function sendProviderResponse(provider: string) {
  add({ provider, hidden: true, signsIn: true });
}

export function signInToDemo(account: string) {
  if (!outbox.state.items.some((item) => item.account)) add({ account, signsIn: true });
}

/** Does nothing while a press on the same message is under way. */
export function press(data: string, pressedOn?: number) {
  const isUnderWay = outbox.state.items.some((item) =>
    pressedOn === undefined ? item.press === data : item.press && item.pressedOn === pressedOn,
  );
  if (!isUnderWay) add({ press: data, pressedOn, view: beginView(), signsIn: !chat.state.user });
}

export function isSignOut({ press, text, status }: Item) {
  return status !== "refused" && (press === "logout" || text.trim().toLowerCase() === "/logout");
}

export function resumeSignOut() {
  if (!outbox.state.items.some(isSignOut)) add({ press: "logout", status: "waiting" });
}

/** Whether the user has written or attached something that is not on its way to the bot. */
export function hasUnsent() {
  const isParked = parked.state.drafts.some(
    ({ to }) => to.key === (inField.state.key || chat.state.recipient?.key),
  );
  return isParked || !isEmpty(draft.state) || outbox.state.items.some((item) => item.status === "refused");
}

/** For a message that is not used: "Hand in" was pressed for the work with that message. */
function dropPressesAfter(item: Item) {
  const { items } = outbox.state;
  const dependsOnIt = ({ press, pressedOn }: Item) => pressedOn && press && !press.startsWith("useline:");
  outbox.replace(items.filter((other, at) => at <= items.indexOf(item) || !dependsOnIt(other)));
}

/**
 * An addition can give its card new buttons. The press keeps the rest of its data, such as the effects.
 * @param tag of the dialog
 */
function movePress(item: Item, tag: string) {
  const next = outbox.state.items[outbox.state.items.indexOf(item) + 1];
  if (next?.press && next.pressedOn === item.card)
    next.press = next.press.replace(/^(confirm|done):[^:]*/, `$1:${tag}`);
}

/** Moves an item that the server does not have back into the draft. */
export function takeBack(item: Item) {
  const { text, files, replyTo } = draft.state;
  if (isQueued(item)) dropPressesAfter(item);
  outbox.remove(item);
  takenBack = item;
  const to = item.task && (item.to ?? (askingTask()?.id === item.task && chat.state.recipient));
  if (to) return park({ ...EMPTY, text: item.text, files: item.files, to: { ...to, isOfTask: true } });
  draft.set({
    text: [item.text, text].filter(Boolean).join("\n"),
    files: [...item.files, ...files],
    replyTo: item.replyTo ?? replyTo,
    view: item.view ?? draft.state.view,
  });
}

function add(fields: Partial<Item>) {
  const { items, actions } = outbox.state;
  if (items.length >= ITEMS_MAX) {
    draft.set({ problem: _("Too many messages are waiting. Try again when they are sent.") });
    return false;
  }
  const id = randomId();
  const item: Item = { ...EMPTY, id, status: chat.state.failure ? "waiting" : "sending", ...fields };
  const isResumed = fields.status === "waiting";
  if (isSignOut(item) && !isResumed && [...unsentChecks].some((check) => check())) {
    if (!confirm(_("Signing out deletes the text and files that you have not sent. Sign out anyway?")))
      return false;
  }
  if (item.adds) item.card = chat.state.prompt?.message;
  item.task ??= origin.taskFor(item);
  noteRequest(id);
  draft.set({ problem: "" });
  outbox.set({ actions: actions + 1 });
  outbox.replace([...outbox.state.items, { sentMs: Date.now(), ...item }]);
  wake();
  return true;
}

function update(item: Item, changes: Partial<Item>) {
  Object.assign(item, changes);
  outbox.set({});
}

function isQueued(item: Item) {
  return item.status !== "refused" && outbox.state.items.includes(item);
}

function refuse(item: Item, { status, message: reason }: RequestError) {
  if (status === 410 && (item.uploads ?? 1) < UPLOADS_MAX) {
    // Another process of the server has got the files.
    for (const file of item.files) file.start();
    return update(item, { uploads: (item.uploads ?? 1) + 1, posted: false });
  }
  dropPressesAfter(item);
  // A form still has its files. Those from the sheet of a draft go into the message box.
  if (item.hidden || item.values || isEmpty(item)) outbox.remove(item);
  else if (isEmpty(draft.state)) takeBack(item);
  else {
    update(item, { status: "refused", reason, posted: false });
    if (!item.task) return; // the conversation shows the reason, but a task may be closed
  }
  draft.set({ problem: _("Not sent: {reason}", { reason }) });
}

/** A message waits for its uploads, and only later messages wait with it. */
function next() {
  const item = outbox.state.items.find(isQueued);
  return item?.files.every(({ state }) => state.id || state.error) && !awaitsAction(item) ? item : undefined;
}

/** A press must not pass an action on its card: it would hand in a file that the sheet shows as removed. */
function awaitsAction({ press, pressedOn, position = 0 }: Item) {
  const earlier = lastingActions().filter((each) => !each.failure && Number(each.position) < position);
  return press && pressedOn && earlier.some(({ card }) => card === pressedOn);
}

function wait(item: Item, error?: RequestError) {
  if (!error?.isOutage) return;
  for (const each of [item, ...outbox.state.items.filter(isSignOut)]) update(each, { status: "waiting" });
}

async function settle(item: Item, { held, addedTo }: { held?: boolean; addedTo?: string }) {
  if (held || addedTo === "") dropPressesAfter(item);
  else if (addedTo) movePress(item, addedTo);
  if (item.signsIn) await refresh(); // the next item needs the new owner
  outbox.remove(item);
}

function request(item: Item) {
  const failed = item.files.find((file) => file.state.error);
  if (failed) throw new RequestError(`${failed.name}: ${failed.state.error}`, 400);
  update(item, { posted: true });
  return { path: item.account ? "api/demo" : "api/messages", body: bodyOf(item) };
}

function bodyOf(item: Item) {
  const { id, account, provider, press, line, pressedOn, text, files, replyTo, view, secret } = item;
  if (account) return { username: account };
  if (provider) return { id, provider };
  const waitedMs = item.sentMs && Date.now() - item.sentMs;
  const ids = files.map((file) => file.state.id);
  const task = item.task || undefined;
  if (line)
    return {
      id,
      task,
      line,
      values: item.values,
      pressedOn,
      files: ids,
      pressed: item.pressed,
      waitedMs: ids.length > 0 ? waitedMs : undefined,
      blocks: true,
    };
  const wasOffline = isSignOut(item) && item.status === "waiting" ? true : undefined;
  const content = press
    ? { press, pressedOn, view }
    : { text, files: ids, replyTo: replyTo?.id, view, secret, adds: item.adds || undefined };
  return { id, task, ...content, pressed: item.pressed, waitedMs, wasOffline, blocks: true };
}
