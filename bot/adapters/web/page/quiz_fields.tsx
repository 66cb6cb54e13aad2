// The inputs of each kind of question. Their content is words: see `Kind` in quiz_page.py.

import type { TargetedEvent } from "preact";
import { plainText } from "./chat";
import { icon } from "./icons";
import type { Span } from "./protocol";
import type { Picture } from "./quiz_pictures";
import { Spans } from "./spans";
import { _ } from "./texts";

export type Question = {
  kind: "one" | "several" | "pairs" | "number" | "line" | "essay";
  content: Span[];
  points: string;
  hint: string;
  choices: Span[][];
  items: Span[][];
  unit: string;
  charactersMax: number;
  isFinal: boolean;
  pictures: Picture[];
};

type Props = {
  question: Question;
  /** The id of the question's element; its parts add to it. */
  id: string;
  words: string;
  /** The right choices, once the answer is checked. */
  solution?: number[];
  isLocked: boolean;
  isInvalid: boolean;
  onChange: (words: string) => void;
  onLeave: () => void;
};

const NO_CHOICE = "-";
/** A menu on a phone cuts longer choices off. */
const MENU_CHARACTERS_MAX = 32;
const CHOOSING_KEYS = /^(.|Arrow.+|Page.+|Home|End)$/;

const letter = (at: number) => String.fromCharCode(97 + at);

/** A typeset formula gives its label no name. */
const nameOf = (spans: Span[]) =>
  spans.some(({ style }) => style === "formula") ? plainText(spans) : undefined;

export const INPUTS = {
  one: Choices,
  several: Choices,
  pairs: Pairs,
  number: Typed,
  line: Typed,
  essay: Typed,
};

/** Whether some items of a matching question have no choice. */
export function hasOpenItems({ kind }: Question, words: string) {
  return kind === "pairs" && words.includes(NO_CHOICE);
}

/** A choice keeps the focus when it scrolls out of view, so a key for scrolling would change it unnoticed. */
export function leaveUnseenChoice(event: KeyboardEvent) {
  const input = event.target as HTMLElement;
  const isShortcut = (event.ctrlKey || event.metaKey) && event.key.length === 1;
  if (isShortcut || !CHOOSING_KEYS.test(event.key) || !input.matches("select, .choice input")) return;
  const { left, width, top, bottom } = input.getBoundingClientRect();
  const isSeenAt = (y: number) => document.elementsFromPoint(left + width / 2, y).includes(input);
  if (isSeenAt(top + 2) || isSeenAt(bottom - 2)) return;
  event.preventDefault();
  input.closest("fieldset")?.focus({ preventScroll: true });
}

function Choices({ question: { kind, choices }, id, words, solution = [], isLocked, onChange }: Props) {
  const chosen = words.split(" ").filter(Boolean);
  const tones = choices.map((_choice, at) => {
    if (solution.includes(at)) return "good";
    return solution.length > 0 && chosen.includes(letter(at)) ? "bad" : "";
  });
  function choose(own: string) {
    const several = chosen.includes(own) ? chosen.filter((each) => each !== own) : [...chosen, own].sort();
    onChange(kind === "one" ? own : several.join(" "));
  }
  return choices.map((choice, at) => (
    <label class={`choice ${tones[at]}`}>
      <input
        type={kind === "one" ? "radio" : "checkbox"}
        name={id}
        checked={chosen.includes(letter(at))}
        aria-label={nameOf(choice)}
        disabled={isLocked}
        onChange={() => choose(letter(at))}
      />
      <Spans spans={choice} />
      {tones[at] && icon(tones[at] === "good" ? "check" : "close")}
    </label>
  ));
}

function Pairs({ question: { items, choices }, id, words, isLocked, onChange }: Props) {
  const chosen = words ? words.split(" ") : items.map(() => NO_CHOICE);
  // A menu shows neither formulas nor code.
  const isListed = choices.some(
    (choice) =>
      plainText(choice).length > MENU_CHARACTERS_MAX || choice.some(({ style }) => style !== "plain"),
  );
  function choose(item: number, value: string) {
    const all = chosen.map((each, at) => (at === item ? value : each));
    onChange(all.every((each) => each === NO_CHOICE) ? "" : all.join(" "));
  }
  const options = choices.map((choice, at) => (
    <option value={letter(at)}>
      {isListed ? `${letter(at)}) ` : ""}
      {plainText(choice)}
    </option>
  ));
  const pair = (item: Span[], at: number) => (
    <div class="quiz-pair">
      <label for={`${id}-${at}`}>
        <Spans spans={item} />
      </label>
      <select
        id={`${id}-${at}`}
        class="input"
        value={chosen[at]}
        aria-label={nameOf(item)}
        disabled={isLocked}
        onChange={(event) => choose(at, event.currentTarget.value)}
      >
        <option value={NO_CHOICE}>{_("Choose…")}</option>
        {options}
      </select>
    </div>
  );
  return (
    <>
      {isListed && (
        <ol class="quiz-list">
          {choices.map((choice) => (
            <li>
              <Spans spans={choice} />
            </li>
          ))}
        </ol>
      )}
      {items.map(pair)}
    </>
  );
}

/** It has no `maxlength`, which would cut a pasted text off unnoticed. */
function Typed({
  question: { kind, content, unit, charactersMax },
  id,
  words,
  isLocked,
  isInvalid,
  onChange,
  onLeave,
}: Props) {
  const count = [...words].length;
  const shared = {
    class: "input",
    dir: "auto" as const,
    value: words,
    readOnly: isLocked,
    "aria-label": `${plainText(content)} ${unit}`.trim(),
    "aria-describedby": `${id}-mark`,
    "aria-invalid": isInvalid,
    onInput: (event: TargetedEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      onChange(event.currentTarget.value),
    onBlur: onLeave,
  };
  const onEnter = (event: KeyboardEvent) => event.key === "Enter" && !event.isComposing && onLeave();
  const input =
    kind === "essay" ? (
      <textarea rows={6} {...shared} />
    ) : (
      <div class={`quiz-line ${kind}`}>
        <input
          type="text"
          autocomplete="off"
          autocapitalize="none"
          autoCorrect="off"
          spellcheck={false}
          placeholder={kind === "number" ? _("Number") : ""}
          onKeyDown={onEnter}
          {...shared}
        />
        {unit && <span>{unit}</span>}
      </div>
    );
  const counted = _("{count} of {limit} characters", { count, limit: charactersMax });
  return (
    <>
      {input}
      {count > 0.8 * charactersMax && <p class="field-hint">{counted}</p>}
    </>
  );
}
