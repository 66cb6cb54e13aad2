// One file or text in the panel, with the controls that its kind needs.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { IconButton, icon } from "../icons";
import { _, fileSize } from "../texts";
import { Choices, Pager, Zoom } from "./controls";
import { elementsOf, prose, table, textOf } from "./elements";
import { Find } from "./find";
import { contentOf } from "./leaves";
import { Lines } from "./lines";
import { Status, useResponse } from "./loading";
import { PAGES_MAX, Pages } from "./pages";
import { Player } from "./player";
import { follow } from "./position";
import { report } from "./report";
import { Transcript } from "./transcript";
import type { Content, Element, PageControls, Part, Position } from "./view";

const TOP = { page: 1, share: 0 };
const LONG_TEXT_SCREENS = 2;

type Props = {
  part: Part;
  /** Where it opens, unless it has quotes. */
  start: Position;
  /** Where a recording starts. */
  second?: number;
  /** A text scrolls with the place around it. */
  isInPlace: boolean;
  onMove: (position: Position) => void;
  /** It has pages or a transcript, or is a long text. */
  onLong?: () => void;
  onPress: (data: string) => void;
};

export function PartView({ part, start, second, isInPlace, onMove, onLong, onPress }: Props) {
  const [place, setPlace] = useState<{ member?: number; sheet?: number; source?: boolean; asText?: boolean }>(
    {},
  );
  const [path, setPath] = useState("");
  const [zoom, setZoom] = useState(1);
  const [page, setPage] = useState(start.page);
  const [isFinding, setFinding] = useState(false);
  const body = useRef<HTMLDivElement>(null);
  const controls = useRef<PageControls>(null);
  const isUsualView = place.member === undefined && !place.asText && !place.sheet;
  const position = useRef(start);
  const opening = useMemo(() => (isUsualView ? position.current : TOP), [place]);
  const firstSource = { ...part.source, ...place, layer: true };
  const source = { ...firstSource, quotes: undefined, position: undefined };
  const response = useResponse("api/view/content", {
    ...contentOf(firstSource, opening.page).body,
    polls: true,
  });
  const isAnswered = response.asked.member === place.member && response.asked.asText === place.asText;
  const content: Content | null = isAnswered ? response.data : null;
  const root = content?.view.root;
  const name = place.member === undefined ? part.name : path;
  const isPicture = root?.kind === "page" || root?.kind === "picture";
  const isText = ["prose", "code", "table", "transcript"].includes(root?.kind ?? "");
  const hasTranscript = Boolean(root?.cues?.length);
  const pages = Math.min(root?.pages ?? 0, PAGES_MAX);
  const canFind = pages > 0 || ((isText || hasTranscript) && !isInPlace);

  useLayoutEffect(() => {
    if (!root || isPicture || !body.current) return;
    return scrollText(body.current, isUsualView ? position.current.share : 0, position.current === start);
  }, [root, isInPlace]);
  useLayoutEffect(() => {
    const height = body.current?.offsetHeight ?? 0;
    if (pages > 0 || hasTranscript || (isText && height > LONG_TEXT_SCREENS * innerHeight)) onLong?.();
  }, [root]);
  useLayoutEffect(() => {
    const panel = body.current?.parentElement;
    function onKeyDown(event: KeyboardEvent) {
      if (event.key === "Escape" && isFinding) closeFind();
      else if (event.key === "f" && (event.ctrlKey || event.metaKey) && canFind) openFind();
      else return;
      event.preventDefault();
    }
    panel?.addEventListener("keydown", onKeyDown);
    return () => panel?.removeEventListener("keydown", onKeyDown);
  }, [isFinding, canFind]);

  function openFind() {
    setFinding(true);
    body.current?.parentElement?.querySelector(".find")?.querySelector("input")?.select();
  }

  function closeFind() {
    body.current?.focus();
    setFinding(false);
  }

  function moveTo(next: Position) {
    setPage(next.page);
    if (!isUsualView) return;
    position.current = next;
    onMove(next);
  }

  function onScroll({
    currentTarget: { scrollTop, scrollHeight, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }) {
    if (isText && !isInPlace)
      moveTo({ page: 1, share: scrollTop && (scrollTop + clientHeight / 4) / scrollHeight });
  }

  function openMember(member: number, itsPath: string) {
    body.current?.focus();
    setPath(itsPath);
    setPlace({ member });
  }

  function closeMember() {
    body.current?.focus();
    setPlace({});
  }

  const shown = useMemo(() => {
    if (!content || !root) return null;
    return root.kind === "archive" ? members(root, openMember) : converted(content, onPress, second);
  }, [content]);
  const sheets = content?.view.sheets ?? [];
  const tools = [
    place.member !== undefined && (
      <div class="steps member">
        <IconButton
          name="previous"
          label={_("All files of {name}", { name: part.name })}
          onClick={closeMember}
        />
        <span title={path}>{path}</span>
      </div>
    ),
    pages > 0 && (
      <Pager page={page} pages={pages} onPage={(number: number) => controls.current?.toPage(number)} />
    ),
    isPicture && <Zoom zoom={zoom} onZoom={setZoom} />,
    (content?.view.hasText || place.asText) && (
      <button
        type="button"
        class="button"
        aria-pressed={Boolean(place.asText)}
        onClick={() => setPlace({ ...place, asText: !place.asText })}
      >
        {_("As text")}
      </button>
    ),
    content?.view.hasSource && !content.byStaff && (
      <button
        type="button"
        class="button"
        aria-pressed={Boolean(place.source)}
        onClick={() => setPlace({ ...place, source: !place.source })}
      >
        {_("Line numbers")}
      </button>
    ),
    canFind && (
      <div class="steps to-find">
        <IconButton name="search" label={_("Find in this file")} onClick={openFind} />
      </div>
    ),
  ];
  const notes = content ? [...content.notes, ...content.view.notes] : [];
  const needsDownload = root?.kind === "nothing" || (response.error && !content);
  return (
    <>
      {tools.some(Boolean) && <div class="panel-tools">{tools}</div>}
      {isFinding && canFind && body.current && (
        <Find
          key={root}
          body={body.current}
          source={source}
          page={page}
          pages={pages}
          controls={controls}
          onClose={closeFind}
        />
      )}
      {sheets.length > 1 && (
        <Choices
          label={_("Sheets")}
          names={sheets}
          chosen={place.sheet ?? 0}
          onChoose={(sheet: number) => setPlace({ ...place, sheet })}
        />
      )}
      <div
        class={`panel-body shows-${root?.kind}`}
        ref={body}
        tabindex={0}
        role="group"
        aria-label={name}
        aria-busy={response.isLoading && Boolean(content)}
        onScroll={onScroll}
      >
        {notes.map((note) => (
          <p class="panel-note">{note}</p>
        ))}
        <Status response={{ ...response, data: content }} />
        {isPicture ? (
          <Pages
            key={root}
            first={root}
            source={source}
            firstSource={firstSource}
            name={name}
            zoom={zoom}
            share={opening.share}
            onZoom={setZoom}
            onMove={moveTo}
            controls={controls}
          />
        ) : (
          shown
        )}
        {needsDownload && part.download && (
          <p class="panel-download">
            <a class="button primary" href={part.download} download={part.name}>
              {icon("download")}
              {_("Download {name}", { name: part.name })}
            </a>
          </p>
        )}
      </div>
    </>
  );
}

/**
 * Shows any content but a picture, a page or an archive.
 * @param second where a recording starts
 */
export function converted(content: Content, onPress: (data: string) => void, second?: number) {
  const { root } = content.view;
  switch (root.kind) {
    case "prose":
      return prose(content, onPress);
    case "code":
      return <Lines code={root} />;
    case "table":
      return <div class="table-box sheet">{table(root, null)}</div>;
    case "video":
    case "audio":
      return <Player key={root} second={second} root={root} />;
    case "transcript":
      return <Transcript root={root} />;
    case "report":
      return report(root);
    case "nothing":
      return <p class="panel-status">{textOf(root)}</p>;
  }
  return null;
}

function members(archive: Element, onOpen: (member: number, path: string) => void) {
  const rows = elementsOf(archive).map((member, at) => {
    const path = textOf(member);
    const cut = path.lastIndexOf("/") + 1;
    return (
      <li>
        <button type="button" onClick={() => onOpen(at, path)}>
          {icon("file")}
          <span class="path">
            <span class="folder">{path.slice(0, cut)}</span>
            {path.slice(cut)}
          </span>
          <small>{fileSize(member.size)}</small>
        </button>
      </li>
    );
  });
  if (rows.length === 0) return <p class="panel-status">{_("There is nothing to show here.")}</p>;
  return <ul class="members">{rows}</ul>;
}

/** Scrolls to the quoted passage, or else to a share of the text. Returns a function that ends it. */
function scrollText(body: HTMLElement, share: number, seeksQuote: boolean) {
  const quote = seeksQuote && body.querySelector("mark");
  body.scrollTop = 0;
  if (!quote && !share) return;
  return follow(body, () => {
    if (quote)
      body.scrollTop +=
        quote.getBoundingClientRect().top - body.getBoundingClientRect().top - body.clientHeight / 4;
    else body.scrollTop = share * body.scrollHeight - body.clientHeight / 4;
  });
}
