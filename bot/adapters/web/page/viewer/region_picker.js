// Marks a rectangle on the picture of a page, with a mouse, a finger or the keyboard.

import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { boxBetween, boxStyle, pointIn, WHOLE } from "./places.js";
import { loadStyles } from "./styles.js";

/** @import { Box } from "./view.js" */

await loadStyles(new URL("region_picker.css", import.meta.url));

const STEP = WHOLE / 50;
/** A smaller rectangle was a click. */
const SIDE_MIN = WHOLE / 100;
const FIRST_BOX = { x: STEP, y: STEP, width: WHOLE - 2 * STEP, height: 6 * STEP };
/** @type {Record<string, [number, number]>} */
const MOVES = { ArrowLeft: [-STEP, 0], ArrowRight: [STEP, 0], ArrowUp: [0, -STEP], ArrowDown: [0, STEP] };

/**
 * @typedef {object} Props
 * @property {string} src
 * @property {string} label of what is marked
 * @property {Box | null} box
 * @property {(box: Box) => void} onBox at the end of a drag, and after Enter
 * @property {{label: string, box: Box}[]} [others] they are only shown
 * @property {unknown} [children] they lie on the picture
 */

/** @param {Props} props */
export function RegionPicker({ src, label, box, onBox, others = [], children }) {
  const [draft, setDraft] = useState(/** @type {Box | null} */ (null));
  const from = useRef(/** @type {{x: number, y: number} | null} */ (null));
  const frame = /** @type {{current: HTMLElement}} */ (useRef(/** @type {unknown} */ (null)));
  const shown = draft ?? box;
  useLayoutEffect(() => setDraft(null), [label, JSON.stringify(box)]);
  useLayoutEffect(() => {
    if (draft && !from.current) frame.current.querySelector(".chosen")?.scrollIntoView({ block: "nearest" });
  }, [draft]);

  /** @param {PointerEvent} event */
  function onPointerDown(event) {
    if (event.button || !event.isPrimary) return;
    from.current = pointIn(frame.current, event);
    frame.current.setPointerCapture(event.pointerId);
  }

  /** @param {PointerEvent} event */
  const dragged = (event) => from.current && boxBetween(from.current, pointIn(frame.current, event));
  /** @param {PointerEvent} event */
  const onPointerMove = (event) => from.current && setDraft(dragged(event));

  /** @param {PointerEvent} event */
  function onPointerUp(event) {
    const drawn = event.type === "pointerup" && dragged(event);
    from.current = null;
    if (drawn && Math.min(drawn.width, drawn.height) >= SIDE_MIN) onBox(drawn);
    else setDraft(null);
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    const { key, shiftKey } = event;
    if (key !== "Enter" && !(key in MOVES)) return;
    event.preventDefault();
    if (!shown) setDraft(FIRST_BOX);
    else if (key === "Enter") onBox(moved(shown, [0, 0], false));
    else setDraft(moved(shown, MOVES[key], shiftKey));
  }

  const handlers = { onPointerDown, onPointerMove, onPointerUp, onPointerCancel: onPointerUp, onKeyDown };
  return html`<div class="region-picker">
    <p id="region-help">${_("Drag a rectangle. Or move it with the arrow keys, resize it with Shift, and press Enter.")}</p>
    <div class="region-page" ref=${frame} tabindex="0" role="application" aria-label=${label} aria-describedby="region-help" ...${handlers}>
      <img src=${src} alt="" draggable=${false} />
      ${children}
      ${others.map((each) => html`<div class="region-box" style=${boxStyle(each.box)}><span>${each.label}</span></div>`)}
      ${shown && html`<div class="region-box chosen" style=${boxStyle(shown)}><span>${label}</span></div>`}
    </div>
    <p class="visually-hidden" role="status">${shown && !from.current && boxWords(shown)}</p>
  </div>`;
}

/**
 * @param {Box} box
 * @param {[number, number]} move
 * @param {boolean} resizes
 */
function moved({ x, y, width, height }, [right, down], resizes) {
  /** @type {(value: number, least: number, most: number) => number} */
  const within = (value, least, most) => Math.min(most, Math.max(least, value));
  return resizes
    ? { x, y, width: within(width + right, STEP, WHOLE - x), height: within(height + down, STEP, WHOLE - y) }
    : { x: within(x + right, 0, WHOLE - width), y: within(y + down, 0, WHOLE - height), width, height };
}

/** @param {Box} box */
function boxWords(box) {
  const [x, y, width, height] = [box.x, box.y, box.width, box.height].map(
    (each) => `${Math.round((100 * each) / WHOLE)}%`,
  );
  return `${_("{x} from the left, {y} from the top", { x, y })}, ${_("{width} wide, {height} high", { width, height })}`;
}
