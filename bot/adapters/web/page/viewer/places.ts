// The place of a comment: its words, and where it is on a page that the reader has rotated.
// A place refers to the page as the server draws it, after /Rotate, the crop box and EXIF.

import { _ } from "../texts";
import type { Box, Place, WorkFile } from "./view";

/** The width and the height of a page. */
export const WHOLE = 10000;

export function completed(place: Partial<Place>): Place {
  const onPage = { page: 0, x: 0, y: 0, width: 0, height: 0 };
  const all = { sha256: "", member: "", name: "", ...onPage, first_line: 0, cell: 0, ...place };
  return { ...all, last_line: place.last_line || all.first_line };
}

export function isIn(place: Place, file: WorkFile) {
  return place.sha256 === file.sha256 && place.member === file.member;
}

export function placeWords(place: Partial<Place>) {
  const { page, cell, first_line: first, last_line: last } = completed(place);
  if (page) return _("page {number}", { number: page });
  if (cell) return _("cell {cell}", { cell });
  return last > first ? _("lines {first}–{last}", { first, last }) : _("line {line}", { line: first });
}

/** Returns the box after its page has made quarter turns clockwise. Negative turns undo that. */
export function rotated({ x, y, width, height }: Box, turns: number): Box {
  if (turns % 4 === 0) return { x, y, width, height };
  return rotated({ x: WHOLE - y - height, y: x, width: height, height: width }, turns - 1);
}

export function withinPage(value: number) {
  return Math.max(0, Math.min(WHOLE, Math.round(value)));
}

export function pointIn(page: HTMLElement, { clientX, clientY }: { clientX: number; clientY: number }) {
  const { left, top, width, height } = page.getBoundingClientRect();
  const [x, y] = [(clientX - left) / width, (clientY - top) / height].map((each) => withinPage(each * WHOLE));
  return { x, y };
}

export function boxBetween(from: { x: number; y: number }, to: { x: number; y: number }) {
  const [x, y] = [Math.min(from.x, to.x), Math.min(from.y, to.y)];
  return { x, y, width: Math.abs(from.x - to.x), height: Math.abs(from.y - to.y) };
}

/** Positions an element on its page. */
export function boxStyle(box: Box) {
  const [left, top, width, height] = [box.x, box.y, box.width, box.height].map(
    (each) => `${(100 * each) / WHOLE}%`,
  );
  return { left, top, width, height };
}
