// The rows of the students. Tab stops at one row only, and the arrow keys lead to the others.
// They have the look of `DataTable`, which has no ticks and no sorting.

import { useMemo, useState } from "preact/hooks";
import type { ListedStudent, StudentColumn, StudentTable } from "../action_types";
import { Avatar } from "../components/labels";
import { go } from "../navigation";
import { _ } from "../texts";
import { sortedBy } from "./filter";
import { roster, setFilter, shownStudents } from "./roster";

const STEPS: Record<string, number> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: 10,
  PageUp: -10,
  End: Infinity,
  Home: -Infinity,
};

/** A tick with Shift reaches back to this student. */
let lastTicked = "";

export function Table({ view: { columns, rows } }: { view: StudentTable }) {
  const { ticked, filter, shownFilter } = roster.state;
  const [focused, setFocused] = useState("");
  const tabStop = rows.find(({ username }) => username === focused) ?? rows[0];
  const tickedCount = rows.filter(({ username }) => ticked.has(username)).length;
  const areAllTicked = tickedCount === rows.length;
  const { behind, sort } = shownFilter.conditions;
  const order = shownFilter.sortBy || (behind || sort ? "" : "name");
  const direction = shownFilter.descending ? "descending" : "ascending";
  function head({ title, sortBy, isNumber }: StudentColumn) {
    const onClick = () => setFilter(sortedBy({ ...filter, sortBy: filter.sortBy || order }, sortBy));
    return (
      <th
        key={title}
        scope="col"
        class={isNumber ? "number" : undefined}
        aria-sort={sortBy && sortBy === order ? direction : undefined}
      >
        {sortBy ? (
          <button type="button" onClick={onClick}>
            {title}
          </button>
        ) : (
          title
        )}
      </th>
    );
  }
  return (
    <div class="data-table student-table">
      <table aria-busy={filter !== shownFilter}>
        <caption class="visually-hidden">{_("Students. The arrow keys move between the rows.")}</caption>
        <thead>
          <tr>
            <td class="student-tick">
              <label>
                <input
                  type="checkbox"
                  aria-label={_("Tick all")}
                  checked={areAllTicked}
                  indeterminate={tickedCount > 0 && !areAllTicked}
                  onClick={() => setTicks(shownStudents(), !areAllTicked)}
                />
              </label>
            </td>
            {[{ title: _("Name"), sortBy: "name", isNumber: false }, ...columns].map(head)}
          </tr>
        </thead>
        <tbody onKeyDown={moveFocus}>
          {rows.map((student) => (
            <Row
              key={student.username}
              student={student}
              columns={columns}
              isTicked={ticked.has(student.username)}
              isTabStop={student === tabStop}
              onFocus={setFocused}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({
  student,
  columns,
  isTicked,
  isTabStop,
  onFocus,
}: {
  student: ListedStudent;
  columns: StudentColumn[];
  isTicked: boolean;
  isTabStop: boolean;
  onFocus: (username: string) => void;
}) {
  const { username, name, reasons, cells } = student;
  const tabindex = isTabStop ? 0 : -1;
  return useMemo(
    () => (
      <tr class={`row ${isTicked ? "is-ticked" : ""}`} onFocusIn={() => onFocus(username)}>
        <td class="student-tick">
          <label>
            <input
              type="checkbox"
              aria-label={name}
              tabindex={tabindex}
              checked={isTicked}
              onClick={({ shiftKey }: MouseEvent) => toggle(username, shiftKey)}
            />
          </label>
        </td>
        <th scope="row">
          <div class="row-head">
            <Avatar name={name} />
            <div>
              <button
                type="button"
                class="row-target"
                tabindex={tabindex}
                dir="auto"
                onClick={() => go(`progress/${username}`)}
              >
                {name}
              </button>
              {reasons && <small>{reasons}</small>}
            </div>
          </div>
        </th>
        {columns.map(({ title, isNumber }, at) => (
          <td class={isNumber ? "number" : undefined} data-title={title}>
            {cells[at] || null}
          </td>
        ))}
      </tr>
    ),
    [student, isTicked, isTabStop],
  );
}

/** @param isRange the rows back to the last tick change too */
function toggle(username: string, isRange: boolean) {
  const shown = shownStudents();
  const here = shown.indexOf(username);
  const start = isRange && shown.includes(lastTicked) ? shown.indexOf(lastTicked) : here;
  lastTicked = username;
  setTicks(shown.slice(Math.min(start, here), Math.max(start, here) + 1), !roster.state.ticked.has(username));
}

/** Other ticks stay, also those that a search hides. */
function setTicks(students: string[], isTicked: boolean) {
  const ticked = new Set(roster.state.ticked);
  for (const student of students) {
    if (isTicked) ticked.add(student);
    else ticked.delete(student);
  }
  roster.set({ ticked });
}

function moveFocus(event: KeyboardEvent & { target: HTMLElement; currentTarget: HTMLTableSectionElement }) {
  const { key, target, currentTarget: body } = event;
  const row = target.closest("tr");
  if (!row || !STEPS[key] || event.altKey) return;
  event.preventDefault();
  const next = Math.max(0, Math.min(row.sectionRowIndex + STEPS[key], body.rows.length - 1));
  body.rows[next].querySelector(target.matches("button") ? "button" : "input")?.focus();
}
