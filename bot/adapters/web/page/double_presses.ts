// Ignores the second half of a double tap or double click, and a held or second Enter. The first half can put
// another button in the same place, or give the same button another meaning.

const DOUBLE_PRESS_MS = 500;
const CONTROLS = "button, a[href], tr.opens, [role=option]";
/** Each needs its own cover, because a dialog or a menu lies above the whole page. */
const LAYERS = ":is(:root, :modal, :popover-open)";
const FIELDS = "input, textarea, select, [role=grid]";
const PLAIN_BUTTONS = "a, summary, button:not(.primary, .dangerous)";

export function ignoreDoublePresses() {
  ignoreSecondTap();
  ignoreSecondEnter();
}

function ignore(event: Event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

const closest = ({ target }: Event, selector: string): Element | null =>
  target instanceof Element ? target.closest(selector) : null;

/** After a tap on a control, an invisible cover lies where the finger was. */
function ignoreSecondTap() {
  const cover = new CSSStyleSheet();
  document.adoptedStyleSheets.push(cover);
  let timer = 0;
  let radius = 0;
  function uncover() {
    clearTimeout(timer);
    if (timer) cover.replaceSync("");
    timer = 0;
  }
  function onPress(event: Event) {
    if (timer && event.target === closest(event, LAYERS)) ignore(event);
  }
  function onClick(event: MouseEvent) {
    // The click of a key or a script has no detail.
    if (!event.detail || !closest(event, CONTROLS) || closest(event, "[data-repeats]")) return;
    cover.replaceSync(`${LAYERS}::after { content: ""; position: fixed; z-index: 999; cursor: pointer;
      left: ${event.clientX - radius}px; top: ${event.clientY - radius}px; padding: ${radius}px }`);
    clearTimeout(timer);
    timer = setTimeout(uncover, DOUBLE_PRESS_MS);
  }
  addEventListener("pointerdown", ({ pointerType }) => (radius = pointerType === "mouse" ? 8 : 24), true);
  for (const type of ["pointerdown", "mousedown", "click"]) addEventListener(type, onPress, true);
  addEventListener("click", onClick, true);
  addEventListener("wheel", uncover, { passive: true });
}

/** Enter twice still ends a field and then saves, and opens a menu and then chooses. */
function ignoreSecondEnter() {
  /** The last Enter, if no other key or tap has followed. */
  let first: KeyboardEvent | null = null;
  function isSlip(event: KeyboardEvent) {
    if (event.repeat)
      return !(first && closest(first, "textarea") === event.target && !first.defaultPrevented);
    if (!first || event.timeStamp - first.timeStamp > DOUBLE_PRESS_MS) return false;
    return !closest(first, FIELDS) && !closest(event, `${FIELDS}, ${PLAIN_BUTTONS}`);
  }
  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter") first = null;
    else if (!closest(event, "[data-repeats]") && isSlip(event)) ignore(event);
    else first = event;
  }
  addEventListener("keydown", onKeyDown, true);
  addEventListener("pointerdown", () => (first = null));
}
