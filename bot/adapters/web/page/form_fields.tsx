// The fields of a form, one component for each kind of bot/core/declarations/inputs.py.

import type { FunctionComponent, TargetedEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { request } from "./api";
import { withinLimits } from "./draft";
import { UploadingFile } from "./files";
import { icon } from "./icons";
import type { Field, FormBlock, Suggestion } from "./protocol";
import { _, locale } from "./texts";
import { courseTimeOfTyped } from "./times";
import { Upload } from "./uploads";

type Props = {
  field: Pick<Field, "name" | "label" | "kind" | "required" | "choices" | "time"> & Partial<Field>;
  block: Pick<FormBlock, "zone"> & Partial<FormBlock>;
  id: string;
  /** The value as one would type it. */
  value: string;
  onChange: (value: string) => void;
  error?: string;
  files?: Upload[];
  onFiles?: (files: Upload[]) => void;
};

type InputProps = Props & { aria: object };

const END_OF_DAY = "23:59";
const RADIOS_MAX = 4;
const SUGGESTION_MILLISECONDS = 150;
/** A time names its zone in the hour that is repeated when summer time ends. */
const DATE = /^(\d{4,}-\d\d-\d\d)?(?: (\d\d:\d\d)(?: (?!UTC)[A-Z].*)?)?$/;

export function FormField(props: Props) {
  const { field, block, id, error, onChange } = props;
  const { kind, required, choices } = field;
  if (kind === "fixed")
    return (
      <p class="form-subject" dir="auto">
        {choices[0]?.label}
      </p>
    );
  const time = field.time || END_OF_DAY;
  const zone = kind === "date" ? _("Time zone: {name}. Default: {time}.", { name: block.zone, time }) : "";
  const hint = [field.hint, zone].filter(Boolean).join(" ");
  const aria = {
    "aria-invalid": Boolean(error),
    "aria-describedby": [error && `${id}-error`, hint && `${id}-hint`].filter(Boolean).join(" ") || undefined,
  };
  const hintLine = hint && (
    <p id={`${id}-hint`} class="field-hint">
      {hint}
    </p>
  );
  const errorLine = error && (
    <p id={`${id}-error`} key={error} class="field-error">
      {error}
    </p>
  );
  if (kind === "switch") {
    return (
      <div class="field" data-kind="switch">
        <Switch {...props} aria={aria} />
        {hintLine}
        {errorLine}
      </div>
    );
  }
  const hasRadios = kind === "choice" && required && choices.length <= RADIOS_MAX;
  const Input = hasRadios ? Radios : (INPUTS[kind] ?? Line);
  const input = <Input {...props} aria={aria} />;
  const label = (
    <>
      {field.label}
      {required && (
        <span class="required" aria-hidden="true">
          {" "}
          *
        </span>
      )}
    </>
  );
  if (hasRadios || kind === "files") {
    return (
      <fieldset class="field" data-kind={hasRadios ? "radios" : kind}>
        <legend class="field-label">{label}</legend>
        {input}
        {hintLine}
        {errorLine}
      </fieldset>
    );
  }
  function offer({ value, label }: Field["choices"][0]) {
    const choose = () => {
      onChange(value);
      document.getElementById(id)?.focus();
    };
    return (
      <button type="button" class="button" onClick={choose}>
        {label}
      </button>
    );
  }
  return (
    <div class="field" data-kind={kind}>
      <label class="field-label" for={id}>
        {label}
      </label>
      {input}
      {hintLine}
      {errorLine}
      {kind !== "choice" && choices.length > 0 && <div class="form-buttons">{choices.map(offer)}</div>}
    </div>
  );
}

function attributes({ field, id, value, onChange, aria }: InputProps) {
  const onInput = ({
    currentTarget,
  }: TargetedEvent<HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement>) =>
    onChange(currentTarget.value);
  return { id, class: "input", value, onInput, "aria-required": field.required, ...aria };
}

/** A number is text too, because the browser would drop one that it cannot read without a word. */
function Line(props: InputProps) {
  const mode = { number: "numeric", decimal: "decimal" }[props.field.kind];
  return (
    <input
      {...attributes(props)}
      type="text"
      dir="auto"
      autocomplete={props.field.autocomplete ?? "off"}
      inputmode={mode}
    />
  );
}

function Lines(props: InputProps) {
  return <textarea {...attributes(props)} dir="auto" rows={4} />;
}

/** Suggests the names that the message box would complete. */
function Person(props: InputProps) {
  const { block, field, id, value } = props;
  const [hasFocus, setFocus] = useState(false);
  const [found, setFound] = useState<Suggestion[]>([]);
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
  return (
    <>
      <input
        {...attributes(props)}
        type="text"
        dir="auto"
        autocomplete="off"
        list={`${id}-names`}
        onFocus={() => setFocus(true)}
        onBlur={() => setFocus(false)}
      />
      <datalist id={`${id}-names`}>
        {names.map(({ text, meaning }) => (
          <option value={text.replace(/^"(.*)"$/, "$1")}>{meaning}</option>
        ))}
      </datalist>
    </>
  );
}

function Menu(props: InputProps) {
  const { choices, required, present, none } = props.field;
  return (
    <select {...attributes(props)}>
      {(none || !present) && <option value="">{required ? _("Choose…") : "–"}</option>}
      {choices.map(({ value, label }) => (
        <option value={value}>{label}</option>
      ))}
    </select>
  );
}

function Radios({ field, id, value, onChange, aria }: InputProps) {
  return field.choices.map((each) => (
    <label class="choice">
      <input
        type="radio"
        name={id}
        checked={each.value === value}
        onChange={() => onChange(each.value)}
        {...aria}
      />
      <bdi>{each.label}</bdi>
    </label>
  ));
}

function Switch({ field, value, onChange, aria }: InputProps) {
  return (
    <label class="choice">
      <input
        type="checkbox"
        checked={value === "yes"}
        {...aria}
        onChange={(event) => onChange(event.currentTarget.checked ? "yes" : "")}
      />
      {field.label}
    </label>
  );
}

/** The pickers know no time zone, so the bot reads their figures as if they were typed. */
function DateAndTime(props: InputProps) {
  const { field, value, onChange } = props;
  const [, day = "", time = ""] = DATE.exec(value) ?? [];
  // An emptied time counts as the field's own, but stays empty, because the user may be typing another.
  const [isEmptied, setEmptied] = useState(false);
  const shownTime = isEmptied && time === field.time ? "" : time;
  const hasTime = field.kind === "date";
  const inCourse = hasTime ? courseTimeOfTyped(day, time || END_OF_DAY, props.block.zone) : "";
  const change = (day: string, time: string) => {
    const meant = time || (day && field.time);
    onChange(meant && hasTime ? `${day} ${meant}` : day);
  };
  const pickDay = ({ currentTarget }: TargetedEvent<HTMLInputElement>) =>
    change(currentTarget.value, currentTarget.value || currentTarget.validity.badInput ? time : "");
  const pickTime = ({ currentTarget }: TargetedEvent<HTMLInputElement>) => {
    setEmptied(!currentTarget.value);
    change(day, currentTarget.value);
  };
  return (
    <>
      <div class="date" data-name={field.name}>
        <input {...attributes(props)} type="date" max="9999-12-31" value={day} onInput={pickDay} />
        {hasTime && (
          <input
            class="input"
            type="time"
            value={shownTime}
            aria-label={_("{field}: time", { field: field.label })}
            {...props.aria}
            onInput={pickTime}
          />
        )}
      </div>
      {day && (
        <p class="field-hint" key={day + inCourse}>
          {dayInWords(day)}
          {inCourse}
        </p>
      )}
    </>
  );
}

/**
 * A picker can show 7 January as 01/07.
 * @param day as 2027-01-07
 */
function dayInWords(day: string) {
  const date = new Date(`${day}T12:00`);
  if (Number.isNaN(date.getTime())) return "";
  return date.toLocaleDateString(locale(), { weekday: "short", day: "numeric", month: "short" });
}

/**
 * A picker gives no value for half a date, which would pass for an empty field.
 * @returns the errors by argument
 */
export function unfinishedDates(form: HTMLFormElement): Record<string, string> {
  const unfinished = [...form.querySelectorAll(".date")].filter((pair) => {
    const [day, time] = pair.querySelectorAll("input");
    return day.validity.badInput || time?.validity.badInput || (time?.value && !day.value);
  });
  const error = _("The date or the time is not complete.");
  return Object.fromEntries(unfinished.map((pair) => [pair.getAttribute("data-name"), error]));
}

function Files({ field: { filesMax = 1 }, files = [], onFiles = () => {}, aria }: InputProps) {
  const picker = useRef<HTMLInputElement>(null);
  const [problem, setProblem] = useState("");
  const kept = filesMax === 1 ? [] : files;
  function add({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    const { fitting, problem } = withinLimits([...(currentTarget.files ?? [])], kept.length, filesMax);
    currentTarget.value = "";
    setProblem(problem);
    if (fitting.length > 0) onFiles([...kept, ...fitting.map((file) => new Upload(file))]);
  }
  function remove(file: Upload) {
    file.cancel();
    onFiles(files.filter((other) => other !== file));
  }
  return (
    <>
      {files.map((file) => (
        <UploadingFile key={file} upload={file} onRemove={() => remove(file)} />
      ))}
      <input ref={picker} type="file" hidden multiple={filesMax > 1} onChange={add} />
      <div class="form-buttons">
        <button type="button" class="button" {...aria} onClick={() => picker.current?.click()}>
          {icon("attach")}
          {filesMax > 1 ? _("Add files") : _("Choose a file")}
        </button>
      </div>
      {problem && (
        <p class="field-error" role="alert">
          {problem}
        </p>
      )}
    </>
  );
}

const INPUTS: Record<string, FunctionComponent<InputProps>> = {
  text: Lines,
  person: Person,
  choice: Menu,
  date: DateAndTime,
  day: DateAndTime,
  files: Files,
};
