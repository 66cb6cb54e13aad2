// Draws comments at their places: on a page, and below lines or a cell.

import type { ComponentChildren } from "preact";
import { rotated, WHOLE } from "./places";
import type { Pin } from "./view";

/** A point or a box with its number. Its words appear on hover and focus, and while it is the current one. */
export function pinOnPage({ place, mark, isCurrent, onPress }: Pin, turns: number) {
  const { x, y, width, height } = rotated(place, turns);
  const percent = (value: number) => `${(100 * value) / WHOLE}%`;
  const style = {
    "--x": percent(x),
    "--y": percent(y),
    "--width": percent(width),
    "--height": percent(height),
  };
  return (
    <div
      class={`pinned ${isCurrent ? "current" : ""} ${width || height ? "" : "point"}`}
      style={style}
      data-sign={mark && Math.sign(mark.points)}
    >
      <div class={`area ${mark ? "" : "pending"} ${isCurrent ? "target" : ""}`} />
      {mark && (
        <>
          <button type="button" class="pin" aria-label={`${mark.label}: ${mark.text}`} onClick={onPress}>
            {mark.label}
          </button>
          <p class="pin-words" dir="auto" aria-hidden="true">
            {mark.text}
          </p>
        </>
      )}
    </div>
  );
}

/** The numbers and words of the comments, each once. */
export function pinNotes(pins: Pin[]) {
  const byMark = new Map([...pins, ...pins.filter((pin) => pin.isCurrent)].map((pin) => [pin.mark, pin]));
  return [...byMark.values()].map(
    ({ mark, isCurrent, onPress }) =>
      mark && (
        <button
          type="button"
          class={`pin-note ${isCurrent ? "current" : ""}`}
          data-sign={Math.sign(mark.points)}
          onClick={onPress}
        >
          <span class="pin">{mark.label}</span> <span dir="auto">{mark.text}</span>
        </button>
      ),
  );
}

/** Lines or cells, each followed by the comments that end at it. */
export function pinnedRows(kind: "line" | "cell", contents: ComponentChildren[], pins: Pin[]) {
  const last = ({ place }: Pin): number => Math.min(contents.length, place.cell || place.last_line);
  return contents.map((content, index) => {
    const at = index + 1;
    const here = pins.filter((pin) => (pin.place.cell || pin.place.first_line) <= at && at <= last(pin));
    const states = here.map(({ mark, isCurrent }) =>
      mark ? `marked ${isCurrent ? "target" : ""}` : "pending",
    );
    return [
      <div class={[kind, ...states].join(" ")} data-spot={kind} data-at={at}>
        {content}
      </div>,
      here.length > 0 && pinNotes(here.filter((pin) => last(pin) === at)),
    ];
  });
}
