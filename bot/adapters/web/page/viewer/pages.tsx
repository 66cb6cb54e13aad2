// The pages of a file in one column. The reader's position stays when a page, the zoom or the screen changes size.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { _ } from "../texts";
import { allowedZoom } from "./controls";
import { pauseUntil } from "./kept";
import { Leaf } from "./leaves";
import { followPinches, type Point } from "./pinch";
import { inView } from "./position";
import type { Element, PageControls, Part, Position } from "./view";

/** Browsers limit the height of an element. */
export const PAGES_MAX = 3000;
/** Pages further below get their room after the first one is drawn. */
const EARLY_PAGES = 8;
const WIDTH = { min: 280, max: 992 };
const MARGINS = 12;
/** At least so much of a page stays in view above a quote. */
const ABOVE_QUOTE = 0.1;
/** A page whose longer side takes more pixels is loaded again, sharper. */
const PLAIN_PIXELS_MAX = 1800;
const DENSITY_MAX = 1.5;

type Props = {
  /** The page that was loaded first, or a picture. Other pages have its shape until they arrive. */
  first: Element;
  source: Part["source"];
  /** The source of the first page, which can have quotes. */
  firstSource: Part["source"];
  name: string;
  /** The share of the first page that is above the view, unless it has a quote. */
  share: number;
  zoom: number;
  onZoom: (zoom: number) => void;
  onMove: (position: Position) => void;
  controls: { current: PageControls | null };
};

export function Pages(props: Props) {
  const { first, source, firstSource, name, zoom } = props;
  const latest = useRef(props);
  latest.current = props;
  const column = useRef<unknown>(null) as { current: HTMLDivElement };
  const view = useRef<View>(null);
  const [isSharp, setSharp] = useState(false);
  const [count, setCount] = useState(Math.min((first.number ?? 1) + EARLY_PAGES, PAGES_MAX));
  const shape = first.width / first.height || 0;
  useLayoutEffect(() => {
    const onWidth = (width: number) =>
      setSharp(
        (width / Math.min(1, shape || 0.75)) * Math.min(devicePixelRatio, DENSITY_MAX) > PLAIN_PIXELS_MAX,
      );
    view.current = new View(column.current, shape, latest, onWidth);
    props.controls.current = view.current;
    const nextFrame = () => new Promise(requestAnimationFrame);
    const decoded = Promise.resolve(column.current.querySelector("img")?.decode());
    pauseUntil(
      decoded
        .then(nextFrame, nextFrame)
        .then(nextFrame)
        .then(() => setCount(PAGES_MAX)),
    );
    return view.current.follow();
  }, []);
  useLayoutEffect(() => view.current?.zoomTo(zoom), [zoom]);
  const leaves = useMemo(
    () =>
      Array.from({ length: Math.min(first.pages ?? 1, count) }, (_none, at) => (
        <Leaf
          first={first}
          source={at + 1 === first.number ? firstSource : source}
          name={name}
          number={at + 1}
          shape={shape}
          isSharp={isSharp}
        />
      )),
    [isSharp, count],
  );
  return (
    <>
      <div class="pages" ref={column}>
        {leaves}
      </div>
      {first.pages > PAGES_MAX && (
        <p class="panel-note">
          {_("This is only the beginning, because the file is long. Download it for the rest.")}
        </p>
      )}
    </>
  );
}

class View {
  column;
  body;
  shape;
  props;
  onWidth;
  zoom;
  position;

  /** The sizes and the scrolling at which `position` was right. */
  #seen = { sizes: "", scrollTop: 0, width: 0 };

  constructor(
    column: HTMLElement,
    shape: number,
    props: { current: Props },
    onWidth: (width: number) => void,
  ) {
    this.column = column;
    this.body = column.parentElement as HTMLElement;
    this.shape = shape;
    this.props = props;
    this.onWidth = onWidth;
    this.zoom = props.current.zoom;
    this.position = {
      page: Math.min(props.current.first.number ?? 1, PAGES_MAX),
      share: props.current.share,
    };
  }

  /** Returns a function that stops it. */
  follow() {
    const { body, column } = this;
    this.#layOut();
    this.#showQuote();
    this.props.current.onMove(this.position);
    const ofBody = new ResizeObserver(() => this.#layOut());
    const ofColumn = new ResizeObserver(() => this.#sizes() === this.#seen.sizes || this.#restore());
    ofBody.observe(body);
    ofColumn.observe(column);
    body.onscroll = () => {
      const isByUser = this.#sizes() === this.#seen.sizes && body.scrollTop !== this.#seen.scrollTop;
      if (isByUser && !column.style.transform) this.notePosition();
    };
    const limited = (factor: number) => allowedZoom(this.zoom * factor) / this.zoom;
    const stopPinches = followPinches(body, column, limited, (from) => this.#beginZoom(from));
    return () => {
      ofBody.disconnect();
      ofColumn.disconnect();
      body.onscroll = null;
      stopPinches();
    };
  }

  toPage(page: number) {
    this.position = { page, share: 0 };
    this.#restore();
    this.props.current.onMove(this.position);
  }

  zoomTo(zoom: number) {
    if (zoom === this.zoom) return;
    const { left, top } = this.body.getBoundingClientRect();
    const point = { x: left + this.body.clientWidth / 2, y: top };
    this.#beginZoom(point)(zoom / this.zoom, point);
  }

  /** @param page by default the one in view */
  notePosition(page: number = Number(inView(this.body, ".leaf")?.dataset.at)) {
    const { top, height } = this.#boxOf(page);
    this.position = { page, share: (this.body.getBoundingClientRect().top - top) / height };
    this.#noteSizes();
    this.props.current.onMove(this.position);
  }

  /** What is at the point `from` ends at the point `to`. */
  #beginZoom(from: Point): (factor: number, to: Point) => void {
    const touched = document.elementFromPoint(from.x, from.y)?.closest(".leaf");
    const page = Number(touched?.getAttribute("data-at") ?? this.position.page);
    const before = this.#boxOf(page);
    return (factor, to) => {
      this.zoom = allowedZoom(this.zoom * factor);
      this.#layOut();
      const after = this.#boxOf(page);
      const growth = after.width / before.width;
      this.body.scrollBy(
        after.left + (from.x - before.left) * growth - to.x,
        after.top + (from.y - before.top) * growth - to.y,
      );
      this.notePosition();
      this.props.current.onZoom(this.zoom);
    };
  }

  /** Without zoom, a slide fits the screen, and an upright page its width. */
  #layOut() {
    const { clientWidth, offsetHeight } = this.body;
    const widest = this.shape > 1 ? Math.max(WIDTH.min, (offsetHeight - MARGINS) * this.shape) : WIDTH.max;
    const width = Math.floor(Math.min(clientWidth - MARGINS, widest) * this.zoom);
    // Larger, the end of the page before could fill the screen.
    if (width !== this.#seen.width) this.position.share = Math.max(0, this.position.share);
    this.#seen.width = width;
    this.column.style.setProperty("--leaf-width", String(width));
    this.onWidth(width);
    this.#restore();
  }

  /** Scrolls no further than to the end of the quote's page, so a slide stays whole. */
  #showQuote() {
    const { quoteTop } = this.props.current.first;
    if (quoteTop === undefined) return;
    const overflow = 1 - this.body.clientHeight / (this.#boxOf(this.position.page).height || 1);
    this.position.share = Math.max(0, Math.min(quoteTop - ABOVE_QUOTE, overflow));
    this.#restore();
  }

  #restore() {
    const { page, share } = this.position;
    const { top, height } = this.#boxOf(page);
    const distance = top + share * height - this.body.getBoundingClientRect().top;
    if (page === 1 && share === 0) this.body.scrollTop = 0;
    else if (Math.abs(distance) >= 1) this.body.scrollTop += distance; // on iOS, any change ends a swipe
    this.#noteSizes();
  }

  #noteSizes() {
    Object.assign(this.#seen, { sizes: this.#sizes(), scrollTop: this.body.scrollTop });
  }

  #sizes() {
    return `${this.body.clientWidth} ${this.body.clientHeight} ${this.column.offsetHeight}`;
  }

  #boxOf(page: number) {
    return (this.column.querySelector(`.leaf[data-at="${page}"]`) ?? this.column).getBoundingClientRect();
  }
}
