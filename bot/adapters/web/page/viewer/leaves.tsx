// The pages of a file, or a photo, in the reader and on the desk. A page is loaded only while it is near.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { _ } from "../texts";
import { pictureSource, textOf } from "./elements";
import { RANKS, useKept } from "./kept";
import { Status } from "./loading";
import { pinNotes, pinOnPage } from "./pins";
import { boxStyle, rotated } from "./places";
import { useNear } from "./position";
import { textLayer } from "./text_layer";
import type { Box, Cover, Element, Part, Pin } from "./view";

/** The longer side of a page, at first and after zooming in. */
const PIXELS = 1600;
const ZOOMED_PIXELS = 3200;
const READER_SCREENS_AHEAD = 1.5;

export function contentOf(source: Part["source"], page: number = 1, pixels: number = PIXELS) {
  return { path: "api/view/content", body: { ...source, page, pixels }, canChange: Boolean(source.report) };
}

type Props = {
  /** The page that was loaded first, or the photo. */
  first: Element;
  source: Part["source"];
  name: string;
  pins?: Pin[];
  turns?: number;
  isSharp: boolean;
  /** It is loaded before it is near. */
  startPage?: number;
  cover?: Cover;
};

export function Leaves(props: Props) {
  return (props.first.shapes ?? [0]).map((shape, at) => (
    <Leaf
      {...props}
      number={at + 1}
      shape={shape}
      pins={props.pins?.filter(({ place }) => place.page === at + 1)}
    />
  ));
}

/** @param props `shape` is the width divided by the height, or 0 */
export function Leaf({
  first,
  source,
  name,
  pins = [],
  turns = 0,
  isSharp,
  startPage,
  cover,
  number,
  shape,
}: Props & { number: number; shape: number }) {
  const frame = useRef<HTMLDivElement>(null);
  const isPage = first.kind === "page";
  const isWanted = useNear(frame, source.layer ? READER_SCREENS_AHEAD : undefined);
  const isFirst = number === (first.number ?? 1);
  const plain = useKept(
    (isWanted || number === startPage) && !isFirst ? contentOf(source, number) : null,
    RANKS.page,
  );
  const sharp = useKept(isWanted && isSharp ? contentOf(source, number, ZOOMED_PIXELS) : null, RANKS.later);
  const usual: Element | undefined = isFirst ? first : plain.data?.view.root;
  const root: Element | undefined = sharp.data?.view.root ?? usual;
  const layer = useMemo(() => usual && textLayer(usual), [usual]);
  const ownShape = useRef(0);
  if (usual?.lines) ownShape.current = usual.width / usual.height;
  // The browser measures a photo, since it also turns it upright.
  const [measured, setMeasured] = useState(0);
  const [isBroken, setBroken] = useState(false);
  const onLoad = ({ currentTarget }: TargetedEvent<HTMLImageElement>) =>
    shape || setMeasured(currentTarget.naturalWidth / currentTarget.naturalHeight);
  // The text stays, so that a page which is dropped keeps its height.
  const text = useRef<unknown>(null);
  if (root?.kind === "page") text.current = pageText(root);
  const label = isPage ? _("Page {page} of {pages}", { page: number, pages: first.pages }) : name;
  const covered = (cover?.onEveryPage || cover?.page === number) && rotated(cover, turns);
  const isDrawn = root?.data && !isBroken;
  const blobUrl = useBlobUrl(source.layer ? root?.data : undefined);
  return (
    <>
      <div
        class={`leaf ${turns % 2 ? "sideways" : ""}`}
        ref={frame}
        data-spot="page"
        data-at={number}
        data-turns={turns}
        style={{ "--shape": String(ownShape.current || shape || measured || 0.75), "--turns": String(turns) }}
      >
        {isDrawn ? (
          <img
            src={blobUrl || pictureSource(root.data)}
            alt={label}
            draggable={false}
            onLoad={onLoad}
            onError={() => setBroken(true)}
          />
        ) : (
          <p class="panel-status">
            {label}
            {root && (
              <>
                <br />
                {_("It cannot be shown here.")}
              </>
            )}
          </p>
        )}
        {covered ? nameCover(covered) : layer}
        {isPage && isDrawn && !layer && (
          <span class="leaf-number" aria-hidden="true">
            {label}
          </span>
        )}
        {plain.error && <Status response={plain} />}
        {pins.map((pin) => pinOnPage(pin, turns))}
      </div>
      <div class="below-leaf">
        {pinNotes(pins)}
        {!covered && text.current}
      </div>
    </>
  );
}

/** An address of the picture that ends when its page is dropped. The page cannot revoke a data: URL. */
function useBlobUrl(data: string | undefined) {
  const url = useMemo(() => {
    const [, type, base64] =
      pictureSource(data ?? "")?.match(/^data:(image\/(?:jpeg|png|webp));base64,(.*)/) ?? [];
    if (!base64) return "";
    const characters = atob(base64);
    const bytes = new Uint8Array(characters.length).map((_zero, at) => characters.charCodeAt(at));
    return URL.createObjectURL(new Blob([bytes], { type }));
  }, [data]);
  useLayoutEffect(() => () => URL.revokeObjectURL(url), [url]);
  return url;
}

/**
 * The notes that a page of a PDF contains. Handed-in work has its text here, since dragging on it marks a place.
 */
function pageText(root: Element) {
  return (
    <>
      {root.comments?.map((text) => (
        <p class="panel-note">{_("Comment: {text}", { text })}</p>
      ))}
      {!root.lines && (
        <details class="page-text">
          <summary>{_("Text of this page")}</summary>
          <p dir="auto">{textOf(root) || _("This page has no text, only a picture.")}</p>
        </details>
      )}
    </>
  );
}

/** Only the page covers the name. That is enough: it prevents bias, and the name is no secret. */
export const nameCover = (box: Box) => (
  <div class="name-cover" style={boxStyle(box)}>
    {_("Name hidden")}
  </div>
);
