// What the table of students has read, its filter and its ticks. They stay while the user is elsewhere.

import type { StudentTable } from "../action_types";
import { query } from "../actions";
import { STUDENTS } from "../addresses";
import { RequestError } from "../api";
import { chat } from "../chat";
import { overview } from "../overview";
import { Store } from "../store";
import { type Filter, keepFilter, keptFilter, NO_FILTER, requestOf } from "./filter";

const RETRY_MS = 5000;
/** An update waits for a multiple of the last read's time, so that a rush of hand-ins causes few. */
const PAUSE = { factor: 10, msMax: 10_000 };

const empty = () => ({
  filter: keptFilter(STUDENTS),
  view: null as StudentTable | null,
  /** The filter to which `view` belongs. */
  shownFilter: NO_FILTER,
  ticked: new Set() as Set<string>,
  failure: "",
});
export const roster = new Store(empty());

let isOutdated = true;
let isFollowing = false;
let isReading = false;
let pauseEndsMs = 0;
let timer = 0;

chat.subscribe((before) => chat.state.generation === before.generation || roster.set(empty()));

/** Reads the table, and again after each change, until the returned function is called. */
export function follow() {
  const unsubscribe = overview.subscribe((before) => {
    const hasChanged = overview.state.screen?.revisions.work !== before.screen?.revisions.work;
    if (hasChanged) renewIn(pauseEndsMs - performance.now());
  });
  document.addEventListener("visibilitychange", renew);
  isFollowing = true;
  renew();
  return () => {
    isFollowing = false;
    unsubscribe();
    document.removeEventListener("visibilitychange", renew);
  };
}

export function setFilter(filter: Filter) {
  roster.set({ filter });
  keepFilter(STUDENTS, filter);
  renew();
}

/** The usernames of the rows, in their order. */
export function shownStudents() {
  return roster.state.view?.rows.map(({ username }) => username) ?? [];
}

function renewIn(ms: number) {
  clearTimeout(timer);
  timer = setTimeout(renew, ms);
}

function renew() {
  isOutdated = true;
  void read();
}

async function read() {
  if (!isOutdated || isReading || !isFollowing || document.hidden) return;
  const { filter } = roster.state;
  const began = performance.now();
  [isReading, isOutdated] = [true, false];
  try {
    const view = await query("students", requestOf(filter));
    if (filter === roster.state.filter) show(view);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    const mayPass = error.isOutage || error.retryAfter;
    roster.set({ failure: error.message, view: mayPass ? roster.state.view : null });
    if (mayPass) renewIn(RETRY_MS);
  } finally {
    isReading = false;
  }
  pauseEndsMs = performance.now() + Math.min(PAUSE.factor * (performance.now() - began), PAUSE.msMax);
  void read();
}

/** A student who leaves the table loses their tick. Not so in a search, by which one collects people. */
function show(view: StudentTable) {
  const { filter, ticked } = roster.state;
  const stillTicked = view.rows.map(({ username }) => username).filter((username) => ticked.has(username));
  roster.set({
    view,
    shownFilter: filter,
    ticked: filter.conditions.search ? ticked : new Set(stillTicked),
    failure: "",
  });
}
