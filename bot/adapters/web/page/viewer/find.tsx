// Find in the open file. The browser's own cannot see pages that are not loaded, and an installed app has none.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { RequestError } from "../api";
import { IconButton } from "../icons";
import { _ } from "../texts";
import { rangesIn, searchPages } from "./matches";
import type { PageControls, Part } from "./view";

type Match = { page: number; nth: number };

const TYPING_MS = 300;
/** The search of a long book waits while it is so many matches ahead of the reader. */
const AHEAD_MAX = 100;
const TEXTS = ".text-layer, .transcript, .panel-body > :is(.prose, .lines, .sheet)";
/** It goes from the page `from` to the end, and then from the beginning. `searched` counts pages. */
const NO_SEARCH = { words: "", from: 1, searched: 0, matches: [] as Match[], at: 0, error: "" };

type Props = {
  body: HTMLElement;
  source: Part["source"];
  /** The one in view. */
  page: number;
  /** 0 for a text. */
  pages: number;
  controls: { current: PageControls | null };
  onClose: () => void;
};

export function Find({ body, source, page, pages, controls, onClose }: Props) {
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState("");
  const [search, setSearch] = useState(NO_SEARCH);
  const { words, from, searched, matches, at, error } = search;
  const current = matches.at(at);
  const isComplete = !words || searched >= pages;
  const goesOn = !isComplete && !error && matches.length - at < AHEAD_MAX;
  useLayoutEffect(() => field.current?.focus(), []);

  function begin() {
    const text = !pages && body.querySelector(TEXTS);
    const inText = text ? rangesIn(text, typed).map((_range, nth) => ({ page: 0, nth })) : [];
    setSearch({ ...NO_SEARCH, words: typed.trim(), from: page, matches: inText });
  }

  useLayoutEffect(() => {
    if (typed.trim() === words) return;
    const timer = setTimeout(begin, TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed, words]);

  useLayoutEffect(() => {
    if (!goesOn) return;
    const controller = new AbortController();
    const { signal } = controller;
    const first = ((from - 1 + searched) % pages) + 1;
    searchPages(source, words, first, signal).then(
      (step) => {
        if (signal.aborted) return;
        const last = Math.min(step.last, first < from ? from - 1 : pages);
        const added = step.matches.filter((match) => match.page <= last);
        setSearch((old) => ({
          ...old,
          searched: searched + last - first + 1,
          matches: [...matches, ...added],
        }));
      },
      (failure) => {
        if (!(failure instanceof RequestError)) throw failure;
        if (!signal.aborted) setSearch((old) => ({ ...old, error: failure.message }));
      },
    );
    return () => controller.abort();
  }, [words, searched, goesOn]);

  useLayoutEffect(
    () => current && highlight(body, words, current, pages ? controls.current : null),
    [current],
  );

  function move(step: number) {
    if (typed.trim() !== words) return begin();
    setSearch({ ...search, error: "", at: (at + step + matches.length) % matches.length || 0 });
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.key === "Enter" && !event.isComposing) move(event.shiftKey ? -1 : 1);
  }

  let status = words && (isComplete ? _("No matches") : _("Searching…"));
  if (current) {
    const number = matches.filter((match) => match.page < current.page).length + current.nth + 1;
    status = _("{number} of {count}", { number, count: `${matches.length}${isComplete ? "" : "+"}` });
  }
  return (
    <div class="find steps" role="search" aria-label={_("Find in this file")}>
      <input
        ref={field}
        value={typed}
        maxlength={200}
        enterkeyhint="search"
        autocapitalize="off"
        aria-label={_("Find in this file")}
        placeholder={_("Find in this file")}
        onKeyDown={onKeyDown}
        onInput={() => setTyped(field.current?.value ?? "")}
      />
      <output>{error || status}</output>
      <IconButton name="up" repeats label={_("Previous match")} isOff={!current} onClick={() => move(-1)} />
      <IconButton name="down" repeats label={_("Next match")} isOff={!current} onClick={() => move(1)} />
      <IconButton name="close" label={_("Close the search")} onClick={onClose} />
    </div>
  );
}

/**
 * Scrolls to the match, and highlights all, also on pages that arrive later. Returns a function that ends it.
 */
function highlight(body: HTMLElement, words: string, { page, nth }: Match, controls: PageControls | null) {
  let hasArrived = false;
  function draw() {
    const text = body.querySelector(page ? `.leaf[data-at="${page}"] .text-layer` : TEXTS);
    const ranges = new Map([...body.querySelectorAll(TEXTS)].map((each) => [each, rangesIn(each, words)]));
    const range = text && ranges.get(text)?.[nth];
    CSS.highlights?.set("match", new Highlight(...[...ranges.values()].flat()));
    CSS.highlights?.set("current-match", new Highlight(...(range ? [range] : [])));
    if (!range || hasArrived) return;
    hasArrived = true;
    // Older browsers have no highlights.
    if (!CSS.highlights) range.startContainer.parentElement?.classList.add("current-match");
    range.startContainer.parentElement?.scrollIntoView({ block: "nearest", inline: "nearest" });
    const [box, frame] = [range.getBoundingClientRect(), body.getBoundingClientRect()];
    if (box.top < frame.top + box.height || box.bottom > frame.bottom - box.height)
      body.scrollTop += box.top - frame.top - frame.height / 3;
    controls?.notePosition(page);
  }
  controls?.toPage(page);
  draw();
  const observer = new MutationObserver(draw);
  observer.observe(body, { childList: true, subtree: true });
  return () => {
    observer.disconnect();
    CSS.highlights?.clear();
    body.querySelector(".current-match")?.classList.remove("current-match");
  };
}
