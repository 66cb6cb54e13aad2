// The value of a cell, as people type, paste and read it. Points are hundredths, before the late penalty.

import type { GridCell, GridColumn, GridStudent } from "../action_types";
import { readPoints, shownResult } from "../desk/points";
import { _, locale } from "../texts";

export const NO_GRADE = -1;
export const EXCUSED = -2;
/** The bits of the contract's CellState. */
export const STATE = { draft: 1, late: 2, missing: 4, ungraded: 8, excused: 16, empty: 32 };
const POINTS_MAX = 1000;

/** A format is kept, because making one is too slow for each cell. */
let numbers = { language: "", format: new Intl.NumberFormat() };

export function shownValue(value: number) {
  if (value < 0) return value === EXCUSED ? _("excused") : "";
  const language = document.documentElement.lang;
  if (language !== numbers.language)
    numbers = { language, format: new Intl.NumberFormat(locale(), { useGrouping: false }) };
  return numbers.format.format(value / 100);
}

/** Returns NaN for a text that is no score. */
export function readValue(text: string, column?: GridColumn) {
  const word = text.trim().toLowerCase();
  if (/^[-–—]?$/.test(word)) return NO_GRADE;
  if (word.length > 1 && ["excused", _("excused")].some((each) => each.startsWith(word))) return EXCUSED;
  if (column?.passPercent) {
    if (["passed", _("passed")].some((each) => each.startsWith(word))) return column.maximum;
    if (["failed", _("not passed")].some((each) => each.startsWith(word))) return 0;
  }
  // With a sign, it could be meant as a change of the score.
  const points = /^[\d.,]/.test(word) ? readPoints(word, 1) : NaN;
  return points <= 100 * POINTS_MAX ? points : NaN;
}

export function noScore(text: string) {
  return _("“{text}” is not a score. Enter points with at most two decimals, or “excused”.", {
    text: text.slice(0, 40),
  });
}

/** Empty unless the cell has a pass or a fail. */
export function resultOf({ value, deducted }: GridCell, column?: GridColumn) {
  return column?.passPercent && value >= 0 ? shownResult(value - deducted, column) : "";
}

export function described(cell: GridCell, column?: GridColumn) {
  const { value, deducted, states } = cell;
  const penalty = () => _("late, so it counts as {points}", { points: shownValue(value - deducted) });
  return [
    resultOf(cell, column),
    shownValue(value) || _("no grade"),
    states & STATE.draft && _("draft"),
    deducted ? penalty() : states & STATE.late && _("late"),
    states & STATE.missing && _("missing"),
    states & STATE.ungraded && _("to grade"),
  ]
    .filter(Boolean)
    .join(", ");
}

/**
 * Reads what a spreadsheet has copied. If each line begins with a name, that chooses its row. Empty cells change nothing.
 * @param columns those from the cursor on
 */
export function readPaste(text: string, students: GridStudent[], firstRow: number, columns: GridColumn[]) {
  const lines = text
    .trimEnd()
    .split(/\r\n|[\r\n]/)
    .map((line) => line.trimEnd().split("\t"));
  const filled = lines.filter((cells) => cells.some(Boolean));
  let named = 0;
  while (
    filled.some((cells) => cells.length > named + 1) &&
    filled.every((cells) => Number.isNaN(readValue(cells[named] ?? "", columns[0])))
  )
    named += 1;
  const find = named > 0 && finder(students);
  const values: { student: GridStudent; offset: number; value: number }[] = [];
  const problems: string[] = [];
  const used = new Set();
  for (const [at, cells] of lines.entries()) {
    const [names, scores] = [cells.slice(0, named), cells.slice(named)];
    if (!scores.some(Boolean)) continue;
    const student = find ? find(names) : students[firstRow + at];
    const wrong = (problem: string) => problems.push(_("Line {line}: {problem}", { line: at + 1, problem }));
    if (!student) {
      wrong(
        find
          ? _("“{name}” does not name one student of this list.", { name: names.join(" ") })
          : _("The list has no more students."),
      );
      continue;
    }
    if (used.has(student)) wrong(_("{name} is in an earlier line too.", { name: student.name }));
    if (scores.length > columns.length) wrong(_("The gradebook has no more columns."));
    used.add(student);
    for (const [offset, score] of scores.entries()) {
      const value = readValue(score, columns[offset]);
      if (Number.isNaN(value)) wrong(`${student.name}: ${noScore(score)}`);
      else if (value !== NO_GRADE) values.push({ student, offset, value });
    }
  }
  return { values, problems };
}

/** Finds a student by the user name, or by the words of the name in any order. */
function finder(students: GridStudent[]) {
  const keyOf = (name: string) =>
    name
      .normalize()
      .toLowerCase()
      .split(/[\s,"]+/)
      .filter(Boolean)
      .sort()
      .join(" ");
  const keys = students.map(({ username, name }) => [username, keyOf(name)]);
  return (cells: string[]) => {
    const fitting = (wanted: string[]) =>
      students.filter((_each, at) => keys[at].some((key) => wanted.includes(key)));
    const [whole, single] = [keyOf(cells.join(" ")), cells.map(keyOf)];
    // A given name in a column of its own can be somebody else's user name.
    const withBoth = students.filter((_each, at) => keys[at].every((key) => single.includes(key)));
    const found = withBoth.length > 0 && cells.length > 1 ? withBoth : fitting([whole]);
    return found.length === 1 ? found[0] : undefined;
  };
}
