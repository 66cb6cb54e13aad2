// What the user has entered into forms and not sent yet. `unsent` keeps it over a reload.

import type { FormBlock, GridRow, Message } from "./protocol";
import { Store } from "./store";
import type { Upload } from "./uploads";

export type Filled = {
  /** The tag of the form's dialog. The next question of that dialog continues with these values. */
  tag: string;
  /** The user has opened a form that is folded. */
  isOpen: boolean;
  /** Whether it was sent since its last edit. */
  isSent?: boolean;
  /** By argument. With `rows`, `value` is their text. */
  edits: Record<string, { label: string; before: string; value: string; rows?: GridRow[] }>;
  /** Added ones. */
  files: Upload[];
  /** The ids of the dialog's files that are no longer wanted. */
  removed: string[];
};

const FORMS_MAX = 8;

export const filled = new Store({ forms: [] as Filled[] });

/**
 * The choices in the tree of /sync. They outlast their message, because the bot may show the same card again.
 */
export type Ticked = {
  /** What they are about. */
  tree: string;
  folders: [string, boolean][];
  files: [string, [number, boolean]][];
  start: string;
};

export const ticked = new Store({ folder: null as Ticked | null });

/** The grid for rating a team. */
export type Rated = {
  assignment: string;
  /** The values by the names of the fields. */
  values: Record<string, string>;
};

export const rated = new Store({ ratings: null as Rated | null });

export function keepFilled(added: Filled[]) {
  const others = filled.state.forms.filter(({ tag }) => !added.some((each) => each.tag === tag));
  filled.set({ forms: [...others, ...added].slice(-FORMS_MAX) });
}

export function hasInput({ edits, files }: Filled) {
  return files.length > 0 || Object.values(edits).some(({ before, value }) => value !== before);
}

export function discardFilled(isObsolete: (form: Filled) => boolean) {
  const { forms } = filled.state;
  if (forms.some(isObsolete)) filled.set({ forms: forms.filter((form) => !isObsolete(form)) });
}

export function formsIn(messages: Message[]) {
  const forms = messages.flatMap(({ blocks }) => blocks ?? []).filter(({ kind }) => kind === "Form");
  return forms as unknown as FormBlock[];
}

/**
 * The edits as a message, for when their form is gone.
 * @param block as it was last shown. A typed answer in it is newer than the edit
 */
export function asMessage({ edits, files }: Filled, block?: FormBlock) {
  const lines = Object.entries(edits).flatMap(([name, { label, before, value }]) => {
    const isAnswered = block?.fields.some((field) => field.name === name && field.value !== before);
    return isAnswered || value === before || !value.trim() ? [] : [`${label}: ${value}`];
  });
  return { text: lines.join("\n"), files, replyTo: null };
}
