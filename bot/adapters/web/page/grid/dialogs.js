// What opens over the grid: a question before a change, a cell's history, a choice of assignments or files, and the keys.

import { actions, query } from "../actions.js";
import { choose } from "../navigation.js";
import { Spans } from "../spans.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { clockText, dayName } from "../times.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { book } from "./book.js";
import { editing, unsaved } from "./edits.js";
import { keyList, position } from "./keys.js";
import { described, NO_GRADE, shownValue } from "./values.js";

const LINES_SHOWN = 12;

/**
 * The dialog itself takes the focus, so that an Enter that was meant for the next cell confirms nothing.
 * @param {{title: string, onClose: () => void, confirm?: () => void, children: unknown}} props
 */
function Dialog({ title, onClose, confirm, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.focus();
  }, []);
  /** @param {() => void} [next] */
  function close(next) {
    dialog.current?.close();
    onClose();
    next?.();
  }
  return html`
    <dialog class="card grid-dialog" ref=${dialog} tabindex="-1" aria-label=${title} aria-describedby="grid-dialog-text" onCancel=${() => close()}>
      <h2>${title}</h2>
      <div id="grid-dialog-text" aria-live="polite">${children}</div>
      <div class="buttons">
        ${confirm && html`<button type="button" class="button primary" onClick=${() => close(confirm)}>${_("Save")}</button>`}
        <button type="button" class="button" onClick=${() => close()}>${confirm ? _("Cancel") : _("Back")}</button>
      </div>
    </dialog>`;
}

/**
 * @param {string[]} head
 * @param {string[][]} rows
 */
function table(head, rows) {
  return html`<table>
    ${head.length > 0 && html`<thead><tr>${head.map((each) => html`<th scope="col">${each}</th>`)}</tr></thead>`}
    <tbody>${rows.map(([first, ...others]) => html`<tr><th scope="row">${first}</th>${others.map((each) => html`<td>${each}</td>`)}</tr>`)}</tbody>
  </table>`;
}

/**
 * @template Result
 * @param {() => Promise<Result>} read
 * @param {(result: Result) => unknown} draw
 */
function useRead(read, draw) {
  const [content, setContent] = useState(/** @type {unknown} */ (html`<p>${_("Loading…")}</p>`));
  useLayoutEffect(
    () =>
      void read()
        .then(draw, ({ message }) => html`<p class="problem">${message}</p>`)
        .then(setContent),
    [],
  );
  return content;
}

/** @param {{question: import("./edits.js").Question}} props */
export function Question({ question }) {
  const { title, lines = [], spans, changes = [], confirm } = question;
  const close = () => editing.set({ questions: editing.state.questions.filter((each) => each !== question) });
  const replacingFirst = [...changes].sort(
    (a, b) => Number(a.seen.value === NO_GRADE) - Number(b.seen.value === NO_GRADE),
  );
  const rows = replacingFirst.map(({ student, column, seen, value }) => [
    student.name,
    column.title,
    described(seen),
    shownValue(value) || _("no grade"),
  ]);
  return html`
    <${Dialog} title=${title} onClose=${close} confirm=${confirm}>
      ${lines.slice(0, LINES_SHOWN).map((line) => html`<p>${line}</p>`)}
      ${lines.length > LINES_SHOWN && html`<p>${_("{count} more", { count: lines.length - LINES_SHOWN })}</p>`}
      ${spans && html`<${Spans} spans=${spans} />`}
      ${rows.length > 0 && table([_("Student"), _("Assignment"), _("Until now"), _("New")], rows)}
    <//>`;
}

/** @param {{onClose: () => void}} props */
export function History({ onClose }) {
  const [{ student, column, key }] = useState(position);
  const when = (/** @type {number} */ ms) => `${dayName(ms)}, ${clockText(ms)}`;
  /** @param {{releasedAt: number, hiddenAt: number}} release */
  const hiddenRelease = ({ releasedAt, hiddenAt }) =>
    _("{released}, hidden {hidden}", { released: when(releasedAt), hidden: when(hiddenAt) });
  const content = useRead(
    () => query("cell_history", { assignment: key, student: student?.username ?? "" }),
    ({ versions }) => {
      const rows = versions.map(
        ({ value, deducted, attempt, grader, gradedAt, releasedAt, restored, hidden }) => [
          [shownValue(value), deducted && `${_("late")} −${shownValue(deducted)}`, restored && _("restored")]
            .filter(Boolean)
            .join(", "),
          String(attempt || "–"),
          grader || _("the tests"),
          when(gradedAt),
          [...hidden.map(hiddenRelease), releasedAt && when(releasedAt)].filter(Boolean).join("; ") ||
            _("draft"),
        ],
      );
      const head = [_("Points"), _("Attempt"), _("Graded by"), _("Graded on"), _("Released")];
      return rows.length > 0 ? table(head, rows) : html`<p>${_("There is no grade yet.")}</p>`;
    },
  );
  return html`<${Dialog} title="${student?.name}, ${column?.title}" onClose=${onClose}>${content}<//>`;
}

/** @param {{menu: "release" | "hide" | "export", title: string, onClose: () => void}} props */
export function Choice({ menu, title, onClose }) {
  useStore(actions);
  // The choices count the score that was typed last.
  const content =
    unsaved().size > 0
      ? html`<p role="status">${_("Saving…")}</p>`
      : html`<${Choices} menu=${menu} onClose=${onClose} />`;
  return html`<${Dialog} title=${title} onClose=${onClose}>${content}<//>`;
}

/** @param {{menu: "release" | "hide" | "export", onClose: () => void}} props */
function Choices({ menu, onClose }) {
  /** @param {string} data */
  function press(data) {
    onClose();
    choose(data);
  }
  return useRead(
    () => query("gradebook_menu", { menu, section: book.state.filter.conditions.section }),
    ({ notes, buttons }) => html`
      ${notes.map((note) => html`<p>${note}</p>`)}
      <div class="buttons">${buttons.map(({ label, data, weight }) => html`<button type="button" class="button ${weight ?? ""}" onClick=${() => press(data)}>${label}</button>`)}</div>
      ${menu !== "export" && buttons.length === 1 && html`<${OnlyChoice} take=${() => press(buttons[0].data)} />`}`,
  );
}

/** @param {{onClose: () => void}} props */
export function Keys({ onClose }) {
  return html`<${Dialog} title=${_("Keyboard shortcuts")} onClose=${onClose}>${table([], keyList())}<//>`;
}

/**
 * Takes the choice when it is drawn, and so not after the menu was closed.
 * @param {{take: () => void}} props
 */
function OnlyChoice({ take }) {
  useLayoutEffect(take, []);
  return null;
}
