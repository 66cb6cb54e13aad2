// What the page shows, its address, and the browser's history. No other module writes that history.

import { addressIn, CHAT, DESK, isPlace, linkOf, OVERVIEW, pressAt } from "./addresses";
import { chat } from "./chat";
import { parked } from "./draft";
import { noteMove } from "./focus";
import { editedForms, type Item, isSignOut, origin, outbox, press, pressInTask } from "./outbox";
import { opensProjector } from "./poll/window";
import type { PlaceLink } from "./protocol";
import { Store } from "./store";
import { askingTask, editedTasks, messagesOf, taskOf } from "./tasks/steps";

export { CHAT, DESK, OVERVIEW };

const KEY = "homeroom-address";

export const navigation = new Store({
  address: OVERVIEW,
  /** The address of the place that the user is in. It stays while the chat is in front of it. */
  place: OVERVIEW,
  /** The id of the task that is open in the place. It has an entry of its own in the history. */
  task: "",
  /** The panel covers the chat, and has an entry of its own in the history. */
  isCovered: false,
  /** The title of the place, once it is read. */
  title: "",
  /** What has opened the place. It is null after Back, a reload, and a link from outside the page. */
  link: null as PlaceLink | null,
  /** The screen has room for the chat or a task beside the place. */
  isBeside: false,
  /** A new object after each Back, Forward and reload. */
  arrival: {},
  /** The number of messages that the user has not seen. */
  unread: 0,
});

/** The browser is leaving the entry of the panel or of a task. */
let isReturning = false;
/** The task that this tab's last request has begun with a press, so without input. */
let untouchedTask = "";
/** The last task of each button, which returns to its form while that has edits. */
const begunBy: Map<string, string> = new Map();

/** @param changes `place` is that behind the chat or the desk */
function setAddress(address: string, changes: Partial<typeof navigation.state> = {}) {
  const place =
    address === OVERVIEW || isPlace(address) ? address : (changes.place ?? navigation.state.place);
  const ofOldPlace = place !== navigation.state.place && { title: "", link: null };
  const keepsTask = !ofOldPlace && address !== DESK && [address, navigation.state.address].includes(CHAT);
  if (address !== navigation.state.address) noteMove();
  navigation.set({ ...ofOldPlace, task: keepsTask ? navigation.state.task : "", ...changes, address, place });
}

/** The task on the screen. It waits while the conversation is open. */
export function shownTask() {
  const { address, place, task } = navigation.state;
  return address === place && chat.state.user ? task : "";
}

/** @param task to show in the place; empty for none */
export function setTask(task: string) {
  setAddress(navigation.state.place, { task });
  writeHistory();
}

function url() {
  const { address } = navigation.state;
  return location.pathname + (address && `#${address}`);
}

/** Also removes a link's code or a provider's response from the address. */
export function rewriteAddress() {
  const { place, task } = navigation.state;
  history.replaceState(
    { place, task, followsPlace: Boolean(task && history.state?.followsPlace) },
    "",
    url(),
  );
}

function writeHistory() {
  const { address, place, task, isCovered } = navigation.state;
  if (isReturning) return;
  const entry = history.state ?? {};
  const hasMoved = address !== addressIn(location.hash);
  if ((entry.panel && !isCovered) || (entry.followsPlace && !task && !hasMoved)) {
    isReturning = true;
    return history.back();
  }
  if (hasMoved) history.pushState({ place, task }, "", url());
  else if (task && !entry.task) history.pushState({ place, task, followsPlace: true }, "");
  else if (entry.task && task !== entry.task) history.replaceState({ ...entry, task }, "");
  if (isCovered && !history.state?.panel) history.pushState({ place, task, panel: true }, "");
}

export function go(address: string) {
  setAddress(address);
  writeHistory();
}

export function openPlace(link: PlaceLink) {
  setAddress(link.address, { link: { ...link } });
  writeHistory();
}

/** Opens the button's place, or sends the press if it has none. Without a message, that begins a task. */
export function choose(data: string, pressedOn?: number) {
  if (opensProjector(data)) return;
  const link = chat.state.user && linkOf(data);
  if (link) return openPlace(link);
  const edited = !pressedOn && editedTasks().find(({ id }) => id === begunBy.get(data));
  if (edited) return setTask(edited.id);
  if (!pressedOn && navigation.state.address === CHAT) setTask("");
  press(data, pressedOn);
}

/** @param address which takes the place of the current one */
export function redirect(address: string) {
  setAddress(address);
  if (!history.state?.panel) rewriteAddress();
}

export function setCovered(isCovered: boolean) {
  navigation.set({ isCovered });
  writeHistory();
}

/** The sign-in at the provider comes back without the address. */
export function keepAddress() {
  try {
    if (navigation.state.address) sessionStorage.setItem(KEY, url().replace(/^[^#]*/, ""));
  } catch {
    // The user gets the overview.
  }
}

function takeKeptAddress() {
  try {
    const hash = sessionStorage.getItem(KEY);
    sessionStorage.removeItem(KEY);
    return hash;
  } catch {
    return null;
  }
}

function arrive() {
  const { user, secret } = chat.state;
  navigation.set({ isCovered: false, arrival: {} });
  if (!user) return;
  // The entry can be that of an earlier user, or its messages can be gone.
  const { task } = navigation.state;
  const isKnown = messagesOf(task).length > 0 || outbox.state.items.some((item) => item.task === task);
  if (!isKnown) navigation.set({ task: "" });
  const data = pressAt(navigation.state.address);
  if (data) setAddress(CHAT);
  rewriteAddress();
  if (data && !secret) press(data);
}

/** Decides where the replies to a new request appear. Returns their task, or nothing for the conversation. */
function taskFor(item: Item) {
  const { address, place, task } = navigation.state;
  if (!chat.state.user || address !== place || isSignOut(item)) return "";
  if (item.pressedOn) return taskOf(item.pressedOn)?.id === task ? task : "";
  if (chat.state.secret && !item.press) return askingTask()?.id === task ? task : "";
  if (item.signsIn || item.press === "start") return "";
  cancelUntouched();
  if (item.press) begunBy.set(item.press, item.id);
  setTask(item.id);
  return item.id;
}

/** Otherwise a toast would say that a form was cancelled which the user has only opened. */
function cancelUntouched() {
  const asking = askingTask();
  const cancel = chat.state.prompt?.cancel;
  if (!asking || !cancel || editedForms.size > 0 || outbox.state.items.length > 0) return;
  const isWritten = parked.state.drafts.some(({ to }) => to.key === chat.state.recipient?.key);
  if (untouchedTask === asking.id && !isWritten) pressInTask(cancel, asking.id);
}

/** Shows the chat for what the user writes, and the place to which a reply leads. */
function followRequests() {
  /** The latest one of this tab, until its reply or the next move. */
  let asked: Item | null = null;
  outbox.subscribe((before) => {
    const item = outbox.state.items.at(-1);
    if (!item || before.items.includes(item) || !chat.state.user || item.press === "start") return;
    untouchedTask = item.task === item.id && item.press ? item.id : "";
    const isResumedAtDesk = navigation.state.address === DESK && item.posted;
    const isOfClosedTab = item.status === "refused" && item.task !== shownTask();
    if ((!item.task || isOfClosedTab) && !isResumedAtDesk) go(CHAT);
    asked = item;
  });
  navigation.subscribe((before) => {
    if (navigation.state.address !== before.address) asked = null;
  });
  chat.subscribe((before) => {
    const { news, messages } = chat.state;
    const reply = news === before.news ? undefined : news.findLast(({ kind }) => kind !== "notification");
    if (!reply || !asked?.posted) return;
    const { id, text, task = "" } = asked;
    if (task !== (reply.task?.id ?? "")) return;
    if (text && !messages.some((each) => each.request === id && each.id < reply.id)) return;
    asked = null;
    if (!reply.place) return;
    if (!task) return openPlace(reply.place);
    // Back must not return to a task that was only a link.
    setAddress(reply.place.address, { link: { ...reply.place }, task: "" });
    history.replaceState({ place: navigation.state.place, task: navigation.state.task }, "", url());
  });
}

/** Call it before anything else reads the address. */
export function followAddress() {
  const isReload = history.state !== null;
  let usesLink = false;
  const kept = takeKeptAddress();
  setAddress(addressIn(location.hash || (location.search && kept) || ""), {
    place: history.state?.place,
    task: history.state?.task ?? "",
  });
  origin.taskFor = taskFor;

  addEventListener("popstate", ({ state }) => {
    if (isReturning) {
      isReturning = false;
      return writeHistory();
    }
    if (location.hash.startsWith("#start=")) return;
    const address = addressIn(location.hash);
    const closesPanel = navigation.state.isCovered && address === navigation.state.address;
    setAddress(address, { place: state?.place, task: state?.task ?? "", isCovered: false });
    if (!closesPanel) arrive();
  });

  chat.subscribe((before) => {
    const { user, owner, asks } = chat.state;
    const isOther = owner !== before.owner || !user !== !before.user;
    if (isOther && before.user) redirect(OVERVIEW);
    if (!user) return;
    const isOwn = isReload && !before.loaded;
    if (!isOther) return;
    arrive();
    // A question of the bot, the result of a link, or that of a command that has waited for the sign-in.
    const needsEye = !isOwn && ((asks && !askingTask()) || usesLink || before.hasEnded);
    usesLink = false;
    if (needsEye && navigation.state.address === OVERVIEW) redirect(CHAT);
  });

  outbox.subscribe((before) => {
    const item = outbox.state.items.at(-1);
    if (item && !before.items.includes(item)) usesLink ||= item.text.startsWith("/start ");
  });
  followRequests();
}
