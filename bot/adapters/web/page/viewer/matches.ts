// Where words are in a document. Case, accents, hyphens and line breaks do not count.

import { RequestError } from "../api";
import { load, RANKS } from "./kept";
import { contentOf } from "./leaves";
import type { Element, Part } from "./view";

const IN_ONE_TEXT_MAX = 2000;
/** Older TeX writes an accent as a character of its own. */
const IGNORED = /[\u0300-\u036f]|[\u00ad¨´-]/g;

function folded(character: string) {
  return character.replace(IGNORED, "").normalize("NFKD").toUpperCase().replace(IGNORED, "");
}

/** Returns the start and end of each match. */
function spansIn(text: string, words: string) {
  const wanted = [...words].map(folded).join("").trim();
  if (!wanted) return [];
  let letters = "";
  let offset = 0;
  /** The offset in the text of each of the letters. */
  const offsets: number[] = [];
  for (const character of text) {
    letters += folded(character);
    while (offsets.length < letters.length) offsets.push(offset);
    offset += character.length;
  }
  const pattern = new RegExp(wanted.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replace(/\s+/g, "\\s+"), "g");
  return [...letters.matchAll(pattern)]
    .slice(0, IN_ONE_TEXT_MAX)
    .map(({ index, 0: found }) => [offsets[index], offsets[index + found.length] ?? offset]);
}

export function rangesIn(element: globalThis.Element, words: string) {
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const parts: { node: Node; start: number }[] = [];
  let text = "";
  while (walker.nextNode()) {
    parts.push({ node: walker.currentNode, start: text.length });
    text += walker.currentNode.textContent;
  }
  let first = 0;
  return spansIn(text, words).map(([start, end]) => {
    while (parts[first + 1]?.start <= start) first += 1;
    let last = first;
    while (parts[last + 1]?.start < end) last += 1;
    const range = new Range();
    range.setStart(parts[first].node, start - parts[first].start);
    range.setEnd(parts[last].node, end - parts[last].start);
    return range;
  });
}

/**
 * Searches some pages from `first` on. Resolves to their matches and the last page that was searched.
 * Throws a RequestError.
 */
export async function searchPages(source: Part["source"], words: string, first: number, signal: AbortSignal) {
  let found: Pick<Element, "texts" | "number"> | undefined;
  try {
    found = (await load(contentOf({ ...source, find: words }, first), RANKS.later, signal))?.view.root;
  } catch (error) {
    if (!(error instanceof RequestError && error.status === 0)) throw error;
    // This device may have kept the pages.
    const page: Element | undefined = (await load(contentOf(source, first), RANKS.later, signal))?.view.root;
    const text = page?.lines?.flatMap((line) => line[4].map(([word]) => word)).join("");
    found = { texts: [[first, text ?? ""]], number: first };
  }
  const matches = (found?.texts ?? []).flatMap(([page, text]) =>
    spansIn(text, words).map((_span, nth) => ({ page, nth })),
  );
  return { matches, last: found?.number ?? first };
}
