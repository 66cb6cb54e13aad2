// A filter of students as a value: the options of /students, and an order. A tab keeps it over a reload.
// A filter can contain names. So it is in sessionStorage, and not in the address, which the history keeps.

import { chat } from "../chat";
import type { PlaceLink } from "../protocol";

export type Filter = { conditions: Record<string, string>; sortBy: string; descending: boolean };

export const NO_FILTER: Filter = { conditions: {}, sortBy: "", descending: false };
const KEY = "homeroom-filters";

chat.subscribe((before) => chat.state.owner === before.owner || store({}));

/** An empty value removes its condition. */
export function withConditions(filter: Filter, changes: Record<string, string>): Filter {
  const entries = Object.entries({ ...filter.conditions, ...changes });
  const conditions = Object.fromEntries(entries.filter(([, value]) => value));
  // Those who are behind come the gravest first, and there is no score without an assignment.
  const losesOrder = changes.behind || (filter.sortBy === "score" && !conditions.assignment);
  return { ...(losesOrder ? NO_FILTER : filter), conditions };
}

/** The same column again reverses the order. */
export function sortedBy(filter: Filter, sortBy: string): Filter {
  const descending = sortBy === filter.sortBy && !filter.descending;
  return { ...withConditions(filter, { sort: "" }), sortBy, descending };
}

export function filterOfLink({ words, section, conditions }: PlaceLink) {
  return withConditions(NO_FILTER, { search: words, section, ...Object.fromEntries(conditions ?? []) });
}

export function requestOf(filter: Filter) {
  return {
    ...filter,
    conditions: Object.entries(filter.conditions).map(([name, value]) => ({ name, value })),
  };
}

export function keptFilter(place: string) {
  return stored()[place] ?? NO_FILTER;
}

export function keepFilter(place: string, filter: Filter) {
  store({ ...stored(), [place]: filter });
}

function stored(): Record<string, Filter> {
  try {
    const { owner, filters } = JSON.parse(sessionStorage.getItem(KEY) ?? "{}");
    return owner === chat.state.owner ? filters : {};
  } catch {
    return {};
  }
}

/** @param filters by place */
function store(filters: Record<string, Filter>) {
  try {
    sessionStorage.setItem(KEY, JSON.stringify({ owner: chat.state.owner, filters }));
  } catch {
    // A reload shows everybody.
  }
}
