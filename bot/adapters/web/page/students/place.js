// The place Students: its filters, the buttons for the shown or ticked students, and the table.

import { query } from "../actions.js";
import { STUDENTS } from "../addresses.js";
import { RequestError } from "../api.js";
import { ReplyButton } from "../blocks.js";
import { Tabs } from "../components/filters.js";
import { PageHeader } from "../components/header.js";
import { EmptyState } from "../components/notes.js";
import { focusChat, isWriting } from "../focus.js";
import { choose, navigation } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { filterOfLink, requestOf, withConditions } from "./filter.js";
import { FilterBar } from "./filter_bar.js";
import { follow, roster, setFilter, shownStudents } from "./roster.js";
import { Table } from "./table.js";

/** @import { Button } from "../protocol.js" */

await Promise.all(
  ["../places/places.css", "../components/table.css", "students.css"].map((path) =>
    loadStyles(new URL(path, import.meta.url)),
  ),
);

const TICKS_PAUSE_MS = 200;

/** @type {unknown} the link whose filter is set; the return from a student's page keeps the user's own */
let followedLink = null;
let scrollTop = 0;

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const { view, filter, shownFilter, failure } = useStore(roster);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    navigation.set({ title: _("Students") });
    frame.current?.scrollTo(0, scrollTop);
    return () => {
      scrollTop = frame.current?.scrollTop ?? 0;
    };
  }, []);
  useLayoutEffect(() => {
    if (!link || link === followedLink) return;
    followedLink = link;
    roster.set({ ticked: new Set(), view: null });
    setFilter(filterOfLink(link));
  }, [link]);
  useLayoutEffect(() => (isShown ? follow() : undefined), [isShown]);
  useLayoutEffect(() => {
    if (isInFront && !isWriting()) content.current?.focus({ preventScroll: true });
    else if (frame.current?.contains(document.activeElement)) focusChat();
  }, [isInFront]);

  /** @param {string} words */
  function focusResult(words) {
    if (words !== (shownFilter.conditions.search ?? "")) return;
    frame.current?.querySelector("tbody")?.querySelector("input")?.focus();
  }
  const problem = view ? _("This may be out of date. {reason}", { reason: failure }) : failure;
  const isEmpty = view?.classSize === 0 && Object.keys(filter.conditions).length === 0;
  return html`
    <section id="place" class="pane students" ref=${frame} tabindex="0" inert=${!isShown} aria-busy=${!view && !failure} aria-label=${_("Students")}>
      <div class="place-content" ref=${content} tabindex="-1">
        <${Header} view=${view} />
        ${view?.pastTerm && html`<p class="banner">${view.pastTerm}</p>`}
        ${!isEmpty && html`<${FilterBar} conditions=${filter.conditions} view=${view} onEnter=${focusResult} onChange=${changeConditions} />`}
        ${failure && html`<p class="problem" role="alert">${problem}</p>`}
        ${!view && !failure && html`<p class="quiet-text">${_("Loading…")}</p>`}
        ${view && view.rows.length > 0 && html`<${Actions} buttons=${view.actions} /><${Table} view=${view} />`}
        ${
          view?.rows.length === 0 &&
          (isEmpty
            ? html`<${EmptyState} picture="people" title=${_("No students yet")} text=${_("Invite the class with one link.")} />`
            : html`<${EmptyState} picture="search" title=${_("No student matches these filters")} />`)
        }
        <p class="visually-hidden" role="status">${view?.headline}</p>
      </div>
    </section>`;
}

/** @param {{view: import("../action_types.js").StudentTable | null}} props */
function Header({ view }) {
  const buttons = (view?.buttons ?? []).map(
    (button) => html`<${ReplyButton} key=${button.data} button=${button} controls=${CONTROLS} />`,
  );
  return html`
    <div class="summary">
      <${PageHeader} title=${_("Students")} facts=${view ? [view.headline, ...view.notes] : []}
        primary=${buttons[0]} secondary=${buttons[1]} menu=${buttons.slice(2)} />
      <${Tabs} label=${_("Students")} options=${view?.tabs ?? []} chosen=${STUDENTS} onChoose=${choose} />
    </div>`;
}

/** @param {Record<string, string>} changes */
function changeConditions(changes) {
  setFilter(withConditions(roster.state.filter, changes));
}

/** @param {Button} button */
const commandOf = ({ data }) => data.split(":")[0];

/** @param {{buttons: Button[]}} props those for all rows */
function Actions({ buttons }) {
  const { ticked, filter, shownFilter } = roster.state;
  const [problem, setProblem] = useState("");
  const isAsking = useRef(false);
  const shown = shownStudents();
  const inOrder = shown.filter((username) => ticked.has(username));
  const hidden = ticked.size - inOrder.length;
  const isForAllRows = ticked.size === 0 || (hidden === 0 && ticked.size === shown.length);
  const isLoading = filter !== shownFilter;
  const students = [...new Set([...inOrder, ...ticked])];
  const sendTicks = () => query("student_actions", { students, filter: requestOf(shownFilter) });
  // In the chat, "them" are the ticked students. If this fails, the card still names whom it means.
  useLayoutEffect(() => {
    const timer = setTimeout(() => sendTicks().catch(() => {}), TICKS_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [students.join(), ticked.size > 0 && roster.state.view]);

  /** @param {Button} button */
  async function begin(button) {
    if (isLoading || isAsking.current) return;
    setProblem("");
    if (isForAllRows) return choose(button.data);
    isAsking.current = true;
    const { place } = navigation.state;
    try {
      const offered = await sendTicks();
      const forTicked = offered.buttons.find((other) => commandOf(other) === commandOf(button));
      if (forTicked && navigation.state.place === place) choose(forTicked.data);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      setProblem(error.message);
    } finally {
      isAsking.current = false;
    }
  }

  let whom = _("All shown:");
  if (hidden > 0) whom = _("{count} ticked, {hidden} of them not shown:", { count: ticked.size, hidden });
  else if (ticked.size > 0) whom = _("{count} ticked:", { count: ticked.size });
  return html`
    <div class="student-actions" role="group" aria-labelledby="students-whom">
      <span id="students-whom" role="status">${whom}</span>
      ${buttons.map(
        (button) => html`
          <button key=${commandOf(button)} type="button" class="button" aria-disabled=${isLoading}
            onClick=${() => begin(button)}>${button.label}</button>`,
      )}
    </div>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}`;
}
