// The document of a place. It has the whole screen while the address names a spot in it, as "materials/M3/p46" does.
// A spot is "read", or a letter with a number: f (attached file), p (page), s (thousandths of a text) or t
// (second), as in "assignments/A3/f2p4".

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { withoutSpot } from "../addresses";
import { useImport } from "../lazy";
import { choose, go, navigation, redirect } from "../navigation";
import type { Subject } from "../protocol";
import { sendQuote } from "../quoting";
import { loadPanel, side } from "../side";
import { useStore } from "../store";
import { _ } from "../texts";
import type { Spot } from "../viewer/view";

export function Reader({ subject, tool }: { subject: Subject; tool: ComponentChildren }) {
  const viewer = useImport(loadPanel);
  const { address, place, task, link } = useStore(navigation);
  const hasPanel = Boolean(useStore(side).subject);
  const base = withoutSpot(place);
  const reading = `${base}/read`;
  const isInFront = address === place && !task && !hasPanel;
  const named = useMemo(() => spotIn(place.slice(base.length), link?.words), [place, link]);
  const spot = useRef(named);
  spot.current = named ?? spot.current;
  const wasWhole = useRef(false);
  wasWhole.current ||= place !== base;

  // Once the reader has moved, a reload and Back lead to the last position, not to that of the link.
  useLayoutEffect(() => {
    if (!named || !isInFront) return;
    const waiting = new AbortController();
    for (const type of ["touchmove", "pointerdown", "keydown", "wheel"])
      addEventListener(type, () => redirect(reading), {
        signal: waiting.signal,
        passive: true,
        capture: true,
      });
    return () => waiting.abort();
  }, [named, isInFront]);

  /** A small screen has no room to read below the facts. */
  function onLong() {
    if (base.startsWith("materials/") && isInFront && !side.state.isWide && !wasWhole.current)
      redirect(reading);
  }

  if (!viewer || viewer === "failed")
    return (
      <p class="quiet-text">{viewer ? _("The document cannot be shown. Reload the page.") : _("Loading…")}</p>
    );
  const screen = {
    isWhole: isInFront && place !== base,
    setWhole: (isWhole: boolean) => (isWhole ? go(reading) : redirect(base)),
    onLong,
    tool,
  };
  return (
    <viewer.Panel
      subject={subject}
      spot={spot.current}
      onPress={choose}
      onQuote={sendQuote}
      screen={withoutSpot(reading) === base ? screen : undefined}
    />
  );
}

/** @param written such as "/f2p4" */
function spotIn(written: string, quote?: string): Spot | undefined {
  const pairs = [...written.matchAll(/([fpst])(\d+)/g)].map(([, letter, digits]) => [letter, Number(digits)]);
  if (!written || (pairs.length === 0 && !quote)) return undefined;
  const { f: file, p: page, s: thousandths, t: second } = Object.fromEntries(pairs);
  return { file, page, second, quote, share: thousandths && Math.min(1, thousandths / 1000) };
}
