// The filters above the table of students and above the gradebook. The server names and checks the fields.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { FilterField, ReadCondition, SectionChoice } from "../action_types";
import { query } from "../actions";
import { RequestError } from "../api";
import { chat } from "../chat";
import { icon } from "../icons";
import { useChanges } from "../store";
import { _ } from "../texts";
import "./filter_bar.css";

const TYPING_MILLISECONDS = 250;
/** These are in view while they are set. Any other condition is shown in words, because its field can be hidden. */
const IN_BAR = ["search", "section", "assignment", "state", "behind"];

type Props = {
  conditions: Record<string, string>;
  view: { conditions: ReadCondition[]; sections: SectionChoice[] } | null;
  onChange: (changes: Record<string, string>) => void;
  /** Enter was pressed in the search field. */
  onEnter: (words: string) => void;
};

export function FilterBar({ conditions, view, onChange, onEnter }: Props) {
  const fields = useFields(view);
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const read = (view?.conditions ?? []).filter(({ name }) => conditions[name]);
  const further = fields.filter(({ name }) => !IN_BAR.includes(name));
  const sections = view?.sections ?? [];
  const section =
    sections.find(({ value }) => value === conditions.section) ?? sections.find(({ isChosen }) => isChosen);
  const inWords = read.filter(({ name, isValid }) =>
    isValid ? !IN_BAR.includes(name) : !(isOpen && further.some((field) => field.name === name)),
  );

  /** @param names whose button disappears, so the focus needs another place */
  function remove(names: string[]) {
    onChange(Object.fromEntries(names.map((name) => [name, ""])));
    opener.current?.focus();
  }
  const select = (name: string, label: string, any: string) => (
    <Select
      name={name}
      label={label}
      value={conditions[name] ?? ""}
      onChange={onChange}
      choices={[{ value: "", label: any }, ...(fields.find((field) => field.name === name)?.choices ?? [])]}
    />
  );
  function labelled({ name, label, choices, hint }: FilterField) {
    const problem = read.find((condition) => condition.name === name && !condition.isValid);
    return (
      <div key={name}>
        <label for={`filter-${name}`}>{label}</label>
        {choices ? (
          select(name, label, "–")
        ) : (
          <Typed
            name={name}
            label={label}
            hint={hint}
            value={conditions[name] ?? ""}
            isInvalid={Boolean(problem)}
            onChange={onChange}
          />
        )}
        {problem && (
          <p id={`filter-${name}-problem`} role="alert">
            {wordsOf(problem)}
          </p>
        )}
      </div>
    );
  }

  return (
    <div class="filter-bar" role="group" aria-label={_("Filters")}>
      <div class={`toolbar main-filters ${isOpen ? "" : "is-short"}`}>
        <div class="search">
          {icon("search")}
          <Typed
            name="search"
            label={_("Search by name")}
            hint={_("Search by name")}
            value={conditions.search ?? ""}
            onChange={onChange}
            onEnter={onEnter}
          />
        </div>
        {section && (
          <Select
            name="section"
            label={_("Section")}
            value={section.value}
            choices={sections}
            onChange={onChange}
          />
        )}
        {select("assignment", _("Assignment"), _("All assignments"))}
        {select("state", _("State"), _("Any state"))}
        <button
          type="button"
          class="chip"
          aria-pressed={conditions.behind === "yes"}
          onClick={() => onChange({ behind: conditions.behind === "yes" ? "" : "yes" })}
        >
          {_("Falling behind")}
        </button>
        <button
          type="button"
          class="chip"
          ref={opener}
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          {_("More filters")}
          {icon(isOpen ? "up" : "down")}
        </button>
      </div>
      {isOpen && <div class="further-filters">{further.map(labelled)}</div>}
      {Object.keys(conditions).some((name) => name !== "search" && name !== "behind") && (
        <div class="set-filters">
          {inWords.map((condition) => (
            <button
              key={condition.name}
              type="button"
              class={`set-filter ${condition.isValid ? "" : "is-invalid"}`}
              aria-label={_("Remove the filter: {filter}", { filter: wordsOf(condition) })}
              onClick={() => remove([condition.name])}
            >
              {wordsOf(condition)}
              {icon("close")}
            </button>
          ))}
          <button type="button" onClick={() => remove(Object.keys(conditions))}>
            {_("Clear the filters")}
          </button>
        </div>
      )}
    </div>
  );
}

function wordsOf({ words, isValid }: ReadCondition) {
  return isValid ? words : _("Not applied. {reason}", { reason: words });
}

/** Reads the fields, and again with the next view after a failure or a command. */
function useFields(view: unknown) {
  const [fields, setFields] = useState<FilterField[]>([]);
  const isCurrent = useRef(false);
  useChanges(chat, (before) => {
    const { news } = chat.state;
    if (news !== before.news && news.some(({ kind }) => kind !== "notification")) isCurrent.current = false;
  });
  useLayoutEffect(() => {
    if (isCurrent.current || !view) return;
    isCurrent.current = true;
    query("filter_fields", {}).then(
      (found) => setFields(found.fields),
      (error) => {
        if (!(error instanceof RequestError)) throw error;
        isCurrent.current = false;
      },
    );
  }, [view]);
  return fields;
}

type Control = {
  name: string;
  label: string;
  value: string;
  onChange: (changes: Record<string, string>) => void;
};

function Select({
  name,
  label,
  value,
  choices,
  onChange,
}: Control & { choices: { value: string; label: string }[] }) {
  return (
    <select
      id={`filter-${name}`}
      aria-label={label}
      value={value}
      class={value === choices[0].value ? "is-unset" : undefined}
      onChange={(event) => onChange({ [name]: event.currentTarget.value })}
    >
      {choices.map((choice) => (
        <option key={choice.value} value={choice.value}>
          {choice.label}
        </option>
      ))}
    </select>
  );
}

function Typed({
  name,
  label,
  hint,
  value,
  isInvalid,
  onChange,
  onEnter,
}: Control & { hint: string; isInvalid?: boolean; onEnter?: (words: string) => void }) {
  const [typed, setTyped] = useState(value);
  const timer = useRef(0);
  useLayoutEffect(() => setTyped((old) => (old.trim() === value ? old : value)), [value]);
  function onInput({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    setTyped(currentTarget.value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onChange({ [name]: currentTarget.value.trim() }), TYPING_MILLISECONDS);
  }
  return (
    <input
      id={`filter-${name}`}
      {...(name === "search" ? { type: "search" } : { type: "text" })}
      maxlength={100}
      autocomplete="off"
      aria-label={label}
      placeholder={hint}
      value={typed}
      aria-invalid={isInvalid}
      aria-describedby={isInvalid ? `filter-${name}-problem` : undefined}
      onInput={onInput}
      onKeyDown={({ key }: KeyboardEvent) => key === "Enter" && onEnter?.(typed.trim())}
    />
  );
}
