// Keeps an encrypted copy of each tab's unsent messages in localStorage, for the same user's next tab.

import { randomId } from "./api.js";
import { encryptJson } from "./encryption.js";
import { forgetOtherFiles, keepFile } from "./kept_files.js";

/** @import { Keys } from "./encryption.js" */

/**
 * @typedef {object} Unsent
 * @property {string} owner
 * @property {import("./draft.js").Content} draft
 * @property {import("./draft.js").Parked[]} [drafts] for other recipients
 * @property {import("./outbox.js").Item[]} items
 * @property {import("./filled.js").Filled[]} [forms]
 * @property {import("./saves.js").Save[]} [saves]
 * @property {import("./actions.js").Item[]} [actions]
 * @property {import("./desk/typed.js").Typed[]} [atDesk]
 * @property {import("./quiz_editor/drafts.js").Draft[]} [quizzes]
 * @property {import("./hand_in/works.js").Work[]} [works]
 * @property {import("./filled.js").Ticked | null} [folder]
 * @property {import("./filled.js").Rated | null} [ratings]
 *
 * @typedef {object} Copy
 * @property {string} name in localStorage
 * @property {string} tab
 * @property {string} owner
 * @property {number} savedAt
 * @property {boolean} isClosed
 * @property {string[]} files their keys
 * @property {string} encrypted the Unsent
 */

const PREFIX = `homeroom-unsent:${location.pathname}:`;
/** In a browser without locks, a tab that has been silent for so long counts as crashed. */
const SILENT_MS_MAX = 3600_000;
/** The owner of the text of a session that has ended. */
const ENDED = "ended";

/** The name of this tab's copy, and of a lock that the browser releases also after a crash. */
export const TAB = PREFIX + randomId();
navigator.locks?.request(TAB, () => new Promise(() => {})).catch(() => {});

/** The owner for whom this tab has stored a copy. */
let copiedFor = "";
/**
 * By the key of each file of the copy: whether its content is stored.
 * @type {Map<string, Promise<boolean> | boolean>}
 */
let keptFiles = new Map();
/** Keeps the writes in order. */
let writing = Promise.resolve(true);

/**
 * Resolves to whether the next tab will find it.
 * @param {Unsent | null} unsent
 * @param {Keys} keys
 * @param {boolean} isClosed
 */
export async function saveCopy(unsent, keys, isClosed) {
  try {
    // Another tab has deleted the copy for a sign-out, of which this one may never hear.
    if (unsent?.owner === copiedFor && !localStorage.getItem(TAB)) return false;
    if (unsent?.owner !== copiedFor) localStorage.removeItem(TAB);
    const written = unsent !== null && write(TAB, unsent, keys, isClosed);
    copiedFor = unsent?.owner ?? "";
    const [before, files] = [keptFiles, unsent ? filesOf(unsent) : []];
    keptFiles = new Map(
      files.map(({ key, file }) => [key, before.get(key) ?? (!file || keepFile(key, file, neededFiles))]),
    );
    if ([...before.keys()].some((key) => !keptFiles.has(key))) deleteCopies(() => false);
    const onlyHere = files.filter(({ state }) => !state.id && !state.error);
    return (await Promise.all([written, ...onlyHere.map(({ key }) => keptFiles.get(key))])).every(Boolean);
  } catch {
    return false; // the browser's storage is turned off or full
  }
}

/** Lets the next `saveCopy` store the files again for which that has failed. */
export async function forgetFailedFiles() {
  for (const [key, isKept] of keptFiles) if (!(await isKept)) keptFiles.delete(key);
}

/**
 * Keeps the text of an ended session apart from what this tab's next user writes. Resolves as `saveCopy`.
 * @param {Unsent["draft"]} draft
 * @param {Keys} keys
 * @param {Pick<Unsent, "drafts" | "forms" | "saves" | "actions" | "atDesk" | "quizzes" | "works" | "ratings">} [fields]
 */
export async function setAside(draft, keys, fields) {
  try {
    return write(PREFIX + randomId(), { owner: ENDED, draft, items: [], ...fields }, keys, false);
  } catch {
    return false;
  }
}

/**
 * Writes all but the content at once, because a tab that closes may not get to encrypt that.
 * @param {string} name
 * @param {Unsent} unsent
 * @param {Keys} keys
 * @param {boolean} isClosed
 */
function write(name, unsent, keys, isClosed) {
  const stored = () => JSON.parse(localStorage.getItem(name) ?? "{}");
  /** @param {Partial<Copy>} fields */
  const update = (fields) => localStorage.setItem(name, JSON.stringify({ ...stored(), ...fields }));
  const files = filesOf(unsent).map(({ key }) => key);
  update({ name, tab: TAB, owner: unsent.owner, savedAt: Date.now(), isClosed, files });
  writing = Promise.all([encryptJson(keys, unsent), writing])
    .then(([encrypted]) => {
      const isWanted = stored().owner === unsent.owner;
      if (isWanted) update({ encrypted });
      return isWanted;
    })
    .catch(() => false);
  return writing;
}

/**
 * Also deletes the files that no copy needs.
 * @param {(copy: Copy) => boolean} isObsolete
 */
export function deleteCopies(isObsolete) {
  for (const { name } of copies().filter(isObsolete)) localStorage.removeItem(name);
  void forgetOtherFiles(neededFiles);
}

function neededFiles() {
  return copies().flatMap(({ files }) => files);
}

/** The newest first. */
export function copies() {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
    const found = keys.map((key) => /** @type {Copy} */ (JSON.parse(localStorage[key])));
    return found.sort((a, b) => b.savedAt - a.savedAt);
  } catch {
    return [];
  }
}

/** The copies of tabs that are closed or have crashed, and those that this tab has set aside. */
export async function leftCopies() {
  const locks = await navigator.locks?.query().catch(() => null);
  const isOpen = (/** @type {Copy} */ { tab, savedAt }) =>
    locks?.held?.some(({ name }) => name === tab) ?? Date.now() < savedAt + SILENT_MS_MAX;
  return copies().filter((copy) => (copy.tab === TAB ? copy.name !== TAB : copy.isClosed || !isOpen(copy)));
}

/** @param {Unsent} unsent */
function filesOf({ draft, items, drafts = [], forms = [], works = [] }) {
  return [draft, ...drafts, ...items, ...forms, ...works].flatMap(({ files }) => files);
}
