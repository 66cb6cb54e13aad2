// Draws comments at their places: on a page, and below lines or a cell.

import { html } from "../ui.js";
import { rotated, WHOLE } from "./places.js";

/** @import { Pin } from "./view.js" */

/**
 * A point or a box with its number. Its words appear on hover and focus, and while it is the current one.
 * @param {Pin} pin
 * @param {number} turns
 */
export function pinOnPage({ place, mark, isCurrent, onPress }, turns) {
  const { x, y, width, height } = rotated(place, turns);
  const percent = (/** @type {number} */ value) => `${(100 * value) / WHOLE}%`;
  const style = {
    "--x": percent(x),
    "--y": percent(y),
    "--width": percent(width),
    "--height": percent(height),
  };
  return html`<div class="pinned ${isCurrent ? "current" : ""} ${width || height ? "" : "point"}" style=${style}
    data-sign=${mark && Math.sign(mark.points)}>
    <div class="area ${mark ? "" : "pending"} ${isCurrent ? "target" : ""}" />
    ${
      mark &&
      html`<button type="button" class="pin" aria-label="${mark.label}: ${mark.text}" onClick=${onPress}>${mark.label}</button>
        <p class="pin-words" dir="auto" aria-hidden="true">${mark.text}</p>`
    }
  </div>`;
}

/**
 * The numbers and words of the comments, each once.
 * @param {Pin[]} pins
 */
export function pinNotes(pins) {
  const byMark = new Map([...pins, ...pins.filter((pin) => pin.isCurrent)].map((pin) => [pin.mark, pin]));
  return [...byMark.values()].map(
    ({ mark, isCurrent, onPress }) =>
      mark &&
      html`<button type="button" class="pin-note ${isCurrent ? "current" : ""}" data-sign=${Math.sign(mark.points)} onClick=${onPress}>
        <span class="pin">${mark.label}</span> <span dir="auto">${mark.text}</span>
      </button>`,
  );
}

/**
 * Lines or cells, each followed by the comments that end at it.
 * @param {"line" | "cell"} kind
 * @param {unknown[]} contents
 * @param {Pin[]} pins
 */
export function pinnedRows(kind, contents, pins) {
  /** @type {(pin: Pin) => number} */
  const last = ({ place }) => Math.min(contents.length, place.cell || place.last_line);
  return contents.map((content, index) => {
    const at = index + 1;
    const here = pins.filter((pin) => (pin.place.cell || pin.place.first_line) <= at && at <= last(pin));
    const states = here.map(({ mark, isCurrent }) =>
      mark ? `marked ${isCurrent ? "target" : ""}` : "pending",
    );
    return [
      html`<div class=${[kind, ...states].join(" ")} data-spot=${kind} data-at=${at}>${content}</div>`,
      here.length > 0 && pinNotes(here.filter((pin) => last(pin) === at)),
    ];
  });
}
