// Keeps the draft, the outbox and the fields over a reload and a closed tab, and deletes them when the chat gets
// another owner. If a session ends without a sign-out, they wait for the same account, encrypted.

import { actions, dropActions, lastingActions, resumeActions } from "./actions";
import { randomId } from "./api";
import { chat } from "./chat";
import {
  copies,
  deleteCopies,
  forgetFailedFiles,
  leftCopies,
  saveCopy,
  setAside,
  TAB,
  type Unsent,
} from "./closed_tabs";
import { keepTyped, type Typed, typed, typedAt } from "./desk/typed";
import { type Content, discardDraft, draft, EMPTY, isEmpty, park, parked } from "./draft";
import { decryptJson } from "./encryption";
import { asMessage, discardFilled, type Filled, filled, formsIn, keepFilled, rated, ticked } from "./filled";
import { works } from "./hand_in/begun";
import { editedCards, type Item, isSignOut, mayHoldCredentials, outbox, unsentChecks } from "./outbox";
import type { FormBlock } from "./protocol";
import { quizDrafts, resumeDrafts } from "./quiz_editor/drafts";
import { isUnderWay, resumeSaves, type Save, saves, takeOrphans } from "./saves";
import { Store, useStore } from "./store";
import { _ } from "./texts";
import { Upload, uploads } from "./uploads";
import { packed, unpacked } from "./versions";

const KEY = `homeroom:${location.pathname}`;
/** After this time, the user decides whether the messages of a closed tab are still to be sent. */
const RESEND_MS_MAX = 600_000;
/** For so long, the text of an ended session waits for its author. */
const INTERRUPTED_MS_MAX = 7 * 86_400_000;

/** Whether the draft was begun before the user's last action, which can have been in another tab. */
let draftIsOlder = false;
let isSaved = true;
let lastSaving = Promise.resolve(true);
let isClosed = false;
/** The name that this tab's copy had before a reload. */
let reloaded = "";
/** The text of an ended session, while the browser's storage does not have it. */
let interrupted: (Content & { user: string; storageKey?: string }) | null = null;

const storage = new Store({ hasFailed: false });

/** iOS closes a page without `beforeunload`, so the user must know beforehand. */
export function StorageWarning() {
  const text = _("Keep this page open: your browser cannot store unsent work.");
  return useStore(storage).hasFailed && <p class="banner">{text}</p>;
}

/** Whether this tab or another one has something of the user that the server lacks. */
function hasUnsentWork() {
  const { text, files } = draft.state;
  const isOnlyCommand = (line: string) => /^\s*\/\w*\s*$/.test(line) || mayHoldCredentials(line);
  const contents = [
    { ...EMPTY, files, text: isOnlyCommand(text) ? "" : text },
    ...parked.state.drafts,
    ...outbox.state.items.filter(
      (item) => item.files.length > 0 || !(item.hidden || isOnlyCommand(item.text)),
    ),
    ...filled.state.forms.filter(({ isSent }) => !isSent).map((form) => asMessage(form)),
  ];
  return (
    !contents.every(isEmpty) ||
    typed.state.entries.length > 0 ||
    quizDrafts.state.drafts.length > 0 ||
    rated.state.ratings !== null ||
    works.state.items.length > 0 ||
    saves.state.items.some(isUnderWay) ||
    lastingActions().length > 0 ||
    copies().some(({ name, owner }) => name !== TAB && owner === chat.state.owner)
  );
}

export function keepUnsent() {
  unsentChecks.add(hasUnsentWork);
  chat.subscribe(noteGoneForms);
  chat.subscribe((before) => {
    const { loaded, user, owner, secret, storageKey } = chat.state;
    if (loaded && !before.loaded) {
      restoreOwn();
      void settleCopies();
    } else if (owner !== before.owner || (before.user && !user)) {
      const unsaved = packed(saves.state.items.filter(isUnderWay));
      const lasting = lastingActions();
      const { drafts } = parked.state;
      const onSheets = works.state.items;
      for (const file of onSheets.flatMap(({ files }) => files)) file.cancel();
      works.replace([], { receipts: [] });
      const left = changeOwner(before.user);
      const { forms } = filled.state;
      const atDesk = typed.state.entries;
      const quizzes = quizDrafts.state.drafts;
      const { ratings } = rated.state;
      quizDrafts.set({ drafts: [] });
      rated.set({ ratings: null });
      ticked.set({ folder: null });
      typed.set({ entries: [] });
      discardFilled(() => true);
      if (user === before.user || !wasSignedOut(before)) {
        keepInterrupted(before, left);
        const lists = [drafts, forms, unsaved, lasting, atDesk, quizzes, onSheets];
        if ((ratings || lists.some((each) => each.length > 0)) && before.storageKey)
          void setAside(
            EMPTY,
            { storageKey: before.storageKey },
            { drafts, forms, saves: unsaved, actions: lasting, atDesk, quizzes, works: onSheets, ratings },
          );
      } else if (before.user) deleteCopies((copy) => copy.owner === before.owner);
      void settleCopies();
    } else if (secret && !before.secret) hideEarlyPassword();
    else if (storageKey !== before.storageKey) void settleCopies();
    else return;
    resumeInterrupted();
    save();
  });
  outbox.subscribe((before) => {
    if (outbox.state.actions !== before.actions) draftIsOlder = !isEmpty(draft.state);
    if (outbox.state.items.some(isSignOut)) {
      // The tab may be closed before the reply.
      interrupted = null;
      deleteCopies(() => true);
    }
    save();
  });
  chat.subscribe(giveBackOrphans);
  saves.subscribe(giveBackOrphans);
  saves.subscribe(save);
  actions.subscribe(save);
  draft.subscribe(() => {
    if (isEmpty(draft.state)) draftIsOlder = false;
    save();
  });
  parked.subscribe(save);
  filled.subscribe(save);
  typed.subscribe(save);
  quizDrafts.subscribe(save);
  works.subscribe(save);
  rated.subscribe(save);
  ticked.subscribe(save);
  chat.subscribe((before) => ticked.state.folder && chat.state.messages !== before.messages && save());
  uploads.subscribe(save);
  document.addEventListener("visibilitychange", () => void forgetFailedFiles().then(save));
  addEventListener("blur", () => {
    if (outbox.state.items.length === 0) draftIsOlder = !isEmpty(draft.state);
  });
  for (const type of ["pagehide", "pageshow"]) {
    addEventListener(type, () => {
      isClosed = type === "pagehide";
      save();
    });
  }
  addEventListener("beforeunload", (event) => {
    const files = [draft.state, ...parked.state.drafts, ...outbox.state.items, ...works.state.items].flatMap(
      (content) => content.files,
    );
    const isWaiting = outbox.state.items.some((item) => !item.hidden && !isSignOut(item));
    const isSaving = saves.state.items.some(isUnderWay) || lastingActions().some(({ failure }) => !failure);
    const isAtRisk =
      isWaiting ||
      isSaving ||
      works.state.items.some(({ press }) => press || !isSaved) ||
      (!isSaved &&
        (!isEmpty(draft.state) ||
          rated.state.ratings ||
          parked.state.drafts.length +
            filled.state.forms.length +
            typed.state.entries.length +
            editedCards.size >
            0));
    if (isAtRisk || files.some(({ state }) => !state.id && !state.error)) event.preventDefault();
  });
}

/** A form that was sent or saved leaves the chat. Those of an ended session are set aside instead. */
function noteGoneForms(before: typeof chat.state) {
  const { messages, owner, user } = chat.state;
  const isSameUser = owner === before.owner && user === before.user;
  if (messages === before.messages || !isSameUser || filled.state.forms.length === 0) return;
  const earlier = formsIn(before.messages);
  for (const form of filled.state.forms) {
    const block = earlier.findLast(({ tag }) => tag === form.tag);
    if (block) giveBackIfGone(form, block);
  }
}

/** Edits that no form shows any longer go into the message box. */
function giveBackIfGone(form: Filled, block?: FormBlock) {
  if (formsIn(chat.state.messages).some(({ tag }) => tag === form.tag)) return;
  const content = asMessage(form, block);
  if (!form.isSent && !isEmpty(content)) {
    resume(content);
    draft.set({ problem: _("The form is closed. What you had not sent is in the message box.") });
  }
  discardFilled(({ tag }) => tag === form.tag);
}

/** A text that was refused goes into the message box when its field is gone. */
function giveBackOrphans() {
  const texts = chat.state.secret ? [] : textsOf(takeOrphans());
  if (texts.length === 0) return;
  resume(joined(texts));
  draft.set({ problem: _("This text from the quiz was not saved. Copy it if you still need it.") });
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
 * Only what the user has written after their own request to sign in is meant for the new owner. Returns
 * the rest.
 */
function changeOwner(previousUser: string) {
  const { items } = outbox.state;
  const signIn = chat.state.user ? items.findIndex((item) => item.signsIn && item.posted) : -1;
  const later = signIn < 0 ? [] : items.slice(signIn + 1);
  const kept = later.filter((item) => !item.hidden && !item.pressedOn && item.files.length === 0);
  for (const file of items.flatMap((item) => item.files)) file.cancel();
  const text = signIn < 0 || (previousUser && draftIsOlder) ? "" : draft.state.text;
  const rest = [
    ...items.filter((item) => !kept.includes(item)),
    ...textsOf(saves.state.items),
    { ...draft.state, ...(text && { text: "" }) },
  ];
  dropActions();
  saves.replace([]);
  discardDraft();
  draft.set({ text });
  outbox.replace(kept.map((item) => ({ ...item, replyTo: null })));
  return rest;
}

/** What the user has written into fields, as messages. Of each field, only the last version. */
function textsOf(unsaved: Save[]) {
  const latest = new Map(
    unsaved
      .filter(({ isText, tooLate }) => isText && tooLate !== "kept")
      .map(({ field, words }) => [field, words]),
  );
  return [...latest.values()].map((text) => ({ ...EMPTY, text, id: randomId() }));
}

/**
 * A sign-out gives the same browser another owner. A lost cookie changes both, an ended session neither
 * until a command finds that it has ended.
 */
function wasSignedOut({ owner, browser }: { owner: string; browser: string }) {
  return browser === chat.state.browser && owner !== chat.state.owner && !chat.state.hasEnded;
}

function isCurrent({ owner }: { owner: string }) {
  return Boolean(chat.state.user) && owner === chat.state.owner;
}

function keepInterrupted(
  { user, storageKey }: { user: string; storageKey?: string },
  unsent: (Content & { hidden?: boolean })[],
) {
  const all = [...(interrupted?.user === user ? [{ ...interrupted, hidden: false }] : []), ...unsent];
  const kept = all.filter(
    (each) =>
      !isEmpty(each) && !each.hidden && !("values" in each && each.values) && !mayHoldCredentials(each.text),
  );
  if (!user || kept.length === 0) return;
  interrupted = { ...joined(kept), user, storageKey };
  if (!storageKey || storageKey === chat.state.storageKey) return;
  const content = interrupted;
  interrupted = null;
  void setAside(joined(kept), { storageKey }).then((isStored) => {
    if (!isStored) interrupted = content;
  });
}

function joined(contents: Content[]) {
  const texts = contents.map(({ text }) => text).filter(Boolean);
  const files = contents.flatMap((content) => content.files);
  return { text: texts.join("\n"), files, replyTo: null, view: contents[0].view };
}

function resumeInterrupted() {
  if (!interrupted || !chat.state.user) return;
  const content = interrupted;
  interrupted = null;
  const { user, storageKey } = chat.state;
  if (content.storageKey ? content.storageKey === storageKey : content.user === user) resume(content);
}

/** The text is not sent, because the question that it answered may no longer be open. */
function resume(content: Content) {
  draft.set(joined([withUploads(content), draft.state]));
  draftIsOlder = true;
}

function offersTree() {
  return chat.state.messages.some(
    ({ blocks, buttons }) =>
      buttons.some((row) => row.some(({ data }) => data.startsWith("amend:"))) &&
      blocks?.some(({ kind }) => kind === "FolderTree"),
  );
}

function save() {
  const { loaded, user, owner, sessionKey } = chat.state;
  if (!loaded) return;
  const { text, files, replyTo, view } = mayHoldCredentials(draft.state.text) ? EMPTY : draft.state;
  const items = outbox.state.items.filter((item) => !item.hidden && !item.account);
  const { forms } = filled.state;
  const unsaved = packed(saves.state.items.filter(({ isRead }) => !isRead));
  const atDesk = typed.state.entries;
  const lasting = lastingActions();
  const { drafts } = parked.state;
  const quizzes = quizDrafts.state.drafts;
  const onSheets = works.state.items;
  const folder = offersTree() ? ticked.state.folder : null;
  const { ratings } = rated.state;
  const hasUnsent =
    user &&
    (text ||
      folder ||
      ratings ||
      [files, drafts, items, forms, unsaved, lasting, atDesk, quizzes, onSheets].some(
        (each) => each.length > 0,
      ));
  const unsent = hasUnsent
    ? {
        owner,
        draft: { text, files, replyTo, view },
        drafts,
        items,
        forms,
        saves: unsaved,
        actions: lasting,
        atDesk,
        quizzes,
        works: onSheets,
        folder,
        ratings,
      }
    : null;
  isSaved = false;
  const saving = saveCopy(sessionKey && !items.some(isSignOut) ? unsent : null, chat.state, isClosed);
  lastSaving = saving;
  void saving.then((isStored) => {
    if (saving !== lastSaving) return;
    isSaved = isStored;
    const hasFailed =
      !isStored && unsent !== null && !items.some(isSignOut) && (folder !== null || hasUnsentWork());
    if (hasFailed !== storage.state.hasFailed) storage.set({ hasFailed });
  });
  try {
    if (unsent) sessionStorage.setItem(KEY, JSON.stringify({ tab: TAB }));
    else sessionStorage.removeItem(KEY);
  } catch {
    // The browser's storage is turned off or full.
  }
}

function withUploads<Saved extends Pick<Content, "files">>(content: Saved) {
  const files = content.files.map(
    (each) => new Upload(each.file ?? JSON.parse(JSON.stringify(each)), each.photo),
  );
  return { ...content, files };
}

/** Deletes expired copies, and continues those that this user's keys open, first this tab's own. */
async function settleCopies() {
  const { owner, storageKey, sessionKey } = chat.state;
  deleteCopies((copy) => !isCurrent(copy) && Date.now() > copy.savedAt + INTERRUPTED_MS_MAX);
  const left = (await leftCopies()).sort((a, b) => Number(b.name === reloaded) - Number(a.name === reloaded));
  for (const { name, tab, encrypted, savedAt } of left) {
    const unsent = await decryptJson({ storageKey, sessionKey }, encrypted).catch(() => null);
    // Meanwhile the user can have changed, or another tab can have taken the copy.
    if (!unsent || !isCurrent({ owner }) || !localStorage.getItem(name)) continue;
    const forms: Filled[] = unsent.forms ?? [];
    const isSameSession = isCurrent(unsent); // else a form that was on its way has not arrived
    keepFilled(forms.map((form) => ({ ...withUploads(form), isSent: form.isSent && isSameSession })));
    const atDesk: Typed[] = unsent.atDesk ?? [];
    keepTyped(...atDesk.filter(({ key }) => !typedAt(key)));
    resumeDrafts(unsent.quizzes ?? []);
    if (!isSameSession) for (const work of unsent.works ?? []) work.stamped = undefined; // its key is gone
    if (unsent.works?.length) works.replace([...works.state.items, ...unsent.works.map(withUploads)]);
    if (unsent.folder && !ticked.state.folder) ticked.set({ folder: unsent.folder });
    if (unsent.ratings && !rated.state.ratings) rated.set({ ratings: unsent.ratings });
    for (const each of unsent.drafts ?? []) park(withUploads(each));
    unsent.saves = unpacked(unsent.saves ?? []);
    resumeSaves(isSameSession ? unsent.saves : unsent.saves.filter(isUnderWay));
    resumeActions(unsent.actions ?? []);
    if (tab === TAB) resume(unsent.draft);
    else takeOver(unsent, savedAt, name === reloaded);
    if (!(isSameSession && chat.state.more)) for (const form of filled.state.forms) giveBackIfGone(form);
    deleteCopies((copy) => copy.name === name);
  }
}

function restoreOwn() {
  try {
    reloaded = JSON.parse(sessionStorage.getItem(KEY) ?? "{}").tab;
  } catch {
    // The chat works without the browser's storage.
  }
}

/**
 * Texts of several tabs are never joined, because each may answer another question.
 * @param isOwn whether this tab has made the copy, before a reload
 */
function takeOver(copy: Unsent, savedAt: number, isOwn: boolean) {
  const held = (item: Content & { id: string }): Item => ({
    ...item,
    status: "refused",
    reason: _("Its tab was closed."),
    posted: false,
  });
  const stored = isOwn ? [] : chat.state.messages.filter(({ transient }) => !transient);
  let items = copy.items.filter(({ id }) => !stored.some(({ request }) => request === id)).map(withUploads);
  const isOld = !isCurrent(copy) || (!isOwn && Date.now() > savedAt + RESEND_MS_MAX);
  if (isOld) items = items.filter((item) => !item.values && !isEmpty(item)).map(held);
  if (!isCurrent(copy))
    items.push(...textsOf((copy.saves ?? []).filter((each) => !isUnderWay(each))).map(held));
  if (isEmpty(draft.state)) {
    draft.set(withUploads(copy.draft));
    draftIsOlder = !isEmpty(draft.state);
  } else if (!isEmpty(copy.draft)) items.push(held({ ...withUploads(copy.draft), id: randomId() }));
  outbox.replace([...outbox.state.items, ...items]);
}
