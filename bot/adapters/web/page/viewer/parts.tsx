// What both a message and a document can contain: links, formulas, and boxes that scroll.

import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { FormulaScope } from "./view";

const SCHEMES = ["http:", "https:", "mailto:"];
const SHORT_FORMULA_CHARACTERS = 40;
const RIGHT_TO_LEFT = /(?=\p{L})[\u0590-\u08ff]/gu;
/** The sentence around such a name is English, however short it is. */
const POSSESSIVE_NAME = /[\u0590-\u08ff]'s /;

/** The direction of most letters. With dir="auto", a name at the start would turn a whole card around. */
export function directionOf(text: string) {
  if (POSSESSIVE_NAME.test(text)) return "ltr";
  const count = (letter: RegExp) => text.match(letter)?.length ?? 0;
  return 2 * count(RIGHT_TO_LEFT) > count(/\p{L}/gu) ? "rtl" : "ltr";
}

/** The only way in which users' text becomes a link. Any other address stays text. */
export function ExternalLink({ address, children }: { address: string; children: ComponentChildren }) {
  try {
    const url = new URL(address);
    if (SCHEMES.includes(url.protocol)) {
      return (
        <a href={url.href} title={url.href} target="_blank" rel="noopener noreferrer">
          {children}
        </a>
      );
    }
  } catch {
    // not an address
  }
  return children;
}

/** A box whose content may be larger than it. Only then the keyboard stops at it, to scroll. */
export function Scroller({
  class: name,
  label,
  children,
}: {
  class: string;
  label: string;
  children: ComponentChildren;
}) {
  const box = useRef<HTMLDivElement>(null);
  const [scrolls, setScrolls] = useState(false);
  useEffect(() => {
    const element = box.current;
    if (!element) return;
    const observer = new ResizeObserver(() =>
      setScrolls(element.scrollWidth > element.clientWidth || element.scrollHeight > element.clientHeight),
    );
    for (const each of [element, ...element.children]) observer.observe(each);
    return () => observer.disconnect();
  }, []);
  const stop = scrolls ? { tabindex: 0, role: "group" as const, "aria-label": label } : {};
  return (
    <div ref={box} class={`scroller ${name}`} {...stop}>
      {children}
    </div>
  );
}

/** Shows `fallback` until the formula is typeset, and if that fails. */
export function Formula({
  latex,
  display,
  fallback,
  scope,
}: {
  latex: string;
  display: boolean;
  fallback: string;
  scope: FormulaScope;
}) {
  const target = useRef<HTMLElement>(null);
  const [isTypeset, setTypeset] = useState(false);
  useEffect(() => {
    import("./typesetting")
      .then(({ typeset }) => target.current !== null && typeset(latex, display, target.current, scope))
      .then(setTypeset, () => setTypeset(false));
  }, [latex, display, scope]);
  const size = !display && latex.length > SHORT_FORMULA_CHARACTERS ? "long" : "";
  // Copied MathML is only a row of its symbols.
  const written = isTypeset ? (
    <span class="copied" aria-hidden="true">{`$${latex}$`}</span>
  ) : (
    <i>{fallback}</i>
  );
  return (
    <span class={`formula ${size}`}>
      <span ref={target} />
      {written}
    </span>
  );
}
