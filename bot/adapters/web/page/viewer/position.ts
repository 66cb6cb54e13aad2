// What is in view in a document that scrolls.

import { useLayoutEffect, useState } from "preact/hooks";

/** A reader's position: the index of a file, its page, and the share of that page which is above the view. */
export const TOP = { file: 0, page: 1, share: 0 };

/** Returns the position in a submission. Only a page or a photo has one, since texts differ in length. */
export function positionIn(body: HTMLElement) {
  const [file, leaf] = [inView(body, ".work-files > .work-file"), inView(body, ".leaf")];
  if (!file || !leaf || leaf.parentElement !== file || body.scrollTop === 0) return TOP;
  const { top, height } = leaf.getBoundingClientRect();
  return {
    file: [...(file.parentElement?.children ?? [])].indexOf(file),
    page: Number(leaf.dataset.at),
    share: (body.getBoundingClientRect().top - top) / height,
  };
}

/**
 * Says whether the element is in view, or less than half a screen from it.
 * @param screensAhead so far below the view is near too
 */
export function useNear(ref: { current: HTMLElement | null }, screensAhead: number = 0.5) {
  const [isNear, setNear] = useState(false);
  useLayoutEffect(() => {
    const element = ref.current as HTMLElement;
    const observer = new IntersectionObserver((entries) => setNear(Boolean(entries.at(-1)?.isIntersecting)), {
      root: element.closest(".panel-body"),
      rootMargin: `50% 400% ${100 * screensAhead}%`,
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return isNear;
}

/** Returns the element that is nearest to the height at which one reads. */
export function inView(body: HTMLElement, selector: string) {
  const height = readingHeight(body);
  let nearest = { element: null as HTMLElement | null, distance: Infinity };
  for (const element of body.querySelectorAll(selector) as NodeListOf<HTMLElement>) {
    const { top, bottom } = element.getBoundingClientRect();
    const distance = Math.max(0, top - height, height - bottom);
    if (distance < nearest.distance) nearest = { element, distance };
    if (top > height) break;
  }
  return nearest.element;
}

/** It moves down on the last screen, so that a short last page gets its turn. */
export function readingHeight(body: HTMLElement) {
  const { scrollTop, scrollHeight, clientHeight } = body;
  const isAtEnd = scrollTop > 0 && scrollTop + clientHeight >= scrollHeight - 1;
  return body.getBoundingClientRect().top + clientHeight * (isAtEnd ? 0.85 : 0.25);
}

/**
 * Formulas, pictures and files get their size late, and not every browser keeps the place then. So this calls
 * `scroll` after each change of a size, until the user acts. Returns a function that ends it.
 */
export function follow(body: HTMLElement, scroll: () => void) {
  const observer = new ResizeObserver(scroll);
  for (const child of body.children) observer.observe(child);
  const acted = new AbortController();
  acted.signal.onabort = () => observer.disconnect();
  for (const type of ["wheel", "pointerdown", "keydown", "focusin"]) {
    const options = { signal: acted.signal, passive: true, capture: true };
    body.parentElement?.addEventListener(type, () => acted.abort(), options);
  }
  return () => acted.abort();
}
