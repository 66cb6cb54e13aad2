// The message that the user is writing.

import { chat } from "./chat";
import type { Recipient } from "./protocol";
import { Store } from "./store";
import { _, fileSize } from "./texts";
import { Upload } from "./uploads";
import { beginView, currentRecipient, type View } from "./view";

export type Content = {
  text: string;
  files: Upload[];
  replyTo: { id: number; text: string } | null;
  view?: View;
};

/** With an `address`, a form in that place shows the draft; with `isOfTask`, the field of a task. */
export type Addressee = Omit<Recipient, "showing"> & { address?: string; isOfTask?: boolean };

export type Parked = Content & { to: Addressee; choices?: Record<string, string | boolean> };

export const EMPTY: Content = { text: "", files: [], replyTo: null, view: undefined };

/** `problem` says why the user's last action was refused. */
export const draft = new Store({ ...EMPTY, problem: "" });

// However the first character or file gets into the draft, it has its view from then until it is empty.
draft.subscribe(() => {
  const { view } = draft.state;
  if (isEmpty(draft.state) === Boolean(view))
    draft.set({ view: view ? undefined : { ...beginView(), to: currentRecipient() } });
});

export function isEmpty({ text, files }: Content) {
  return text.trim() === "" && files.length === 0;
}

/** The drafts for recipients that the user has left, one for each. */
export const parked = new Store({ drafts: [] as Parked[] });

/** The key of the parked draft that the field of a task shows. */
export const inField = new Store({ key: "" });

export function park(entry: Parked) {
  const earlier = parked.state.drafts.find(({ to }) => to.key === entry.to.key);
  const text = [earlier?.text, entry.text].filter(Boolean).join("\n");
  const files = [...(earlier?.files ?? []), ...entry.files];
  parked.set({
    drafts: [...parked.state.drafts.filter((each) => each !== earlier), { ...entry, text, files }],
  });
}

export function unpark(entry: Parked) {
  parked.set({ drafts: parked.state.drafts.filter((each) => each !== entry) });
}

export function discardDraft() {
  for (const file of [draft.state, ...parked.state.drafts].flatMap(({ files }) => files)) file.cancel();
  parked.set({ drafts: [] });
  draft.set({ ...EMPTY, problem: "" });
}

/** Starts to upload the files that are within the limits. */
export function attach(files: File[], photo?: boolean) {
  if (!chat.state.user) return draft.set({ problem: _("Sign in before you send a file.") });
  const others = draft.state.files.filter((each) => !files.some((file) => each.lacks(file)));
  const { fitting, problem } = withinLimits(files, others.length);
  draft.set({ files: [...others, ...fitting.map((file) => new Upload(file, photo))], problem });
}

/**
 * The files that a message can take, and what is wrong with the others.
 * @param attached how many it has
 * @param filesMax if its command takes fewer than a message
 */
export function withinLimits(files: File[], attached: number, filesMax: number = Number.POSITIVE_INFINITY) {
  const { limits } = chat.state;
  const count = Math.min(limits.files, filesMax);
  if (attached + files.length > count) {
    return { fitting: [], problem: _("A message can have at most {count} files.", { count }) };
  }
  function problemOf({ name, size }: File) {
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

export function detach(file: Upload) {
  file.cancel();
  draft.set({ files: draft.state.files.filter((other) => other !== file), problem: "" });
}
