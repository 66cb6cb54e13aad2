// What opens over the grid: a question before a change, a cell's history, a choice of assignments or files, and the keys.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { actions, query } from "../actions";
import { choose } from "../navigation";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import { clockText, dayName } from "../times";
import { book } from "./book";
import { editing, unsaved } from "./edits";
import { keyList, position } from "./keys";
import { described, NO_GRADE, shownValue } from "./values";

const LINES_SHOWN = 12;

/** The dialog itself takes the focus, so that an Enter that was meant for the next cell confirms nothing. */
function Dialog({
  title,
  onClose,
  confirm,
  children,
}: {
  title: string;
  onClose: () => void;
  confirm?: () => void;
  children: ComponentChildren;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.focus();
  }, []);
  function close(next?: () => void) {
    dialog.current?.close();
    onClose();
    next?.();
  }
  return (
    <dialog
      class="card grid-dialog"
      ref={dialog}
      tabindex={-1}
      aria-label={title}
      aria-describedby="grid-dialog-text"
      onCancel={() => close()}
    >
      <h2>{title}</h2>
      <div id="grid-dialog-text" aria-live="polite">
        {children}
      </div>
      <div class="buttons">
        {confirm && (
          <button type="button" class="button primary" onClick={() => close(confirm)}>
            {_("Save")}
          </button>
        )}
        <button type="button" class="button" onClick={() => close()}>
          {confirm ? _("Cancel") : _("Back")}
        </button>
      </div>
    </dialog>
  );
}

function table(head: string[], rows: string[][]) {
  return (
    <table>
      {head.length > 0 && (
        <thead>
          <tr>
            {head.map((each) => (
              <th scope="col">{each}</th>
            ))}
          </tr>
        </thead>
      )}
      <tbody>
        {rows.map(([first, ...others]) => (
          <tr>
            <th scope="row">{first}</th>
            {others.map((each) => (
              <td>{each}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function useRead<Result>(read: () => Promise<Result>, draw: (result: Result) => ComponentChildren) {
  const [content, setContent] = useState<ComponentChildren>(<p>{_("Loading…")}</p>);
  useLayoutEffect(
    () =>
      void read()
        .then(draw, ({ message }) => <p class="problem">{message}</p>)
        .then(setContent),
    [],
  );
  return content;
}

export function Question({ question }: { question: import("./edits").Question }) {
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
  return (
    <Dialog title={title} onClose={close} confirm={confirm}>
      {lines.slice(0, LINES_SHOWN).map((line) => (
        <p>{line}</p>
      ))}
      {lines.length > LINES_SHOWN && <p>{_("{count} more", { count: lines.length - LINES_SHOWN })}</p>}
      {spans && <Spans spans={spans} />}
      {rows.length > 0 && table([_("Student"), _("Assignment"), _("Until now"), _("New")], rows)}
    </Dialog>
  );
}

export function History({ onClose }: { onClose: () => void }) {
  const [{ student, column, key }] = useState(position);
  const when = (ms: number) => `${dayName(ms)}, ${clockText(ms)}`;
  const hiddenRelease = ({ releasedAt, hiddenAt }: { releasedAt: number; hiddenAt: number }) =>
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
      return rows.length > 0 ? table(head, rows) : <p>{_("There is no grade yet.")}</p>;
    },
  );
  return (
    <Dialog title={`${student?.name}, ${column?.title}`} onClose={onClose}>
      {content}
    </Dialog>
  );
}

export function Choice({
  menu,
  title,
  onClose,
}: {
  menu: "release" | "hide" | "export";
  title: string;
  onClose: () => void;
}) {
  useStore(actions);
  // The choices count the score that was typed last.
  const content =
    unsaved().size > 0 ? <p role="status">{_("Saving…")}</p> : <Choices menu={menu} onClose={onClose} />;
  return (
    <Dialog title={title} onClose={onClose}>
      {content}
    </Dialog>
  );
}

function Choices({ menu, onClose }: { menu: "release" | "hide" | "export"; onClose: () => void }) {
  function press(data: string) {
    onClose();
    choose(data);
  }
  return useRead(
    () => query("gradebook_menu", { menu, section: book.state.filter.conditions.section }),
    ({ notes, buttons }) => (
      <>
        {notes.map((note) => (
          <p>{note}</p>
        ))}
        <div class="buttons">
          {buttons.map(({ label, data, weight }) => (
            <button type="button" class={`button ${weight ?? ""}`} onClick={() => press(data)}>
              {label}
            </button>
          ))}
        </div>
        {menu !== "export" && buttons.length === 1 && <OnlyChoice take={() => press(buttons[0].data)} />}
      </>
    ),
  );
}

export function Keys({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title={_("Keyboard shortcuts")} onClose={onClose}>
      {table([], keyList())}
    </Dialog>
  );
}

/** Takes the choice when it is drawn, and so not after the menu was closed. */
function OnlyChoice({ take }: { take: () => void }) {
  useLayoutEffect(take, []);
  return null;
}
