// What the page shows, its address, and the browser's history. No other module writes that history.

import { addressIn, CHAT, DESK, GRADEBOOK, isPlace, linkOf, OVERVIEW, pressAt } from "./addresses.js";
import { chat } from "./chat.js";
import { outbox, press } from "./outbox.js";
import { Store } from "./store.js";

/** @import { PlaceLink } from "./protocol.js" */

export { CHAT, DESK, OVERVIEW };

const KEY = "homeroom-address";

export const navigation = new Store({
  address: OVERVIEW,
  /** The address of the place that the user is in. It stays while the chat is in front of it. */
  place: OVERVIEW,
  /** The panel covers the chat, and has an entry of its own in the history. */
  isCovered: false,
  /** The title of the place, once it is read. */
  title: "",
  /** What has opened the place. It is null after Back, a reload, and a link from outside the page. */
  link: /** @type {PlaceLink | null} */ (null),
  /** The screen has room for both the place and the chat. */
  isBeside: false,
  /** A new object after each Back, Forward and reload. */
  arrival: {},
  /** The number of messages that the user has not seen. */
  unread: 0,
});

/** The browser is leaving the panel's entry. */
let isReturning = false;

/**
 * @param {string} address
 * @param {Partial<typeof navigation.state>} [changes] `place` is that behind the chat or the desk
 */
function setAddress(address, changes = {}) {
  const place =
    address === OVERVIEW || isPlace(address) ? address : (changes.place ?? navigation.state.place);
  const ofOldPlace = place !== navigation.state.place && { title: "", link: null };
  navigation.set({ ...ofOldPlace, ...changes, address, place });
}

function url() {
  const { address } = navigation.state;
  return location.pathname + (address && `#${address}`);
}

/** Also removes a link's code or a provider's response from the address. */
export function rewriteAddress() {
  history.replaceState({ place: navigation.state.place }, "", url());
}

function writeHistory() {
  const { address, place, isCovered } = navigation.state;
  if (isReturning) return;
  if (history.state?.panel && !isCovered) {
    isReturning = true;
    return history.back();
  }
  if (address !== addressIn(location.hash)) history.pushState({ place }, "", url());
  if (isCovered && !history.state?.panel) history.pushState({ place, panel: true }, "");
}

/** @param {string} address */
export function go(address) {
  setAddress(address);
  writeHistory();
}

/** @param {PlaceLink} link */
export function openPlace(link) {
  setAddress(link.address, { link: { ...link } });
  writeHistory();
}

/**
 * Opens the button's place, or sends the press if it has none.
 * @param {string} data
 * @param {number} [pressedOn]
 */
export function choose(data, pressedOn) {
  const link = chat.state.user && linkOf(data);
  if (link) openPlace(link);
  else press(data, pressedOn);
}

/** @param {string} address which takes the place of the current one */
export function redirect(address) {
  setAddress(address);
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

function arrive() {
  const { user, secret } = chat.state;
  navigation.set({ isCovered: false, arrival: {} });
  if (!user) return;
  const data = pressAt(navigation.state.address);
  if (data) setAddress(CHAT);
  rewriteAddress();
  if (data && !secret) press(data);
}

/** Shows the chat for what the user sends, and then the place to which its reply leads. */
function followRequests() {
  /** @type {import("./outbox.js").Item | null} the latest one of this tab, until its reply or the next move */
  let asked = null;
  outbox.subscribe((before) => {
    const item = outbox.state.items.at(-1);
    if (!item || before.items.includes(item) || !chat.state.user || item.press === "start") return;
    const { address, isBeside } = navigation.state;
    // A question beside a place does not move the text that the user is reading.
    const stays = isBeside && isPlace(address) && address !== GRADEBOOK && (!item.press || item.pressedOn);
    const isResumedAtDesk = address === DESK && item.posted;
    if (!stays && !isResumedAtDesk) go(CHAT);
    asked = item;
  });
  navigation.subscribe((before) => {
    if (navigation.state.address !== before.address) asked = null;
  });
  chat.subscribe((before) => {
    const { news, messages } = chat.state;
    const reply = news === before.news ? undefined : news.findLast(({ kind }) => kind !== "notification");
    if (!reply || !asked?.posted) return;
    const { id, text } = asked;
    if (text && !messages.some((each) => each.request === id && each.id < reply.id)) return;
    asked = null;
    if (reply.place) openPlace(reply.place);
  });
}

/** Call it before anything else reads the address. */
export function followAddress() {
  const isReload = history.state !== null;
  let usesLink = false;
  const kept = takeKeptAddress();
  setAddress(addressIn(location.hash || (location.search && kept) || ""), { place: history.state?.place });

  addEventListener("popstate", ({ state }) => {
    if (isReturning) {
      isReturning = false;
      return writeHistory();
    }
    if (location.hash.startsWith("#start=")) return;
    const address = addressIn(location.hash);
    const closesPanel = navigation.state.isCovered && address === navigation.state.address;
    setAddress(address, { place: state?.place, isCovered: false });
    if (!closesPanel) arrive();
  });

  chat.subscribe((before) => {
    const { user, owner, asks } = chat.state;
    const isOther = owner !== before.owner || !user !== !before.user;
    if (isOther && before.user) redirect(OVERVIEW);
    if (!user) return;
    const isOwn = isReload && !before.loaded;
    if (isOther) arrive();
    // A question of the bot, the result of a link, or that of a command that has waited for the sign-in.
    const needsEye = isOther ? !isOwn && (asks || usesLink || before.hasEnded) : asks && !before.asks;
    if (isOther) usesLink = false;
    if (needsEye && navigation.state.address === OVERVIEW) (isOther ? redirect : go)(CHAT);
  });

  outbox.subscribe((before) => {
    const item = outbox.state.items.at(-1);
    if (item && !before.items.includes(item)) usesLink ||= item.text.startsWith("/start ");
  });
  followRequests();
}
