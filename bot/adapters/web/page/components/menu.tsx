// A button that opens a list of further buttons.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { icon } from "../icons";

const GAP = 4;
const MARGIN = 8;

/** The children are buttons or links. `opener` is shown instead of the three dots. */
export function Menu({
  label,
  opener,
  class: name = "icon-button",
  children,
}: {
  label: string;
  opener?: ComponentChildren;
  class?: string;
  children?: ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(false);
  const frame = useRef<HTMLDivElement>(null);
  const parts = () => [...(frame.current?.children ?? [])] as HTMLElement[];
  const items = () => [...parts()[1].querySelectorAll("button, a")] as HTMLElement[];
  useLayoutEffect(() => {
    if (!isOpen) return;
    const [button, list] = parts();
    const follow = () => placeBeside(button, list);
    // The top layer escapes a parent that clips. Older browsers lack it.
    list.showPopover?.();
    follow();
    items()[0]?.focus({ preventScroll: true });
    const open = new AbortController();
    const options = { signal: open.signal, capture: true };
    const leave = ({ target }: Event) => frame.current?.contains(target as Node) || setOpen(false);
    for (const type of ["pointerdown", "focusin"]) document.addEventListener(type, leave, options);
    for (const type of ["scroll", "resize"]) addEventListener(type, follow, options);
    return () => open.abort();
  }, [isOpen]);
  /** What an item opens gives the focus back to the menu's button. */
  const focusButton = () => parts()[0]?.focus({ preventScroll: true });
  function onKeyDown(event: KeyboardEvent) {
    if (!isOpen) return;
    const all = items();
    const at = all.indexOf(event.target as HTMLElement);
    const next = { ArrowDown: at + 1, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 }[event.key];
    if (next !== undefined) all.at(next % all.length)?.focus();
    else if (event.key === "Escape") {
      focusButton();
      setOpen(false);
    } else return;
    event.preventDefault();
    event.stopPropagation();
  }
  return (
    <div class="menu" ref={frame} onKeyDown={onKeyDown}>
      <button
        type="button"
        class={name}
        aria-label={opener ? undefined : label}
        title={opener ? undefined : label}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {opener ?? icon("dots")}
      </button>
      {isOpen && (
        <div
          class="menu-items"
          popover="manual"
          role="group"
          aria-label={label}
          onClickCapture={focusButton}
          onClick={() => setOpen(false)}
        >
          {children}
        </div>
      )}
    </div>
  );
}

/** Below the button, or above it if there is more room. */
function placeBeside(button: HTMLElement, list: HTMLElement) {
  Object.assign(list.style, { left: "0", top: "0" });
  const [anchor, own] = [button.getBoundingClientRect(), list.getBoundingClientRect()];
  const lowest = innerHeight - own.height - MARGIN;
  const [below, above] = [anchor.bottom + GAP, anchor.top - GAP - own.height];
  const top = below > lowest && above >= MARGIN ? above : Math.min(below, lowest);
  const left = anchor.right - own.width < MARGIN ? anchor.left : anchor.right - own.width;
  const inside = Math.max(MARGIN, Math.min(left, innerWidth - own.width - MARGIN));
  Object.assign(list.style, { left: `${inside - own.left}px`, top: `${top - own.top}px` });
}
