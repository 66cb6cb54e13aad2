// The text of a message. Its spans become elements, so users' text is never read as markup.

import { _, commandTitle } from "./texts.js";
import { html, useEffect, useMemo, useRef, useState } from "./ui.js";
import { directionOf, ExternalLink, Formula, Scroller } from "./viewer/parts.js";

/** @typedef {import("./protocol.js").Span} Span */
/** @typedef {(command: string) => void} OnCommand */
/** @typedef {import("./viewer/view.js").FormulaScope} FormulaScope */

// An address, or a command that begins a word and is no path.
const TAPPABLE = /(https?:\/\/[^\s<>"“”„]+)|(^|[\s(“„"])(\/[a-z]{2,32})(?![\p{L}\p{N}_/-]|\.\w)/gu;
/** After a name from right to left, "7 / 20" would be shown as "20 / 7". */
const NAME_BEFORE_NUMBER = /[\u0590-\u08ff](?=[,:] [-−]?\d)/g;

/** @param {{spans: Span[], onCommand?: OnCommand, isTyped?: boolean}} props in a typed text, backticks mark code */
export function Spans({ spans, onCommand, isTyped }) {
  const scope = useMemo(() => ({ macros: {}, milliseconds: 0 }), []);
  const blocks = spans.map((_span, at) => isBlock(spans, at));
  // A quote has its own direction, and must not turn the bot's words around.
  const direction = directionOf(spans.map(({ text, style }) => (style === "quote" ? "" : text)).join(""));
  const shown = spans.map((span, at) => {
    if (span.style === "quote") return span.text.trim() && html`<${Quote} span=${span} isTyped=${isTyped} />`;
    if (blocks[at]) return block(span, scope);
    // A block ends its line by itself.
    const rest = blocks[at - 1] ? span.text.replace(/^[ \n]/, "") : span.text;
    const text =
      direction === "ltr" && span.style !== "code" ? rest.replace(NAME_BEFORE_NUMBER, "$&\u200e") : rest;
    const before = spans[at - 1];
    const repeatsLink = before?.style === "link" && before.detail === span.detail;
    return repeatsLink && text === ` (${span.detail})` ? null : inline({ ...span, text }, scope, onCommand);
  });
  for (const [at, { style, detail }] of spans.entries()) {
    if (style !== "plain" || !detail) continue;
    // A quote with formatting: its mark, white space, and its spans.
    const end = at + 1 + Number(detail);
    shown[at] = html`<blockquote>${shown.slice(at + 2, end)}</blockquote>`;
    shown.fill(null, at + 1, end);
  }
  return html`<div class="spans" dir=${direction}>${shown}</div>`;
}

/**
 * @param {Span[]} spans
 * @param {number} at
 */
function isBlock(spans, at) {
  const { text, style, detail, runs } = spans[at];
  if (style === "code") return Boolean(detail || runs) || text.includes("\n");
  return style === "quote" || style === "table" || (style === "formula" && detail.startsWith("$$"));
}

/**
 * @param {Span} span
 * @param {FormulaScope} scope
 */
function block({ text, style, detail, runs }, scope) {
  if (style === "table") return table(JSON.parse(detail));
  if (style === "formula") {
    return html`<${Scroller} class="displayed" label=${_("Formula")}>
      <${Formula} latex=${detail.slice(2, -2)} display fallback=${text} scope=${scope} />
    <//>`;
  }
  return html`<${Scroller} class="code-block" label=${_("Code")}>
    ${detail && html`<div class="language">${detail}</div>`}
    <pre>${runs?.map(({ pieces, marked }) => (marked ? highlighted(pieces) : pieces)) ?? text}</pre>
  <//>`;
}

/**
 * What somebody has written. It may be a student, so its formulas are tried first, and define no commands.
 * @param {{span: Span, isTyped?: boolean}} props
 */
function Quote({ span: { text, pieces = [text], runs = [{ pieces, marked: false }] }, isTyped }) {
  const scope = useMemo(() => ({ macros: null, milliseconds: 0 }), []);
  let followsBlock = false;
  const shown = runs.map((run) => {
    const content = run.pieces.map((piece, at) => {
      if (!piece) return null;
      const words = followsBlock ? piece.replace(/^[ \n]/, "") : piece;
      followsBlock = at % 2 === 1 && piece.startsWith("$$");
      if (at % 2 === 0) return isTyped ? withCode(words) : tappable(words);
      return (followsBlock ? block : inline)({ text: piece, style: "formula", detail: piece }, scope);
    });
    return run.marked ? highlighted(content) : content;
  });
  return html`<blockquote dir="auto">${shown}</blockquote>`;
}

/** @param {string} words */
function withCode(words) {
  return words
    .split(/`{1,3}([^`\n]+)`{1,3}/)
    .map((part, at) => (at % 2 ? html`<code>${part}</code>` : tappable(part)));
}

/**
 * Most screen readers do not announce a mark. The style sheet adds words for them, which are not copied.
 * @param {unknown} content
 */
function highlighted(content) {
  return html`<mark data-start=${_("Highlighted:")} data-end=${_("End of the highlight.")}>${content}</mark>`;
}

/**
 * The text for a screen reader's announcement, which says what is highlighted.
 * @param {Span[]} spans
 */
export function spokenText(spans) {
  return spans
    .flatMap(({ text, runs, commands = [] }) => {
      const titled = text.replace(/\/[a-z]+/g, (each) =>
        commands.includes(each) ? commandTitle(each) : each,
      );
      return runs ?? [{ pieces: [titled], marked: false }];
    })
    .map(({ pieces, marked }) =>
      marked ? `${_("Highlighted:")} ${pieces.join("")} ${_("End of the highlight.")}` : pieces.join(""),
    )
    .join("");
}

/** @param {string[][]} rows */
function table([head, ...rows]) {
  return html`<${Scroller} class="table-box" label=${_("Table")}>
    <table>
      <thead><tr>${head.map((cell) => (cell ? html`<th scope="col">${cell}</th>` : html`<td />`))}</tr></thead>
      <tbody>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>
    </table>
  <//>`;
}

/**
 * @param {Span} span
 * @param {FormulaScope} scope
 * @param {OnCommand} [onCommand]
 */
function inline({ text, style, detail, commands }, scope, onCommand) {
  switch (style) {
    case "bold":
      return html`<strong>${tappable(text, onCommand, commands)}</strong>`;
    case "italic":
      return html`<em>${tappable(text, onCommand, commands)}</em>`;
    case "code":
      return html`<code>${/^https?:\/\/\S+$/.test(text) ? tappable(text) : text}</code>`;
    case "spoiler":
      return html`<${Spoiler} key=${text} text=${text} />`;
    case "formula":
      return html`<${Formula} latex=${detail.slice(1, -1)} display=${false} fallback=${text} scope=${scope} />`;
    case "link":
      if (text === ` (${detail})`) return tappable(text);
      return html`<${ExternalLink} address=${detail}>${text}<//>`;
    default:
      return tappable(text, onCommand, commands);
  }
}

/**
 * The text with its addresses as links, and its commands as buttons.
 * @param {string} text
 * @param {OnCommand} [onCommand] quotes have none: a tap must not run what somebody else wrote
 * @param {string[]} [titled] the commands that are shown by their titles
 */
export function tappable(text, onCommand, titled) {
  const parts = [];
  let end = 0;
  for (const { 1: written, 2: before, 3: command, index } of text.matchAll(TAPPABLE)) {
    if (written) {
      const address = withoutPunctuation(written);
      parts.push(text.slice(end, index), html`<${ExternalLink} address=${address}>${address}<//>`);
      end = index + address.length;
    } else if (onCommand || titled?.includes(command)) {
      const words = titled?.includes(command) ? commandTitle(command) : command;
      const button = onCommand
        ? html`<button type="button" class="command" onClick=${() => onCommand(command)}>${words}</button>`
        : words;
      parts.push(text.slice(end, index + before.length), button);
      end = index + before.length + command.length;
    }
  }
  return [...parts, text.slice(end)];
}

/**
 * Removes the end of the sentence, and brackets that the address has not opened.
 * @param {string} address
 */
function withoutPunctuation(address) {
  let end = address.length;
  let unopened = address.split(")").length - address.split("(").length;
  while (".,;:!?'’…]".includes(address[end - 1]) || (address[end - 1] === ")" && unopened-- > 0)) end--;
  return address.slice(0, end);
}

/** @param {{text: string}} props */
function Spoiler({ text }) {
  const [isShown, setShown] = useState(false);
  const revealed = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => revealed.current?.focus(), [isShown]);
  if (isShown) return html`<span ref=${revealed} tabindex="-1">${text}</span>`;
  return html`<button type="button" class="spoiler" onClick=${() => setShown(true)}>${_("Show the hidden text")}</button>`;
}
