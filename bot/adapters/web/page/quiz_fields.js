// The inputs of each kind of question. Their content is words: see `Kind` in quiz_page.py.

import { plainText } from "./chat.js";
import { icon } from "./icons.js";
import { Spans } from "./spans.js";
import { _ } from "./texts.js";
import { html } from "./ui.js";

/** @import { Span } from "./protocol.js" */

/**
 * @typedef {object} Question
 * @property {"one" | "several" | "pairs" | "number" | "line" | "essay"} kind
 * @property {Span[]} content
 * @property {string} points
 * @property {string} hint
 * @property {Span[][]} choices
 * @property {Span[][]} items
 * @property {string} unit
 * @property {number} charactersMax
 * @property {boolean} isFinal
 * @property {import("./quiz_pictures.js").Picture[]} pictures
 *
 * @typedef {object} Props
 * @property {Question} question
 * @property {string} id of the question's element; its parts add to it
 * @property {string} words
 * @property {number[]} [solution] the right choices, once the answer is checked
 * @property {boolean} isLocked
 * @property {boolean} isInvalid
 * @property {(words: string) => void} onChange
 * @property {() => void} onLeave
 */

const NO_CHOICE = "-";
/** A menu on a phone cuts longer choices off. */
const MENU_CHARACTERS_MAX = 32;
const CHOOSING_KEYS = /^(.|Arrow.+|Page.+|Home|End)$/;

/** @param {number} at */
const letter = (at) => String.fromCharCode(97 + at);

/**
 * A typeset formula gives its label no name.
 * @param {Span[]} spans
 */
const nameOf = (spans) => (spans.some(({ style }) => style === "formula") ? plainText(spans) : undefined);

export const INPUTS = {
  one: Choices,
  several: Choices,
  pairs: Pairs,
  number: Typed,
  line: Typed,
  essay: Typed,
};

/**
 * Whether some items of a matching question have no choice.
 * @param {Question} question
 * @param {string} words
 */
export function hasOpenItems({ kind }, words) {
  return kind === "pairs" && words.includes(NO_CHOICE);
}

/**
 * A choice keeps the focus when it scrolls out of view, so a key for scrolling would change it unnoticed.
 * @param {KeyboardEvent} event
 */
export function leaveUnseenChoice(event) {
  const input = /** @type {HTMLElement} */ (event.target);
  const isShortcut = (event.ctrlKey || event.metaKey) && event.key.length === 1;
  if (isShortcut || !CHOOSING_KEYS.test(event.key) || !input.matches("select, .choice input")) return;
  const { left, width, top, bottom } = input.getBoundingClientRect();
  const isSeenAt = (/** @type {number} */ y) =>
    document.elementsFromPoint(left + width / 2, y).includes(input);
  if (isSeenAt(top + 2) || isSeenAt(bottom - 2)) return;
  event.preventDefault();
  input.closest("fieldset")?.focus({ preventScroll: true });
}

/** @param {Props} props */
function Choices({ question: { kind, choices }, id, words, solution = [], isLocked, onChange }) {
  const chosen = words.split(" ").filter(Boolean);
  const tones = choices.map((_choice, at) => {
    if (solution.includes(at)) return "good";
    return solution.length > 0 && chosen.includes(letter(at)) ? "bad" : "";
  });
  /** @param {string} own */
  function choose(own) {
    const several = chosen.includes(own) ? chosen.filter((each) => each !== own) : [...chosen, own].sort();
    onChange(kind === "one" ? own : several.join(" "));
  }
  return choices.map(
    (choice, at) => html`
      <label class="choice ${tones[at]}">
        <input type=${kind === "one" ? "radio" : "checkbox"} name=${id} checked=${chosen.includes(letter(at))}
          aria-label=${nameOf(choice)} disabled=${isLocked} onChange=${() => choose(letter(at))} />
        <${Spans} spans=${choice} />
        ${tones[at] && icon(tones[at] === "good" ? "check" : "close")}
      </label>`,
  );
}

/** @param {Props} props */
function Pairs({ question: { items, choices }, id, words, isLocked, onChange }) {
  const chosen = words ? words.split(" ") : items.map(() => NO_CHOICE);
  // A menu shows neither formulas nor code.
  const isListed = choices.some(
    (choice) =>
      plainText(choice).length > MENU_CHARACTERS_MAX || choice.some(({ style }) => style !== "plain"),
  );
  /** @type {(item: number, value: string) => void} */
  function choose(item, value) {
    const all = chosen.map((each, at) => (at === item ? value : each));
    onChange(all.every((each) => each === NO_CHOICE) ? "" : all.join(" "));
  }
  const options = choices.map(
    (choice, at) =>
      html`<option value=${letter(at)}>${isListed ? `${letter(at)}) ` : ""}${plainText(choice)}</option>`,
  );
  /** @type {(item: Span[], at: number) => unknown} */
  const pair = (item, at) => html`
    <div class="quiz-pair">
      <label for="${id}-${at}"><${Spans} spans=${item} /></label>
      <select id="${id}-${at}" class="input" value=${chosen[at]} aria-label=${nameOf(item)} disabled=${isLocked}
        onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => choose(at, event.target.value)}>
        <option value=${NO_CHOICE}>${_("Choose…")}</option>
        ${options}
      </select>
    </div>`;
  return html`
    ${isListed && html`<ol class="quiz-list">${choices.map((choice) => html`<li><${Spans} spans=${choice} /></li>`)}</ol>`}
    ${items.map(pair)}`;
}

/**
 * It has no `maxlength`, which would cut a pasted text off unnoticed.
 * @param {Props} props
 */
function Typed({
  question: { kind, content, unit, charactersMax },
  id,
  words,
  isLocked,
  isInvalid,
  onChange,
  onLeave,
}) {
  const count = [...words].length;
  const shared = {
    class: "input",
    dir: "auto",
    value: words,
    readOnly: isLocked,
    "aria-label": `${plainText(content)} ${unit}`.trim(),
    "aria-describedby": `${id}-mark`,
    "aria-invalid": isInvalid,
    onInput: (/** @type {{target: HTMLInputElement}} */ event) => onChange(event.target.value),
    onBlur: onLeave,
  };
  /** @param {KeyboardEvent} event */
  const onEnter = (event) => event.key === "Enter" && !event.isComposing && onLeave();
  const input =
    kind === "essay"
      ? html`<textarea rows="6" ...${shared} />`
      : html`<div class="quiz-line ${kind}">
          <input type="text" autocomplete="off" autocapitalize="none" autocorrect=${false} spellcheck=${false}
            placeholder=${kind === "number" ? _("Number") : ""} onKeyDown=${onEnter} ...${shared} />
          ${unit && html`<span>${unit}</span>`}
        </div>`;
  const counted = _("{count} of {limit} characters", { count, limit: charactersMax });
  return html`${input}${count > 0.8 * charactersMax && html`<p class="field-hint">${counted}</p>`}`;
}
