// What keys and presses do at the cursor.

import { openWork } from "../desk/entrance";
import { choose } from "../navigation";
import { sortedBy } from "../students/filter";
import { _ } from "../texts";
import { book, setFilter } from "./book";
import { commit, editing, NAME, paste, reverse, review, shownCell, TOTAL } from "./edits";
import { NO_GRADE, shownValue } from "./values";

/** The columns before the first assignment. */
export const FIXED = [NAME, TOTAL];

const columnKeys = () => [...FIXED, ...book.state.columns.map(({ assignmentId }) => assignmentId)];

/** The cursor, or the first score if its row or column is not shown. Row -1 has the headings. */
export function position() {
  const { cursor } = editing.state;
  const [students, keys] = [book.state.view?.students ?? [], columnKeys()];
  const found = students.findIndex(({ username }) => username === cursor?.student);
  const row = cursor?.student === "" || students.length === 0 ? -1 : Math.max(0, found);
  const at =
    cursor && keys.includes(cursor.column)
      ? keys.indexOf(cursor.column)
      : Math.min(FIXED.length, keys.length - 1);
  const student = row < 0 ? undefined : students[row];
  const column = at < FIXED.length ? undefined : book.state.columns[at - FIXED.length];
  return { row, at, key: keys[at], student, column, cell: student && shownCell(student.username, keys[at]) };
}

/** Saves what is typed first, and stays if that is no score. */
export function moveTo(row: number, at: number) {
  const [students, keys] = [book.state.view?.students ?? [], columnKeys()];
  const student = students[Math.min(row, students.length - 1)]?.username ?? "";
  const isSaved = commit();
  if (isSaved) editing.set({ cursor: { student, column: keys[Math.max(0, Math.min(at, keys.length - 1))] } });
  return isSaved;
}

/** @param text replaces the value */
function beginEdit(text?: string) {
  const { student, column, cell, key } = position();
  if (!student || !column) return;
  editing.set({
    cursor: { student: student.username, column: key },
    editor: {
      student,
      column,
      seen: cell,
      text: text ?? shownValue(cell?.value ?? NO_GRADE),
      replaces: text !== undefined,
    },
  });
}

/** A heading sorts, a score opens its editor, and a name or a total opens the student. */
export function activate() {
  const { student, column, key } = position();
  if (!student) setFilter(sortedBy(book.state.filter, key));
  else if (column) beginEdit();
  else choose(`progress:${student.username}`);
}

export function openAtDesk() {
  const { cell, key } = position();
  if (cell?.submissionId && commit()) openWork(key, cell.submissionId);
}

export function giveToTeam() {
  const team = commit() && editing.state.notice.team;
  if (team && team.length > 0) void review(team);
}

export function handleKey(
  event: KeyboardEvent,
  { pageRows, showHistory }: { pageRows: number; showHistory: () => void },
) {
  // The chat would take a character for its message box.
  event.stopPropagation();
  const { key, shiftKey, altKey, isComposing } = event;
  const control = (event.ctrlKey || event.metaKey) && !altKey;
  const { editor } = editing.state;
  const { row, at, cell } = position();
  const move =
    (down: number, right = 0) =>
    () =>
      moveTo(row + down, at + right);
  const [step, sign] = [control ? Infinity : 1, shiftKey ? -1 : 1];
  const up = (rows: number) => () => moveTo(Math.max(0, row - rows), at);
  function clear() {
    beginEdit("");
    commit();
  }
  const sideways = { ArrowLeft: move(0, -step), ArrowRight: move(0, step) };
  const keys: Record<string, (() => unknown) | undefined> = {
    ArrowDown: move(step),
    ArrowUp: control ? up(Infinity) : move(-1),
    PageDown: move(pageRows),
    PageUp: up(pageRows),
    ...((!editor || editor.replaces) && sideways),
    ...(editor
      ? {
          Enter: move(sign),
          Tab: move(0, sign),
          Escape: () => editing.set({ editor: null, notice: { text: "" } }),
        }
      : {
          Enter: activate,
          F2: () => beginEdit(),
          " ": cell ? showHistory : activate,
          Home: () => moveTo(control ? 0 : row, 0),
          End: move(control ? Infinity : 0, Infinity),
          Delete: clear,
          Backspace: () => beginEdit(""),
          ...(control && { z: () => reverse(shiftKey ? "redo" : "undo"), y: () => reverse("redo") }),
        }),
    ...(control && { Enter: openAtDesk }),
  };
  const typing = key.length === 1 && !editor && !control && (() => beginEdit(key));
  const action = altKey
    ? key === "Enter" && giveToTeam
    : (keys[key.length === 1 ? key.toLowerCase() : key] ?? typing);
  if (!action || isComposing) return;
  event.preventDefault();
  action();
}

export function handleClipboard(event: ClipboardEvent) {
  const { row, at, cell, column, student } = position();
  const text = event.clipboardData?.getData("text/plain") ?? "";
  if (editing.state.editor && (event.type === "copy" || !/[\t\r\n]/.test(text.trim()))) return;
  event.preventDefault();
  // A spreadsheet also copies a picture of its cells, which the chat would attach.
  event.stopPropagation();
  if (event.type === "copy")
    event.clipboardData?.setData(
      "text/plain",
      cell
        ? shownValue(cell.value)
        : (at === 0 && student?.name) || (document.activeElement?.textContent ?? ""),
    );
  else if (column) paste(text, Math.max(0, row), at - FIXED.length);
  else editing.set({ notice: { text: _("To paste, choose a cell of the assignment."), isProblem: true } });
}

export const keyList = () => [
  [_("Arrows, Home, End, Page Up, Page Down"), _("Go to another cell")],
  ["17.5 · 17,5 · ex", _("Enter the points before any late penalty, or excuse the student")],
  ["Enter", _("Edit, or save and move down. In a heading: sort")],
  ["Esc", _("Cancel")],
  [_("Delete key"), _("Delete a typed draft grade")],
  [_("Ctrl+{key}", { key: "V" }), _("Paste scores from here down, or names with their scores in any order")],
  [_("Ctrl+{key}", { key: "Z" }), _("Undo")],
  [_("Ctrl+{key}", { key: "Y" }), _("Redo")],
  [_("Ctrl+{key}", { key: "Enter" }), _("Open the work")],
  ["Alt+Enter", _("Give the score to the whole team")],
  [_("Space bar"), _("History")],
];
