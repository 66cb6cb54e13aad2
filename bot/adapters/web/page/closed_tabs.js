// Keeps a copy of each tab's unsent messages in localStorage, and gives those of closed tabs to the next one.

import { randomId } from "./api.js";
import { forgetOtherFiles, keepFile } from "./kept_files.js";

/**
 * @typedef {object} Unsent
 * @property {string} user
 * @property {string} owner
 * @property {string} browser
 * @property {import("./draft.js").Content} draft
 * @property {import("./outbox.js").Item[]} items
 *
 * @typedef {Unsent & {tab: string, savedAt: number, isClosed: boolean}} Copy
 */

const PREFIX = `homeroom-unsent:${location.pathname}:`;
/** Without HTTPS there are no locks, and a tab that has been silent for so long counts as crashed. */
const SILENT_MS_MAX = 3600_000;

/** The key of this tab's copy, and the name of a lock that the browser releases also after a crash. */
export const TAB = PREFIX + randomId();
navigator.locks?.request(TAB, () => new Promise(() => {})).catch(() => {});

/** The owner for whom this tab has stored a copy. */
let copiedFor = "";
/** @type {string[]} */
let fileKeys = [];

/**
 * Returns whether the next tab will find it.
 * @param {Unsent | null} unsent
 * @param {boolean} isClosed
 */
export function saveCopy(unsent, isClosed) {
  try {
    // Another tab has deleted the copy for a sign-out, of which this one may never hear.
    if (unsent?.owner === copiedFor && !localStorage.getItem(TAB)) return false;
    if (unsent)
      localStorage.setItem(TAB, JSON.stringify({ ...unsent, tab: TAB, savedAt: Date.now(), isClosed }));
    else localStorage.removeItem(TAB);
  } catch {
    return false; // the browser's storage is turned off or full
  }
  copiedFor = unsent?.owner ?? "";
  const [before, files] = [fileKeys, unsent ? filesOf(unsent) : []];
  fileKeys = files.map(({ key }) => key);
  for (const { key, file } of files) if (file && !before.includes(key)) keepFile(key, file);
  if (before.some((key) => !fileKeys.includes(key))) deleteCopies(() => false);
  return unsent !== null;
}

/**
 * Also deletes the files that no copy needs.
 * @param {(copy: Copy) => boolean} isObsolete
 */
export function deleteCopies(isObsolete) {
  for (const { tab } of copies().filter(isObsolete)) localStorage.removeItem(tab);
  void forgetOtherFiles(() => copies().flatMap((copy) => filesOf(copy).map(({ key }) => key)));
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

/** Resolves to a function that tells whether the tab of a copy is closed or has crashed. */
export async function goneTabs() {
  const locks = await navigator.locks?.query().catch(() => null);
  const isOpen = (/** @type {Copy} */ { tab, savedAt }) =>
    locks?.held?.some(({ name }) => name === tab) ?? Date.now() < savedAt + SILENT_MS_MAX;
  return (/** @type {Copy} */ copy) => copy.tab !== TAB && (copy.isClosed || !isOpen(copy));
}

/** @param {Unsent} unsent */
function filesOf({ draft, items }) {
  return [draft, ...items].flatMap(({ files }) => files);
}
