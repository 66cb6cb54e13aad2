// The page's copy of the chat: reads the snapshot, follows the changes, and loads older messages.

import { RequestError, request, shown, TIMEOUT_SECONDS } from "./api";
import type { Changes, Message, Snapshot, Span, Subject } from "./protocol";
import { Store } from "./store";
import { setLanguage } from "./texts";
import { browserZone, setZones } from "./times";

const RETRY_SECONDS_MAX = 8;
/** Without its cookie, each snapshot begins a chat, and a network may begin only so many. */
const NO_COOKIE_SECONDS = 600;
/** The snapshot has no `storageKey` while the course servers do not answer. */
const NO_KEY_SECONDS = 30;
const PAGES_READ_AGAIN_MAX = 10;
const MOMENTS_PER_MS = 1000;

type Local = {
  loaded: boolean;
  /** Why the chat is not up to date. */
  failure: RequestError | null;
  /** The bot's messages that the last change has added or rewritten. */
  news: Message[];
  /**
   * Increases when the user changes or history is gone, as after an erasure.
   *   Every part of the page must then drop its copies of messages and documents.
   */
  generation: number;
};

export const chat = new Store<Omit<Snapshot, "texts"> & Local>({
  loaded: false,
  failure: null,
  news: [],
  generation: 0,
  course: "",
  language: "",
  user: "",
  owner: "",
  browser: "",
  storageKey: "",
  sessionKey: "",
  hasEnded: false,
  endsWithBrowser: false,
  messages: [],
  more: false,
  cursor: "",
  moment: 0,
  secret: "",
  credentials: null,
  writing: null,
  asks: false,
  prompt: null,
  recipient: null,
  overview: 0,
  takenBack: 0,
  poll: null,
  limits: { textCharacters: 0, files: 0, fileBytes: 0, syncs: false },
  accounts: [],
});

let poll = new AbortController();
let needsSnapshot = true;
let askingForKey = 0;
const waitingForSnapshot: (() => void)[] = [];
const sleepers: Set<() => void> = new Set();
let serverAheadMs = 0;
let sentZone = "";

/** The server's time in milliseconds, also without a connection. The device's clock can be wrong. */
export function serverNow() {
  return Date.now() + serverAheadMs;
}

/** @param moment of a response that has just arrived */
function noteServerTime(moment: number) {
  serverAheadMs = Math.floor(moment / MOMENTS_PER_MS) - Date.now();
}

export function plainText(spans: Span[]) {
  return spans.map((span) => span.text).join("");
}

/** Ends early when the connection may be back. */
function sleep(seconds: number): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      sleepers.delete(end);
      resolve();
    };
    const timer = setTimeout(end, seconds * 1000);
    sleepers.add(end);
  });
}

/** Waits before the next attempt. The time is random, so that a class does not return all at once. */
export function backOff(failures: number, error: RequestError) {
  return sleep(
    error.retryAfter || Math.min(2 ** failures / 2, RETRY_SECONDS_MAX) * (0.5 + Math.random() / 2),
  );
}

/** Lets everything that waits for its next attempt try now. */
export function wake() {
  for (const end of sleepers) end();
}

/** After a phone was locked or has changed its network, an open request may never be answered. */
export function reconnect() {
  poll.abort();
  wake();
}

/** Resolves when the state is from a snapshot that was read after this call. */
export function refresh(): Promise<void> {
  return new Promise((resolve) => {
    waitingForSnapshot.push(resolve);
    reconnect();
  });
}

/** Keeps the state up to date while the page is open. Notifications count as seen only with `showsMessages`. */
export async function follow({ showsMessages = true } = {}) {
  for (let failures = 0; ;) {
    poll = new AbortController();
    const readsSnapshot = needsSnapshot || waitingForSnapshot.length > 0 || sentZone !== browserZone();
    try {
      await (readsSnapshot ? readSnapshot() : readChanges(poll.signal, showsMessages));
      if (!readsSnapshot) failures = 0;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (poll.signal.aborted) continue;
      if (!error.isOutage) needsSnapshot = true;
      if (failures > 0 || readsSnapshot) {
        chat.set({ failure: error });
        await (readsSnapshot && error.status === 401 ? sleep(NO_COOKIE_SECONDS) : backOff(failures, error));
      }
      failures += 1;
    }
  }
}

async function readSnapshot() {
  const waiting = waitingForSnapshot.length;
  const headers = { "Homeroom-Zone": browserZone(), "Homeroom-Titles": chat.state.language };
  const { texts, zones, ...snapshot } = (await request("api/chat", { headers })) as Snapshot;
  noteServerTime(snapshot.moment);
  const known = chat.state;
  let news = known.loaded ? newsIn(snapshot.messages.slice(-1), []) : [];
  if (snapshot.owner === known.owner) {
    if (snapshot.user) snapshot.storageKey ||= known.storageKey;
    // The reader keeps their place, and no gap opens after a long absence.
    const oldest = known.messages[0]?.id ?? Infinity;
    for (let n = 0; n < PAGES_READ_AGAIN_MAX && snapshot.more && snapshot.messages[0].id > oldest; n++) {
      Object.assign(snapshot, withOlder(snapshot.messages, await pageBefore(snapshot.messages[0].id)));
    }
    const since = known.messages[0]?.id ?? 0;
    news = newsIn(snapshot.messages, known.messages).filter(({ id }) => id >= since);
  } else if (!snapshot.user) {
    await probe();
  }
  snapshot.commandTitles ??= known.commandTitles;
  setLanguage(snapshot.language, { ...texts, ...snapshot.commandTitles });
  if (zones) setZones(zones);
  sentZone = headers["Homeroom-Zone"];
  needsSnapshot = false;
  shown.cursor = snapshot.cursor;
  const generation = known.generation + (continues(snapshot, known) ? 0 : 1);
  clearTimeout(askingForKey);
  if (snapshot.user && !snapshot.storageKey) askingForKey = setTimeout(refresh, NO_KEY_SECONDS * 1000);
  chat.set({ ...snapshot, news, generation, loaded: true, failure: null });
  for (const resolve of waitingForSnapshot.splice(0, waiting)) resolve();
  if (known.failure) wake();
}

/** Whether the snapshot is for the same session, and has all known messages. */
function continues({ owner, user, messages }: Omit<Snapshot, "texts">, known: Omit<Snapshot, "texts">) {
  const ids = new Set(messages.map(({ id }) => id));
  return owner === known.owner && user === known.user && known.messages.every(({ id }) => ids.has(id));
}

/** Fails without a connection or a cookie. Unlike a poll, it is answered at once. */
function probe(signal?: AbortSignal) {
  return request("api/messages?before=1", { signal });
}

async function readChanges(signal: AbortSignal, showsMessages: boolean) {
  if (chat.state.failure) {
    await probe(signal);
    chat.set({ failure: null });
    wake();
  }
  const query = `after=${encodeURIComponent(chat.state.cursor)}${document.hidden || !showsMessages ? "&hidden=1" : ""}`;
  const sentMs = Date.now();
  const response = await request(`api/events?${query}`, { signal });
  // A response that has waited in a sleeping device has an old time.
  if (response.moment && Date.now() - sentMs < TIMEOUT_SECONDS * 1000) noteServerTime(response.moment);
  if (response.zones) setZones(response.zones);
  if (response.reset) needsSnapshot = true;
  else if (response.pause) await sleep(response.pause);
  else applyChanges(response);
}

function applyChanges({ messages: changed, deleted, ...position }: Changes) {
  const { messages: known, more } = chat.state;
  const inView = changed.filter(({ id }) => !more || id >= (known[0]?.id ?? 0));
  const byId = new Map([...known, ...inView].map((message) => [message.id, message]));
  for (const id of deleted) byId.delete(id);
  const messages = [...byId.values()].sort((a, b) => a.id - b.id);
  if (more && messages.length === 0) needsSnapshot = true;
  chat.set({ ...position, messages, news: newsIn(inView, known) });
}

/** A message that has only lost its buttons, or what was taken back, is no news. */
function newsIn(messages: Message[], known: Message[]) {
  const content = (message: Message) => JSON.stringify([message.spans, message.document]);
  const byId = new Map(known.map((message) => [message.id, message]));
  return messages.filter((message) => {
    const before = byId.get(message.id);
    return !message.own && (!before || (!message.isRevised && content(before) !== content(message)));
  });
}

/** What the panel shows for a message. The item "attached" is its first file. */
export function subjectOf({ document, files: [file] }: Message): Subject | null {
  if (document?.item === "attached") return file ? { document, file } : null;
  return document && { document };
}

type Page = Pick<Snapshot, "messages" | "more">;

function pageBefore(id: number): Promise<Page> {
  return request(`api/messages?before=${id}`);
}

function withOlder(messages: Message[], older: Page) {
  return { messages: [...older.messages, ...messages], more: older.more };
}

/** Throws a RequestError. */
export async function loadOlder() {
  const { owner, messages } = chat.state;
  if (messages.length === 0) return;
  const older = await pageBefore(messages[0].id);
  const now = chat.state;
  if (now.owner === owner && now.messages[0]?.id === messages[0].id) chat.set(withOlder(now.messages, older));
}
