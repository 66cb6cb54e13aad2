// Keeps an encrypted copy of each tab's unsent messages in localStorage, for the same user's next tab.

import { randomId } from "./api";
import type { Typed } from "./desk/typed";
import type { Content, Parked } from "./draft";
import { encryptJson, type Keys } from "./encryption";
import type { Filled, Rated, Ticked } from "./filled";
import type { Work } from "./hand_in/works";
import { forgetOtherFiles, keepFile } from "./kept_files";
import type { Draft } from "./quiz_editor/drafts";
import type { Save } from "./saves";

export type Unsent = {
  owner: string;
  draft: Content;
  /** Unsent texts for other recipients. */
  drafts?: Parked[];
  items: import("./outbox").Item[];
  forms?: Filled[];
  saves?: Save[];
  actions?: import("./actions").Item[];
  atDesk?: Typed[];
  quizzes?: Draft[];
  works?: Work[];
  folder?: Ticked | null;
  ratings?: Rated | null;
};

type Copy = {
  /** Its key in localStorage. */
  name: string;
  tab: string;
  owner: string;
  savedAt: number;
  isClosed: boolean;
  /** Their keys. */
  files: string[];
  /** The Unsent. */
  encrypted: string;
};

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
/** By the key of each file of the copy: whether its content is stored. */
let keptFiles: Map<string, Promise<boolean> | boolean> = new Map();
/** Keeps the writes in order. */
let writing = Promise.resolve(true);

/** Resolves to whether the next tab will find it. */
export async function saveCopy(unsent: Unsent | null, keys: Keys, isClosed: boolean) {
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

/** Keeps the text of an ended session apart from what this tab's next user writes. Resolves as `saveCopy`. */
export async function setAside(
  draft: Unsent["draft"],
  keys: Keys,
  fields?: Pick<
    Unsent,
    "drafts" | "forms" | "saves" | "actions" | "atDesk" | "quizzes" | "works" | "ratings"
  >,
) {
  try {
    return write(PREFIX + randomId(), { owner: ENDED, draft, items: [], ...fields }, keys, false);
  } catch {
    return false;
  }
}

/** Writes all but the content at once, because a tab that closes may not get to encrypt that. */
function write(name: string, unsent: Unsent, keys: Keys, isClosed: boolean) {
  const stored = () => JSON.parse(localStorage.getItem(name) ?? "{}");
  const update = (fields: Partial<Copy>) =>
    localStorage.setItem(name, JSON.stringify({ ...stored(), ...fields }));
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

/** Also deletes the files that no copy needs. */
export function deleteCopies(isObsolete: (copy: Copy) => boolean) {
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
    const found = keys.map((key) => JSON.parse(localStorage[key]) as Copy);
    return found.sort((a, b) => b.savedAt - a.savedAt);
  } catch {
    return [];
  }
}

/** The copies of tabs that are closed or have crashed, and those that this tab has set aside. */
export async function leftCopies() {
  const locks = await navigator.locks?.query().catch(() => null);
  const isOpen = ({ tab, savedAt }: Copy) =>
    locks?.held?.some(({ name }) => name === tab) ?? Date.now() < savedAt + SILENT_MS_MAX;
  return copies().filter((copy) => (copy.tab === TAB ? copy.name !== TAB : copy.isClosed || !isOpen(copy)));
}

function filesOf({ draft, items, drafts = [], forms = [], works = [] }: Unsent) {
  return [draft, ...drafts, ...items, ...forms, ...works].flatMap(({ files }) => files);
}
