// One message: from the history, from the outbox, or the reply that is being written.

import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Blocks } from "./blocks";
import { chat, plainText, subjectOf } from "./chat";
import { Menu } from "./components/menu";
import { draft } from "./draft";
import { SentFile, UploadingFile } from "./files";
import { input } from "./focus";
import { icon } from "./icons";
import { choose, openPlace, setTask } from "./navigation";
import {
  addDraftToCard,
  hasUnsent,
  type Item,
  outbox,
  sendCommand,
  sendLine,
  takeBack,
  taskField,
} from "./outbox";
import type { Message, PlaceLink, Span, Subject } from "./protocol";
import { startQuiz } from "./quiz_start";
import { buttonsIn, type Controls, ReplyButton } from "./reply_button";
import { side } from "./side";
import { leavesPage } from "./sign_in";
import { Spans } from "./spans";
import { _, locale } from "./texts";
import { clockText, zones } from "./times";

const QUOTE_CHARACTERS = 120;

/**
 * The buttons that no block shows. Telegram needs many rows, because it cuts labels off. Here they wrap, and
 * only the next step and a pair of pages begin a row.
 */
function looseButtons({ buttons, blocks }: Message) {
  const shown = new Set(buttonsIn(blocks).map(({ data }) => data));
  const rows = buttons
    .map((row) => row.filter(({ data }) => !shown.has(data)))
    .filter((row) => row.length > 0);
  const joined: Message["buttons"] = [];
  for (const [n, row] of rows.entries()) {
    const begins = n === 0 || row[0].weight === "primary" || isPager(row) || isPager(rows[n - 1]);
    if (begins) joined.push(row);
    else joined.at(-1)?.push(...row);
  }
  return joined;
}

function isPager(row: Message["buttons"][0]) {
  return row.every(({ turns }) => turns);
}

/** Whether the buttons belong below "Page 1 of 2". */
function turnsPage(row: Message["buttons"][0]) {
  return row.every(({ turns }) => turns === "page");
}

function Quote({ replyTo }: { replyTo: Message["replyTo"] }) {
  return (
    replyTo && (
      <p class="quote">
        <span class="visually-hidden">{_("Reply to:")} </span>
        {replyTo.text}
      </p>
    )
  );
}

function Sender({ own }: { own: boolean }) {
  return <span class="visually-hidden sender">{own ? _("You:") : "Homeroom:"} </span>;
}

/** A small button at the bottom of a message. */
function action(label: ComponentChildren, onClick: () => void) {
  return (
    <button type="button" class="action" onClick={onClick}>
      {label}
    </button>
  );
}

function replyTo({ id, spans }: Message) {
  draft.set({ replyTo: { id, text: [...plainText(spans)].slice(0, QUOTE_CHARACTERS).join("") } });
  input()?.focus();
}

/**
 * A main button first sends what was written for its message. Before it saves, it asks about other unsent text.
 * Returns whether the press can follow. The outbox drops it if the bot adds nothing of what was sent.
 */
function takeWritten({ id, buttons }: Message, data: string, hasField: boolean) {
  const maySave = /^(confirm|done):/.test(data);
  const isMain = maySave || buttons.flat().some((each) => each.data === data && each.weight === "primary");
  if (isMain && hasField && taskField.sendWritten?.() === false) return false;
  if (!maySave) return true;
  if (!hasField && id === chat.state.prompt?.message && !addDraftToCard()) return false;
  if (!hasUnsent() || confirm(_("You have text or files that are not sent yet. Continue without them?")))
    return true;
  draft.set({ problem: _("Send your message first, then press the button again.") });
  return false;
}

/** In a task, `field` takes the answer to the message. */
export function SentMessage({
  message,
  pressed,
  onOpen,
  task,
  field,
}: {
  message: Message;
  pressed: string | undefined;
  onOpen: (subject: Subject) => void;
  task?: string;
  field?: ComponentChildren;
}) {
  const language = locale();
  const [isWhole, setWhole] = useState(!side.state.isWide);
  const [starting, setStarting] = useState<string | undefined>(undefined);
  return useMemo(() => {
    const { id, own, spans, files, mark } = message;
    const subject = subjectOf(message);
    const blocks = message.blocks?.length
      ? message.blocks
      : spans.length > 0
        ? [{ kind: "Text", spans }]
        : [];
    const hasOpener = blocks.some((block) => block.opener);
    const repeatsPanel = subject && !hasOpener && blocks.some((block) => block.kind === "InPanel");
    const toggleLabel = isWhole ? _("Hide the text") : _("Show the text here");
    const time = new Date(message.time);
    const marks = { received: _("Received, not saved yet"), saved: _("Saved") };
    function pressHere(data: string) {
      if (!takeWritten(message, data, Boolean(field))) return;
      if (data.startsWith("materials:read=")) setWhole(true); // the next page replaces this one
      if (starting) return;
      const started = startQuiz(data, id)?.then(() => setStarting(undefined));
      if (started) setStarting(data);
      else if (!leavesPage(data)) choose(data, id);
    }
    const controls: Controls = {
      id,
      offers: (button) => message.buttons.flat().some(({ data }) => data === button.data),
      press: pressHere,
      pressed: pressed ?? starting,
      send: (line, files, values) => sendLine(line, id, files, values),
      onCommand: own ? undefined : sendCommand,
      isWhole: isWhole || !subject,
      closeTask: task ? () => setTask("") : undefined,
      openPanel: () => subject && onOpen(subject),
    };
    const button = (each: Message["buttons"][0][0]) => (
      <ReplyButton key={each.data + each.label} button={each} controls={controls} />
    );
    const buttonRow = (row: Message["buttons"][0]) => <div class="buttons">{row.map(button)}</div>;
    if (message.place) return linkMessage(message, message.place, buttonRow);
    const loose = looseButtons(message);
    const steps = loose.filter((row) => !turnsPage(row));
    const folded = steps.flat().filter(({ isFolded }) => isFolded);
    const inSight = steps
      .map((row) => row.filter(({ isFolded }) => !isFolded))
      .filter((row) => row.length > 0);
    const moreLabel = _("More: {buttons}", { buttons: folded.map((each) => each.label).join(", ") });
    const more = folded.length > 0 && (
      <Menu key="more" label={moreLabel} class="button">
        {folded.map(button)}
      </Menu>
    );
    const label = subject && !hasOpener && message.document?.label;
    // Another list can follow the text with the number of the page.
    const hasSecondList =
      loose.some(turnsPage) &&
      blocks.at(-1)?.kind === "Listing" &&
      blocks.length > 2 &&
      blocks.at(-2)?.kind === "Text";
    const end = blocks.length - Number(hasSecondList);
    return (
      <div
        class={`message ${own ? "own" : "bot"} ${message.kind} ${repeatsPanel && isWhole ? "is-long" : ""}`}
        data-id={id}
      >
        <div class="body">
          <Sender own={own} />
          <Quote replyTo={message.replyTo} />
          <Blocks blocks={blocks.slice(0, end)} controls={controls} />
          {files.map((file) => (
            <SentFile key={file.url} file={file} onOpen={onOpen} />
          ))}
          {loose.filter(turnsPage).map(buttonRow)}
          <Blocks blocks={blocks.slice(end)} controls={controls} />
          {label && (
            <div class="buttons">
              <button type="button" class="button" onClick={controls.openPanel}>
                {icon("panel")}
                {label}
              </button>
            </div>
          )}
          {field}
          {inSight.slice(0, -1).map(buttonRow)}
          {steps.length > 0 && (
            <div class="buttons">
              {inSight.at(-1)?.map(button)}
              {more}
            </div>
          )}
          <div class="meta">
            {subject &&
              !hasOpener &&
              !label &&
              !("file" in subject) &&
              action([icon("panel"), _("Open")], () => onOpen(subject))}
            {repeatsPanel && action(toggleLabel, () => setWhole(!isWhole))}
            {message.takesReply && !field && action([icon("reply"), _("Reply")], () => replyTo(message))}
            <span class="state">
              {mark && (
                <span key={mark} class={`mark-${mark}`}>
                  {mark === "saved" && icon("check")}
                  {marks[mark]}
                </span>
              )}
              <time datetime={time.toISOString()}>{clockText(message.time)}</time>
            </span>
          </div>
        </div>
      </div>
    );
  }, [message, pressed, starting, onOpen, language, zones.state, isWhole, field]);
}

export function otherMeanings({ buttons }: Message) {
  return buttons.flat().filter(({ data }) => /^(repeat|instead):/.test(data));
}

/** A reply whose facts have a place is only a link, with the other meanings of the user's sentence. */
function linkMessage(
  message: Message,
  place: PlaceLink,
  buttonRow: (row: Message["buttons"][0]) => ComponentChildren,
) {
  const { id, spans } = message;
  const offers = otherMeanings(message);
  return (
    <div class="message bot" data-id={id}>
      <div class="body">
        <Sender own={false} />
        <button type="button" class="place-link" onClick={() => openPlace(place)}>
          {spans[0].text}
          {icon("next")}
        </button>
        {offers.length > 0 && buttonRow(offers)}
      </div>
    </div>
  );
}

export function UnsentMessage({ item }: { item: Item }) {
  const { status, reason = "", files } = item;
  const isRefused = status === "refused";
  const state = status === "waiting" ? _("Waiting for the connection") : _("Sending");
  const discard = () => outbox.remove(item);
  return (
    <div class="message own unsent">
      <div class="body">
        <Sender own />
        <Quote replyTo={item.replyTo} />
        {item.text && (
          <div class="text typed" dir="auto">
            {item.text}
          </div>
        )}
        {files.map((file) => (
          <UploadingFile upload={file} />
        ))}
        {isRefused && (
          <p class="error" role="alert">
            {_("Not sent: {reason}", { reason })}
          </p>
        )}
        <div class="meta">
          {isRefused && [action(_("Edit"), () => takeBack(item)), action(_("Discard"), discard)]}
          {!isRefused && !item.posted && files.length > 0 && action(_("Cancel"), () => takeBack(item))}
          {!isRefused && (
            <span class="state">
              <span>
                {icon("clock")}
                {state}
              </span>
            </span>
          )}
        </div>
      </div>
    </div>
  );
}

export function Writing({ spans }: { spans: Span[] | null }) {
  const dots = (
    <span class="dots" role="img" aria-label={_("Homeroom is working")}>
      <i />
      <i />
      <i />
    </span>
  );
  return (
    <div class={`message bot ${spans?.length ? "" : "working"}`} data-id="writing">
      <div class="body">
        {spans && (
          <div class="text">
            <Spans spans={spans} onCommand={sendCommand} />
          </div>
        )}
        {dots}
      </div>
    </div>
  );
}
