// Keeps the field in which the user types in view, and clear of the bars that stick to an edge of its pane.

const FIELD = ":is(input, textarea, select):focus-visible";
const GAP_PIXELS = 8;

function closest(element: Element | null, fits: (style: CSSStyleDeclaration) => boolean) {
  let found = element;
  while (found && !fits(getComputedStyle(found))) found = found.parentElement;
  return found instanceof HTMLElement ? found : null;
}

const paneOf = (field: Element) =>
  closest(field.parentElement, ({ overflowY }) => /auto|scroll/.test(overflowY));

/** The browser scrolls a field, and its caret, only as far as the pane's padding says. So that gets each bar's size. */
export function revealField() {
  const field = document.querySelector(FIELD);
  const pane = field && paneOf(field);
  if (!field || !pane) return;
  field.scrollIntoView({ block: "nearest" });
  const [own, frame] = [field.getBoundingClientRect(), pane.getBoundingClientRect()];
  const [top, bottom] = [Math.max(own.top, frame.top), Math.min(own.bottom, frame.bottom)];
  for (const y of [top + 1, bottom - 1]) {
    const covering = document.elementFromPoint(own.left + own.width / 2, y);
    const bar = closest(covering, ({ position }) => position === "sticky");
    if (!bar || bar.contains(field) || !pane.contains(bar)) continue;
    const box = bar.getBoundingClientRect();
    if (getComputedStyle(bar).bottom !== "auto")
      pane.style.scrollPaddingBottom = `${frame.bottom - box.top + GAP_PIXELS}px`;
    else if (getComputedStyle(bar).top !== "auto")
      pane.style.scrollPaddingTop = `${box.bottom - frame.top + GAP_PIXELS}px`;
    field.scrollIntoView({ block: "nearest" });
  }
}

export function keepFieldInView() {
  // It reports each new element once, and then a keyboard that shrinks the pane, or a field that grows.
  const sizes = new ResizeObserver(revealField);
  addEventListener("focusin", () => {
    sizes.disconnect();
    const field = document.querySelector(FIELD);
    const pane = field && paneOf(field);
    for (const each of field && pane ? [field, pane] : []) sizes.observe(each);
  });
  addEventListener("input", () => requestAnimationFrame(revealField));
}
