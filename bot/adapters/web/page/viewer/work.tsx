// A submission with its comments, for the desk and the panel. All its files are in one column that scrolls.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { RequestError } from "../api";
import { IconButton } from "../icons";
import { _ } from "../texts";
import { Zoom, zoomed } from "./controls";
import { pictureSource } from "./elements";
import { load, prepare, RANKS, useKept } from "./kept";
import { contentOf } from "./leaves";
import { Status } from "./loading";
import { completed, placeWords, WHOLE } from "./places";
import { usePointing } from "./pointing";
import { follow, inView, positionIn, readingHeight, TOP } from "./position";
import type { Cover, ItemPart, Pin, Place, ShownMark, WorkControls } from "./view";
import { FileView, hiddenName, toggle } from "./work_file";
import "./panel.css";
import "./work.css";

type Props = {
  /** The id of the submission. */
  item: string;
  /** The parts, if the caller has already read them. */
  parts?: ItemPart[];
  marks?: ShownMark[];
  /** A place that waits for its comment. */
  pending?: Partial<Place> | null;
  /** Each new object scrolls to that place of that mark. */
  shown?: { id: string; at?: number } | null;
  /** It opens at the report of the tests. */
  atReport?: boolean;
  /** It opens at this position, and notes where the reader goes. */
  reading?: { current: typeof TOP };
  /** It opens here, whatever `reading` says. */
  start?: typeof TOP;
  hidesNames?: boolean;
  cover?: Cover;
  /**
   * Without it, no place can be chosen. It gets null for a
   *   click in a file that is on no page, line or cell.
   */
  onPlace?: (place: Place | null) => void;
  onMark?: (id: string) => void;
  /** The first page, text or error of this submission is on the screen. */
  onVisible?: () => void;
  controls?: { current: WorkControls | null };
};

let ahead = new AbortController();

function partsOf(item: string) {
  return { path: "api/view/item", body: { item }, canChange: true };
}

function sourceOf(item: string, { sha256, report }: ItemPart) {
  return { item, sha256, report };
}

/** Loads the first screen of a submission. A later call replaces this one. */
export async function loadAhead(item: string, start: typeof TOP = TOP) {
  ahead.abort();
  ahead = new AbortController();
  const { signal } = ahead;
  try {
    const described = await load({ ...partsOf(item), canChange: false }, RANKS.ahead, signal);
    for (const part of described?.parts.slice(start.file, start.file + 2) ?? []) {
      const source = sourceOf(item, part);
      const root = (await load(contentOf(source), RANKS.ahead, signal))?.view.root;
      if (root?.kind === "archive") await load(contentOf({ ...source, member: 0 }), RANKS.ahead, signal);
      const hasPage = start.page <= root?.pages;
      const page = hasPage ? await load(contentOf(source, start.page), RANKS.ahead, signal) : null;
      prepare(pictureSource((page?.view.root ?? root)?.data));
      if (root?.kind !== "code") break;
    }
  } catch (error) {
    // The reader gets the error if it happens again when the work is opened.
    if (!(error instanceof RequestError)) throw error;
  }
}

export function Work(props: Props) {
  const [zoom, setZoom] = useState(1);
  return <OneWork key={props.item} {...props} zoom={zoom} setZoom={setZoom} />;
}

function OneWork(props: Props & { zoom: number; setZoom: (zoom: number) => void }) {
  const { item, marks = [], shown, hidesNames = false, zoom, onPlace, onMark, onVisible } = props;
  const body = useRef<unknown>(null) as { current: HTMLDivElement };
  const response = useKept(props.parts ? null : partsOf(item), RANKS.file);
  const parts: ItemPart[] | undefined = props.parts ?? response.data?.parts;
  const [turns, setTurns] = useState<Record<string, number>>({});
  const [current, setCurrent] = useState(shown);
  const pointing = usePointing(body, onPlace);
  const view = useScrolling(body);
  const [start] = useState(props.start ?? props.reading?.current ?? TOP);
  const firstFile = Math.min(start.file, (parts?.length ?? 1) - 1);
  const opening = {
    page: start.page,
    onVisible,
    // The caller moves the focus first, which would end the scrolling.
    onLoad: (leaf: HTMLElement) =>
      start === TOP || queueMicrotask(() => leaf.isConnected && view.toElement(leaf, start.share)),
  };
  function onScroll() {
    if (props.reading && body.current) props.reading.current = positionIn(body.current);
  }

  useLayoutEffect(() => {
    setCurrent(shown);
    if (shown && parts) view.toTarget();
  }, [shown, Boolean(parts)]);
  useLayoutEffect(() => {
    if (props.atReport && parts) view.toFile(parts.findIndex((part) => part.report));
  }, [Boolean(parts)]);
  const hasNothing = Boolean(response.error) || parts?.length === 0;
  useLayoutEffect(() => void (hasNothing && onVisible?.()), [hasNothing]);

  function onZoom(next: number) {
    view.keepPlace();
    props.setZoom(next);
  }

  function rotate() {
    const file = inView(body.current, ".leaf")?.closest("[data-file]")?.getAttribute("data-file");
    if (!file) return;
    pointing.stop();
    view.keepPlace();
    setTurns({ ...turns, [file]: ((turns[file] ?? 0) + 1) % 4 });
  }

  if (props.controls) {
    props.controls.current = {
      zoom: (step) => onZoom(zoomed(zoom, step)),
      rotate,
      turnPage: view.turnPage,
      toPage: view.toPage,
      point: pointing.start,
      focus: () => body.current?.focus(),
    };
  }

  const pins: Pin[] = marks.flatMap((mark) =>
    mark.places.map(completed).map((place, at) => {
      const isCurrent = current?.id === mark.id && (current.at ?? 0) === at;
      function onPress() {
        setCurrent(isCurrent ? null : { id: mark.id, at });
        onMark?.(mark.id);
      }
      return { place, mark, isCurrent, onPress };
    }),
  );
  const pending = pointing.place ?? props.pending;
  if (pending) pins.push({ place: completed(pending) });

  const files = parts?.filter((part) => part.sha256) ?? [];
  const nameOf = (part: ItemPart): string =>
    hidesNames && part.sha256 ? hiddenName(part.name, files.indexOf(part) + 1) : part.name;
  const { isPointing } = pointing;
  return (
    <div class={`work ${onPlace ? "markable" : ""} ${isPointing ? "pointing" : ""}`} data-item={item}>
      <div class="panel-tools">
        {parts && parts.length > 1 && (
          <div class="choices" role="group" aria-label={_("Files")}>
            {parts.map(nameOf).map((name, at) => (
              <button type="button" title={name} onClick={() => view.toFile(at)}>
                {name}
              </button>
            ))}
          </div>
        )}
        {onPlace && toggle(_("Place a comment"), isPointing, isPointing ? pointing.stop : pointing.start)}
        <Zoom zoom={zoom} onZoom={onZoom} />
        <div class="steps rotation">
          <IconButton name="rotate" repeats label={_("Rotate")} onClick={rotate} />
        </div>
      </div>
      <div
        class="panel-body"
        ref={body}
        tabindex={0}
        role={isPointing ? "application" : "group"}
        aria-label={_("Handed-in work")}
        onScroll={onScroll}
        {...pointing.handlers}
      >
        <div class="work-files" style={{ "--zoom": String(zoom) }}>
          {!parts && <Status response={response} />}
          {parts?.length === 0 && <p class="panel-status">{_("There is nothing to show here.")}</p>}
          {parts?.map((part, at) => (
            <FileView
              key={`${at} ${part.sha256}`}
              source={sourceOf(item, part)}
              name={nameOf(part)}
              file={{ sha256: part.sha256, member: "", name: part.sha256 && part.name }}
              pins={pins.filter(({ place }) => !part.report && place.sha256 === part.sha256)}
              settings={{ zoom, turns, hidesNames, cover: props.cover, scrollTo: view.toElement }}
              isFirst={at === firstFile}
              opening={at === firstFile ? opening : undefined}
            />
          ))}
        </div>
      </div>
      <div class="pointing-help" aria-live="polite">
        {isPointing && (
          <p>{_("Tap or drag. Or move with the arrow keys, extend with Shift, and press Enter.")}</p>
        )}
        {isPointing && pointing.place && (
          <span class="visually-hidden">{cursorWords(body.current, pointing.place)}</span>
        )}
      </div>
    </div>
  );
}

/** Tells a screen reader where the cursor is. */
function cursorWords(body: HTMLElement, place: Place) {
  const [x, y] = [place.x + place.width, place.y + place.height].map((each) =>
    Math.round((100 * each) / WHOLE),
  );
  if (place.page)
    return `${placeWords(place)}: ${_("{x} from the left, {y} from the top", { x: `${x}%`, y: `${y}%` })}`;
  const file = CSS.escape(JSON.stringify({ sha256: place.sha256, member: place.member, name: place.name }));
  const row = body.querySelector(`[data-file="${file}"] [data-at="${place.cell || place.last_line}"]`);
  return `${placeWords(place)}: ${row?.textContent?.slice(0, 200) ?? ""}`;
}

function useScrolling(body: { current: HTMLElement }) {
  const stop = useRef(() => {});
  const afterRender = useRef<(() => void) | null>(null);
  useLayoutEffect(() => () => stop.current(), []);
  useLayoutEffect(() => {
    afterRender.current?.();
    afterRender.current = null;
  });

  /**
   * @param share of the height that stays above it
   * @param passed the share of the element that is above that
   */
  function scrollTo(find: () => Element | null | undefined, share: number, passed: number = 0) {
    const box = body.current;
    stop.current();
    const scroll = () => {
      const [target, frame] = [find()?.getBoundingClientRect(), box.getBoundingClientRect()];
      if (!target) return;
      box.scrollTop += target.top + passed * target.height - frame.top - share * frame.height;
      if (target.left < frame.left || target.right > frame.right) {
        box.scrollLeft += target.left - frame.left - share * frame.width;
      }
    };
    scroll(); // the next key may come before the next frame
    stop.current = follow(box, scroll);
  }

  const all = (selector: string) => [...body.current.querySelectorAll(selector)];
  return {
    toTarget: () => scrollTo(() => all(".target")[0] ?? all(".has-target").at(-1), 0.25),
    toFile: (at: number) => scrollTo(() => all(".work-files > .work-file")[at], 0),
    toPage: ({ file, page, share }: typeof TOP) =>
      scrollTo(
        () => {
          const frame = all(".work-files > .work-file")[file];
          return frame?.querySelector(`.leaf[data-at="${page}"]`) ?? frame;
        },
        0,
        share,
      ),
    toElement: (element: Element | undefined, passed = 0) => scrollTo(() => element, 0, passed),
    turnPage(step: number) {
      const { top } = body.current.getBoundingClientRect();
      const stops = all(".work-file, .leaf:not([data-at='1'])");
      const beyond = stops.filter((each) => step * (each.getBoundingClientRect().top - top) > 2);
      scrollTo(() => beyond.at(step > 0 ? 0 : -1), 0);
    },
    /** What is being read stays at its place through the next render. */
    keepPlace() {
      const box = body.current;
      const spot = inView(box, "[data-spot]");
      stop.current();
      if (!spot || box.scrollTop === 0) return;
      const [before, height] = [spot.getBoundingClientRect(), readingHeight(box)];
      afterRender.current = () => {
        const after = spot.getBoundingClientRect();
        box.scrollTop += after.top + (after.height * (height - before.top)) / before.height - height;
      };
    },
  };
}
