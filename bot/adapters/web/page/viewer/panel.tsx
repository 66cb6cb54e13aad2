// A document beside the chat, in its place or on the whole screen: its title, its files, and the one that is open.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { IconButton, icon } from "../icons";
import { useImport } from "../lazy";
import type { MessageDocument, MessageFile, Subject } from "../protocol";
import { _ } from "../texts";
import { PartView } from "./content";
import { Choices } from "./controls";
import { keepPosition, lastFile, lastPosition } from "./last_position";
import { Status, useResponse } from "./loading";
import { directionOf } from "./parts";
import { useRetractions } from "./retractions";
import { SelectionBar } from "./selection";
import type { ItemPart, Part, Position, Quote, Spot } from "./view";
import "./panel.css";

/** `tool` is a further button in the bar of the whole screen. */
type Screen = {
  isWhole: boolean;
  setWhole: (isWhole: boolean) => void;
  onLong?: () => void;
  tool?: ComponentChildren;
};

type Props = {
  subject: Subject;
  spot?: Spot;
  /** Given if the caller decides when it has the whole screen. */
  screen?: Screen;
  /** Missing within a place, which has the title. */
  onClose?: () => void;
  /** Presses a button of the chat. */
  onPress: (data: string) => void;
  onQuote?: (quote: Quote) => void;
};

export function Panel(props: Props) {
  const [isEnlarged, setEnlarged] = useState(false);
  const screen = props.screen ?? { isWhole: isEnlarged, setWhole: setEnlarged };
  const { isWhole } = screen;
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (!isWhole) return;
    function onKeyDown(event: KeyboardEvent) {
      if (event.key !== "Escape" || event.defaultPrevented || document.querySelector("dialog[open]")) return;
      event.preventDefault();
      screen.setWhole(false);
    }
    document.addEventListener("keydown", onKeyDown);
    document.documentElement.classList.add("with-reader");
    return () => {
      document.removeEventListener("keydown", onKeyDown);
      document.documentElement.classList.remove("with-reader");
    };
  }, [isWhole]);
  // The same item can have a new version, so each new subject is read again.
  const key = useMemo(() => ({}), [props.subject, props.spot]);
  return (
    <section
      class={`panel ${isWhole ? "whole" : ""}`}
      ref={frame}
      tabindex={-1}
      role={isWhole ? "dialog" : undefined}
      aria-label={isWhole ? _("Reader") : undefined}
    >
      <Opened key={key} {...props} screen={screen} frame={frame} />
    </section>
  );
}

function Opened({
  subject,
  spot,
  screen,
  frame,
  onClose,
  onPress,
  onQuote,
}: Props & { screen: Screen; frame: { current: HTMLElement | null } }) {
  const { isWhole } = screen;
  const shown = "file" in subject ? null : subject.document;
  const isWork = /^(S|draft-)/.test(shown?.item ?? "");
  const response = useResponse("api/view/item", shown && { item: shown.item, comments: isWork });
  const work = useImport(loadWork, isWork);
  useRetractions("file" in subject ? subject.file : null, response, onClose ?? (() => {})); // a place closes itself
  const [choice, choose] = useState<number | null>(null);
  const parts =
    "file" in subject
      ? [sentPart(subject.file)]
      : itemParts(subject.document, isWork ? [] : response.data?.parts);
  const title = "file" in subject ? subject.file.name : (response.data?.title ?? _("Document"));
  const [resumedFile] = useState(() => (isWhole && shown && !spot ? lastFile(shown.item) : 0));
  const first = firstPart(parts, shown, spot) ?? resumedFile ?? 0;
  const chosen = choice ?? (parts[first] ? first : 0);
  const part = parts[chosen];
  const target = choice === null ? (spot ?? spotOf(shown)) : undefined;
  if (part && target?.quote) Object.assign(part.source, { quotes: [target.quote], position: target.share });
  const start = useMemo(() => {
    const wanted = target ?? (shown && lastPosition(shown.item, chosen));
    return { page: wanted?.page ?? 1, share: wanted?.share ?? 0 };
  }, [chosen]);
  const onMove = (position: Position) => shown && keepPosition(shown.item, chosen, position);
  useLayoutEffect(() => {
    const body = frame.current?.querySelector(".panel-body") as HTMLElement | null;
    if (isWhole) (body ?? frame.current)?.focus({ preventScroll: true });
  }, [isWhole, Boolean(part)]);
  const recipients = (onQuote && response.data?.recipients) || [];
  function quoteInView(quote: Quote) {
    if (onClose) screen.setWhole(false); // a place does this itself, and returns to the whole screen
    onQuote?.(quote);
  }
  const only = parts.length === 1 && part.name !== title && part.name;
  const subtitle = [subject.document?.student_view && _("Student view"), only].filter(Boolean).join(" · ");
  const download = _("Download {name}", { name: part?.name });
  return (
    <>
      <div class="panel-header">
        <div class="panel-titles">
          {(onClose || isWhole) && (
            <h2 key={title} title={title} dir={directionOf(title)}>
              {title}
            </h2>
          )}
          {subtitle && <p>{subtitle}</p>}
        </div>
        {isWhole && screen.tool}
        {part?.download && (
          <a
            class="icon-button"
            href={part.download}
            download={part.name}
            title={download}
            aria-label={download}
          >
            {icon("download")}
          </a>
        )}
        <span class="to-whole">
          <IconButton
            name={isWhole ? "close" : "expand"}
            label={isWhole ? _("Leave full screen") : _("Full screen")}
            onClick={() => screen.setWhole(!isWhole)}
          />
        </span>
        {onClose && !isWhole && <IconButton name="close" label={_("Close the document")} onClick={onClose} />}
      </div>
      {parts.length > 1 && (
        <Choices label={_("Files")} names={parts.map(({ name }) => name)} chosen={chosen} onChoose={choose} />
      )}
      {shown && !response.data && <Status response={response} />}
      {work === "failed" && <p class="panel-status">{_("The document cannot be shown. Reload the page.")}</p>}
      {shown && response.data && work && work !== "failed" && (
        <work.GradedWork
          comments={response.data.comments}
          item={shown.item}
          parts={response.data.parts}
          atReport={shown.at_report}
          atMark={shown.mark}
        />
      )}
      {response.data && !isWork && !part && <p class="panel-status">{_("There is nothing to show here.")}</p>}
      {part && (
        <PartView
          key={chosen}
          part={part}
          start={start}
          second={target?.second}
          isInPlace={!onClose && !isWhole}
          onMove={onMove}
          onLong={screen.onLong}
          onPress={onPress}
        />
      )}
      {shown && recipients.length > 0 && (
        <SelectionBar item={shown.item} title={title} recipients={recipients} onQuote={quoteInView} />
      )}
    </>
  );
}

/** Only handed-in work needs it, so a material does not wait for it. */
const loadWork = () => import("./graded_work");

/** Returns the index of the part that a link or a reply names. */
function firstPart(parts: Part[], shown: MessageDocument | null, spot?: Spot) {
  if (spot?.file) return parts.findIndex(({ source }) => source.sha256) + spot.file - 1;
  return shown?.at_report ? parts.findIndex(({ source }) => source.report) : undefined;
}

function spotOf(shown: MessageDocument | null): Spot | undefined {
  return shown && (shown.quotes?.length || shown.page > 1) ? { page: shown.page } : undefined;
}

function sentPart({ name, url, stored }: MessageFile): Part {
  const [message, file] = url.split("/").map(Number).filter(Number.isInteger);
  return { name, source: stored ?? { message, file }, download: url };
}

function itemParts(
  { item, student_view, quotes, position }: MessageDocument,
  parts: ItemPart[] = [],
): Part[] {
  return parts.map(({ name, sha256, report }, at) => {
    const query = new URLSearchParams({ item, sha256, ...(student_view && { student: "yes" }) });
    // The tutor quotes an assignment's instructions, not its files.
    const source = { item, sha256, report, ...(at === 0 && { quotes, position }) };
    return { name, source, download: sha256 && `api/view/download?${query}` };
  });
}
