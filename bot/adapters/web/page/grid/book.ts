// What the grid has read. It knows the order of all students, and keeps the rows near the screen current.
// The order stays during edits, so that no row moves or leaves a filter under the cursor.

import type { GridCell, GridColumn, GridEdit, GridView, StudentScores } from "../action_types";
import { actions, query } from "../actions";
import { GRADEBOOK } from "../addresses";
import { RequestError } from "../api";
import { chat } from "../chat";
import { overview } from "../overview";
import { Store } from "../store";
import { keepFilter, keptFilter, NO_FILTER, requestOf } from "../students/filter";
import { NO_GRADE, STATE } from "./values";

const ROWS_AT_ONCE = 100;
const RETRY_MS = 5000;
/** After a change, the next read waits for a multiple of the last one's time. */
const PAUSE = { factor: 4, msMax: 5000 };

const empty = () => ({
  filter: keptFilter(GRADEBOOK),
  view: null as GridView | null,
  columns: [] as GridColumn[],
  /** Also those that the filter hides. */
  allColumns: [] as GridColumn[],
  rows: new Map() as Map<string, StudentScores>,
  /** The filter to which `view` belongs. */
  shownFilter: NO_FILTER,
  failure: "",
});
export const book = new Store(empty());

/** The students whose rows were read since the last change. */
let current: Set<string> = new Set();
/** When each row was last edited; a read that began earlier is outdated. */
const editedAt: Map<string, number> = new Map();
/** For each version of the overview that an edit in this grid has caused, the version before it. */
const ownChanges: Map<number, number> = new Map();
let notedVersion = 0;
let near = { first: 0, end: 0 };
let needsOrder = true;
let isFollowing = false;
let isReading = false;
let pauseEndsMs = 0;
let timer = 0;

chat.subscribe((before) => {
  if (chat.state.generation === before.generation) return;
  editedAt.clear();
  ownChanges.clear();
  book.set(empty());
});

actions.subscribe((before) => {
  const { done } = actions.state;
  if (done === before.done || done?.item.name !== "enter_scores") return;
  const { result, overview: change } = done.outcome;
  const rows = new Map(book.state.rows);
  current = new Set(current); // a read that is under way must not make the edited rows current
  for (const { assignment, cells } of (result as GridEdit | undefined)?.columns ?? []) {
    const at = columnNumber(assignment);
    for (const { student, seen } of cells) {
      const row = rows.get(student);
      editedAt.set(student, performance.now());
      for (const each of [student, ...(row?.cells[at]?.teammates ?? [])]) current.delete(each);
      if (row && at >= 0)
        rows.set(student, {
          ...row,
          cells: row.cells.map((cell, place) => (place === at ? withValue(cell, seen) : cell)),
        });
    }
  }
  book.set({ rows });
  if (!result) renew();
  else if (change) ownChanges.set(change.after, change.before);
  noteVersion();
  void read();
});

/** Renews all rows if anything but the edits in this grid has changed the overview. */
function noteVersion() {
  // Its outcome will say which version is its own.
  if (actions.state.items.some(({ name, failure }) => name === "enter_scores" && !failure)) return;
  let version = chat.state.overview;
  while (version !== notedVersion && ownChanges.has(version)) version = ownChanges.get(version) as number;
  if (version !== notedVersion) renew();
  notedVersion = chat.state.overview;
}

export const columnNumber = (assignment: string) =>
  book.state.columns.findIndex(({ assignmentId }) => assignmentId === assignment);

/** The cell until the nodes have said more about it. */
export function withValue(cell: GridCell, value: number) {
  return {
    ...cell,
    value,
    deducted: 0,
    states: (cell.states & STATE.late) | (value === NO_GRADE ? 0 : STATE.draft),
  };
}

/** Reads the grid, and again after each change, until the returned function is called. */
export function follow() {
  const ends = [
    chat.subscribe((before) => {
      // A command can change the class or the term.
      const hasReply =
        chat.state.news !== before.news && chat.state.news.some(({ kind }) => kind !== "notification");
      needsOrder ||= hasReply;
      if (hasReply) renew();
      noteVersion();
    }),
    overview.subscribe(
      (before) => overview.state.screen?.revisions.work === before.screen?.revisions.work || renew(),
    ),
  ];
  document.addEventListener("visibilitychange", renew);
  isFollowing = true;
  notedVersion = chat.state.overview;
  setFilter({ ...book.state.filter });
  return () => {
    isFollowing = false;
    for (const end of ends) end();
    document.removeEventListener("visibilitychange", renew);
  };
}

export function setFilter(filter: typeof NO_FILTER) {
  book.set({ filter });
  keepFilter(GRADEBOOK, filter);
  needsOrder = true;
  void read();
}

export function setNear(rows: typeof near) {
  near = rows;
  void read();
}

function renew() {
  clearTimeout(timer);
  timer = setTimeout(() => {
    current = new Set();
    void read();
  }, pauseEndsMs - performance.now());
}

async function read() {
  if (isReading || !isFollowing || document.hidden) return;
  const wanted = (book.state.view?.students.slice(near.first, near.end) ?? [])
    .map(({ username }) => username)
    .filter((each) => !current.has(each));
  if (!needsOrder && wanted.length === 0) return;
  const [began, readsOrder] = [performance.now(), needsOrder];
  [isReading, needsOrder] = [true, false];
  try {
    await (readsOrder ? readOrder() : readRows(wanted));
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    needsOrder ||= readsOrder;
    // The assignment of the filter may have been withdrawn.
    book.set({ failure: error.message, ...(error.status === 400 && readsOrder && { filter: NO_FILTER }) });
    pauseEndsMs = performance.now() + RETRY_MS;
    return renew();
  } finally {
    isReading = false;
  }
  pauseEndsMs = performance.now() + Math.min(PAUSE.factor * (performance.now() - began), PAUSE.msMax);
  void read();
}

async function readOrder() {
  const { filter } = book.state;
  const [began, read] = [performance.now(), new Set<string>()];
  current = read;
  const view = await query("gradebook", { ...requestOf(filter), rowCount: near.end - near.first });
  if (filter !== book.state.filter) return;
  for (const { student } of view.rows) read.add(student);
  book.set({ view, shownFilter: filter, ...merged(view, began, view.assignment) });
}

/** Throws a RequestError. */
export async function readRows(usernames: string[]) {
  const assignment = book.state.view?.assignment;
  for (let first = 0; first < usernames.length; first += ROWS_AT_ONCE) {
    const [began, read] = [performance.now(), current];
    const students = usernames.slice(first, first + ROWS_AT_ONCE);
    const found = await query("gradebook_rows", { students, assignment });
    if (assignment !== book.state.view?.assignment) return;
    for (const each of students) read.add(each);
    // Somebody has left the class.
    needsOrder ||= found.rows.length < students.length;
    book.set(merged(found, began, assignment));
  }
}

/** Unchanged rows stay the same objects, so that they are not drawn again. */
function merged(found: { columns: GridColumn[]; rows: StudentScores[] }, began: number, assignment?: string) {
  const isSame = (a: unknown, b: unknown) => a && JSON.stringify(a) === JSON.stringify(b);
  const keeps = isSame(book.state.columns, found.columns);
  const columns = keeps ? book.state.columns : found.columns;
  const rows = new Map(keeps ? book.state.rows : []);
  for (const row of found.rows) {
    const isOutdated = (editedAt.get(row.student) ?? 0) > began;
    if (!isOutdated && !isSame(rows.get(row.student), row)) rows.set(row.student, row);
  }
  for (const each of current) if (!keeps && !rows.has(each)) current.delete(each);
  return { columns, rows, allColumns: assignment ? book.state.allColumns : columns, failure: "" };
}
