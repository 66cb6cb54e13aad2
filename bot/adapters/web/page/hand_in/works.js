// The work on the sheets, from the choice of its files to its receipt. After the press it is an entry of the
// queue, which first gets a stamp for the time of the press, then waits for the uploads, and hands it in.

import { query } from "../actions.js";
import { randomId } from "../api.js";
import { wake } from "../chat.js";
import { withinLimits } from "../draft.js";
import { keptFile } from "../kept_files.js";
import { advance } from "../queue.js";
import { _ } from "../texts.js";
import { Upload, uploads } from "../uploads.js";
import { works } from "./begun.js";
import { digestOf } from "./digests.js";

/** @import { ChosenWork, HandedIn, SheetAnswer, WorkCard, WorkSheet, WorkWarnings } from "../action_types.js" */
/** @import { Block } from "../protocol.js" */

const UPLOADS_MAX = 3;
const PICTURE = /\.(jpe?g|png|webp|hei[cf])$/i;
/** @type {WorkWarnings} */
const NO_WARNINGS = { warnings: [], unreadable: "" };

/**
 * @typedef {object} Work
 * @property {string} assignment
 * @property {number} [position]
 * @property {string} text
 * @property {Upload[]} files
 * @property {Record<string, {turns?: number, answers?: SheetAnswer[]}>} arranged by the key of each file
 * @property {WorkSheet} [sheet]
 * @property {WorkCard} [card] replaces that of the sheet after a press that has to be confirmed again
 * @property {WorkWarnings & {content: string}} [checked]
 * @property {{work: string, stamp: string}} [stamped] it also serves a later press for the same work
 * @property {Press} [press]
 * @property {string} [problem]
 *
 * @typedef {object} Press
 * @property {string} id
 * @property {number} sentMs by the clock of this device
 * @property {WorkCard} card which the student has seen
 * @property {string} warnings likewise, as JSON
 * @property {number} uploads how often the files were uploaded
 * @property {number} [postedMs] when the hand-in was first sent
 * @property {boolean} [onlyTime]
 * @property {boolean} [isWaiting] for a connection or for the nodes
 *
 * @typedef {HandedIn & {assignment: string, title: string, warnings: Block[]}} Receipt
 */

/** @type {WeakMap<Work, string>} the content whose check has begun */
const checking = new WeakMap();
/** @type {WeakMap<Work, string>} the work for which a stamp is on its way */
const stamping = new WeakMap();
/** @type {WeakMap<Upload, Promise<void>>} */
const digests = new WeakMap();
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

/**
 * A closed tab can leave a second work for the same assignment.
 * @param {string} assignment
 * @returns {Work}
 */
export function workFor(assignment) {
  const begun = works.state.items.filter((each) => each.assignment === assignment);
  return (
    begun.find(({ press }) => press) ?? begun.at(-1) ?? { assignment, text: "", files: [], arranged: {} }
  );
}

/** @param {Work} work */
export function isBegun({ text, files }) {
  return Boolean(text.trim()) || files.length > 0;
}

/**
 * @param {Work} work
 * @param {Partial<Work>} changes
 */
export function change(work, changes) {
  Object.assign(work, changes);
  const others = works.state.items.filter((each) => each !== work);
  works.replace(work.text || work.files.length > 0 ? [...others, work] : others);
}

/**
 * Begins to upload the files that fit, and returns what is wrong with the others.
 * @param {Work} work
 * @param {File[]} chosen
 * @param {boolean} arePhotos
 */
export function addFiles(work, chosen, arePhotos) {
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

/**
 * Does nothing while an earlier press is under way.
 * @param {Work} work
 * @param {WorkCard} card
 */
export function pressHandIn(work, card) {
  if (work.press) return;
  const warnings = JSON.stringify(warningsOf(work));
  change(work, { problem: "", press: { id: randomId(), sentMs: Date.now(), card, warnings, uploads: 1 } });
  wake();
}

/**
 * @param {Work} work
 * @returns {WorkWarnings}
 */
export function warningsOf(work) {
  if (work.checked?.content !== contentOf(work)) return NO_WARNINGS;
  const { warnings, unreadable = "" } = work.checked;
  return { warnings, unreadable };
}

/**
 * The warnings that have arrived since the press.
 * @param {Work} work
 */
function unreadWarnings(work) {
  return JSON.stringify(warningsOf(work)) === work.press?.warnings ? NO_WARNINGS : warningsOf(work);
}

/** @param {Upload} file */
export function isPicture({ photo, name }) {
  return photo || PICTURE.test(name);
}

/** @param {Work} work */
export function hasFailedUpload({ files }) {
  return files.some(({ state }) => state.error);
}

/** @param {Work} work */
export function isStamped(work) {
  return work.stamped?.work === JSON.stringify(named(work));
}

/** @param {Receipt} receipt which the user has seen */
export function dismissReceipt(receipt) {
  works.set({ receipts: works.state.receipts.filter((each) => each !== receipt) });
}

/**
 * Resolves when the upload has its `sha256`. Files are read one after another, to spare a phone's memory.
 * @param {Upload} upload
 */
export function beginDigest(upload) {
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

/** @param {Work} work */
function isUploaded({ files }) {
  return files.every(({ state, sha256 }) => state.id && sha256 !== undefined);
}

/**
 * What a check is about. Not every letter of the text needs a new one.
 * @param {Work} work
 */
function contentOf({ files, text }) {
  return JSON.stringify([files.map(({ key }) => key), Boolean(text.trim())]);
}

/** @param {Work} work */
function isChecked(work) {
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

/**
 * A check that fails finds nothing, because the hand-in matters more.
 * @param {Work} work
 */
async function check(work) {
  const content = contentOf(work);
  checking.set(work, content);
  const found = await query("check_work", uploaded(work)).catch(() => NO_WARNINGS);
  if (checking.get(work) !== content) return;
  work.checked = { content, ...found };
  goOn();
}

/**
 * @param {Work} work
 * @returns {ChosenWork}
 */
function named({ assignment, text, files, arranged }) {
  return {
    assignment,
    text,
    files: files.map(({ name, sha256 = "", photo, key }) => ({ name, sha256, photo, ...arranged[key] })),
  };
}

/** @param {Work} work */
function uploaded(work) {
  return { work: named(work), uploads: work.files.map(({ state }) => state.id) };
}

function next() {
  const pressed = works.state.items.filter(({ press }) => press);
  return (
    pressed.find((work) => !isStamped(work) && work.files.every(({ sha256 }) => sha256 !== undefined)) ??
    pressed.find((work) => isUploaded(work) && isChecked(work))
  );
}

/** @param {Work} work */
function request(work) {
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

/**
 * @param {Work} work
 * @param {{result?: HandedIn & {stamp: string}, refusal?: string}} outcome
 */
function settle(work, { result, refusal }) {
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

/**
 * @param {Work} work
 * @param {string} [reason]
 * @param {WorkCard | null} [card]
 */
function fail(work, reason = "", card = null) {
  const problem = card ? reason : _("Not handed in: {reason}", { reason });
  Object.assign(work, { press: undefined, problem, card: card ?? work.card });
  works.set({});
}

/**
 * @param {Work} work
 * @param {import("../api.js").RequestError} [error]
 */
function wait({ press }, error) {
  if (press) press.isWaiting = Boolean(error);
  works.set({});
}
