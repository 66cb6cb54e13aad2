// The filters above the table of students and above the gradebook. The server names and checks the fields.

import { query } from "../actions.js";
import { RequestError } from "../api.js";
import { chat } from "../chat.js";
import { icon } from "../icons.js";
import { useChanges } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";

/** @import { FilterField, ReadCondition, SectionChoice } from "../action_types.js" */

await loadStyles(new URL("filter_bar.css", import.meta.url));

const TYPING_MILLISECONDS = 250;
/** These are in view while they are set. Any other condition is shown in words, because its field can be hidden. */
const IN_BAR = ["search", "section", "assignment", "state", "behind"];

/**
 * @param {object} props
 * @param {Record<string, string>} props.conditions
 * @param {{conditions: ReadCondition[], sections: SectionChoice[]} | null} props.view
 * @param {(changes: Record<string, string>) => void} props.onChange
 * @param {(words: string) => void} props.onEnter in the search field
 */
export function FilterBar({ conditions, view, onChange, onEnter }) {
  const fields = useFields(view);
  const [isOpen, setOpen] = useState(false);
  const opener = useRef(/** @type {HTMLElement | null} */ (null));
  const read = (view?.conditions ?? []).filter(({ name }) => conditions[name]);
  const further = fields.filter(({ name }) => !IN_BAR.includes(name));
  const sections = view?.sections ?? [];
  const section =
    sections.find(({ value }) => value === conditions.section) ?? sections.find(({ isChosen }) => isChosen);
  const inWords = read.filter(({ name, isValid }) =>
    isValid ? !IN_BAR.includes(name) : !(isOpen && further.some((field) => field.name === name)),
  );

  /** @param {string[]} names whose button disappears, so the focus needs another place */
  function remove(names) {
    onChange(Object.fromEntries(names.map((name) => [name, ""])));
    opener.current?.focus();
  }
  /** @type {(name: string, label: string, any: string) => unknown} */
  const select = (name, label, any) => html`
    <${Select} name=${name} label=${label} value=${conditions[name] ?? ""} onChange=${onChange}
      choices=${[{ value: "", label: any }, ...(fields.find((field) => field.name === name)?.choices ?? [])]} />`;
  /** @param {FilterField} field */
  function labelled({ name, label, choices, hint }) {
    const problem = read.find((condition) => condition.name === name && !condition.isValid);
    return html`
      <div key=${name}>
        <label for="filter-${name}">${label}</label>
        ${
          choices
            ? select(name, label, "–")
            : html`<${Typed} name=${name} label=${label} hint=${hint} value=${conditions[name] ?? ""} isInvalid=${Boolean(problem)} onChange=${onChange} />`
        }
        ${problem && html`<p id="filter-${name}-problem" role="alert">${wordsOf(problem)}</p>`}
      </div>`;
  }

  return html`
    <div class="filter-bar" role="group" aria-label=${_("Filters")}>
      <div class="toolbar main-filters ${isOpen ? "" : "is-short"}">
        <div class="search">
          ${icon("search")}
          <${Typed} name="search" label=${_("Search by name")} hint=${_("Search by name")} value=${conditions.search ?? ""}
            onChange=${onChange} onEnter=${onEnter} />
        </div>
        ${section && html`<${Select} name="section" label=${_("Section")} value=${section.value} choices=${sections} onChange=${onChange} />`}
        ${select("assignment", _("Assignment"), _("All assignments"))}
        ${select("state", _("State"), _("Any state"))}
        <button type="button" class="chip" aria-pressed=${conditions.behind === "yes"}
          onClick=${() => onChange({ behind: conditions.behind === "yes" ? "" : "yes" })}>${_("Falling behind")}</button>
        <button type="button" class="chip" ref=${opener} aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>
          ${_("More filters")}${icon(isOpen ? "up" : "down")}
        </button>
      </div>
      ${isOpen && html`<div class="further-filters">${further.map(labelled)}</div>`}
      ${
        Object.keys(conditions).some((name) => name !== "search" && name !== "behind") &&
        html`<div class="set-filters">
          ${inWords.map(
            (condition) => html`
              <button key=${condition.name} type="button" class="set-filter ${condition.isValid ? "" : "is-invalid"}"
                aria-label=${_("Remove the filter: {filter}", { filter: wordsOf(condition) })}
                onClick=${() => remove([condition.name])}>${wordsOf(condition)}${icon("close")}</button>`,
          )}
          <button type="button" onClick=${() => remove(Object.keys(conditions))}>${_("Clear the filters")}</button>
        </div>`
      }
    </div>`;
}

/** @param {ReadCondition} condition */
function wordsOf({ words, isValid }) {
  return isValid ? words : _("Not applied. {reason}", { reason: words });
}

/**
 * Reads the fields, and again with the next view after a failure or a command.
 * @param {unknown} view
 */
function useFields(view) {
  const [fields, setFields] = useState(/** @type {FilterField[]} */ ([]));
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

/** @typedef {{name: string, label: string, value: string, onChange: (changes: Record<string, string>) => void}} Control */

/** @param {Control & {choices: {value: string, label: string}[]}} props */
function Select({ name, label, value, choices, onChange }) {
  return html`
    <select id="filter-${name}" aria-label=${label} value=${value} class=${value === choices[0].value ? "is-unset" : undefined}
      onChange=${(/** @type {{target: HTMLSelectElement}} */ { target }) => onChange({ [name]: target.value })}>
      ${choices.map((choice) => html`<option key=${choice.value} value=${choice.value}>${choice.label}</option>`)}
    </select>`;
}

/** @param {Control & {hint: string, isInvalid?: boolean, onEnter?: (words: string) => void}} props */
function Typed({ name, label, hint, value, isInvalid, onChange, onEnter }) {
  const [typed, setTyped] = useState(value);
  const timer = useRef(0);
  useLayoutEffect(() => setTyped((old) => (old.trim() === value ? old : value)), [value]);
  /** @param {{target: HTMLInputElement}} event */
  function onInput({ target }) {
    setTyped(target.value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onChange({ [name]: target.value.trim() }), TYPING_MILLISECONDS);
  }
  return html`
    <input id="filter-${name}" type=${name === "search" ? "search" : "text"} maxlength="100" autocomplete="off"
      aria-label=${label} placeholder=${hint} value=${typed} aria-invalid=${isInvalid}
      aria-describedby=${isInvalid ? `filter-${name}-problem` : undefined} onInput=${onInput}
      onKeyDown=${(/** @type {KeyboardEvent} */ { key }) => key === "Enter" && onEnter?.(typed.trim())} />`;
}
