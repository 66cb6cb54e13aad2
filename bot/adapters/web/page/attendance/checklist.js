// The list of a meeting, in which one tap marks a student as present.
// It has the whole list, so that its search needs no connection.

import { actions } from "../actions.js";
import { SearchField } from "../components/filters.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useMemo, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { isPresent, Meeting } from "./ticks.js";

/** @import { ChecklistRow, Tick } from "../action_types.js" */

await loadStyles(new URL("checklist.css", import.meta.url));

/** @param {string} text */
const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/**
 * All students with their unsaved statuses: those on the list, and the others, whom only a search shows.
 * @param {Meeting} meeting
 */
function studentsOf(meeting) {
  /** @type {Tick[]} */
  const ticks = meeting.waiting().flatMap(({ data }) => data.ticks);
  const unsaved = new Map(ticks.map(({ student, status }) => [student, { status }]));
  /** @param {ChecklistRow} row */
  const ticked = (row) => ({ ...row, ...unsaved.get(row.student) });
  const rows = (meeting.state.rows ?? []).map(ticked);
  const known = new Set(rows.map(({ student }) => student));
  const others = meeting.state.others.filter(({ student }) => !known.has(student)).map(ticked);
  const listed = [...rows, ...others.filter(({ status }) => status)];
  // A colleague's new guest must not move the rows under a finger.
  listed.sort((a, b) => Number(a.isGuest) - Number(b.isGuest));
  return { listed, others: others.filter(({ status }) => !status), unsaved: unsaved.size };
}

/** @param {{lecture: string, title: string}} props */
export function Checklist({ lecture, title }) {
  const meeting = useMemo(() => new Meeting(lecture), []);
  const { rows, failure, isLeftOut } = useStore(meeting);
  useStore(actions);
  useLayoutEffect(() => meeting.follow(), []);
  const [words, setWords] = useState("");
  const [markedTogether, setMarkedTogether] = useState(/** @type {string[]} */ ([]));
  if (!rows) return html`<p class="quiet-text" role="status">${failure || _("Loading…")}</p>`;

  const { listed, others, unsaved } = studentsOf(meeting);
  const wanted = folded(words).split(/\s+/).filter(Boolean);
  /** @param {ChecklistRow} row */
  const fits = ({ name, student }) => wanted.every((word) => folded(`${name} ${student}`).includes(word));
  const shown = wanted.length > 0 ? [...listed, ...others].filter(fits) : listed;
  const rest = listed.filter(({ status, hasVoted, isGuest }) => !(status || hasVoted || isGuest));

  /**
   * @param {ChecklistRow[]} students
   * @param {Tick["status"]} status
   */
  function markAll(students, status) {
    meeting.send(
      students.map((row) => ({ student: row.student, status, seen: row.status })),
      title,
    );
  }
  function markRest() {
    setMarkedTogether(rest.map(({ student }) => student));
    markAll(rest, "present");
  }
  function undo() {
    setMarkedTogether([]);
    markAll(
      listed.filter(({ student, status }) => status === "present" && markedTogether.includes(student)),
      null,
    );
  }
  /** @param {KeyboardEvent} event */
  function markOnlyMatch({ key, isComposing, target }) {
    if (!(target instanceof HTMLInputElement) || key !== "Enter" || isComposing) return;
    if (wanted.length === 0 || shown.length !== 1) return;
    markAll(shown, "present");
    setWords("");
  }

  const count = _("{present} of {expected} present", {
    present: listed.filter(isPresent).length,
    expected: listed.length,
  });
  const isDelayed = meeting.waiting().some(({ isWaiting }) => isWaiting);
  let progress = listed.some(({ status }) => status) ? _("Saved") : "";
  if (isDelayed) progress = _("Not sent yet: {count}", { count: unsaved });
  else if (unsaved > 0) progress = _("Saving…");
  else if (failure) progress = _("Waiting for the connection");
  else if (isLeftOut) progress = _("does not count");
  const canUndo = markedTogether.length > 0;
  return html`
    <div class="toolbar checklist-bar" onKeyDown=${markOnlyMatch}>
      <${SearchField} label=${_("Search by name")} value=${words} onInput=${setWords} />
      <button type="button" class="button" disabled=${wanted.length > 0 || !(canUndo || rest.length > 0)} onClick=${canUndo ? undo : markRest}>
        <span key=${canUndo}>${canUndo ? _("Undo") : _("Mark the rest present")}</span>
      </button>
      <p role="status"><strong key=${count}>${count}</strong> <span key=${progress}>${progress}</span></p>
    </div>
    <ul class="checklist">
      ${shown.map((row) => html`<${Student} key=${row.student} row=${row} onChoose=${(/** @type {Tick["status"]} */ status) => markAll([row], status)} />`)}
    </ul>
    ${wanted.length > 0 && shown.length === 0 && html`<p class="quiet-text">${_("Nothing in this list matches “{words}”.", { words })}</p>`}
    ${others.length > 0 && html`<p class="quiet-text">${_("To add a student who is not on this list, search for the name.")}</p>`}`;
}

/** @param {{row: ChecklistRow, onChoose: (status: Tick["status"]) => void}} props */
function Student({ row, onChoose }) {
  const { name, status, isGuest } = row;
  const isExcused = status === "excused";
  const unticked = isGuest ? null : "absent";
  let note = status ? "" : row.note;
  if (isGuest) note = _("guest");
  else if (status === "absent") note = _("absent");
  return html`
    <li>
      <label>
        <input type="checkbox" checked=${isPresent(row)} onChange=${() => onChoose(isPresent(row) ? unticked : "present")} />
        <span><span dir="auto">${name}</span> <small key=${note}>${note}</small></span>
      </label>
      ${
        !isGuest &&
        html`<button type="button" aria-pressed=${isExcused} aria-label="${isExcused ? _("Excused") : _("Excuse")}: ${name}"
          onClick=${() => onChoose(isExcused ? null : "excused")}><span key=${isExcused}>${isExcused ? _("Excused") : _("Excuse")}</span></button>`
      }
    </li>`;
}
