// The form of a command (bot/core/dialogs/forms.py). It sends the values of its fields.

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { chat } from "./chat";
import { discardFilled, type Filled, filled, formsIn, keepFilled } from "./filled";
import { isTouch } from "./focus";
import { FormField, unfinishedDates } from "./form_fields";
import { chooseTyped } from "./form_picker";
import { filledCells, RowsField, unfinishedRows } from "./form_rows";
import { IconButton, icon } from "./icons";
import { editedForms, outbox } from "./outbox";
import type { Field, FormBlock, FormValues, GridRow } from "./protocol";
import type { Controls } from "./reply_button";
import { Spans } from "./spans";
import { useStore } from "./store";
import { currentStep } from "./tasks/steps";
import { _ } from "./texts";
import { Upload } from "./uploads";
import "./form.css";

/** The last form that this tab has sent. If the user has done nothing since, a newer form is its reply. */
let sent = { id: 0, actions: -1 };

/** The messages with a form whose dialog was open at the last reply. */
let waiting: Set<number> = new Set();
followDialogs();
chat.subscribe((before) => {
  const { news } = chat.state;
  if (news !== before.news && news.some(({ kind }) => kind !== "notification")) followDialogs();
});

/**
 * A task's values are unsent again if another request has ended its dialog, at the card or at an invalid
 * field. After a confirmation or a cancellation, the task has a later step.
 */
function followDialogs() {
  const { messages } = chat.state;
  for (const message of messages.filter(({ id }) => waiting.has(id))) {
    const [form] = formsIn([message]);
    if (form?.stage === "ended" && message.task && currentStep(message.task.id).includes(message))
      keepAsUnsent(form);
  }
  waiting = new Set(messages.filter((each) => formsIn([each]).some(awaitsUser)).map(({ id }) => id));
  const card = formsIn(messages).findLast(({ stage }) => stage === "checking");
  const ended = formsIn(messages).filter((each) => each.stage === "ended" && each.command === card?.command);
  discardFilled((form) => ended.some(({ tag }) => tag === form.tag) && isResumed(form, card?.fields ?? []));
}

/** Whether these fields have all the edits, as after "Go back to it". */
function isResumed({ edits, files }: Filled, fields: Field[]) {
  const values = new Map(fields.map(({ name, value }) => [name, value]));
  return files.length === 0 && Object.entries(edits).every(([name, { value }]) => values.get(name) === value);
}

/** A form that asks for the first time has only defaults. */
function awaitsUser({ stage, error, fields }: FormBlock) {
  return stage === "checking" || (stage === "asking" && Boolean(error || fields.some((each) => each.error)));
}

function keepAsUnsent({ tag, fields }: FormBlock) {
  const kept = filled.state.forms.find((each) => each.tag === tag);
  const unsaved = fields.filter(({ kind, value, present }) => kind !== "fixed" && value !== present);
  if (unsaved.length === 0) return;
  const edits = Object.fromEntries(
    unsaved.map(({ name, label, value, present }) => [name, { label, before: present, value }]),
  );
  const entered = kept ?? { tag, isOpen: false, edits: {}, files: [], removed: [] };
  keepFilled([{ ...entered, edits: { ...edits, ...entered.edits }, isSent: false }]);
}

export function Form({ block, controls }: { block: FormBlock; controls: Controls }) {
  const { tag, stage, fields, question } = block;
  const kept = useStore(filled).forms.find((each) => each.tag === tag);
  const entered = kept ?? { tag, isOpen: false, edits: {}, files: [], removed: [] };
  const isReply = useMemo(() => controls.id > sent.id && outbox.state.actions === sent.actions, []);
  const [takesFocus, setTakesFocus] = useState(isReply || (Boolean(controls.closeTask) && !isTouch()));
  const opener = useRef<HTMLButtonElement>(null);
  // A typed answer can lead to a card that lacks the edits. Confirming it would lose them.
  const isOpen = stage === "asking" || entered.isOpen || (stage === "checking" && hasEdits(block, entered));

  function open() {
    setTakesFocus(true);
    keepFilled([{ ...entered, isOpen: true }]);
  }
  function close() {
    discardFilled((each) => each.tag === tag);
    if (stage === "asking") controls.press(block.cancel);
    else if ((block.opens || stage === "ended") && controls.closeTask) controls.closeTask();
    else requestAnimationFrame(() => opener.current?.focus());
  }
  useLayoutEffect(() => {
    if (stage === "ended" && (isReply || (kept && controls.closeTask))) open();
    else if (block.opens && (controls.closeTask || isNewest(controls.id))) open();
  }, []);

  if (isOpen)
    return (
      <OpenForm block={block} controls={controls} entered={entered} takesFocus={takesFocus} onClose={close} />
    );
  const hasInput =
    kept ||
    fields.some((each) => each.files.length > 0 || (each.kind !== "fixed" && each.value !== each.present));
  // The user has seen the form, not its question.
  const spans = block.prompt ? [{ text: block.title, style: "plain", detail: "" }] : question;
  const label = { checking: _("Edit"), showing: _("Edit"), ended: hasInput && _("Open the form again") }[
    stage
  ];
  return (
    <>
      {spans.length > 0 && (
        <div class="text">
          <Spans spans={spans} onCommand={controls.onCommand} />
        </div>
      )}
      {label && (
        <div class="form-opener">
          <button ref={opener} type="button" class="button" onClick={open}>
            {label}
          </button>
        </div>
      )}
    </>
  );
}

/** Whether the user has written nothing after this message, and has got no other form. */
function isNewest(id: number) {
  const later = chat.state.messages.filter((each) => each.id > id);
  return !later.some(({ own }) => own) && formsIn(later).length === 0;
}

/** An answer that the user has typed into the chat meanwhile is newer than the edit. */
function valueIn({ name, value }: Field, { edits }: Filled) {
  return edits[name]?.before === value ? edits[name].value : value;
}

/** Nothing if the field has no rows. */
function rowsIn({ name, value, grid }: Field, { edits }: Filled) {
  return edits[name]?.before === value ? edits[name].rows : grid?.rows;
}

function hasEdits({ fields }: FormBlock, entered: Filled) {
  const hasOtherFiles = entered.files.length + entered.removed.length > 0;
  return hasOtherFiles || fields.some((each) => valueIn(each, entered) !== each.value);
}

/** The values that differ from the stored ones, so that a colleague's change of the others stays. */
function changedValues({ fields }: FormBlock, entered: Filled) {
  const values: FormValues = {};
  for (const field of fields) {
    const typed = valueIn(field, entered);
    const rows = rowsIn(field, entered);
    const [value, present] =
      rows && field.grid
        ? [filledCells(field.grid, rows), field.grid.present]
        : [typed.trim() ? typed : "", field.present];
    if (JSON.stringify(value) !== JSON.stringify(present))
      values[field.name] = value.length > 0 ? value : field.none;
  }
  return values;
}

function OpenForm({
  block,
  controls,
  entered,
  takesFocus,
  onClose,
}: {
  block: FormBlock;
  controls: Controls;
  entered: Filled;
  takesFocus: boolean;
  onClose: () => void;
}) {
  const { command, stage, fields } = block;
  const [otherLabel, otherName, otherWord] = block.otherSubmit ?? [];
  const form = useRef<HTMLFormElement>(null);
  const [problems, setProblems] = useState<Record<string, string>>({});
  const isSending = useStore(outbox).items.some((item) => item.line && item.pressedOn === controls.id);
  const attached = useMemo(() => fields.flatMap(({ files }) => files).map((file) => new Upload(file)), []);
  const files = [...attached.filter(({ state }) => !entered.removed.includes(state.id)), ...entered.files];
  const isEdited = (field: Field) => valueIn(field, entered) !== field.value;
  const id = `form-${controls.id}`;
  const error = problems[""] ?? block.error;

  const isAtRisk = ["asking", "checking"].includes(stage) && !isSending && hasEdits(block, entered);
  useLayoutEffect(() => {
    if (isAtRisk) editedForms.add(id);
    return () => void editedForms.delete(id);
  }, [isAtRisk, id]);

  useEffect(() => {
    if (!takesFocus && Object.keys(problems).length === 0) return;
    const all = (selector: string) => [...(form.current?.querySelectorAll(selector) ?? [])];
    const [target] = [
      ...all("[aria-invalid=true]"),
      ...all(".form-error, .rows-error"),
      ...all("[aria-required=true]").filter((each) => "value" in each && !each.value),
      ...all(".input, .choice input, .add-row"),
    ];
    if (!(target instanceof HTMLElement)) return;
    target.closest("details")?.setAttribute("open", "");
    target.focus({ preventScroll: true });
    (target.closest(".grid-row, .field") ?? target).scrollIntoView({ block: "nearest" });
  }, [problems]);

  // A press goes on when the name that it has chosen is drawn, and so is a part of the values.
  const [press, setPress] = useState<Pick<SubmitEvent, "submitter"> | null>(null);
  useLayoutEffect(() => void (press && submit(press)), [press]);

  function submit({ submitter }: Pick<SubmitEvent, "submitter">) {
    if (isSending || !form.current) return;
    if (chooseTyped(form.current)) return setPress({ submitter });
    const values = changedValues(block, entered);
    const unfinished = { ...unfinishedDates(form.current), ...unfinishedRows(form.current) };
    const isSame = Object.keys(values).every((name) =>
      fields.some((each) => each.name === name && each.kind === "fixed"),
    );
    if (Object.keys(unfinished).length > 0) return setProblems(unfinished);
    if (block.isChange && isSame && files.length === 0)
      return setProblems({ "": _("You have changed nothing.") });
    submitter?.focus(); // the fields are about to be disabled
    keepFilled([{ ...entered, isOpen: true, isSent: true }]); // a refusal can end the dialog
    const chosen = otherName && submitter?.getAttribute("name") === otherName && { [otherName]: otherWord };
    controls.send(`/${command}`, files, { ...Object.fromEntries(block.kept), ...values, ...chosen });
    sent = { id: controls.id, actions: outbox.state.actions };
  }

  function onSubmit(event: SubmitEvent) {
    event.preventDefault();
    submit(event);
  }

  function closeAfterAsking() {
    if (!hasEdits(block, entered) || confirm(_("Close without saving?"))) onClose();
  }

  function setFiles(wanted: Upload[]) {
    const removed = attached.filter((file) => !wanted.includes(file)).map(({ state }) => state.id);
    const added = wanted.filter((file) => !attached.includes(file));
    keepFilled([{ ...entered, removed, files: added, isSent: false }]);
    for (const file of added) void file.settled.then(() => filled.set({})); // saves its id
  }

  const rowsOf = (name: string) =>
    fields.flatMap((each) => (each.name === name && rowsIn(each, entered)) || []);

  function row(field: Field) {
    const { name, label } = field;
    const isAnswered = field.kind === "files" ? entered.files.length > 0 : isEdited(field);
    function onChange(value: string, rows?: GridRow[]) {
      if (name in problems) delete problems[name]; // a new state would move the focus
      const now = filled.state.forms.find(({ tag }) => tag === block.tag) ?? entered;
      const edits = { ...now.edits, [name]: { label, before: field.value, value, rows } };
      keepFilled([{ ...now, edits, isSent: false }]);
    }
    const error = problems[name] ?? (isAnswered ? "" : field.error);
    const shared = { key: name, id: `${id}-${name}`, value: valueIn(field, entered), onChange, error, block };
    const { grid } = field;
    const rows = grid && rowsIn(field, entered);
    if (rows) return <RowsField {...shared} field={{ ...field, grid }} rows={rows} rowsOf={rowsOf} />;
    return <FormField {...shared} field={field} files={files} onFiles={setFiles} />;
  }

  return (
    <form
      ref={form}
      class={`form ${stage} ${block.opens ? "opens" : ""}`}
      aria-labelledby={id}
      novalidate
      onSubmit={onSubmit}
    >
      <div class="sheet-header">
        <h3 id={id}>{block.title}</h3>
        <IconButton name="close" label={_("Close the form")} onClick={closeAfterAsking} />
      </div>
      {error && (
        <p key={error} class="form-error" tabindex={-1}>
          {error}
        </p>
      )}
      {block.note && <p class="quiet-text">{block.note}</p>}
      <fieldset class="fields" disabled={isSending}>
        {fields.filter((field) => !sectionOf(field)).map(row)}
        {[...new Set(fields.map(sectionOf))].filter(Boolean).map((heading) => {
          const own = fields.filter((field) => sectionOf(field) === heading);
          const isUsed = own.some((field) => !field.isRare || isEdited(field) || field.name in problems);
          return (
            <Section key={heading} heading={heading} fields={own} isUsed={isUsed}>
              {own.map(row)}
            </Section>
          );
        })}
      </fieldset>
      <div class="form-buttons sheet-footer">
        <button class="button primary" aria-disabled={isSending}>
          {block.submit}
        </button>
        {otherLabel && (
          <button class="button" name={otherName} aria-disabled={isSending}>
            {otherLabel}
          </button>
        )}
        <button type="button" class="button" onClick={onClose}>
          {stage === "checking" ? _("Discard the changes") : _("Cancel")}
        </button>
      </div>
    </form>
  );
}

function sectionOf({ section, isRare }: Field) {
  return section || (isRare ? _("More options") : "");
}

/** Opens when it gets a value or an error. Only the user folds it again. */
function Section({
  heading,
  fields,
  isUsed,
  children,
}: {
  heading: string;
  fields: Field[];
  isUsed: boolean;
  children: ComponentChildren;
}) {
  const details = useRef<HTMLDetailsElement>(null);
  useLayoutEffect(() => {
    if (isUsed && details.current) details.current.open = true;
  }, [isUsed]);
  const contents = fields.map(({ label }) => label).join(" · ");
  return (
    <details ref={details} class="form-section">
      <summary data-contents={contents}>
        {icon("next")}
        {heading}
      </summary>
      <div class="fields">{children}</div>
    </details>
  );
}
