// The invisible text over the picture of a page, which is selected, searched and read aloud.

import { _ } from "../texts";
import type { Element, TextLine } from "./view";

/** All lines have this size and are then scaled, because browsers enlarge small fonts. */
const FONT_PIXELS = 32;
const ruler = document.createElement("canvas").getContext("2d") as CanvasRenderingContext2D;
ruler.font = `${FONT_PIXELS}px sans-serif`;

export function textLayer({ lines, width }: Element) {
  if (!lines) return null;
  if (lines.length === 0) return <p class="visually-hidden">{_("This page has no text, only a picture.")}</p>;
  const style = { "--picture-width": String(width), font: ruler.font };
  return (
    <div class="text-layer" style={style}>
      {lines.map(textLine)}
    </div>
  );
}

/** The words are inline, so that a screen reader reads a line in one go. */
function textLine([turns, left, top, height, words]: TextLine) {
  const natural = words.map(([text], at) => ruler.measureText(words[at + 1] ? text : text.trimEnd()).width);
  const stretch = (sum(words.map(([, width]) => width)) || 1) / (sum(natural) || 1);
  const spans = words.map(([text, width], at) => {
    const spacing = (width / stretch - natural[at]) / ([...text].length || 1);
    return <span style={{ letterSpacing: `${spacing}px` }}>{text}</span>;
  });
  const scale = `scale(${stretch}, ${(height || 1) / FONT_PIXELS})`;
  const transform = `rotate(${-90 * turns}deg) translate(${left}px, ${top}px) ${scale}`;
  return (
    <div dir="auto" style={{ transform }}>
      {spans}
    </div>
  );
}

function sum(numbers: number[]) {
  return numbers.reduce((total, each) => total + each, 0);
}
