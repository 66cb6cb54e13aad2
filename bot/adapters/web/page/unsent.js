// Keeps the draft and the outbox over a reload, and deletes them when the chat gets another owner.
// If a session ends without a sign-out, their text waits for the same user.

import { chat } from "./chat.js";
import { discardDraft, draft, EMPTY, isEmpty } from "./draft.js";
import { isSignOut, mayHoldCredentials, outbox, replaceItems } from "./outbox.js";
import { Upload } from "./uploads.js";

/** @import { Content } from "./draft.js" */

const KEY = `homeroom:${location.pathname}`;

/** Whether the draft was begun before the user's last action, which can have been in another tab. */
let draftIsOlder = false;
let isSaved = true;
/** @type {{user: string, text: string} | null} */
let interrupted = null;

export function keepUnsent() {
  chat.subscribe((before) => {
    const { loaded, user, owner, secret } = chat.state;
    if (loaded && !before.loaded) restore();
    else if (owner !== before.owner || (before.user && !user)) {
      keepInterrupted(before, [...outbox.state.items, draft.state]);
      changeOwner(before.user);
    } else if (secret && !before.secret) hideEarlyPassword();
    else return;
    resumeInterrupted();
    save();
  });
  outbox.subscribe((before) => {
    if (outbox.state.actions !== before.actions) draftIsOlder = !isEmpty(draft.state);
    save();
  });
  draft.subscribe(() => {
    if (isEmpty(draft.state)) draftIsOlder = false;
    save();
  });
  addEventListener("blur", () => {
    if (outbox.state.items.length === 0) draftIsOlder = !isEmpty(draft.state);
  });
  addEventListener("pagehide", save); // with the ids of the uploads that have ended meanwhile
  addEventListener("beforeunload", (event) => {
    const files = [draft.state, ...outbox.state.items].flatMap((content) => content.files);
    const isWaiting = outbox.state.items.some((item) => !item.hidden && !isSignOut(item));
    const wouldBeLost = isWaiting || (!isSaved && !isEmpty(draft.state));
    if (wouldBeLost || files.some(({ state }) => !state.id && !state.error)) event.preventDefault();
  });
}

/** Removes and returns what the user has typed since their last action, ahead of the password field. */
export function takeEarlyPassword() {
  const { text } = draft.state;
  if (draftIsOlder || text.startsWith("/")) return "";
  draft.set({ text: "" });
  return text;
}

/** The bot will take the next message for the password. */
function hideEarlyPassword() {
  const { items } = outbox.state;
  const next = items.slice(1).find((item) => item.text && item.status !== "refused");
  if (next && !next.text.startsWith("/")) Object.assign(next, { hidden: true, signsIn: true });
  outbox.set({});
}

/**
 * Only what the user has written after their own request to sign in is meant for the new owner.
 * @param {string} previousUser
 */
function changeOwner(previousUser) {
  const { items } = outbox.state;
  const signIn = chat.state.user ? items.findIndex((item) => item.signsIn && item.posted) : -1;
  const later = signIn < 0 ? [] : items.slice(signIn + 1);
  const kept = later.filter((item) => !item.hidden && !item.pressedOn && item.files.length === 0);
  for (const file of items.flatMap((item) => item.files)) file.cancel();
  const text = signIn < 0 || (previousUser && draftIsOlder) ? "" : draft.state.text;
  discardDraft();
  draft.set({ text });
  replaceItems(kept.map((item) => ({ ...item, replyTo: null })));
}

/**
 * A sign-out gives the same browser another owner. A lost cookie changes both, an ended session neither.
 * @param {{user: string, owner: string, browser: string}} before
 * @param {{text: string, hidden?: boolean}[]} unsent
 */
function keepInterrupted({ user, owner, browser }, unsent) {
  if (!user || (browser === chat.state.browser && owner !== chat.state.owner)) return;
  const kept = unsent.filter(({ text, hidden }) => text && !hidden && !mayHoldCredentials(text));
  if (kept.length > 0) interrupted = { user, text: kept.map(({ text }) => text).join("\n") };
}

/** The text is not sent, because the question that it answered is no longer open. */
function resumeInterrupted() {
  if (!interrupted || !chat.state.user) return;
  const { user, text } = interrupted;
  interrupted = null;
  if (user !== chat.state.user) return;
  draft.set({ text: [text, draft.state.text].filter(Boolean).join("\n") });
  draftIsOlder = true;
}

function save() {
  const { loaded, user, owner, browser } = chat.state;
  if (!loaded) return;
  const { text, files, replyTo, view } = mayHoldCredentials(draft.state.text) ? EMPTY : draft.state;
  const items = outbox.state.items.filter((item) => !item.hidden && !item.account);
  try {
    if (user && (text || files.length > 0 || items.length > 0)) {
      sessionStorage.setItem(
        KEY,
        JSON.stringify({ user, owner, browser, draft: { text, files, replyTo, view }, items }),
      );
    } else if (interrupted) {
      sessionStorage.setItem(KEY, JSON.stringify({ interrupted }));
    } else {
      sessionStorage.removeItem(KEY);
    }
    isSaved = true;
  } catch {
    isSaved = false; // the browser's storage is turned off or full
  }
}

function restore() {
  const withUploads = (/** @type {Content} */ content) => ({
    ...content,
    files: content.files.map((file) => new Upload(/** @type {any} */ (file))),
  });
  try {
    const saved = JSON.parse(sessionStorage.getItem(KEY) ?? "null");
    interrupted = saved?.interrupted ?? null;
    if (!saved?.draft) return;
    if (saved.owner !== chat.state.owner || !chat.state.user) {
      return keepInterrupted(saved, [...saved.items, saved.draft]);
    }
    draft.set(withUploads(saved.draft));
    draftIsOlder = !isEmpty(draft.state);
    replaceItems(saved.items.map(withUploads));
  } catch {
    // The chat works without the browser's storage.
  }
}
