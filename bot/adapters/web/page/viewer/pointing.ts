// Choosing a place with a mouse, a finger or the keyboard.
// Each page, line and cell has the attribute data-spot, and lies in an element whose data-file names its file.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { boxBetween, completed, pointIn, rotated, WHOLE, withinPage } from "./places";
import { inView, readingHeight } from "./position";
import type { Place } from "./view";

/** X and y are those on the screen's page. */
type End = { spot: HTMLElement; x: number; y: number };
type Span = { from: End; to: End };

const SPOT = "[data-spot]";
const CONTROLS = "a, button, summary, video, audio, .file-bar";
const DRAG_PIXELS = 6;
const STEP = WHOLE / 50;
const MOVES: Record<string, [number, number]> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
  PageUp: [0, -10],
  PageDown: [0, 10],
  Home: [-10, 0],
  End: [10, 0],
};

/**
 * While `isPointing`, the keys move a cursor, and a finger draws instead of scrolling.
 * @param body gets the `handlers`
 */
export function usePointing(
  body: { current: HTMLElement },
  onPlace: ((place: Place | null) => void) | undefined,
) {
  const [span, setSpan] = useState<Span | null>(null);
  const [isPointing, setPointing] = useState(false);
  const press = useRef<{ from: End; x: number; y: number } | null>(null);
  const isDrag = useRef(false);
  useLayoutEffect(() => {
    if (!span || press.current) return;
    const isPage = span.to.spot.dataset.spot === "page";
    const cursor = isPage ? span.to.spot.querySelector(".pending") : span.to.spot;
    cursor?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }, [span]);

  function start() {
    const spot = onPlace && inView(body.current, SPOT);
    if (!spot) return;
    const { left, width } = body.current.getBoundingClientRect();
    const end = endAt(spot, { clientX: left + width / 2, clientY: readingHeight(body.current) });
    setSpan({ from: end, to: end });
    setPointing(true);
    body.current.focus();
  }

  function stop() {
    press.current = null;
    setSpan(null);
    setPointing(false);
  }

  function choose(chosen: Span) {
    stop();
    if (chosen.from.spot.isConnected) onPlace?.(placeOf(chosen));
  }

  function onPointerDown(event: PointerEvent) {
    const spot = event.isPrimary && (isPointing || event.pointerType !== "touch") && pointedAt(event, SPOT);
    isDrag.current = false;
    // Dragging in a cell selects its text.
    const canDrag = spot && spot.dataset.spot !== "cell";
    press.current = canDrag ? { from: endAt(spot, event), x: event.clientX, y: event.clientY } : null;
  }

  function onPointerMove(event: PointerEvent) {
    if (!press.current || !event.buttons) return;
    const { from, x, y } = press.current;
    if (!isDrag.current && Math.hypot(event.clientX - x, event.clientY - y) < DRAG_PIXELS) return;
    isDrag.current = true;
    body.current.setPointerCapture(event.pointerId);
    setSpan(dragged(from, event));
  }

  function onPointerUp(event: PointerEvent) {
    if (press.current && isDrag.current) {
      getSelection()?.removeAllRanges();
      choose(dragged(press.current.from, event));
    }
    press.current = null;
  }

  function onClick(event: MouseEvent) {
    if (isDrag.current || !pointedAt(event, "[data-file]")) return;
    const spot = pointedAt(event, SPOT);
    const isSelectable = !spot || spot.dataset.spot === "cell";
    if (isSelectable && !getSelection()?.isCollapsed) return;
    if (spot) choose({ from: endAt(spot, event), to: endAt(spot, event) });
    else onPlace?.(null);
  }

  function onKeyDown(event: KeyboardEvent) {
    const { key, shiftKey, target } = event;
    if (!span || (target !== body.current && key !== "Escape")) return;
    if (key === "Escape") stop();
    else if (key === "Enter" || key === " ") choose(span);
    else if (key in MOVES) setSpan(moved(body.current, span, MOVES[key], shiftKey));
    else return;
    event.preventDefault();
  }

  const handlers = { onPointerDown, onPointerMove, onPointerUp, onPointerCancel: stop, onClick, onKeyDown };
  const place = span?.from.spot.isConnected ? placeOf(span) : null;
  return { place, isPointing, start, stop, handlers: onPlace && handlers };
}

/** With Alt, the mouse selects text as usual. */
function pointedAt({ target, button, altKey }: MouseEvent, selector: string) {
  if (button || altKey || !(target instanceof Element) || target.closest(CONTROLS)) return null;
  return target.closest(selector) as HTMLElement | null;
}

function endAt(spot: HTMLElement, pointer: { clientX: number; clientY: number }): End {
  return { spot, ...pointIn(spot, pointer) };
}

function spotsIn(parent: Element | null) {
  return [...(parent?.querySelectorAll(SPOT) ?? [])] as HTMLElement[];
}

/** A box stays on its page, and lines stay in their file. */
function dragged(from: End, event: PointerEvent) {
  const spots = from.spot.dataset.spot === "line" ? spotsIn(from.spot.parentElement) : [from.spot];
  const spot = spots.findLast((each) => each.getBoundingClientRect().top <= event.clientY) ?? spots[0];
  return { from, to: endAt(spot, event) };
}

/** A cursor that is not being extended goes on to the next page or file. */
function moved(
  body: HTMLElement,
  { from, to }: Span,
  [right, down]: [number, number],
  hasShift: boolean,
): Span {
  const kind = to.spot.dataset.spot;
  const isExtended = hasShift && kind !== "cell";
  let end = { spot: to.spot, x: withinPage(to.x + right * STEP), y: withinPage(to.y + down * STEP) };
  if (down && (kind !== "page" || (end.y === to.y && !isExtended))) {
    const spots = spotsIn(isExtended ? to.spot.parentElement : body);
    const at = spots.indexOf(to.spot) + (kind === "line" ? down : Math.sign(down));
    const spot = spots[Math.max(0, Math.min(spots.length - 1, at))] ?? to.spot;
    if (spot !== to.spot) end = { spot, x: to.x, y: down > 0 ? 0 : WHOLE };
  }
  return { from: isExtended ? from : end, to: end };
}

function placeOf(span: Span) {
  const { dataset } = span.from.spot;
  const file = JSON.parse(span.from.spot.closest("[data-file]")?.getAttribute("data-file") ?? "{}");
  const [first, last] = [Number(dataset.at), Number(span.to.spot.dataset.at)].sort(
    (one, other) => one - other,
  );
  if (dataset.spot === "cell") return completed({ ...file, cell: first });
  if (dataset.spot === "line") return completed({ ...file, first_line: first, last_line: last });
  return completed({
    ...file,
    page: first,
    ...rotated(boxBetween(span.from, span.to), -Number(dataset.turns)),
  });
}
