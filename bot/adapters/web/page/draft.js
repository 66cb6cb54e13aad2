// The message that the user is writing.

import { chat } from "./chat.js";
import { Store } from "./store.js";
import { _, fileSize } from "./texts.js";
import { Upload } from "./uploads.js";
import { beginView, currentRecipient } from "./view.js";

/**
 * @typedef {object} Content
 * @property {string} text
 * @property {Upload[]} files
 * @property {{id: number, text: string} | null} replyTo
 * @property {import("./view.js").View} [view]
 *
 * @typedef {Omit<import("./protocol.js").Recipient, "showing"> & {address?: string, isOfTask?: boolean}} Addressee
 *   with an `address`, a form in that place shows the draft; with `isOfTask`, the field of a task
 * @typedef {Content & {to: Addressee, choices?: Record<string, string | boolean>}} Parked
 */

/** @type {Content} */
export const EMPTY = { text: "", files: [], replyTo: null, view: undefined };

/** `problem` says why the user's last action was refused. */
export const draft = new Store({ ...EMPTY, problem: "" });

// However the first character or file gets into the draft, it has its view from then until it is empty.
draft.subscribe(() => {
  const { view } = draft.state;
  if (isEmpty(draft.state) === Boolean(view))
    draft.set({ view: view ? undefined : { ...beginView(), to: currentRecipient() } });
});

/** @param {Content} content */
export function isEmpty({ text, files }) {
  return text.trim() === "" && files.length === 0;
}

/** The drafts for recipients that the user has left, one for each. */
export const parked = new Store({ drafts: /** @type {Parked[]} */ ([]) });

/** The key of the parked draft that the field of a task shows. */
export const inField = new Store({ key: "" });

/** @param {Parked} entry */
export function park(entry) {
  const earlier = parked.state.drafts.find(({ to }) => to.key === entry.to.key);
  const text = [earlier?.text, entry.text].filter(Boolean).join("\n");
  const files = [...(earlier?.files ?? []), ...entry.files];
  parked.set({
    drafts: [...parked.state.drafts.filter((each) => each !== earlier), { ...entry, text, files }],
  });
}

/** @param {Parked} entry */
export function unpark(entry) {
  parked.set({ drafts: parked.state.drafts.filter((each) => each !== entry) });
}

export function discardDraft() {
  for (const file of [draft.state, ...parked.state.drafts].flatMap(({ files }) => files)) file.cancel();
  parked.set({ drafts: [] });
  draft.set({ ...EMPTY, problem: "" });
}

/**
 * Starts to upload the files that are within the limits.
 * @param {File[]} files
 * @param {boolean} [photo]
 */
export function attach(files, photo) {
  if (!chat.state.user) return draft.set({ problem: _("Sign in before you send a file.") });
  const others = draft.state.files.filter((each) => !files.some((file) => each.lacks(file)));
  const { fitting, problem } = withinLimits(files, others.length);
  draft.set({ files: [...others, ...fitting.map((file) => new Upload(file, photo))], problem });
}

/**
 * The files that a message can take, and what is wrong with the others.
 * @param {File[]} files
 * @param {number} attached how many it has
 * @param {number} [filesMax] if its command takes fewer than a message
 */
export function withinLimits(files, attached, filesMax = Number.POSITIVE_INFINITY) {
  const { limits } = chat.state;
  const count = Math.min(limits.files, filesMax);
  if (attached + files.length > count) {
    return { fitting: [], problem: _("A message can have at most {count} files.", { count }) };
  }
  /** @param {File} file */
  function problemOf({ name, size }) {
    if (size === 0) return _("{file} is empty.", { file: name });
    if (size <= limits.fileBytes) return "";
    const why = _("{name} is too large: the limit is {size}.", { name, size: fileSize(limits.fileBytes) });
    if (!limits.syncs || !/\.(zip|imscc|mbz)$/i.test(name)) return why;
    const next = _("If it is your course, unpack it and run this in a terminal: homeroom sync FOLDER");
    return `${why} ${next}`;
  }
  return {
    fitting: files.filter((file) => !problemOf(file)),
    problem: files.map(problemOf).filter(Boolean).join(" "),
  };
}

/** @param {Upload} file */
export function detach(file) {
  file.cancel();
  draft.set({ files: draft.state.files.filter((other) => other !== file), problem: "" });
}
