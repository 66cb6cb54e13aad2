// The gradebook: its filters and menus, the grid, and the bar for the cell at the cursor.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { actions } from "../actions";
import { PageHeader } from "../components/header";
import { EmptyState } from "../components/notes";
import { focusChat, isWriting } from "../focus";
import { choose, navigation } from "../navigation";
import { useStore } from "../store";
import { filterOfLink, withConditions } from "../students/filter";
import { FilterBar } from "../students/filter_bar";
import { _ } from "../texts";
import { book, follow, setFilter } from "./book";
import { Choice, History, Keys, Question } from "./dialogs";
import { commit, editing, reverse, undoLabel, unsaved } from "./edits";
import { activate, giveToTeam, openAtDesk, position } from "./keys";
import { describedTotal, focusCursor, Table } from "./table";
import { described } from "./values";
import "./grid.css";

/** The link whose filter is set; the return from the desk keeps the user's own. */
let followedLink: unknown = null;

const button = (label: string, onClick: () => void, look = "", isOff?: boolean) => (
  <button key={label} type="button" class={`button ${look}`} aria-disabled={isOff} onClick={onClick}>
    {label}
  </button>
);

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const { view, failure, filter, shownFilter } = useStore(book);
  const { questions, undo } = useStore(editing);
  useStore(actions);
  const { link, address: front, isBeside: isWide } = useStore(navigation);
  const isInFront = front === address;
  const frame = useRef<HTMLElement>(null);
  const [dialog, setDialog] = useState<ComponentChildren>(null);
  useLayoutEffect(() => {
    if (link && link !== followedLink) setFilter(filterOfLink(link));
    followedLink = link;
  }, [link]);
  useLayoutEffect(() => (isShown ? follow() : undefined), [isShown]);
  useLayoutEffect(() => navigation.set({ title: _("Gradebook") }), []);
  useLayoutEffect(() => () => void commit(), []);
  useLayoutEffect(() => {
    if (isInFront && !isWriting()) focusCursor();
    else if (frame.current?.contains(document.activeElement)) focusChat();
  }, [isInFront]);
  // Who follows a link to one column has come to type its scores.
  const linkedColumn = link && filterOfLink(link).conditions.assignment;
  const showsLinkedColumn = Boolean(linkedColumn) && linkedColumn === view?.assignment;
  useLayoutEffect(() => void (showsLinkedColumn && focusCursor()), [showsLinkedColumn]);

  const onClose = () => setDialog(null);
  const choice = (name: "release" | "hide" | "export", title: string, look?: string) =>
    button(title, () => commit() && setDialog(<Choice menu={name} title={title} onClose={onClose} />), look);
  const exchange = [
    choice("export", _("Totals and export")),
    !view?.pastTerm && button(_("Import"), () => commit() && choose("importgrades")),
  ];
  const secondary = [
    button(
      undoLabel(),
      inGrid(() => reverse("undo")),
      "grid-undo",
      undo.length === 0,
    ),
    ...(isWide ? exchange : []),
  ];
  const isEmpty = !view?.students.length || view.columns.length === 0;
  const menu = [
    ...(isWide ? [] : exchange),
    view?.mayHide && choice("hide", _("Hide grades")),
    button(_("Keyboard shortcuts"), () => setDialog(<Keys onClose={onClose} />)),
  ];
  const showHistory = () => setDialog(<History onClose={onClose} />);
  const isFiltered = Object.keys(shownFilter.conditions).length > 0;
  return (
    <section id="grid-place" class="pane" ref={frame} inert={!isShown} aria-label={_("Gradebook")}>
      <div class="score-tools">
        <PageHeader
          title={_("Gradebook")}
          secondary={secondary}
          menu={menu}
          primary={view?.mayRelease && choice("release", _("Release draft grades"), isEmpty ? "" : "primary")}
        />
        <FilterBar
          conditions={filter.conditions}
          view={view}
          onChange={changeConditions}
          onEnter={focusResult}
        />
      </div>
      {view?.pastTerm && <p class="banner">{view.pastTerm}</p>}
      {failure && (
        <p class="problem" role="alert">
          {view ? _("This may be out of date. {reason}", { reason: failure }) : failure}
        </p>
      )}
      <div role="status">
        {view?.students.length === 0 && (
          <EmptyState
            picture={isFiltered ? "search" : "people"}
            title={isFiltered ? _("No student matches these filters.") : _("There are no students yet.")}
          />
        )}
      </div>
      <Table showHistory={showHistory} />
      <CellBar showHistory={showHistory} />
      {isShown && (questions.length > 0 ? <Question key={questions[0]} question={questions[0]} /> : dialog)}
    </section>
  );
}

/** @param action after which the user goes on typing scores */
const inGrid = (action: () => void) => () => {
  focusCursor();
  action();
};

function changeConditions(changes: Record<string, string>) {
  setFilter(withConditions(book.state.filter, changes));
}

function focusResult(words: string) {
  // Before the result is there, a score would go to another student.
  if (words === (book.state.shownFilter.conditions.search ?? "")) focusCursor();
}

function CellBar({ showHistory }: { showHistory: () => void }) {
  const { student, column, cell } = position();
  const { text, isProblem, team = [] } = editing.state.notice;
  const scores = student && book.state.rows.get(student.username);
  const maySetTotal = book.state.view?.maySetTotal;
  const isWaiting = unsaved().size > 0 && actions.state.items.some((each) => each.isWaiting);
  const hint = editing.state.undo.length === 0 && _("Type or paste scores.");
  const names = team.map((each) => each.student.name).join(", ");
  return (
    <div class="grid-bar">
      <div>
        <p>
          {scores && (
            <>
              <strong>
                {student.name}, {column?.title ?? _("Total")}:
              </strong>{" "}
              {cell ? described(cell, column) : describedTotal(scores)}
            </>
          )}
        </p>
        <p role="status" class={isProblem ? "bad" : undefined}>
          {isWaiting && !isProblem ? _("Not saved yet. Trying again…") : text || hint}
          {names && ` · ${_("Teammates: {names}", { names })}`}
        </p>
      </div>
      <Legend />
      <div class="buttons">
        {names && button(_("Same for the team"), inGrid(giveToTeam))}
        {cell?.submissionId && button(_("Open the work"), openAtDesk)}
        {cell && button(_("History"), showHistory)}
        {student && !column && button(_("Progress"), activate)}
        {student &&
          !column &&
          maySetTotal &&
          button(_("Set the final grade"), () => choose(`finalgrade:${student.username}`))}
      </div>
    </div>
  );
}

/** The other states stand in their cells as words. */
function Legend() {
  return (
    <p class="grid-legend">
      <span class="is-draft">*</span> {_("Draft grade")}
    </p>
  );
}
