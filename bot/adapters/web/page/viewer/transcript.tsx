// The words of a recording, in paragraphs with their times.

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { _ } from "../texts";
import { elementsOf, textOf } from "./elements";
import type { Element } from "./view";

/** Captions without a recording have neither `position` nor `onPlay`. */
export function Transcript({
  root,
  position = -1,
  onPlay,
}: {
  root: Element;
  position?: number;
  onPlay?: (second: number) => void;
}) {
  const paragraphs = elementsOf(root);
  const current = paragraphs.findLastIndex(({ start = 0 }) => start <= position);
  const box = useRef<HTMLDivElement>(null);
  const previous = useRef(-1);
  useLayoutEffect(() => {
    if (box.current && current >= 0) follow(box.current, previous.current, current);
    previous.current = current;
  }, [current]);
  // Turning the phone breaks the lines elsewhere, which moves the paragraphs.
  useLayoutEffect(() => {
    const element = box.current as HTMLElement;
    let width = element.offsetWidth;
    const observer = new ResizeObserver(() => {
      if (element.offsetWidth !== width && previous.current >= 0) follow(element, -1, previous.current);
      width = element.offsetWidth;
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  const rows = useMemo(
    () => paragraphs.map((paragraph, at) => row(paragraph, at === current, onPlay)),
    [root, current],
  );
  return (
    <div class="prose transcript" ref={box} role="group" aria-label={_("Transcript")}>
      {rows}
    </div>
  );
}

function row({ start = 0, children }: Element, isCurrent: boolean, onPlay?: (second: number) => void) {
  const time = playingTime(start);
  const words = children.map((node) => (typeof node === "string" ? node : <mark>{textOf(node)}</mark>));
  return (
    <p aria-current={isCurrent ? "true" : undefined}>
      {onPlay ? (
        <button
          type="button"
          class="time"
          aria-label={_("Play from {position}", { position: time })}
          onClick={() => onPlay(start)}
        >
          {time}
        </button>
      ) : (
        <span class="time">{time}</span>
      )}
      <span dir="auto">{words}</span>
    </p>
  );
}

/** Scrolls to the current paragraph, unless the recording only plays on while the user reads elsewhere. */
function follow(box: HTMLElement, previous: number, current: number) {
  const view = box.getBoundingClientRect();
  const before = box.children[previous]?.getBoundingClientRect();
  const readsElsewhere = before && (before.bottom < view.top || before.top > view.bottom);
  if (readsElsewhere && current === previous + 1) return;
  const { top, bottom } = box.children[current].getBoundingClientRect();
  if (top < view.top || bottom > view.bottom) box.scrollTop += top - view.top;
}

function playingTime(seconds: number) {
  const twoDigits = (number: number) => String(number % 60).padStart(2, "0");
  const minutes = Math.floor(seconds / 60);
  const start = minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${twoDigits(minutes)}`;
  return `${start}:${twoDigits(seconds)}`;
}
