// The list of a meeting, in which one tap marks a student as present.
// It has the whole list, so that its search needs no connection.

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { ChecklistRow, Tick } from "../action_types";
import { actions } from "../actions";
import { SearchField } from "../components/filters";
import { useStore } from "../store";
import { _ } from "../texts";
import { isPresent, Meeting } from "./ticks";
import "./checklist.css";

const folded = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** All students with their unsaved statuses: those on the list, and the others, whom only a search shows. */
function studentsOf(meeting: Meeting) {
  const ticks: Tick[] = meeting.waiting().flatMap(({ data }) => data.ticks);
  const unsaved = new Map(ticks.map(({ student, status }) => [student, { status }]));
  const ticked = (row: ChecklistRow) => ({ ...row, ...unsaved.get(row.student) });
  const rows = (meeting.state.rows ?? []).map(ticked);
  const known = new Set(rows.map(({ student }) => student));
  const others = meeting.state.others.filter(({ student }) => !known.has(student)).map(ticked);
  const listed = [...rows, ...others.filter(({ status }) => status)];
  // A colleague's new guest must not move the rows under a finger.
  listed.sort((a, b) => Number(a.isGuest) - Number(b.isGuest));
  return { listed, others: others.filter(({ status }) => !status), unsaved: unsaved.size };
}

export function Checklist({ lecture, title }: { lecture: string; title: string }) {
  const meeting = useMemo(() => new Meeting(lecture), []);
  const { rows, failure, isLeftOut } = useStore(meeting);
  useStore(actions);
  useLayoutEffect(() => meeting.follow(), []);
  const [words, setWords] = useState("");
  const [markedTogether, setMarkedTogether] = useState<string[]>([]);
  if (!rows)
    return (
      <p class="quiet-text" role="status">
        {failure || _("Loading…")}
      </p>
    );

  const { listed, others, unsaved } = studentsOf(meeting);
  const wanted = folded(words).split(/\s+/).filter(Boolean);
  const fits = ({ name, student }: ChecklistRow) =>
    wanted.every((word) => folded(`${name} ${student}`).includes(word));
  const shown = wanted.length > 0 ? [...listed, ...others].filter(fits) : listed;
  const rest = listed.filter(({ status, hasVoted, isGuest }) => !(status || hasVoted || isGuest));

  function markAll(students: ChecklistRow[], status: Tick["status"]) {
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
  function markOnlyMatch({ key, isComposing, target }: KeyboardEvent) {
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
  return (
    <>
      <div class="toolbar checklist-bar" onKeyDown={markOnlyMatch}>
        <SearchField label={_("Search by name")} value={words} onInput={setWords} />
        <button
          type="button"
          class="button"
          disabled={wanted.length > 0 || !(canUndo || rest.length > 0)}
          onClick={canUndo ? undo : markRest}
        >
          <span key={canUndo}>{canUndo ? _("Undo") : _("Mark the rest present")}</span>
        </button>
        <p role="status">
          <strong key={count}>{count}</strong> <span key={progress}>{progress}</span>
        </p>
      </div>
      <ul class="checklist">
        {shown.map((row) => (
          <Student
            key={row.student}
            row={row}
            onChoose={(status: Tick["status"]) => markAll([row], status)}
          />
        ))}
      </ul>
      {wanted.length > 0 && shown.length === 0 && (
        <p class="quiet-text">{_("Nothing in this list matches “{words}”.", { words })}</p>
      )}
      {others.length > 0 && (
        <p class="quiet-text">{_("To add a student who is not on this list, search for the name.")}</p>
      )}
    </>
  );
}

function Student({ row, onChoose }: { row: ChecklistRow; onChoose: (status: Tick["status"]) => void }) {
  const { name, status, isGuest } = row;
  const isExcused = status === "excused";
  const unticked = isGuest ? null : "absent";
  let note = status ? "" : row.note;
  if (isGuest) note = _("guest");
  else if (status === "absent") note = _("absent");
  return (
    <li>
      <label>
        <input
          type="checkbox"
          checked={isPresent(row)}
          onChange={() => onChoose(isPresent(row) ? unticked : "present")}
        />
        <span>
          <span dir="auto">{name}</span> <small key={note}>{note}</small>
        </span>
      </label>
      {!isGuest && (
        <button
          type="button"
          aria-pressed={isExcused}
          aria-label={`${isExcused ? _("Excused") : _("Excuse")}: ${name}`}
          onClick={() => onChoose(isExcused ? null : "excused")}
        >
          <span key={isExcused}>{isExcused ? _("Excused") : _("Excuse")}</span>
        </button>
      )}
    </li>
  );
}
