// The gradebook: its filters and menus, the grid, and the bar for the cell at the cursor.

import { actions } from "../actions.js";
import { focusChat, isTouch } from "../focus.js";
import { choose, navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { book, follow, NO_FILTER, setFilter } from "./book.js";
import { History, Keys, Menu, Question } from "./dialogs.js";
import { commit, editing, reverse, unsaved } from "./edits.js";
import { activate, giveToTeam, openAtDesk, position } from "./keys.js";
import { describedTotal, focusCursor, Table } from "./table.js";
import { described, STATE } from "./values.js";

await loadStyles(new URL("grid.css", import.meta.url));

const TYPING_MILLISECONDS = 250;
/** @type {unknown} the link whose filter is set; the return from the desk keeps the user's own */
let followedLink = null;

/** @type {(label: string, onClick: () => void, isOff?: boolean) => unknown} */
const button = (label, onClick, isOff) =>
  html`<button key=${label} type="button" class="button" aria-disabled=${isOff} onClick=${onClick}>${label}</button>`;

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const { view, failure, shownFilter } = useStore(book);
  const { questions, undo } = useStore(editing);
  useStore(actions);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const [dialog, setDialog] = useState(/** @type {unknown} */ (null));
  useLayoutEffect(() => {
    if (link && link !== followedLink) setFilter({ ...NO_FILTER, words: link.words, section: link.section });
    followedLink = link;
  }, [link]);
  useLayoutEffect(() => (isShown ? follow() : undefined), [isShown]);
  useLayoutEffect(() => navigation.set({ title: _("Gradebook") }), []);
  useLayoutEffect(() => () => void commit(), []);
  useLayoutEffect(() => {
    const active = document.activeElement;
    const isWriting = active?.id === "input" && !isTouch();
    if (isInFront && !isWriting) focusCursor();
    else if (frame.current?.contains(active)) focusChat();
  }, [isInFront]);

  const onClose = () => setDialog(null);
  /** @type {(name: "release" | "export", title: string) => unknown} */
  const menu = (name, title) =>
    button(title, () => setDialog(html`<${Menu} menu=${name} title=${title} onClose=${onClose} />`));
  const showHistory = () => setDialog(html`<${History} onClose=${onClose} />`);
  const isFiltered = shownFilter.words || shownFilter.states || shownFilter.section;
  return html`
    <section id="grid-place" class="pane" ref=${frame} inert=${!isShown} aria-label=${_("Gradebook")}>
      <div class="score-tools">
        <h2 class="visually-hidden">${_("Gradebook")}</h2>
        <${Filters} />
        <div class="buttons">
          ${button(
            _("Undo"),
            inGrid(() => reverse("undo")),
            undo.length === 0,
          )}
          ${view?.mayRelease && menu("release", _("Release drafts"))}
          ${menu("export", _("Totals and export"))}
          ${!view?.pastTerm && button(_("Import"), () => choose("importgrades"))}
          ${button(_("Keys"), () => setDialog(html`<${Keys} onClose=${onClose} />`))}
        </div>
      </div>
      ${view?.pastTerm && html`<p class="banner">${view.pastTerm}</p>`}
      ${failure && html`<p class="problem" role="alert">${view ? _("This may be out of date. {reason}", { reason: failure }) : failure}</p>`}
      <div role="status">
        ${view?.students.length === 0 && html`<p class="banner">${isFiltered ? _("No student matches these filters.") : _("There are no students yet.")}</p>`}
      </div>
      <${Table} showHistory=${showHistory} />
      <${CellBar} showHistory=${showHistory} />
      ${isShown && (questions.length > 0 ? html`<${Question} key=${questions[0]} question=${questions[0]} />` : dialog)}
    </section>`;
}

/** @param {() => void} action after which the user goes on typing scores */
const inGrid = (action) => () => {
  focusCursor();
  action();
};

function Filters() {
  const { view, filter, allColumns } = book.state;
  const [typed, setTyped] = useState(filter.words);
  const timer = useRef(0);
  useLayoutEffect(
    () => setTyped((old) => (old.trim() === filter.words ? old : filter.words)),
    [filter.words],
  );
  /** @param {{target: HTMLInputElement}} event */
  function onInput({ target: { value } }) {
    setTyped(value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setFilter({ words: value.trim() }), TYPING_MILLISECONDS);
  }
  /** @param {KeyboardEvent} event */
  function onKeyDown({ key }) {
    // Before the result is there, a score would go to another student.
    if (key === "Enter" && typed.trim() === book.state.shownFilter.words) focusCursor();
  }
  /** @type {(label: string, name: keyof typeof filter, value: unknown, choices: [unknown, string][]) => unknown} */
  const select = (label, name, value, choices) => html`
    <select key=${name} aria-label=${label} value=${value}
      onChange=${(/** @type {{target: HTMLSelectElement}} */ { target }) => setFilter({ [name]: choices[target.selectedIndex][0] })}>
      ${choices.map(([each, words]) => html`<option value=${each}>${words}</option>`)}
    </select>`;
  const sections = view?.sections ?? [];
  const section =
    sections.find(({ value }) => value === filter.section) ?? sections.find(({ isChosen }) => isChosen);
  const assignments = [{ assignmentId: "", title: _("All assignments") }, ...allColumns];
  return html`
    <div class="grid-filters">
      <input type="search" maxlength="100" aria-label=${_("Search by name")} placeholder=${_("Search by name")} value=${typed}
        onInput=${onInput} onKeyDown=${onKeyDown} />
      ${
        section &&
        select(
          _("Section"),
          "section",
          section.value,
          sections.map(({ value, label }) => [value, label]),
        )
      }
      ${select(
        _("Assignment"),
        "assignment",
        filter.assignment,
        assignments.map(({ assignmentId, title }) => [assignmentId, title]),
      )}
      ${select(_("State"), "states", filter.states, [
        [0, _("Any state")],
        [STATE.draft, _("draft")],
        [STATE.ungraded, _("to grade")],
        [STATE.missing, _("missing")],
        [STATE.late, _("late")],
        [STATE.excused, _("excused")],
        [STATE.empty, _("no grade")],
      ])}
    </div>`;
}

/** @param {{showHistory: () => void}} props */
function CellBar({ showHistory }) {
  const { student, column, cell } = position();
  const { text, isProblem, team = [] } = editing.state.notice;
  const scores = student && book.state.rows.get(student.username);
  const maySetTotal = book.state.view?.maySetTotal;
  const isWaiting = unsaved().size > 0 && actions.state.items.some((each) => each.isWaiting);
  const hint = editing.state.undo.length === 0 && _("Type or paste scores. * marks drafts.");
  const names = team.map((each) => each.student.name).join(", ");
  return html`
    <div class="grid-bar">
      <div>
        <p>${scores && html`<strong>${student.name}, ${column?.title ?? _("Total")}:</strong> ${cell ? described(cell) : describedTotal(scores)}`}</p>
        <p role="status" class=${isProblem ? "is-missing" : undefined}>
          ${isWaiting && !isProblem ? _("Not saved yet. Trying again…") : text || hint}${names && ` · ${_("Teammates: {names}", { names })}`}
        </p>
      </div>
      <div class="buttons">
        ${names && button(_("Same for the team"), inGrid(giveToTeam))}
        ${cell?.submissionId && button(_("Open the work"), openAtDesk)}
        ${cell && button(_("History"), showHistory)}
        ${student && !column && button(_("Progress"), activate)}
        ${student && !column && maySetTotal && button(_("Set the final grade"), () => choose(`finalgrade:${student.username}`))}
      </div>
    </div>`;
}
