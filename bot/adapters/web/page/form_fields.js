// The fields of a form, one component for each kind of bot/core/declarations/inputs.py.

import { request } from "./api.js";
import { withinLimits } from "./draft.js";
import { UploadingFile } from "./files.js";
import { icon } from "./icons.js";
import { _, locale } from "./texts.js";
import { courseTimeOfTyped } from "./times.js";
import { html, useEffect, useRef, useState } from "./ui.js";
import { Upload } from "./uploads.js";

/** @import { Field, FormBlock, Suggestion } from "./protocol.js" */

/**
 * @typedef {object} Props
 * @property {Pick<Field, "name" | "label" | "kind" | "required" | "choices" | "time"> & Partial<Field>} field
 * @property {Pick<FormBlock, "zone"> & Partial<FormBlock>} block
 * @property {string} id
 * @property {string} value as one would type it
 * @property {(value: string) => void} onChange
 * @property {string} [error]
 * @property {Upload[]} [files]
 * @property {(files: Upload[]) => void} [onFiles]
 *
 * @typedef {Props & {aria: object}} InputProps
 * @typedef {{target: HTMLInputElement}} Typed
 */

const END_OF_DAY = "23:59";
const RADIOS_MAX = 4;
const SUGGESTION_MILLISECONDS = 150;
/** A time names its zone in the hour that is repeated when summer time ends. */
const DATE = /^(\d{4,}-\d\d-\d\d)?(?: (\d\d:\d\d)(?: (?!UTC)[A-Z].*)?)?$/;

/** @param {Props} props */
export function FormField(props) {
  const { field, block, id, error, onChange } = props;
  const { kind, required, choices } = field;
  if (kind === "fixed") return html`<p class="form-subject" dir="auto">${choices[0]?.label}</p>`;
  const time = field.time || END_OF_DAY;
  const zone = kind === "date" ? _("Time zone: {name}. Default: {time}.", { name: block.zone, time }) : "";
  const hint = [field.hint, zone].filter(Boolean).join(" ");
  const aria = {
    "aria-invalid": Boolean(error),
    "aria-describedby": [error && `${id}-error`, hint && `${id}-hint`].filter(Boolean).join(" ") || undefined,
  };
  const hintLine = hint && html`<p id="${id}-hint" class="field-hint">${hint}</p>`;
  const errorLine = error && html`<p id="${id}-error" key=${error} class="field-error">${error}</p>`;
  if (kind === "switch") {
    return html`<div class="field" data-kind="switch"><${Switch} ...${props} aria=${aria} />${hintLine}${errorLine}</div>`;
  }
  const hasRadios = kind === "choice" && required && choices.length <= RADIOS_MAX;
  const input = html`<${hasRadios ? Radios : (INPUTS[kind] ?? Line)} ...${props} aria=${aria} />`;
  const label = html`${field.label}${required && html`<span class="required" aria-hidden="true"> *</span>`}`;
  if (hasRadios || kind === "files") {
    return html`<fieldset class="field" data-kind=${hasRadios ? "radios" : kind}><legend class="field-label">${label}</legend>${input}${hintLine}${errorLine}</fieldset>`;
  }
  /** @param {Field["choices"][0]} meant */
  function offer({ value, label }) {
    const choose = () => {
      onChange(value);
      document.getElementById(id)?.focus();
    };
    return html`<button type="button" class="button" onClick=${choose}>${label}</button>`;
  }
  return html`
    <div class="field" data-kind=${kind}>
      <label class="field-label" for=${id}>${label}</label>
      ${input}${hintLine}${errorLine}
      ${kind !== "choice" && choices.length > 0 && html`<div class="form-buttons">${choices.map(offer)}</div>`}
    </div>`;
}

/** @param {InputProps} props */
function attributes({ field, id, value, onChange, aria }) {
  const onInput = (/** @type {Typed} */ { target }) => onChange(target.value);
  return { id, class: "input", value, onInput, "aria-required": field.required, ...aria };
}

/**
 * A number is text too, because the browser would drop one that it cannot read without a word.
 * @param {InputProps} props
 */
function Line(props) {
  const mode = { number: "numeric", decimal: "decimal" }[props.field.kind];
  return html`<input ...${attributes(props)} type="text" dir="auto" autocomplete=${props.field.autocomplete ?? "off"} inputmode=${mode} />`;
}

/** @param {InputProps} props */
function Lines(props) {
  return html`<textarea ...${attributes(props)} dir="auto" rows="4" />`;
}

/**
 * Suggests the names that the message box would complete.
 * @param {InputProps} props
 */
function Person(props) {
  const { block, field, id, value } = props;
  const [hasFocus, setFocus] = useState(false);
  const [found, setFound] = useState(/** @type {Suggestion[]} */ ([]));
  useEffect(() => {
    if (!hasFocus) return;
    const controller = new AbortController();
    const body = { line: `/${block.command} ${field.name}=${value.trim()}` };
    const ask = () =>
      request("api/completions", { body, signal: controller.signal }).then(
        ({ suggestions }) => setFound(suggestions),
        () => {}, // the name can still be typed
      );
    const timer = setTimeout(ask, SUGGESTION_MILLISECONDS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [value, hasFocus]);
  const names = found.filter(({ text }) => !text.endsWith("="));
  return html`
    <input ...${attributes(props)} type="text" dir="auto" autocomplete="off" list="${id}-names"
      onFocus=${() => setFocus(true)} onBlur=${() => setFocus(false)} />
    <datalist id="${id}-names">
      ${names.map(({ text, meaning }) => html`<option value=${text.replace(/^"(.*)"$/, "$1")}>${meaning}</option>`)}
    </datalist>`;
}

/** @param {InputProps} props */
function Menu(props) {
  const { choices, required, present, none } = props.field;
  return html`
    <select ...${attributes(props)}>
      ${(none || !present) && html`<option value="">${required ? _("Choose…") : "–"}</option>`}
      ${choices.map(({ value, label }) => html`<option value=${value}>${label}</option>`)}
    </select>`;
}

/** @param {InputProps} props */
function Radios({ field, id, value, onChange, aria }) {
  return field.choices.map(
    (each) => html`
      <label class="choice">
        <input type="radio" name=${id} checked=${each.value === value} onChange=${() => onChange(each.value)} ...${aria} />
        <bdi>${each.label}</bdi>
      </label>`,
  );
}

/** @param {InputProps} props */
function Switch({ field, value, onChange, aria }) {
  return html`
    <label class="choice">
      <input type="checkbox" checked=${value === "yes"} ...${aria}
        onChange=${(/** @type {Typed} */ { target }) => onChange(target.checked ? "yes" : "")} />
      ${field.label}
    </label>`;
}

/**
 * The pickers know no time zone, so the bot reads their figures as if they were typed.
 * @param {InputProps} props
 */
function DateAndTime(props) {
  const { field, value, onChange } = props;
  const [, day = "", time = ""] = DATE.exec(value) ?? [];
  // An emptied time counts as the field's own, but stays empty, because the user may be typing another.
  const [isEmptied, setEmptied] = useState(false);
  const shownTime = isEmptied && time === field.time ? "" : time;
  const hasTime = field.kind === "date";
  const inCourse = hasTime ? courseTimeOfTyped(day, time || END_OF_DAY, props.block.zone) : "";
  /** @type {(day: string, time: string) => void} */
  const change = (day, time) => {
    const meant = time || (day && field.time);
    onChange(meant && hasTime ? `${day} ${meant}` : day);
  };
  /** @param {Typed} event */
  const pickDay = ({ target }) => change(target.value, target.value || target.validity.badInput ? time : "");
  /** @param {Typed} event */
  const pickTime = ({ target }) => {
    setEmptied(!target.value);
    change(day, target.value);
  };
  return html`
    <div class="date" data-name=${field.name}>
      <input ...${attributes(props)} type="date" max="9999-12-31" value=${day} onInput=${pickDay} />
      ${
        hasTime &&
        html`<input class="input" type="time" value=${shownTime} aria-label=${_("{field}: time", { field: field.label })}
          ...${props.aria} onInput=${pickTime} />`
      }
    </div>
    ${day && html`<p class="field-hint" key=${day + inCourse}>${dayInWords(day)}${inCourse}</p>`}`;
}

/**
 * A picker can show 7 January as 01/07.
 * @param {string} day as 2027-01-07
 */
function dayInWords(day) {
  const date = new Date(`${day}T12:00`);
  if (Number.isNaN(date.getTime())) return "";
  return date.toLocaleDateString(locale(), { weekday: "short", day: "numeric", month: "short" });
}

/**
 * A picker gives no value for half a date, which would pass for an empty field.
 * @param {HTMLFormElement} form
 * @returns {Record<string, string>} the errors by argument
 */
export function unfinishedDates(form) {
  const unfinished = [...form.querySelectorAll(".date")].filter((pair) => {
    const [day, time] = pair.querySelectorAll("input");
    return day.validity.badInput || time?.validity.badInput || (time?.value && !day.value);
  });
  const error = _("The date or the time is not complete.");
  return Object.fromEntries(unfinished.map((pair) => [pair.getAttribute("data-name"), error]));
}

/** @param {InputProps} props */
function Files({ field: { filesMax = 1 }, files = [], onFiles = () => {}, aria }) {
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [problem, setProblem] = useState("");
  const kept = filesMax === 1 ? [] : files;
  /** @param {Typed} event */
  function add({ target }) {
    const { fitting, problem } = withinLimits([...(target.files ?? [])], kept.length, filesMax);
    target.value = "";
    setProblem(problem);
    if (fitting.length > 0) onFiles([...kept, ...fitting.map((file) => new Upload(file))]);
  }
  /** @param {Upload} file */
  function remove(file) {
    file.cancel();
    onFiles(files.filter((other) => other !== file));
  }
  return html`
    ${files.map((file) => html`<${UploadingFile} key=${file} upload=${file} onRemove=${() => remove(file)} />`)}
    <input ref=${picker} type="file" hidden multiple=${filesMax > 1} onChange=${add} />
    <div class="form-buttons">
      <button type="button" class="button" ...${aria} onClick=${() => picker.current?.click()}>
        ${icon("attach")}${filesMax > 1 ? _("Add files") : _("Choose a file")}
      </button>
    </div>
    ${problem && html`<p class="field-error" role="alert">${problem}</p>`}`;
}

/** @type {Record<string, (props: InputProps) => unknown>} */
const INPUTS = {
  text: Lines,
  person: Person,
  choice: Menu,
  date: DateAndTime,
  day: DateAndTime,
  files: Files,
};
