// The rows of a place, with their search. Further parts are read as the user scrolls.

import { linkOf } from "../addresses.js";
import { Listing, ReplyButton } from "../blocks.js";
import { Chips, SearchField, Toolbar } from "../components/filters.js";
import { EmptyState } from "../components/notes.js";
import { ListingTable } from "../listing_table.js";
import { openPlace } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";

/** @import { PlaceView } from "../action_types.js" */
/** @import { Visit } from "./visits.js" */

const TYPING_MILLISECONDS = 250;

/** @param {{visit: Visit, view: PlaceView}} props */
export function Filters({ visit, view: { search, sections, chips } }) {
  const { words, section } = visit.state;
  const [typed, setTyped] = useState(words);
  const timer = useRef(0);
  useLayoutEffect(() => setTyped((old) => (old.trim() === words ? old : words)), [words]);
  /** @param {string} value */
  function onInput(value) {
    setTyped(value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => visit.search({ words: value.trim() }), TYPING_MILLISECONDS);
  }
  if (!search && sections.length + chips.length === 0) return null;
  const chosen = sections.find(({ value }) => value === section) ?? sections.find(({ isChosen }) => isChosen);
  return html`
    <${Toolbar}>
      <${Chips} label=${_("Filter")} options=${chips} chosen=${chips.find(({ isChosen }) => isChosen)?.value ?? ""}
        onChoose=${(/** @type {string} */ chip) => visit.search({ chip })} />
      ${search && html`<${SearchField} label=${search} value=${typed} onInput=${onInput} />`}
      ${
        chosen &&
        html`<select aria-label=${_("Section")} value=${chosen.value}
          onChange=${(/** @type {{target: HTMLSelectElement}} */ { target }) => visit.search({ section: target.value })}>
          ${sections.map(({ value, label }) => html`<option value=${value}>${label}</option>`)}
        </select>`
      }
    <//>`;
}

/** @param {{visit: Visit}} props */
export function Rows({ visit }) {
  const { parts, words, isSearching } = visit.state;
  const { groups, empty } = parts[0];
  const shown = useMemo(() => {
    const ofParts = parts.map((view, at) => continued(view, parts[at - 1]));
    if (groups[0]?.columns.length) {
      const all = ofParts.flatMap((each, part) =>
        each.map((group) => ({ ...group, attributes: { "data-part": part } })),
      );
      return html`<${ListingTable} groups=${all} controls=${CONTROLS} />`;
    }
    return ofParts.map(
      (each, part) => html`<div key=${part} data-part=${part}>
        ${each.map((group) => html`<${Listing} key=${group.heading} block=${group} controls=${controlsOf(group.rows)} />`)}
      </div>`,
    );
  }, [parts]);
  const frame = useNearParts(visit);
  if (groups.every(({ rows }) => rows.length === 0)) {
    const nothing = _("Nothing was found for “{words}”.", { words });
    if (words) return !isSearching && html`<p class="quiet-text" role="status">${nothing}</p>`;
    return (
      empty &&
      html`<${EmptyState} title=${empty.title} text=${empty.text}>
        ${empty.button && html`<${ReplyButton} button=${empty.button} controls=${CONTROLS} />`}
      <//>`
    );
  }
  return html`
    <div class="parts" ref=${frame}>
      ${shown}
      ${parts.at(-1)?.hasMore && html`<p key="more" class="quiet-text" data-part=${parts.length}>${_("Loading…")}</p>`}
    </div>`;
}

/**
 * A group that continues from the part before does not repeat its heading.
 * @param {PlaceView} view
 * @param {PlaceView | undefined} before
 */
function continued({ groups }, before) {
  const last = before?.groups.at(-1)?.heading;
  return groups.map((group, at) => (at === 0 && group.heading === last ? { ...group, heading: "" } : group));
}

/**
 * A hit of the search hands its passage to the reader, which highlights it. No button's data has room for that.
 * @param {PlaceView["groups"][number]["rows"]} rows
 */
function controlsOf(rows) {
  /** @param {string} data */
  function press(data) {
    const link = data.includes(":at=") && linkOf(data);
    if (!link) return CONTROLS.press(data);
    const passage = rows.find(({ button }) => button?.data === data)?.body ?? [];
    openPlace({ ...link, words: passage.map(({ text }) => text).join("") });
  }
  return { ...CONTROLS, press };
}

/**
 * Tells the visit which parts are within a screen of the view. Their elements in the frame have `data-part`.
 * @param {Visit} visit
 */
function useNearParts(visit) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    if (!frame.current) return;
    /** @type {Set<Element>} */
    const near = new Set();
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
