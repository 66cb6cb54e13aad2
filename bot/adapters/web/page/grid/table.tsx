// The grid itself. It draws the cells near the screen, and the cursor's, which has the focus.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { GridCell, GridStudent, StudentScores } from "../action_types";
import { isTouch } from "../focus";
import { _ } from "../texts";
import { book, setNear, withValue } from "./book";
import { commit, editing, NAME, TOTAL, unsaved } from "./edits";
import { activate, FIXED, handleClipboard, handleKey, moveTo, position } from "./keys";
import { described, EXCUSED, resultOf, STATE, shownValue } from "./values";

/** The same as in grid.css. */
const ROW_REM = 2.25;
const COLUMN_REM = 6.5;
/** The drawn rows and columns change in steps of this size, and reach at least this far beyond the screen. */
const MARGIN = { rows: 10, columns: 3 };

/** Where the user has left the grid, for the return from the desk. */
const scrolled = { top: 0, left: 0 };
const rem = () => Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

/** @param size of a row or a column */
function range(offset: number, length: number, size: number, margin: number) {
  const first = Math.floor(offset / size / margin) * margin;
  return { first: Math.max(0, first - margin), end: first + Math.ceil(length / size) + margin };
}

/** The bars around the grid leave the margin at the end. */
function nearScreen() {
  return {
    rows: range(scrolled.top, innerHeight, ROW_REM * rem(), MARGIN.rows),
    columns: range(scrolled.left, innerWidth, COLUMN_REM * rem(), MARGIN.columns),
  };
}

export function focusCursor() {
  const cell = document.querySelector(".score-grid [aria-selected=true]");
  ((cell?.querySelector("input") ?? cell) as HTMLElement | null)?.focus({ preventScroll: true });
}

export function Table({ showHistory }: { showHistory: () => void }) {
  const { view, columns, rows, filter, shownFilter } = book.state;
  const { cursor, editor } = editing.state;
  const students = view?.students ?? [];
  const frame = useRef<HTMLDivElement>(null);
  const [near, setDrawn] = useState(nearScreen);
  const here = position();
  const hasFocus = () => Boolean(frame.current?.contains(document.activeElement));
  const hadFocus = hasFocus();

  function measure() {
    if (frame.current)
      Object.assign(scrolled, { top: frame.current.scrollTop, left: frame.current.scrollLeft });
    const next = nearScreen();
    setDrawn((old) => (JSON.stringify(old) === JSON.stringify(next) ? old : next));
  }
  useLayoutEffect(() => {
    const mounted = new AbortController();
    const options = { signal: mounted.signal, capture: true };
    addEventListener("resize", measure, options);
    // Without a field, some browsers send these to the body.
    for (const type of ["copy", "paste"] as const)
      addEventListener(type, (event) => hasFocus() && handleClipboard(event), options);
    return () => mounted.abort();
  }, []);
  useLayoutEffect(() => setNear(near.rows), [near]);
  const order = JSON.stringify(shownFilter);
  const lastOrder = useRef(order);
  useLayoutEffect(() => {
    frame.current?.scrollTo(scrolled.left, order === lastOrder.current ? scrolled.top : 0);
    lastOrder.current = order;
    measure();
  }, [order]);
  useLayoutEffect(() => {
    if (hadFocus) focusCursor();
  });
  useLayoutEffect(() => {
    if (cursor && frame.current) reveal(frame.current);
  }, [cursor]);

  function onClick({ target, detail }: MouseEvent) {
    const cell = target instanceof Element && !target.matches("input") && target.closest("[aria-colindex]");
    if (!cell) return;
    const row = Number(cell.parentElement?.getAttribute("aria-rowindex")) - 2;
    const at = Number(cell.getAttribute("aria-colindex")) - 1;
    const isAgain = row === here.row && at === here.at && (detail !== 1 || isTouch());
    if (moveTo(row, at) && (row < 0 || isAgain)) activate();
  }
  function onKeyDown(event: KeyboardEvent) {
    const pageRows = Math.max(1, Math.floor((frame.current?.clientHeight ?? 0) / (ROW_REM * rem())) - 3);
    handleKey(event, { pageRows, showHistory });
  }

  const headings = [
    { key: NAME, title: _("Student"), detail: String(students.length) },
    { key: TOTAL, title: _("Total"), detail: "" },
    ...columns.map(({ assignmentId, title, maximum }) => ({
      key: assignmentId,
      title,
      detail: `/ ${shownValue(maximum)}`,
    })),
  ];
  const direction = shownFilter.descending ? "descending" : "ascending";
  const waiting = unsaved();
  const totalLength = Math.max(0, ...Array.from(book.state.rows.values(), ({ total }) => total.length));
  return (
    <div
      class="score-grid"
      ref={frame}
      role="grid"
      aria-label={_("Scores")}
      aria-busy={!view || filter !== shownFilter}
      aria-rowcount={students.length + 1}
      aria-colcount={headings.length}
      style={{ "--columns": Math.max(1, columns.length), "--total-length": totalLength }}
      onScroll={measure}
      onClick={onClick}
      onKeyDown={onKeyDown}
    >
      <div class="score-row grid-head" role="row" aria-rowindex={1}>
        {headings.map(({ key, title, detail }, at) => (
          <div
            key={key}
            role="columnheader"
            title={title}
            {...placed(at, here.row < 0 ? here.at : -1)}
            aria-sort={key === shownFilter.sortBy ? direction : undefined}
          >
            <span>{title}</span> <small>{detail}</small>
          </div>
        ))}
      </div>
      {students.length > 0 && (
        <div class="grid-body" role="rowgroup" style={{ height: `${students.length * ROW_REM}rem` }}>
          {drawn(near.rows, students.length, here.row).map((number) => {
            const student = students[number];
            const isHere = number === here.row;
            return (
              <Row
                key={student.username}
                number={number}
                student={student}
                scores={rows.get(student.username)}
                waiting={waiting.get(student.username)}
                columns={near.columns}
                cursor={isHere ? here.at : -1}
                isEditing={isHere && editor?.student.username === student.username}
              />
            );
          })}
        </div>
      )}
    </div>
  );
}

/** The numbers of the rows or columns to draw. */
function drawn({ first, end }: { first: number; end: number }, count: number, cursor: number) {
  return [...Array(count).keys()].filter((each) => each === cursor || (each >= first && each < end));
}

/** Scrolls the cursor out from under the fixed names and headings. */
function reveal(frame: HTMLElement) {
  const cell = frame.querySelector("[aria-selected=true]");
  if (!cell) return;
  const isFixed = (each: Element) => getComputedStyle(each).position === "sticky";
  const corner = [...frame.querySelectorAll(".grid-head > :nth-child(-n+2)")].findLast(isFixed) ?? frame;
  const [box, inner, outer] = [cell, corner, frame].map((each) => each.getBoundingClientRect());
  const right = Math.min(box.left - inner.right, Math.max(0, box.right - outer.left - frame.clientWidth));
  const down = Math.min(box.top - inner.bottom, Math.max(0, box.bottom - outer.top - frame.clientHeight));
  frame.scrollBy(isFixed(cell) ? 0 : right, cell.closest(".grid-head") ? 0 : down);
}

function placed(at: number, cursor: number) {
  return {
    "aria-colindex": at + 1,
    "aria-selected": at === cursor || undefined,
    tabindex: at === cursor ? 0 : -1,
    style: { gridColumn: String(at + 1) },
  };
}

export function describedTotal({ total, totalNotes, states, cells }: StudentScores) {
  const lacksZero = cells.some((cell) => cell.states & STATE.missing && cell.states & STATE.empty);
  const notes = [
    states & STATE.draft && _("with draft grades"),
    lacksZero && _("missing work counts only with 0 points"),
  ];
  return [total, ...totalNotes, ...notes].filter(Boolean).join(", ");
}

function Row({
  number,
  student: { name, username },
  scores,
  waiting,
  columns: near,
  cursor,
  isEditing,
}: {
  number: number;
  student: GridStudent;
  scores?: StudentScores;
  waiting?: Record<string, number>;
  columns: { first: number; end: number };
  cursor: number;
  isEditing: boolean;
}) {
  const { columns } = book.state;
  function scoreCell(place: number) {
    const { assignmentId: key } = columns[place];
    const [stored, value, at] = [scores?.cells[place], waiting?.[key], place + FIXED.length];
    const cell = stored && value !== undefined ? withValue(stored, value) : stored;
    const look = value === undefined ? undefined : "is-unsaved";
    return (
      <div
        key={key}
        role="gridcell"
        class={look}
        aria-label={cell ? described(cell, columns[place]) : _("Loading…")}
        {...placed(at, cursor)}
      >
        {isEditing && at === cursor ? <Editor /> : cell && content(cell, resultOf(cell, columns[place]))}
      </div>
    );
  }
  return useMemo(
    () => (
      <div
        class={`score-row ${cursor < 0 ? "" : "has-cursor"}`}
        role="row"
        aria-rowindex={number + 2}
        style={{ top: `${number * ROW_REM}rem` }}
      >
        <div role="rowheader" title={name} aria-readonly="true" {...placed(0, cursor)}>
          <span>
            {name.replace(` (${username})`, "")} <small>{username}</small>
          </span>
        </div>
        <div
          role="gridcell"
          aria-readonly="true"
          aria-label={scores ? describedTotal(scores) : _("Loading…")}
          {...placed(1, cursor)}
        >
          {scores && (
            <>
              {scores.totalNotes.length > 0 && <small title={scores.totalNotes.join(", ")}>!</small>}
              {starred(scores.total, scores.states)}
            </>
          )}
        </div>
        {drawn(near, columns.length, cursor - FIXED.length).map(scoreCell)}
      </div>
    ),
    [
      number,
      name,
      scores,
      waiting,
      columns,
      near.first,
      near.end,
      cursor,
      isEditing && editing.state,
      document.documentElement.lang,
    ],
  );
}

const starred = (text: string, states: number) => (
  <span>
    {text}
    <i class="is-draft">{states & STATE.draft ? "*" : ""}</i>
  </span>
);

/** @param result takes the place of the points */
function content({ value, deducted, states }: GridCell, result: string) {
  const late = deducted ? `−${shownValue(deducted)}` : states & STATE.late && _("late");
  const words =
    states & STATE.missing
      ? _("missing")
      : [states & STATE.ungraded && _("to grade"), late].filter(Boolean).join(", ");
  // Beside a score there is no room for a badge.
  const tone = `${shownValue(value) ? "" : "badge"} ${states & STATE.missing ? "bad" : "warning"}`;
  if (value === EXCUSED && !words)
    return <small class="is-excused">{starred(shownValue(value), states)}</small>;
  return (
    <>
      {words && <small class={tone}>{deducted && words === late ? `${_("late")} ${late}` : words}</small>}
      {shownValue(value) && starred(result || shownValue(value), states)}
    </>
  );
}

function Editor() {
  const { editor, notice } = editing.state;
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    field.current?.focus({ preventScroll: true });
    if (!editor?.replaces) field.current?.select();
  }, []);
  if (!editor) return null;
  const onInput = ({ currentTarget }: TargetedEvent<HTMLInputElement>) =>
    editing.set({ editor: { ...editor, text: currentTarget.value } });
  // A look at another window does not save half a number.
  const onBlur = () => document.hasFocus() && editing.state.editor === editor && commit();
  return (
    <input
      ref={field}
      value={editor.text}
      maxlength={40}
      autocomplete="off"
      spellcheck={false}
      enterkeyhint="next"
      aria-label={`${editor.student.name}, ${editor.column.title}`}
      aria-invalid={Boolean(notice.isProblem)}
      onInput={onInput}
      onBlur={onBlur}
    />
  );
}
