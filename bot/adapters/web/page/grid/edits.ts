// The cursor, and the changes of cells: typed, pasted, given to a team, undone. Each is one action.

import type { GridCell, GridColumn, GridEditData, GridStudent } from "../action_types";
import { act, actions, dismiss } from "../actions";
import { RequestError } from "../api";
import { chat } from "../chat";
import type { Span } from "../protocol";
import { Store } from "../store";
import { _ } from "../texts";
import { book, columnNumber, readRows, withValue } from "./book";
import { NO_GRADE, noScore, readPaste, readValue, shownValue } from "./values";

type Wish = { student: GridStudent; column: GridColumn; value: number };

type Change = Wish & { seen: GridCell };

export type Question = {
  title: string;
  lines?: string[];
  spans?: Span[];
  changes?: Change[];
  confirm?: () => void;
};

/** A saved edit, with its number of cells and its first student's name. */
type Step = { count: number; student: string; reversal: Promise<GridEditData | undefined> };

export const NAME = "";
export const TOTAL = "total";
const EDITS_MAX = 1000;
const STEPS_MAX = 200;

const empty = () => ({
  /** A user name, which is empty in the headings; and NAME, TOTAL or an assignment's id. */
  cursor: null as { student: string; column: string } | null,
  /** `seen` is the cell when the typing began. `replaces`: it began with a character, so the arrows leave it. */
  editor: null as (Omit<Wish, "value"> & { text: string; seen?: GridCell; replaces: boolean }) | null,
  notice: { text: "" } as { text: string; isProblem?: boolean; team?: Wish[] },
  questions: [] as Question[],
  undo: [] as Step[],
  redo: [] as Step[],
});
export const editing = new Store(empty());
chat.subscribe((before) => chat.state.generation === before.generation || editing.set(empty()));

/** The values that wait in the queue, by student and assignment. */
export function unsaved() {
  const values: Map<string, Record<string, number>> = new Map();
  for (const { name, data, failure } of actions.state.items)
    if (name === "enter_scores" && !failure)
      for (const { assignment, cells } of (data as GridEditData).columns)
        for (const { student, value } of cells)
          values.set(student, { ...values.get(student), [assignment]: value });
  return values;
}

export function shownCell(student: string, assignment: string, waiting = unsaved()) {
  const cell = book.state.rows.get(student)?.cells[columnNumber(assignment)];
  const value = waiting.get(student)?.[assignment];
  return cell && value !== undefined ? withValue(cell, value) : cell;
}

const studentOf = (username: string) =>
  book.state.view?.students.find((each) => each.username === username) ?? { username, name: username };
const ask = (question: Question) => editing.set({ questions: [...editing.state.questions, question] });
const labelOf = ({ student, column, value }: Wish) =>
  `${student.name}, ${column.title}: ${shownValue(value) || _("no grade")}`;

/** Saves what is typed. Returns false if that is no score, and leaves the editor open then. */
export function commit() {
  const { editor } = editing.state;
  if (!editor) return true;
  const { student, column, seen, text, replaces } = editor;
  const value = readValue(text, column);
  if (Number.isNaN(value)) {
    editing.set({ notice: { text: noScore(text), isProblem: true } });
    return false;
  }
  editing.set({ editor: null, notice: { text: "" } });
  if (!replaces && value === (seen?.value ?? NO_GRADE)) return true;
  if (!seen) void review([{ student, column, value }]);
  else if (value > column.maximum) askAbout([{ student, column, value, seen }]);
  else save([{ student, column, value, seen }]);
  return true;
}

export function paste(text: string, row: number, firstColumn: number) {
  const columns = book.state.columns.slice(firstColumn);
  const { values, problems } = readPaste(text, book.state.view?.students ?? [], row, columns);
  if (values.length > EDITS_MAX)
    problems.push(
      _("You can paste {count} scores at once. For more, choose Import in the menu.", { count: EDITS_MAX }),
    );
  editing.set({ editor: null });
  if (problems.length > 0) ask({ title: _("Nothing was saved"), lines: problems });
  else void review(values.map(({ student, offset, value }) => ({ student, column: columns[offset], value })));
}

/** Saves values for cells that may be off the screen. It asks first if they replace grades. */
export async function review(wishes: Wish[]) {
  const refuse = (why: string) => ask({ title: _("Nothing was saved"), lines: [why] });
  editing.set({ notice: { text: _("Loading…") } });
  try {
    await readRows([...new Set(wishes.map(({ student }) => student.username))]);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return refuse(error.message);
  } finally {
    editing.set({ notice: { text: "" } });
  }
  const waiting = unsaved();
  const changes = [];
  for (const wish of wishes) {
    const seen = shownCell(wish.student.username, wish.column.assignmentId, waiting);
    if (!seen) return refuse(_("The gradebook has changed. Please try again."));
    if (seen.value !== wish.value) changes.push({ ...wish, seen });
  }
  if (changes.length === 0) editing.set({ notice: { text: _("No score has changed.") } });
  else if (changes.some(({ seen, value, column }) => seen.value !== NO_GRADE || value > column.maximum))
    askAbout(changes);
  else save(changes, false);
}

function askAbout(changes: Change[]) {
  const above = changes.filter(({ value, column }) => value > column.maximum);
  const lines = above.map((each) =>
    _("{score} is more than the maximum of {maximum}.", {
      score: labelOf(each),
      maximum: shownValue(each.column.maximum),
    }),
  );
  if (changes.some(({ seen }) => seen.deducted))
    lines.unshift(_("Late penalties are deducted from these points."));
  const title =
    changes.length > 1 ? _("Save {count} scores?", { count: changes.length }) : _("Save this score?");
  ask({ title, lines, changes, confirm: () => save(changes, false) });
}

function save(changes: Change[], offersTeam = true) {
  const columns = [...new Set(changes.map(({ column }) => column))].map((column) => ({
    assignment: column.assignmentId,
    maximum: column.maximum,
    cells: changes
      .filter((each) => each.column === column)
      .map(({ student, value, seen }) => ({
        student: student.username,
        value,
        seen: seen.value,
        attempt: seen.attempt,
      })),
  }));
  const [{ column, value, seen }] = changes;
  const others = offersTeam
    ? seen.teammates.filter((each) => shownCell(each, column.assignmentId)?.value !== value)
    : [];
  const team = others.map((each) => ({ student: studentOf(each), column, value }));
  send({ columns, bonus: changes.some((each) => each.value > each.column.maximum) }, "undo", { team });
  editing.set({ redo: [] });
}

/** @param stack gets the step that reverses it */
function send(
  edit: GridEditData,
  stack: "undo" | "redo",
  { team, effects }: { team?: Wish[]; effects?: string } = {},
) {
  const cells = edit.columns.flatMap((each) => each.cells);
  const column = [...book.state.columns, ...book.state.allColumns].find(
    ({ assignmentId }) => assignmentId === edit.columns[0].assignment,
  );
  const label =
    cells.length === 1 && column
      ? labelOf({ student: studentOf(cells[0].student), column, value: cells[0].value })
      : _("{count} scores", { count: cells.length });
  // A new score for the same cells settles an earlier failure.
  const note = edit.columns.map((each) => [each.assignment, each.cells.map(({ student }) => student)]).join();
  for (const item of actions.state.items) if (item.failure && item.note === note) dismiss(item);
  const notice = { text: "", team };
  const options = { label, effects, note, hasOwnUndo: true };
  const reversal: Step["reversal"] = act("enter_scores", edit, options).then(({ result, question }) => {
    if (question) {
      for (const item of actions.state.items) if (item.data === edit) dismiss(item);
      ask({
        title: label,
        spans: question.spans,
        confirm: () => send(edit, stack, { team, effects: question.effects }),
      });
    }
    const text =
      stack === "redo" ? _("Restored: {score}", { score: label }) : _("Saved: {score}", { score: label });
    if (editing.state.notice === notice) editing.set({ notice: result ? { text, team } : { text: "" } });
    if (result?.columns.length) return result;
    editing.set({ [stack]: editing.state[stack].filter((each) => each !== step) });
  });
  const step = { count: cells.length, student: studentOf(cells[0].student).name, reversal };
  editing.set({ notice, [stack]: [...editing.state[stack], step].slice(-STEPS_MAX) });
}

/** Steps are reversed in the order of the keys, although the newest one gets its outcome last. */
let reversing = Promise.resolve();

/** Names what Undo takes back, since its button stands beside the one that releases grades. */
export function undoLabel() {
  const step = editing.state.undo.at(-1);
  if (!step) return _("Undo a score");
  return step.count > 1
    ? _("Undo {count} scores", { count: step.count })
    : _("Undo the score of {student}", { student: step.student });
}

export function reverse(stack: "undo" | "redo") {
  const step = editing.state[stack].at(-1);
  editing.set({ editor: null, [stack]: editing.state[stack].slice(0, -1) });
  reversing = reversing.then(async () => {
    const edit = await step?.reversal;
    if (!edit) return;
    const [{ assignment, cells }] = edit.columns;
    if (!editing.state.editor) editing.set({ cursor: { student: cells[0].student, column: assignment } });
    send(edit, stack === "undo" ? "redo" : "undo");
  });
}
