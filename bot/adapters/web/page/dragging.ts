// Drags a tile of a list to another position. A finger first rests on it, so that a swipe still scrolls.

const HOLD_MS = 250;
const SLACK_PIXELS = 8;
/** Near this edge of the visible part, the list scrolls. */
const EDGE_PIXELS = 60;
const SCROLL_PIXELS_PER_MS = 0.7;

/** For `touchmove` on the list. Safari ignores a listener that is added after the touch has begun. */
export function keepStillWhileDragging(event: Event) {
  if (event.cancelable && document.querySelector(".is-dragged")) event.preventDefault();
}

/**
 * For `pointerdown` on a tile, or on its handle. The list keeps its order until the drop.
 * @param among if the tiles are not all children of the list
 */
export function beginDrag(
  start: PointerEvent,
  onDrop: (position: number) => void,
  among?: { list: HTMLElement; tiles: Element[] },
) {
  const handle = start.currentTarget as HTMLElement;
  const list = among?.list ?? (handle.parentElement as HTMLElement);
  const tiles = among?.tiles ?? [...list.children];
  const tile = tiles.find((each) => each.contains(handle)) as HTMLElement;
  const isOnButton = start.target instanceof Element && (start.target.closest("button") ?? handle) !== handle;
  if (start.button !== 0 || !start.isPrimary || isOnButton || tiles.length < 2) return;
  const scroller = scrollerOf(list);
  const listTop = list.getBoundingClientRect().top;
  const listening = new AbortController();
  const isMouse = start.pointerType === "mouse";
  const holding = isMouse ? 0 : setTimeout(lift, HOLD_MS);
  let pointer = start;
  let frame = 0;
  let drawnAt = 0;
  const hasMoved = () => Math.hypot(pointer.x - start.x, pointer.y - start.y) > SLACK_PIXELS;
  const tileWithin = (slack: number) =>
    tiles.find((other) => other !== tile && isUnder(pointer, other, slack));
  // The gap around a tile counts too.
  const target = () => tileWithin(1) ?? tileWithin(SLACK_PIXELS);

  function lift() {
    tile.classList.add("is-dragged");
    frame = requestAnimationFrame(draw);
  }

  function draw(time: number) {
    if (!tile.isConnected) return end();
    if (drawnAt && hasMoved())
      scrollAtEdge(scroller, list, pointer.y, (time - drawnAt) * SCROLL_PIXELS_PER_MS);
    drawnAt = time;
    const scrolled = listTop - list.getBoundingClientRect().top;
    tile.style.translate = `${pointer.x - start.x}px ${pointer.y - start.y + scrolled}px`;
    const covered = target();
    for (const other of tiles) other.classList.toggle("is-target", other === covered);
    frame = requestAnimationFrame(draw);
  }

  function end() {
    listening.abort();
    clearTimeout(holding);
    cancelAnimationFrame(frame);
    tile.style.translate = "";
    for (const other of tiles) other.classList.remove("is-dragged", "is-target");
  }

  function move(event: PointerEvent) {
    if (event.pointerId !== start.pointerId) return;
    pointer = event;
    if (frame || !hasMoved()) return;
    if (isMouse) lift();
    else end();
  }

  function drop() {
    const covered = frame && target();
    end();
    if (covered) onDrop(tiles.indexOf(covered));
  }

  const options = { signal: listening.signal };
  addEventListener("pointermove", move, options);
  addEventListener("pointerup", drop, options);
  addEventListener("pointercancel", end, options);
  addEventListener("contextmenu", (event) => event.preventDefault(), options);
}

function isUnder({ x, y }: PointerEvent, tile: Element, slack: number): boolean {
  const { left, right, top, bottom } = tile.getBoundingClientRect();
  return Math.max(left - x, x - right, top - y, y - bottom) < slack;
}

function scrollerOf(element: Element): Element {
  const scrolls =
    element.scrollHeight > element.clientHeight && /auto|scroll/.test(getComputedStyle(element).overflowY);
  return scrolls || !element.parentElement ? element : scrollerOf(element.parentElement);
}

/** It stops at the list's ends. */
function scrollAtEdge(scroller: Element, list: Element, y: number, pixels: number) {
  const visible = scroller.getBoundingClientRect();
  const { top, bottom } = list.getBoundingClientRect();
  if (y < visible.top + EDGE_PIXELS && top < visible.top) {
    scroller.scrollTop -= Math.min(pixels, visible.top - top);
  } else if (y > visible.bottom - EDGE_PIXELS && bottom > visible.bottom - EDGE_PIXELS) {
    scroller.scrollTop += Math.min(pixels, bottom - visible.bottom + EDGE_PIXELS);
  }
}
