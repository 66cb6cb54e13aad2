// One file of a submission, a member of its archive, its typed text or its report. It is loaded when it comes near.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { icon } from "../icons";
import { _ } from "../texts";
import { converted } from "./content";
import { cellsOf, elementsOf, textOf } from "./elements";
import { decoding, pauseUntil, RANKS, useKept } from "./kept";
import { contentOf, Leaves } from "./leaves";
import { Lines } from "./lines";
import { Status } from "./loading";
import { Scroller } from "./parts";
import { pinNotes, pinnedRows } from "./pins";
import { isIn } from "./places";
import { useNear } from "./position";
import type { Content, Cover, Element, Pin, Place, WorkFile, WorkSource } from "./view";

/** The members of a larger archive begin closed, so that they are a list. */
const OPEN_MEMBERS_MAX = 20;

/** A name can be that of the student, so only its ending stays. */
export function hiddenName(name: string, number: number | string) {
  return _("File {number}", { number }) + (name.match(/\.(?:[a-z\d]{1,4}|ipynb)$/i)?.[0] ?? "");
}

type Props = {
  source: WorkSource;
  file: WorkFile;
  /** The name that the reader sees. */
  name: string;
  /** Those of the file and its members. */
  pins: Pin[];
  settings: {
    zoom: number;
    turns: Record<string, number>;
    hidesNames: boolean;
    cover?: Cover;
    scrollTo: (to?: globalThis.Element) => void;
  };
  isFirst?: boolean;
  beginsClosed?: boolean;
  /**
   * If the
   *   submission opens in this file.
   */
  opening?: { page: number; onLoad: (leaf: HTMLElement) => void; onVisible?: () => void };
};

export function FileView({ source, file, name, pins, settings, isFirst, beginsClosed, opening }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const [isOpen, setOpen] = useState(!beginsClosed || pins.length > 0);
  const hasLines = pins.some(({ place }) => isIn(place, file) && place.first_line);
  const [wantsSource, setSource] = useState(hasLines);
  const [asText, setAsText] = useState(false);
  const current = pins.find((pin) => pin.isCurrent);
  useLayoutEffect(() => {
    if (current) setOpen(true);
    if (current?.place.page) setAsText(false);
    if (hasLines) setSource(true);
  }, [JSON.stringify(current?.place), hasLines]);

  const isNear = useNear(frame);
  const isWanted = useRef(false);
  isWanted.current ||= isOpen && Boolean(isFirst || isNear || current);
  const usual = useKept(isWanted.current ? contentOf(source) : null, RANKS.file);
  const hasSource = usual.data?.view.hasSource;
  const [sheet, setSheet] = useState(0);
  const variant = hasSource && wantsSource ? { source: true } : asText || sheet ? { sheet, asText } : null;
  const other = useKept(variant && contentOf({ ...source, ...variant }), RANKS.file);
  const response = variant ? other : usual;
  const content: Content | null = response.data;
  const root = content?.view.root;

  const startPage = Math.min(opening?.page ?? 1, root?.shapes?.length ?? 1);
  const later = useKept(startPage > 1 ? contentOf(source, startPage) : null, RANKS.file);
  const isSettled = Boolean(usual.data || usual.error) && !later.isLoading;
  useLayoutEffect(() => {
    if (!isSettled || !opening) return;
    const leaf = frame.current?.querySelector(`.leaf[data-at="${startPage}"]`) as HTMLElement | null;
    if (leaf) opening.onLoad(leaf);
    const picture = leaf?.querySelector("img");
    const nextFrame = () => new Promise(requestAnimationFrame);
    const drawing = Promise.resolve(picture && decoding(picture)).then(nextFrame, nextFrame);
    void drawing.then(() => frame.current && opening.onVisible?.());
    if (picture) pauseUntil(drawing.then(nextFrame));
  }, [isSettled]);

  const cells = useMemo(() => (content ? cellsOf(content) : []), [content]);
  const plain = useMemo(() => content && cells.length === 0 && converted(content, () => {}), [content]);
  const placed = pins.filter(({ place }) => root && hasPlace(root, file, place));
  const cover = settings.cover?.sha256 === file.sha256 ? settings.cover : undefined;
  const key = JSON.stringify(file);
  const paths = root?.kind === "archive" ? root.children.map(textOf) : [];
  const members = paths.map((path, at) => (settings.hidesNames ? hiddenName(path, at + 1) : path));
  const toMember = (at: number) => settings.scrollTo(frame.current?.querySelectorAll(".work-file")[at]);

  function shown(root: Element) {
    if (cells.length > 0)
      return (
        <div class="prose" dir="auto">
          {pinnedRows("cell", cells, placed)}
        </div>
      );
    switch (root.kind) {
      case "page":
      case "picture":
        return (
          <Leaves
            first={root}
            source={source}
            name={name}
            pins={placed}
            turns={settings.turns[key] ?? 0}
            isSharp={settings.zoom > 1}
            startPage={startPage}
            cover={cover}
          />
        );
      case "code":
        return <Lines code={root} pins={placed} />;
      case "table":
        return (
          <Scroller key={sheet} class="whole-table" label={_("Table")}>
            {plain}
          </Scroller>
        );
      case "archive":
        if (root.children.length === 0)
          return <p class="panel-status">{_("There is nothing to show here.")}</p>;
        return paths.map((member, at) => (
          <FileView
            source={{ ...source, member: at }}
            file={{ ...file, member }}
            name={members[at]}
            settings={settings}
            pins={placed.filter(({ place }) => place.member === member)}
            isFirst={isFirst && at === 0}
            beginsClosed={root.children.length > OPEN_MEMBERS_MAX}
          />
        ));
    }
    return plain;
  }

  const sheets: string[] = (asText ? other : usual).data?.view.sheets ?? [];
  const notes = content ? [...content.notes, ...content.view.notes] : [];
  const strays = content || response.error ? pins.filter((pin) => !placed.includes(pin)) : [];
  const unnamed = (text: string): string =>
    settings.hidesNames && file.name ? text.replaceAll(file.name, name) : text;
  const inside = () => (
    <>
      {notes.map((note) => (
        <p class="panel-note">{note}</p>
      ))}
      {pinNotes(strays)}
      {members.length > 1 && members.length <= OPEN_MEMBERS_MAX && (
        <div class="choices" role="group" aria-label={name}>
          {members.map((path, at) => (
            <button type="button" title={path} onClick={() => toMember(at)}>
              {path.split("/").at(-1)}
            </button>
          ))}
        </div>
      )}
      {!root && (
        <div class={response.error ? "" : "unloaded"}>
          <Status response={response} />
        </div>
      )}
      {root && (root.kind === "nothing" ? <p class="panel-status">{unnamed(textOf(root))}</p> : shown(root))}
    </>
  );
  return (
    <div class={`work-file ${current ? "has-target" : ""}`} ref={frame} data-file={key}>
      <div class="file-bar">
        <h3>
          <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {icon(isOpen ? "down" : "next")}
            <span>{name}</span>
          </button>
        </h3>
        {sheets.length > 1 && sheets.map((title, at) => toggle(title, at === sheet, () => setSheet(at)))}
        {hasSource && toggle(_("Line numbers"), wantsSource, () => setSource(!wantsSource))}
        {usual.data?.view.hasText && toggle(_("As text"), asText, () => setAsText(!asText))}
        {file.sha256 &&
          !file.member &&
          !source.item.startsWith("draft-") &&
          download(source, name, settings.hidesNames, Boolean(cover))}
      </div>
      {isOpen && inside()}
    </div>
  );
}

/** A typed place can name a line or a page that does not exist. Its comment is then shown above the file. */
function hasPlace(root: Element, file: WorkFile, place: Place) {
  if (root.kind === "archive") return root.children.some((member) => textOf(member) === place.member);
  if (!isIn(place, file)) return false;
  if (place.page) return place.page <= (root.kind === "picture" ? 1 : (root.shapes?.length ?? 0));
  const row = elementsOf(root)[(place.cell || place.first_line) - 1];
  return row?.kind === (place.cell ? "notebook_cell" : "line");
}

export function toggle(label: string, isOn: boolean, onClick: () => void) {
  return (
    <button type="button" class="button" aria-pressed={isOn} onClick={onClick}>
      {label}
    </button>
  );
}

function download({ item, sha256 }: WorkSource, name: string, hidesName: boolean, isCovered: boolean) {
  const query = new URLSearchParams({ item, sha256, ...(hidesName && { unnamed: "yes" }) });
  if (isCovered) query.set("covered", "yes");
  const label = _("Download {name}", { name });
  return (
    <a
      class="icon-button"
      href={`api/view/download?${query}`}
      download={name}
      title={label}
      aria-label={label}
    >
      {icon("download")}
    </a>
  );
}
