// The rows of a place, with their search. Further parts are read as the user scrolls.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { PlaceView } from "../action_types";
import { linkOf } from "../addresses";
import { Chips, SearchField, Toolbar } from "../components/filters";
import { EmptyState } from "../components/notes";
import { Listing } from "../listing";
import { ListingTable } from "../listing_table";
import { openPlace } from "../navigation";
import { CONTROLS } from "../overview";
import { ReplyButton } from "../reply_button";
import { _ } from "../texts";
import type { Visit } from "./visits";

const TYPING_MILLISECONDS = 250;

export function Filters({ visit, view: { search, sections, chips } }: { visit: Visit; view: PlaceView }) {
  const { words, section } = visit.state;
  const [typed, setTyped] = useState(words);
  const timer = useRef(0);
  useLayoutEffect(() => setTyped((old) => (old.trim() === words ? old : words)), [words]);
  function onInput(value: string) {
    setTyped(value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => visit.search({ words: value.trim() }), TYPING_MILLISECONDS);
  }
  if (!search && sections.length + chips.length === 0) return null;
  const chosen = sections.find(({ value }) => value === section) ?? sections.find(({ isChosen }) => isChosen);
  return (
    <Toolbar>
      <Chips
        label={_("Filter")}
        options={chips}
        chosen={chips.find(({ isChosen }) => isChosen)?.value ?? ""}
        onChoose={(chip: string) => visit.search({ chip })}
      />
      {search && <SearchField label={search} value={typed} onInput={onInput} />}
      {chosen && (
        <select
          aria-label={_("Section")}
          value={chosen.value}
          onChange={(event) => visit.search({ section: event.currentTarget.value })}
        >
          {sections.map(({ value, label }) => (
            <option value={value}>{label}</option>
          ))}
        </select>
      )}
    </Toolbar>
  );
}

export function Rows({ visit }: { visit: Visit }) {
  const { parts, words, isSearching } = visit.state;
  const { groups, empty } = parts[0];
  const shown = useMemo(() => {
    const ofParts = parts.map((view, at) => continued(view, parts[at - 1]));
    if (groups[0]?.columns.length) {
      const all = ofParts.flatMap((each, part) =>
        each.map((group) => ({ ...group, attributes: { "data-part": part } })),
      );
      return <ListingTable groups={all} controls={CONTROLS} />;
    }
    return ofParts.map((each, part) => (
      <div key={part} data-part={part}>
        {each.map((group) => (
          <Listing key={group.heading} block={group} controls={controlsOf(group.rows)} />
        ))}
      </div>
    ));
  }, [parts]);
  const frame = useNearParts(visit);
  if (groups.every(({ rows }) => rows.length === 0)) {
    const nothing = _("Nothing was found for “{words}”.", { words });
    if (words)
      return (
        !isSearching && (
          <p class="quiet-text" role="status">
            {nothing}
          </p>
        )
      );
    return (
      empty && (
        <EmptyState title={empty.title} text={empty.text}>
          {empty.button && <ReplyButton button={empty.button} controls={CONTROLS} />}
        </EmptyState>
      )
    );
  }
  return (
    <div class="parts" ref={frame}>
      {shown}
      {parts.at(-1)?.hasMore && (
        <p key="more" class="quiet-text" data-part={parts.length}>
          {_("Loading…")}
        </p>
      )}
    </div>
  );
}

/** A group that continues from the part before does not repeat its heading. */
function continued({ groups }: PlaceView, before: PlaceView | undefined) {
  const last = before?.groups.at(-1)?.heading;
  return groups.map((group, at) => (at === 0 && group.heading === last ? { ...group, heading: "" } : group));
}

/**
 * A hit of the search hands its passage to the reader, which highlights it. No button's data has room for that.
 */
function controlsOf(rows: PlaceView["groups"][number]["rows"]) {
  function press(data: string) {
    const link = data.includes(":at=") && linkOf(data);
    if (!link) return CONTROLS.press(data);
    const passage = rows.find(({ button }) => button?.data === data)?.body ?? [];
    openPlace({ ...link, words: passage.map(({ text }) => text).join("") });
  }
  return { ...CONTROLS, press };
}

/**
 * Tells the visit which parts are within a screen of the view. Their elements in the frame have `data-part`.
 */
function useNearParts(visit: Visit) {
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!frame.current) return;
    const near: Set<Element> = new Set();
    const observer = new IntersectionObserver(
      (entries) => {
        for (const { target, isIntersecting } of entries) near[isIntersecting ? "add" : "delete"](target);
        visit.setNear([...near].map((each) => Number(each.getAttribute("data-part"))));
      },
      { root: frame.current.closest("#place"), rootMargin: "100% 0%" },
    );
    for (const each of frame.current.querySelectorAll("[data-part]")) observer.observe(each);
    return () => observer.disconnect();
  }, [visit.state.parts]);
  useLayoutEffect(() => () => visit.setNear([]), []);
  return frame;
}
