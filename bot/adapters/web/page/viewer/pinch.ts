// Zooming with two fingers or a trackpad. The browser's own zoom would enlarge the bars, and blur the page.

export type Point = { x: number; y: number };

const WHEEL_STEP_MAX = 25;

/**
 * The content is only scaled while the fingers move, and laid out again when they lift. Returns a function
 * that stops listening.
 * @param body which scrolls
 * @param limited returns the nearest factor that is allowed
 * @param begin returns what ends the zooming
 */
export function followPinches(
  body: HTMLElement,
  content: HTMLElement,
  limited: (factor: number) => number,
  begin: (from: Point) => (factor: number, to: Point) => void,
) {
  let pinch: {
    from: ReturnType<typeof between>;
    to: Point;
    factor: number;
    end: ReturnType<typeof begin>;
  } | null = null;

  function onFingers({ touches }: TouchEvent) {
    content.style.transform = "";
    pinch?.end(pinch.factor, pinch.to);
    pinch = null;
    if (touches.length !== 2) return;
    const from = between(touches);
    const { left, top } = content.getBoundingClientRect();
    content.style.transformOrigin = `${from.x - left}px ${from.y - top}px`;
    pinch = { from, to: from, factor: 1, end: begin(from) };
  }

  function onMove(event: TouchEvent) {
    if (!pinch || event.touches.length !== 2) return;
    if (event.cancelable) event.preventDefault();
    const { from } = pinch;
    const to = between(event.touches);
    pinch = { ...pinch, to, factor: limited(to.distance / from.distance) };
    content.style.transform = `translate(${to.x - from.x}px, ${to.y - from.y}px) scale(${pinch.factor})`;
  }

  /** @param event a trackpad's pinch arrives as the wheel with Ctrl */
  function onWheel(event: WheelEvent) {
    if (!event.ctrlKey) return;
    event.preventDefault();
    const step = Math.max(-WHEEL_STEP_MAX, Math.min(WHEEL_STEP_MAX, event.deltaY));
    begin(event)(limited(Math.exp(-step / 100)), event);
  }

  const listening = new AbortController();
  const options = { signal: listening.signal, passive: false };
  body.addEventListener("touchstart", onFingers, options);
  body.addEventListener("touchend", onFingers, options);
  body.addEventListener("touchcancel", onFingers, options);
  body.addEventListener("touchmove", onMove, options);
  body.addEventListener("wheel", onWheel, options);
  return () => listening.abort();
}

function between({ 0: one, 1: other }: TouchList) {
  return {
    x: (one.clientX + other.clientX) / 2,
    y: (one.clientY + other.clientY) / 2,
    distance: Math.hypot(one.clientX - other.clientX, one.clientY - other.clientY) || 1,
  };
}
