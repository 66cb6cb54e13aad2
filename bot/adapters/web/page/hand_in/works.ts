// The work on the sheets, from the choice of its files to its receipt. After the press it is an entry of the
// queue, which first gets a stamp for the time of the press, then waits for the uploads, and hands it in.

import type { ChosenWork, HandedIn, SheetAnswer, WorkCard, WorkSheet, WorkWarnings } from "../action_types";
import { query } from "../actions";
import { type RequestError, randomId } from "../api";
import { wake } from "../chat";
import { withinLimits } from "../draft";
import { keptFile } from "../kept_files";
import type { Block } from "../protocol";
import { advance } from "../queue";
import { _ } from "../texts";
import { Upload, uploads } from "../uploads";
import { works } from "./begun";
import { digestOf } from "./digests";

const UPLOADS_MAX = 3;
const PICTURE = /\.(jpe?g|png|webp|hei[cf])$/i;
const NO_WARNINGS: WorkWarnings = { warnings: [], unreadable: "" };

export type Work = {
  assignment: string;
  position?: number;
  text: string;
  files: Upload[];
  /** The arrangement of each file, by its key. */
  arranged: Record<string, { turns?: number; answers?: SheetAnswer[] }>;
  sheet?: WorkSheet;
  /** Replaces that of the sheet after a press that has to be confirmed again. */
  card?: WorkCard;
  checked?: WorkWarnings & { content: string };
  /** It also serves a later press for the same work. */
  stamped?: { work: string; stamp: string };
  press?: Press;
  problem?: string;
};

type Press = {
  id: string;
  /** When it was sent, by the clock of this device. */
  sentMs: number;
  /** The card that the student has seen. */
  card: WorkCard;
  /** Likewise, as JSON. */
  warnings: string;
  /** How often the files were uploaded. */
  uploads: number;
  /** When the hand-in was first sent. */
  postedMs?: number;
  onlyTime?: boolean;
  /** Whether it waits for a connection or for the nodes. */
  isWaiting?: boolean;
};

export type Receipt = HandedIn & { assignment: string; title: string; warnings: Block[] };

/** The content whose check has begun. */
const checking: WeakMap<Work, string> = new WeakMap();
/** The work for which a stamp is on its way. */
const stamping: WeakMap<Work, string> = new WeakMap();
const digests: WeakMap<Upload, Promise<void>> = new WeakMap();
let digesting = Promise.resolve();

works.rules = {
  next,
  isUrgent: () => true,
  request,
  settle,
  refuse: (work, { message }) => fail(work, message),
  wait,
};
works.subscribe((before) => works.state.items !== before.items && goOn());
uploads.subscribe(goOn);
goOn();

/** A closed tab can leave a second work for the same assignment. */
export function workFor(assignment: string): Work {
  const begun = works.state.items.filter((each) => each.assignment === assignment);
  return (
    begun.find(({ press }) => press) ?? begun.at(-1) ?? { assignment, text: "", files: [], arranged: {} }
  );
}

export function isBegun({ text, files }: Work) {
  return Boolean(text.trim()) || files.length > 0;
}

export function change(work: Work, changes: Partial<Work>) {
  Object.assign(work, changes);
  const others = works.state.items.filter((each) => each !== work);
  works.replace(work.text || work.files.length > 0 ? [...others, work] : others);
}

/** Begins to upload the files that fit, and returns what is wrong with the others. */
export function addFiles(work: Work, chosen: File[], arePhotos: boolean) {
  const { fitting, problem } = withinLimits(chosen, work.files.length);
  const files = [...work.files];
  for (const file of fitting) {
    const upload = new Upload(file, arePhotos);
    const lost = files.findIndex((each) => each.lacks(file));
    if (lost >= 0) work.arranged[upload.key] = work.arranged[files[lost].key];
    files[lost < 0 ? files.length : lost] = upload;
  }
  // The sheet would show an earlier receipt instead of these files.
  works.set({ receipts: works.state.receipts.filter(({ assignment }) => assignment !== work.assignment) });
  change(work, { files, problem: "" });
  return problem;
}

/** Does nothing while an earlier press is under way. */
export function pressHandIn(work: Work, card: WorkCard) {
  if (work.press) return;
  const warnings = JSON.stringify(warningsOf(work));
  change(work, { problem: "", press: { id: randomId(), sentMs: Date.now(), card, warnings, uploads: 1 } });
  wake();
}

export function warningsOf(work: Work): WorkWarnings {
  if (work.checked?.content !== contentOf(work)) return NO_WARNINGS;
  const { warnings, unreadable = "" } = work.checked;
  return { warnings, unreadable };
}

/** The warnings that have arrived since the press. */
function unreadWarnings(work: Work) {
  return JSON.stringify(warningsOf(work)) === work.press?.warnings ? NO_WARNINGS : warningsOf(work);
}

export function isPicture({ photo, name }: Upload) {
  return photo || PICTURE.test(name);
}

export function hasFailedUpload({ files }: Work) {
  return files.some(({ state }) => state.error);
}

export function isStamped(work: Work) {
  return work.stamped?.work === JSON.stringify(named(work));
}

/** @param receipt which the user has seen */
export function dismissReceipt(receipt: Receipt) {
  works.set({ receipts: works.state.receipts.filter((each) => each !== receipt) });
}

/** Resolves when the upload has its `sha256`. Files are read one after another, to spare a phone's memory. */
export function beginDigest(upload: Upload) {
  if (upload.sha256 === undefined && !digests.has(upload)) {
    digesting = digesting.then(async () => {
      const file = upload.isCancelled ? null : (upload.file ?? (await keptFile(upload.key, upload.name)));
      upload.sha256 = file ? await digestOf(file).catch(() => "") : "";
      uploads.set({});
    });
    digests.set(upload, digesting);
  }
  return digests.get(upload);
}

/** Begins the hashes and checks that are missing. */
function goOn() {
  for (const work of works.state.items) {
    for (const file of work.files) void beginDigest(file);
    if (isUploaded(work) && !isChecked(work) && checking.get(work) !== contentOf(work)) void check(work);
  }
  works.set({});
  advance();
}

function isUploaded({ files }: Work) {
  return files.every(({ state, sha256 }) => state.id && sha256 !== undefined);
}

/** What a check is about. Not every letter of the text needs a new one. */
function contentOf({ files, text }: Work) {
  return JSON.stringify([files.map(({ key }) => key), Boolean(text.trim())]);
}

function isChecked(work: Work) {
  const { files, sheet } = work;
  const mayWarn =
    sheet &&
    (sheet.checksAll ||
      files.length > sheet.filesMax ||
      files.some(isPicture) ||
      new Set(files.map(({ name, photo, key }) => (photo ? key : name))).size < files.length ||
      files.some(({ name, sha256 = "" }) => /\.py$/i.test(name) || sheet.knownFiles.includes(sha256)));
  return !mayWarn || work.checked?.content === contentOf(work);
}

/** A check that fails finds nothing, because the hand-in matters more. */
async function check(work: Work) {
  const content = contentOf(work);
  checking.set(work, content);
  const found = await query("check_work", uploaded(work)).catch(() => NO_WARNINGS);
  if (checking.get(work) !== content) return;
  work.checked = { content, ...found };
  goOn();
}

function named({ assignment, text, files, arranged }: Work): ChosenWork {
  return {
    assignment,
    text,
    files: files.map(({ name, sha256 = "", photo, key }) => ({ name, sha256, photo, ...arranged[key] })),
  };
}

function uploaded(work: Work) {
  return { work: named(work), uploads: work.files.map(({ state }) => state.id) };
}

function next() {
  const pressed = works.state.items.filter(({ press }) => press);
  return (
    pressed.find((work) => !isStamped(work) && work.files.every(({ sha256 }) => sha256 !== undefined)) ??
    pressed.find((work) => isUploaded(work) && isChecked(work))
  );
}

function request(work: Work) {
  const { press, stamped, sheet } = work;
  if (!press || !isStamped(work)) {
    // A press that was taken back during an outage ends with a stamp that nobody uses.
    stamping.set(work, JSON.stringify(named(work)));
    const waitedMs = press && Date.now() - press.sentMs;
    return { path: "api/actions/press_hand_in", body: { id: randomId(), data: named(work), waitedMs } };
  }
  stamping.delete(work);
  const { id, card, postedMs } = press;
  if (!postedMs) {
    const { warnings, unreadable } = unreadWarnings(work);
    const onlyTime = Boolean(unreadable) || (warnings.length > 0 && sheet?.isFinal);
    Object.assign(press, { postedMs: Date.now(), onlyTime });
    works.set({});
  }
  const data = {
    ...uploaded(work),
    stamp: stamped?.stamp,
    title: sheet?.title,
    refused: card.refused,
    onlyTime: press.onlyTime,
  };
  const repeatsAfterMs = postedMs && Date.now() - postedMs;
  return { path: "api/actions/hand_in", body: { id, data, effects: card.effects, repeatsAfterMs } };
}

function settle(
  work: Work,
  { result, refusal }: { result?: HandedIn & { stamp: string }; refusal?: string },
) {
  const { press, assignment, sheet } = work;
  const stampedWork = stamping.get(work);
  if (!press) return;
  press.isWaiting = false;
  if (result?.lacksFiles && press.uploads < UPLOADS_MAX) {
    press.uploads += 1;
    for (const file of work.files) file.start();
    works.set({});
  } else if (refusal || !result) fail(work, refusal, result?.card);
  else if (stampedWork) change(work, { stamped: { work: stampedWork, stamp: result.stamp } });
  else {
    const { warnings } = unreadWarnings(work);
    const receipt = { ...result, assignment, title: sheet?.title ?? "", warnings };
    const others = works.state.items.filter((each) => each !== work);
    works.replace(others, { receipts: [...works.state.receipts, receipt] });
  }
}

function fail(work: Work, reason = "", card: WorkCard | null = null) {
  const problem = card ? reason : _("Not handed in: {reason}", { reason });
  Object.assign(work, { press: undefined, problem, card: card ?? work.card });
  works.set({});
}

function wait({ press }: Work, error?: RequestError) {
  if (press) press.isWaiting = Boolean(error) && !(press.postedMs && error?.status === 503);
  works.set({});
}
