// The messages and presses in the queue.

import { lastingActions } from "./actions.js";
import { RequestError, randomId } from "./api.js";
import { chat, refresh, wake } from "./chat.js";
import { draft, EMPTY, inField, isEmpty, park, parked } from "./draft.js";
import { advance, Kind } from "./queue.js";
import { askingTask } from "./tasks/steps.js";
import { _ } from "./texts.js";
import { uploads } from "./uploads.js";
import { beginView, currentRecipient, endView, hasLeftRecipient, noteRequest } from "./view.js";

/** @import { Content } from "./draft.js" */

const ITEMS_MAX = 50;
const UPLOADS_MAX = 3;
const WITH_CREDENTIALS = /^\s*\/((login\s+\S+|password|start)\s+\S|(login|adduser)\s.*password=)/i;

/**
 * @typedef {object} Sending
 * @property {string} id
 * @property {number} [position]
 * @property {"sending" | "waiting" | "refused"} status
 * @property {number} [sentMs] when the user sent it, by the clock of this device
 * @property {string} [reason] of the refusal
 * @property {string} [press]
 * @property {string} [line] a command that the fields of the message `pressedOn` have written
 * @property {import("./protocol.js").FormValues} [values] of a form, whose `line` only names its command
 * @property {number} [pressedOn]
 * @property {string} [task] the id of the task that shows its replies; empty for the conversation
 * @property {import("./draft.js").Addressee} [to] the question of a task that it answers
 * @property {boolean} [adds] it is for the text or the files of the open dialog, whatever it says
 * @property {number} [card] with `adds`: the message that showed the dialog
 * @property {string} [account] of the demo, to sign in
 * @property {string} [provider] the query with which the OpenID provider has sent the browser back
 * @property {boolean} [secret] from the password field
 * @property {boolean} [hidden] never shown, stored or given back
 * @property {boolean} [signsIn] it may change the owner at the user's wish
 * @property {number} [uploads] how often its files were uploaded, if more than once
 * @property {{work: import("./action_types.js").ChosenWork, stamp: string}} [pressed] Hand in was pressed behind it
 * @property {boolean} [posted] the server may have it
 *
 * @typedef {Content & Sending} Item
 */

/**
 * `actions` counts what the user has sent or pressed.
 * @type {Kind<Item, {actions: number}>}
 */
export const outbox = new Kind({ next, isUrgent: isSignOut, request, settle, refuse, wait }, { actions: 0 });
uploads.subscribe(advance);

/** `navigation` knows where a request begins, and sets this function. It imports this module. */
export const origin = { taskFor: (/** @type {Item} */ _item) => "" };

export const taskField = {
  /** While a task or a sheet on the screen asks for files, it gets those that the message box sends without a text. */
  takeFiles: /** @type {((files: Content["files"]) => void) | null} */ (null),
  /** Sends what is written in the field, before the main button's press. Returns false if it cannot. */
  sendWritten: /** @type {(() => boolean) | null} */ (null),
};

/** The cards with choices that the bot does not have yet. A typed "yes" would confirm them without these. */
export const editedCards = new Set();

/** The forms of the open dialog that have unsent edits. A typed answer would go on without these. */
export const editedForms = new Set();

/**
 * Each tells whether a sign-out would delete something that the user has written.
 * @type {Set<() => boolean>}
 */
export const unsentChecks = new Set();

/**
 * The last item that went back into the draft. It keeps its time if it is sent again unchanged.
 * @type {Item | null}
 */
let takenBack = null;

/** @param {string} text */
export function mayHoldCredentials(text) {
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

/** @param {boolean} adds */
function postDraft(adds) {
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

/** @param {string} text which is sent to the chat as if it was typed */
export function sendText(text) {
  add({ text, view: endView(beginView()), task: "" });
}

/** @param {Content} content */
function timeOfSending({ text, files }) {
  const isUnchanged = takenBack?.text === text && files.every((file) => takenBack?.files.includes(file));
  const sentMs = isUnchanged ? takenBack?.sentMs : Date.now();
  takenBack = null;
  return sentMs;
}

/**
 * Sends the field of a task. Returns false if the queue is full.
 * @param {Content} content
 * @param {import("./draft.js").Addressee} to
 * @param {string} task
 * @param {boolean} adds
 */
export function sendAnswer(content, to, task, adds) {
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

/**
 * @param {string} data of a button that no message needs to have
 * @param {string} task
 */
export function pressInTask(data, task) {
  add({ press: data, task });
}

/**
 * @param {string} text
 * @param {Content["files"]} [files]
 */
export function sendCommand(text, files = []) {
  add({ text, files });
}

/**
 * The command as one would type it.
 * @param {(string | string[])[]} parts those of a button's data, then values as `[value]` or `[name, value]`
 */
export function commandLine([command, ...parts]) {
  const words = parts.map((part) => {
    const pair = typeof part === "string" ? (part.match(/^([a-z_]+)=(.*)$/s)?.slice(1) ?? [part]) : part;
    return [...pair.slice(0, -1), `"${pair.at(-1)?.replace(/["\\]/g, "\\$&")}"`].join("=");
  });
  return [`/${command}`, ...words].join(" ");
}

/**
 * Sends a command for the fields of a message. The chat does not show it.
 * @param {string} line
 * @param {number} pressedOn
 * @param {Content["files"]} [files]
 * @param {Item["values"]} [values]
 */
export function sendLine(line, pressedOn, files = [], values = undefined) {
  add({ line, values, pressedOn, files });
}

/** @param {string} text */
export function sendPassword(text) {
  add({ text, secret: true, hidden: true, signsIn: true });
}

/** @param {string} code */
export function sendLinkCode(code) {
  add({ text: `/start ${code}`, hidden: true, signsIn: true });
}

/** @param {string} provider */
export function sendProviderResponse(provider) {
  add({ provider, hidden: true, signsIn: true });
}

/** @param {string} account */
export function signInToDemo(account) {
  if (!outbox.state.items.some((item) => item.account)) add({ account, signsIn: true });
}

/**
 * Does nothing while a press on the same message is under way.
 * @param {string} data
 * @param {number} [pressedOn]
 */
export function press(data, pressedOn) {
  const isUnderWay = outbox.state.items.some((item) =>
    pressedOn === undefined ? item.press === data : item.press && item.pressedOn === pressedOn,
  );
  if (!isUnderWay) add({ press: data, pressedOn, view: beginView(), signsIn: !chat.state.user });
}

/** @param {Item} item */
export function isSignOut({ press, text, status }) {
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

/**
 * For a message that is not used: "Hand in" was pressed for the work with that message.
 * @param {Item} item
 */
function dropPressesAfter(item) {
  const { items } = outbox.state;
  /** @param {Item} other */
  const dependsOnIt = ({ press, pressedOn }) => pressedOn && press && !press.startsWith("useline:");
  outbox.replace(items.filter((other, at) => at <= items.indexOf(item) || !dependsOnIt(other)));
}

/**
 * An addition can give its card new buttons. The press keeps the rest of its data, such as the effects.
 * @param {Item} item
 * @param {string} tag of the dialog
 */
function movePress(item, tag) {
  const next = outbox.state.items[outbox.state.items.indexOf(item) + 1];
  if (next?.press && next.pressedOn === item.card)
    next.press = next.press.replace(/^(confirm|done):[^:]*/, `$1:${tag}`);
}

/**
 * Moves an item that the server does not have back into the draft.
 * @param {Item} item
 */
export function takeBack(item) {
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

/** @param {Partial<Item>} fields */
function add(fields) {
  const { items, actions } = outbox.state;
  if (items.length >= ITEMS_MAX) {
    draft.set({ problem: _("Too many messages are waiting. Try again when they are sent.") });
    return false;
  }
  const id = randomId();
  /** @type {Item} */
  const item = { ...EMPTY, id, status: chat.state.failure ? "waiting" : "sending", ...fields };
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

/**
 * @param {Item} item
 * @param {Partial<Item>} changes
 */
function update(item, changes) {
  Object.assign(item, changes);
  outbox.set({});
}

/** @param {Item} item */
function isQueued(item) {
  return item.status !== "refused" && outbox.state.items.includes(item);
}

/**
 * @param {Item} item
 * @param {RequestError} error
 */
function refuse(item, { status, message: reason }) {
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

/**
 * A press must not pass an action on its card: it would hand in a file that the sheet shows as removed.
 * @param {Item} item
 */
function awaitsAction({ press, pressedOn, position = 0 }) {
  const earlier = lastingActions().filter((each) => !each.failure && Number(each.position) < position);
  return press && pressedOn && earlier.some(({ card }) => card === pressedOn);
}

/**
 * @param {Item} item
 * @param {RequestError} [error]
 */
function wait(item, error) {
  if (!error?.isOutage) return;
  for (const each of [item, ...outbox.state.items.filter(isSignOut)]) update(each, { status: "waiting" });
}

/**
 * @param {Item} item
 * @param {{held?: boolean, addedTo?: string}} response
 */
async function settle(item, { held, addedTo }) {
  if (held || addedTo === "") dropPressesAfter(item);
  else if (addedTo) movePress(item, addedTo);
  if (item.signsIn) await refresh(); // the next item needs the new owner
  outbox.remove(item);
}

/** @param {Item} item */
function request(item) {
  const failed = item.files.find((file) => file.state.error);
  if (failed) throw new RequestError(`${failed.name}: ${failed.state.error}`, 400);
  update(item, { posted: true });
  return { path: item.account ? "api/demo" : "api/messages", body: bodyOf(item) };
}

/** @param {Item} item */
function bodyOf(item) {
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
