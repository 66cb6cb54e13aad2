// Marks a rectangle on the picture of a page, with a mouse, a finger or the keyboard.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { _ } from "../texts";
import { boxBetween, boxStyle, pointIn, WHOLE } from "./places";
import type { Box } from "./view";
import "./region_picker.css";

const STEP = WHOLE / 50;
/** A smaller rectangle was a click. */
const SIDE_MIN = WHOLE / 100;
const FIRST_BOX = { x: STEP, y: STEP, width: WHOLE - 2 * STEP, height: 6 * STEP };
const MOVES: Record<string, [number, number]> = {
  ArrowLeft: [-STEP, 0],
  ArrowRight: [STEP, 0],
  ArrowUp: [0, -STEP],
  ArrowDown: [0, STEP],
};

type Props = {
  src: string;
  /** The name of what is marked. */
  label: string;
  box: Box | null;
  /** At the end of a drag, and after Enter. */
  onBox: (box: Box) => void;
  /** They are only shown. */
  others?: { label: string; box: Box }[];
  /** They lie on the picture. */
  children?: ComponentChildren;
};

export function RegionPicker({ src, label, box, onBox, others = [], children }: Props) {
  const [draft, setDraft] = useState<Box | null>(null);
  const from = useRef<{ x: number; y: number } | null>(null);
  const frame = useRef<unknown>(null) as { current: HTMLDivElement };
  const shown = draft ?? box;
  useLayoutEffect(() => setDraft(null), [label, JSON.stringify(box)]);
  useLayoutEffect(() => {
    if (draft && !from.current) frame.current.querySelector(".chosen")?.scrollIntoView({ block: "nearest" });
  }, [draft]);

  function onPointerDown(event: PointerEvent) {
    if (event.button || !event.isPrimary) return;
    from.current = pointIn(frame.current, event);
    frame.current.setPointerCapture(event.pointerId);
  }

  const dragged = (event: PointerEvent) =>
    from.current && boxBetween(from.current, pointIn(frame.current, event));
  const onPointerMove = (event: PointerEvent) => from.current && setDraft(dragged(event));

  function onPointerUp(event: PointerEvent) {
    const drawn = event.type === "pointerup" && dragged(event);
    from.current = null;
    if (drawn && Math.min(drawn.width, drawn.height) >= SIDE_MIN) onBox(drawn);
    else setDraft(null);
  }

  function onKeyDown(event: KeyboardEvent) {
    const { key, shiftKey } = event;
    if (key !== "Enter" && !(key in MOVES)) return;
    event.preventDefault();
    if (!shown) setDraft(FIRST_BOX);
    else if (key === "Enter") onBox(moved(shown, [0, 0], false));
    else setDraft(moved(shown, MOVES[key], shiftKey));
  }

  const handlers = { onPointerDown, onPointerMove, onPointerUp, onPointerCancel: onPointerUp, onKeyDown };
  return (
    <div class="region-picker">
      <p id="region-help">
        {_("Drag a rectangle. Or move it with the arrow keys, resize it with Shift, and press Enter.")}
      </p>
      <div
        class="region-page"
        ref={frame}
        tabindex={0}
        role="application"
        aria-label={label}
        aria-describedby="region-help"
        {...handlers}
      >
        <img src={src} alt="" draggable={false} />
        {children}
        {others.map((each) => (
          <div class="region-box" style={boxStyle(each.box)}>
            <span>{each.label}</span>
          </div>
        ))}
        {shown && (
          <div class="region-box chosen" style={boxStyle(shown)}>
            <span>{label}</span>
          </div>
        )}
      </div>
      <p class="visually-hidden" role="status">
        {shown && !from.current && boxWords(shown)}
      </p>
    </div>
  );
}

function moved({ x, y, width, height }: Box, [right, down]: [number, number], resizes: boolean) {
  const within = (value: number, least: number, most: number): number =>
    Math.min(most, Math.max(least, value));
  return resizes
    ? { x, y, width: within(width + right, STEP, WHOLE - x), height: within(height + down, STEP, WHOLE - y) }
    : { x: within(x + right, 0, WHOLE - width), y: within(y + down, 0, WHOLE - height), width, height };
}

function boxWords(box: Box) {
  const [x, y, width, height] = [box.x, box.y, box.width, box.height].map(
    (each) => `${Math.round((100 * each) / WHOLE)}%`,
  );
  return `${_("{x} from the left, {y} from the top", { x, y })}, ${_("{width} wide, {height} high", { width, height })}`;
}
