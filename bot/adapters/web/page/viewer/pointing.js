// Choosing a place with a mouse, a finger or the keyboard.
// Each page, line and cell has the attribute data-spot, and lies in an element whose data-file names its file.

import { useLayoutEffect, useRef, useState } from "../ui.js";
import { boxBetween, completed, pointIn, rotated, WHOLE, withinPage } from "./places.js";
import { inView, readingHeight } from "./position.js";

/** @import { Place } from "./view.js" */
/** @typedef {{spot: HTMLElement, x: number, y: number}} End x and y are those on the screen's page */
/** @typedef {{from: End, to: End}} Span */

const SPOT = "[data-spot]";
const CONTROLS = "a, button, summary, video, audio, .file-bar";
const DRAG_PIXELS = 6;
const STEP = WHOLE / 50;
/** @type {Record<string, [number, number]>} */
const MOVES = {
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
 * @param {{current: HTMLElement}} body gets the `handlers`
 * @param {((place: Place | null) => void) | undefined} onPlace
 */
export function usePointing(body, onPlace) {
  const [span, setSpan] = useState(/** @type {Span | null} */ (null));
  const [isPointing, setPointing] = useState(false);
  const press = useRef(/** @type {{from: End, x: number, y: number} | null} */ (null));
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

  /** @param {Span} chosen */
  function choose(chosen) {
    stop();
    if (chosen.from.spot.isConnected) onPlace?.(placeOf(chosen));
  }

  /** @param {PointerEvent} event */
  function onPointerDown(event) {
    const spot = event.isPrimary && (isPointing || event.pointerType !== "touch") && pointedAt(event, SPOT);
    isDrag.current = false;
    // Dragging in a cell selects its text.
    const canDrag = spot && spot.dataset.spot !== "cell";
    press.current = canDrag ? { from: endAt(spot, event), x: event.clientX, y: event.clientY } : null;
  }

  /** @param {PointerEvent} event */
  function onPointerMove(event) {
    if (!press.current || !event.buttons) return;
    const { from, x, y } = press.current;
    if (!isDrag.current && Math.hypot(event.clientX - x, event.clientY - y) < DRAG_PIXELS) return;
    isDrag.current = true;
    body.current.setPointerCapture(event.pointerId);
    setSpan(dragged(from, event));
  }

  /** @param {PointerEvent} event */
  function onPointerUp(event) {
    if (press.current && isDrag.current) {
      getSelection()?.removeAllRanges();
      choose(dragged(press.current.from, event));
    }
    press.current = null;
  }

  /** @param {MouseEvent} event */
  function onClick(event) {
    if (isDrag.current || !pointedAt(event, "[data-file]")) return;
    const spot = pointedAt(event, SPOT);
    const isSelectable = !spot || spot.dataset.spot === "cell";
    if (isSelectable && !getSelection()?.isCollapsed) return;
    if (spot) choose({ from: endAt(spot, event), to: endAt(spot, event) });
    else onPlace?.(null);
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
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

/**
 * With Alt, the mouse selects text as usual.
 * @param {MouseEvent} event
 * @param {string} selector
 */
function pointedAt({ target, button, altKey }, selector) {
  if (button || altKey || !(target instanceof Element) || target.closest(CONTROLS)) return null;
  return /** @type {HTMLElement | null} */ (target.closest(selector));
}

/**
 * @param {HTMLElement} spot
 * @param {{clientX: number, clientY: number}} pointer
 * @returns {End}
 */
function endAt(spot, pointer) {
  return { spot, ...pointIn(spot, pointer) };
}

/** @param {Element | null} parent */
function spotsIn(parent) {
  return /** @type {HTMLElement[]} */ ([...(parent?.querySelectorAll(SPOT) ?? [])]);
}

/**
 * A box stays on its page, and lines stay in their file.
 * @param {End} from
 * @param {PointerEvent} event
 */
function dragged(from, event) {
  const spots = from.spot.dataset.spot === "line" ? spotsIn(from.spot.parentElement) : [from.spot];
  const spot = spots.findLast((each) => each.getBoundingClientRect().top <= event.clientY) ?? spots[0];
  return { from, to: endAt(spot, event) };
}

/**
 * A cursor that is not being extended goes on to the next page or file.
 * @param {HTMLElement} body
 * @param {Span} span
 * @param {[number, number]} move
 * @param {boolean} hasShift
 * @returns {Span}
 */
function moved(body, { from, to }, [right, down], hasShift) {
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

/** @param {Span} span */
function placeOf(span) {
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
