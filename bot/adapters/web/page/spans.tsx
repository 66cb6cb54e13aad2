// The text of a message. Its spans become elements, so users' text is never read as markup.

import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Copyable } from "./components/copy";
import { Countdown } from "./countdown";
import type { Span } from "./protocol";
import { _, commandTitle } from "./texts";
import { directionOf, ExternalLink, Formula, Scroller } from "./viewer/parts";

type OnCommand = (command: string) => void;

import type { FormulaScope } from "./viewer/view";

// An address, or a command that begins a word and is no path.
const TAPPABLE = /(https?:\/\/[^\s<>"“”„]+)|(^|[\s(“„"])(\/[a-z]{2,32})(?![\p{L}\p{N}_/-]|\.\w)/gu;
/** After a name from right to left, "7 / 20" would be shown as "20 / 7". */
const NAME_BEFORE_NUMBER = /[\u0590-\u08ff](?=[,:] [-−]?\d)/g;

/** @param props in a typed text, backticks mark code */
export function Spans({
  spans,
  onCommand,
  isTyped,
}: {
  spans: Span[];
  onCommand?: OnCommand;
  isTyped?: boolean;
}) {
  const scope = useMemo(() => ({ macros: {}, milliseconds: 0 }), []);
  const blocks = spans.map((_span, at) => isBlock(spans, at));
  // A quote has its own direction, and must not turn the bot's words around.
  const direction = directionOf(spans.map(({ text, style }) => (style === "quote" ? "" : text)).join(""));
  const shown = spans.map((span, at) => {
    if (span.style === "quote") return span.text.trim() && <Quote span={span} isTyped={isTyped} />;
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
    shown[at] = <blockquote>{shown.slice(at + 2, end)}</blockquote>;
    shown.fill(null, at + 1, end);
  }
  return (
    <div class="spans" dir={direction}>
      {shown}
    </div>
  );
}

function isBlock(spans: Span[], at: number) {
  const { text, style, detail, runs } = spans[at];
  if (style === "code") return Boolean(detail || runs) || text.includes("\n");
  return style === "quote" || style === "table" || (style === "formula" && detail.startsWith("$$"));
}

function block({ text, style, detail, runs }: Span, scope: FormulaScope) {
  if (style === "table") return table(JSON.parse(detail));
  if (style === "formula") {
    return (
      <Scroller class="displayed" label={_("Formula")}>
        <Formula latex={detail.slice(2, -2)} display fallback={text} scope={scope} />
      </Scroller>
    );
  }
  return (
    <Scroller class="code-block" label={_("Code")}>
      {detail && <div class="language">{detail}</div>}
      <pre>{runs?.map(({ pieces, marked }) => (marked ? highlighted(pieces) : pieces)) ?? text}</pre>
    </Scroller>
  );
}

/**
 * What somebody has written. It may be a student, so its formulas are tried first, and define no commands.
 */
function Quote({
  span: { text, pieces = [text], runs = [{ pieces, marked: false }] },
  isTyped,
}: {
  span: Span;
  isTyped?: boolean;
}) {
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
  return <blockquote dir="auto">{shown}</blockquote>;
}

function withCode(words: string) {
  return words
    .split(/`{1,3}([^`\n]+)`{1,3}/)
    .map((part, at) => (at % 2 ? <code>{part}</code> : tappable(part)));
}

/** Most screen readers do not announce a mark. The style sheet adds words for them, which are not copied. */
function highlighted(content: ComponentChildren) {
  return (
    <mark data-start={_("Highlighted:")} data-end={_("End of the highlight.")}>
      {content}
    </mark>
  );
}

/** The text for a screen reader's announcement, which says what is highlighted. */
export function spokenText(spans: Span[]) {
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

function table([head, ...rows]: string[][]) {
  return (
    <Scroller class="table-box" label={_("Table")}>
      <table>
        <thead>
          <tr>{head.map((cell) => (cell ? <th scope="col">{cell}</th> : <td />))}</tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr>
              {row.map((cell) => (
                <td>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scroller>
  );
}

function inline(
  { text, style, detail, commands, deadline }: Span,
  scope: FormulaScope,
  onCommand?: OnCommand,
) {
  const words = () =>
    deadline ? <Countdown deadline={deadline} written={text} /> : tappable(text, onCommand, commands);
  switch (style) {
    case "bold":
      return <strong>{words()}</strong>;
    case "italic":
      return <em>{words()}</em>;
    case "code":
      return /^https?:\/\/\S+$/.test(text) ? (
        <Copyable text={text}>{tappable(text)}</Copyable>
      ) : (
        <code>{text}</code>
      );
    case "spoiler":
      return <Spoiler key={text} text={text} />;
    case "formula":
      return <Formula latex={detail.slice(1, -1)} display={false} fallback={text} scope={scope} />;
    case "link":
      if (text === ` (${detail})`) return tappable(text);
      return <ExternalLink address={detail}>{text}</ExternalLink>;
    default:
      return words();
  }
}

/**
 * The text with its addresses as links, and its commands as buttons.
 * @param onCommand quotes have none: a tap must not run what somebody else wrote
 * @param titled the commands that are shown by their titles
 */
export function tappable(text: string, onCommand?: OnCommand, titled?: string[]) {
  const parts = [];
  let end = 0;
  for (const { 1: written, 2: before, 3: command, index } of text.matchAll(TAPPABLE)) {
    if (written) {
      const address = withoutPunctuation(written);
      parts.push(text.slice(end, index), <ExternalLink address={address}>{address}</ExternalLink>);
      end = index + address.length;
    } else if (onCommand || titled?.includes(command)) {
      const words = titled?.includes(command) ? commandTitle(command) : command;
      const button = onCommand ? (
        <button type="button" class="command" onClick={() => onCommand(command)}>
          {words}
        </button>
      ) : (
        words
      );
      parts.push(text.slice(end, index + before.length), button);
      end = index + before.length + command.length;
    }
  }
  return [...parts, text.slice(end)];
}

/** Removes the end of the sentence, and brackets that the address has not opened. */
function withoutPunctuation(address: string) {
  let end = address.length;
  let unopened = address.split(")").length - address.split("(").length;
  while (".,;:!?'’…]".includes(address[end - 1]) || (address[end - 1] === ")" && unopened-- > 0)) end--;
  return address.slice(0, end);
}

function Spoiler({ text }: { text: string }) {
  const [isShown, setShown] = useState(false);
  const revealed = useRef<HTMLElement>(null);
  useEffect(() => revealed.current?.focus(), [isShown]);
  if (isShown)
    return (
      <span ref={revealed} tabindex={-1}>
        {text}
      </span>
    );
  return (
    <button type="button" class="spoiler" onClick={() => setShown(true)}>
      {_("Show the hidden text")}
    </button>
  );
}
