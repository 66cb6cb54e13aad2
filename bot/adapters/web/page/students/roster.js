// What the table of students has read, its filter and its ticks. They stay while the user is elsewhere.

import { query } from "../actions.js";
import { STUDENTS } from "../addresses.js";
import { RequestError } from "../api.js";
import { chat } from "../chat.js";
import { overview } from "../overview.js";
import { Store } from "../store.js";
import { keepFilter, keptFilter, NO_FILTER, requestOf } from "./filter.js";

const RETRY_MS = 5000;
/** An update waits for a multiple of the last read's time, so that a rush of hand-ins causes few. */
const PAUSE = { factor: 10, msMax: 10_000 };

const empty = () => ({
  filter: keptFilter(STUDENTS),
  view: /** @type {import("../action_types.js").StudentTable | null} */ (null),
  /** The filter to which `view` belongs. */
  shownFilter: NO_FILTER,
  ticked: /** @type {Set<string>} */ (new Set()),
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

/** @param {import("./filter.js").Filter} filter */
export function setFilter(filter) {
  roster.set({ filter });
  keepFilter(STUDENTS, filter);
  renew();
}

/** The usernames of the rows, in their order. */
export function shownStudents() {
  return roster.state.view?.rows.map(({ username }) => username) ?? [];
}

/** @param {number} ms */
function renewIn(ms) {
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

/**
 * A student who leaves the table loses their tick. Not so in a search, by which one collects people.
 * @param {import("../action_types.js").StudentTable} view
 */
function show(view) {
  const { filter, ticked } = roster.state;
  const stillTicked = view.rows.map(({ username }) => username).filter((username) => ticked.has(username));
  roster.set({
    view,
    shownFilter: filter,
    ticked: filter.conditions.search ? ticked : new Set(stillTicked),
    failure: "",
  });
}
