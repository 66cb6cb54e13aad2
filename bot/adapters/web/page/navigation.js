// What the page shows, its address, and the browser's history. No other module writes that history.

import { chat } from "./chat.js";
import { draft, isEmpty } from "./draft.js";
import { outbox, press } from "./outbox.js";
import { Store } from "./store.js";

/** @import { Message } from "./protocol.js" */

export const OVERVIEW = "";
export const CHAT = "chat";
export const DESK = "desk";

/**
 * The commands that an address can name, each with the letter of its items. Anybody can write a link, so
 * they must only read, and leave an open dialog alone.
 */
const READING = new Map(
  Object.entries({
    announcements: "N",
    assignments: "A",
    audit: "",
    gradebook: "",
    grades: "A",
    inbox: "",
    materials: "M",
    pending: "A",
    questions: "Q",
    regrades: "R",
    status: "",
    submissions: "S",
    users: "",
  }),
);
const KEY = "homeroom-address";

export const navigation = new Store({
  address: OVERVIEW,
  /** The address of the place that the user is in. It stays while the chat is in front of it. */
  place: OVERVIEW,
  /** The panel covers the chat, and has an entry of its own in the history. */
  isCovered: false,
  /** A new object after each Back, Forward and reload, with the reply that the address has. */
  arrival: /** @type {{reply?: Message}} */ ({}),
  /** The number of messages that the user has not seen. */
  unread: 0,
});

/** The browser is leaving the panel's entry. */
let isReturning = false;

/**
 * The address of a button, such as "assignments/A3"; undefined if it has none.
 * @param {string} data
 */
export function addressOf(data) {
  const [, command, item, letter] = data.match(/^([a-z]+)(?::(([A-Z])\d{1,9}))?$/) ?? [];
  if (!READING.has(command) || (item && READING.get(command) !== letter)) return undefined;
  return item ? `${command}/${item}` : command;
}

/** @param {string} hash */
function addressIn(hash) {
  return (
    [CHAT, DESK].find((each) => hash === `#${each}`) ?? addressOf(hash.slice(1).replace("/", ":")) ?? OVERVIEW
  );
}

function url() {
  const { address } = navigation.state;
  return location.pathname + (address && `#${address}`);
}

/** Also removes a link's code or a provider's response from the address. */
export function rewriteAddress() {
  history.replaceState({}, "", url());
}

function writeHistory() {
  const { address, isCovered } = navigation.state;
  if (isReturning) return;
  if (history.state?.panel && !isCovered) {
    isReturning = true;
    return history.back();
  }
  if (address !== addressIn(location.hash)) history.pushState({ panel: false }, "", url());
  if (isCovered && !history.state?.panel) history.pushState({ panel: true }, "");
}

/** @param {string} address */
export function go(address) {
  navigation.set({ address });
  writeHistory();
}

/** @param {string} address which takes the place of the current one */
export function redirect(address) {
  navigation.set({ address });
  if (!history.state?.panel) rewriteAddress();
}

/** @param {boolean} isCovered */
export function setCovered(isCovered) {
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

/**
 * Shows the reply for the address.
 * @param {boolean} isOwn whether this page has made the entry of the history, so that the chat may have the reply
 */
function arrive(isOwn) {
  const { address } = navigation.state;
  const { user, secret, asks, messages } = chat.state;
  const data = address.replace("/", ":");
  let at = isOwn && address ? messages.findLastIndex(({ openedBy }) => openedBy === data) : -1;
  while (at > 0 && messages[at - 1].openedBy === data) at -= 1;
  // The chat's own place is where the user left it for a list, such as a quiz or a form.
  const left = messages.findLast(
    ({ openedBy, kind }) => kind !== "notification" && !addressOf(openedBy ?? ""),
  );
  const reply = address === CHAT && left !== messages.at(-1) ? left : messages[at];
  navigation.set({ isCovered: false, arrival: { reply } });
  if (!user) return;
  rewriteAddress();
  if (at >= 0 && !secret && !asks) renew(messages[at]);
  if (at >= 0 || secret || !addressOf(data)) return;
  if (isOwn || !data.startsWith("materials:")) return press(data);
  // To open a material marks it as read, so a link only lists it.
  redirect("materials");
  press(data.replace(":", ":beside="));
}

/**
 * Reads an assignment's card again, since the work may have been handed in meanwhile, also elsewhere. Their
 * list would lose its page and its search, so it is read only after something was saved here.
 * @param {Message} reply
 */
function renew({ id, openedBy }) {
  const [command, ...item] = (openedBy ?? "").split(":");
  const hasSaved = chat.state.messages.some((later) => later.id > id && later.kind === "saved");
  // A reply with the number of a page takes the place of the pressed one.
  if (command === "assignments" && (item.length > 0 || hasSaved))
    press([command, "page=1", ...item].join(":"), id);
}

/** Call it before anything else reads the address. */
export function followAddress() {
  const isReload = history.state !== null;
  let usesLink = false;
  navigation.subscribe(() => {
    const { address, place } = navigation.state;
    if (address !== CHAT && address !== place) navigation.set({ place: address });
  });
  const kept = takeKeptAddress();
  navigation.set({ address: addressIn(location.hash || (location.search && kept) || "") });

  addEventListener("popstate", ({ state }) => {
    if (isReturning) {
      isReturning = false;
      return writeHistory();
    }
    if (location.hash.startsWith("#start=")) return;
    const address = addressIn(location.hash);
    const closesPanel = navigation.state.isCovered && address === navigation.state.address;
    navigation.set({ address, isCovered: false });
    if (!closesPanel) arrive(state !== null);
  });

  chat.subscribe((before) => {
    const { user, owner, asks } = chat.state;
    const isOther = owner !== before.owner || !user !== !before.user;
    if (isOther && before.user) redirect(OVERVIEW);
    if (!user) return;
    const isOwn = isReload && !before.loaded;
    if (isOther) arrive(isOwn);
    // A question of the bot, the result of a link, or that of a command that has waited for the sign-in.
    const needsEye = isOther ? !isOwn && (asks || usesLink || before.hasEnded) : asks && !before.asks;
    if (isOther) usesLink = false;
    if (needsEye && navigation.state.address === OVERVIEW) (isOther ? redirect : go)(CHAT);
  });

  outbox.subscribe((before) => {
    const item = outbox.state.items.at(-1);
    if (!item || before.items.includes(item)) return;
    usesLink ||= item.text.startsWith("/start ");
    if (!chat.state.user || item.press === "start") return;
    const { address } = navigation.state;
    const command = (item.press ?? item.line ?? "").match(/[a-z]+/)?.[0];
    // The desk shows its cards itself, and a list has further pages.
    const stays = address === DESK || (command && command === address.split("/")[0]);
    go(addressOf(item.press ?? "") ?? (stays ? address : CHAT));
  });

  // The text would answer a question that the overview hides.
  draft.subscribe((before) => {
    const begins = isEmpty(before) && !isEmpty(draft.state);
    if (begins && chat.state.asks && chat.state.user && navigation.state.address === OVERVIEW) go(CHAT);
  });
}
