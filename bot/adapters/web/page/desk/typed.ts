// What a grader has typed or chosen at the desk, until the nodes have it. `unsent` keeps it over a reload.

import type { GiveComment } from "../action_types";
import { Store } from "../store";
import type { Place } from "../viewer/view";

/** The content of a field or of the editor of a comment, or a choice. */
export type Typed = {
  key: string;
  words: string;
  /** The stored texts that the grader has had in this field. */
  replaces?: string[];
  points?: string;
  criterion?: string;
  onlyHere?: boolean;
  place?: Place | null;
  choice?: Choice;
};

export type Choice = GiveComment & { takesBack?: boolean };

const ENTRIES_MAX = 200;

export const typed = new Store({ entries: [] as Typed[] });

export function typedAt(key: string) {
  return typed.state.entries.find((each) => each.key === key);
}

export function keepTyped(...added: Typed[]) {
  const others = typed.state.entries.filter(({ key }) => !added.some((each) => each.key === key));
  typed.set({ entries: [...others, ...added].slice(-ENTRIES_MAX) });
}

/** After a reload, a step has a copy of its entry. */
export function isSameEntry(entry: Typed, other: Typed | undefined) {
  return entry.key === other?.key && JSON.stringify(entry) === JSON.stringify(other);
}

/** What was typed later under the same key stays. */
export function dropTyped(entry: Typed | undefined) {
  if (entry) typed.set({ entries: typed.state.entries.filter((each) => !isSameEntry(each, entry)) });
}
