// The students or teams of the assignment, beside the work on a wide screen. A press opens another's work.

import { query } from "../actions.js";
import { RequestError } from "../api.js";
import { SearchField } from "../components/filters.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { goToListed } from "./actions.js";
import { checked } from "./checked_work.js";

/** @import { Desk, DeskList, ListedWork } from "../action_types.js" */

const wide = matchMedia("(width >= 72rem)");
/** A read waits ten times as long as the last one took, so that a fast grader of a large class causes few. */
const PAUSE = { factor: 10, msMin: 300, msMax: 10_000 };
/** What colleagues grade causes no event. */
const FRESH_MS = 30_000;
const SEARCH_FROM = 16;

/** @param {{desk: Desk}} props */
export function ClassList({ desk }) {
  const [isWide, setWide] = useState(wide.matches);
  useLayoutEffect(() => {
    const onChange = () => setWide(wide.matches);
    wide.addEventListener("change", onChange);
    return () => wide.removeEventListener("change", onChange);
  }, []);
  // With its key, the list forgets the names, and a search for one, in the moment in which they are hidden.
  return isWide && html`<${List} key="${desk.assignment} ${desk.hidesNames} ${desk.part}" desk=${desk} />`;
}

/** @param {Desk} desk */
function useList({ assignment, part, hidesNames }) {
  const [state, setState] = useState({ entries: /** @type {ListedWork[] | null} */ (null), failure: "" });
  useLayoutEffect(() => {
    const ended = new AbortController();
    const { signal } = ended;
    let [timer, pauseMs, isDue] = [0, 0, true];
    /** @param {number} ms */
    function readIn(ms) {
      clearTimeout(timer);
      timer = setTimeout(read, ms);
    }
    async function read() {
      const [began, { changes }] = [performance.now(), checked.state];
      isDue = !document.hidden;
      if (!isDue) return;
      try {
        /** @type {DeskList} */
        const list = await query("desk_list", { assignment, part }, { signal });
        if (list.hidesNames === hidesNames) setState({ entries: list.entries, failure: "" });
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        setState((old) => ({ ...old, failure: error.message }));
      }
      pauseMs = Math.min(PAUSE.msMax, Math.max(PAUSE.msMin, PAUSE.factor * (performance.now() - began)));
      isDue = changes !== checked.state.changes;
      if (!signal.aborted) readIn(isDue ? pauseMs : FRESH_MS);
    }
    function renew() {
      if (!isDue) readIn(pauseMs);
      isDue = true;
    }
    const unsubscribe = checked.subscribe((before) => before.changes !== checked.state.changes && renew());
    document.addEventListener("visibilitychange", renew, { signal });
    void read();
    return () => {
      ended.abort();
      clearTimeout(timer);
      unsubscribe();
    };
  }, []);
  return state;
}

/** @param {string} text */
const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/**
 * The list is one stop for the Tab key.
 * @param {KeyboardEvent & {target: Element, currentTarget: Element}} event
 */
function moveByArrows(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step) return;
  event.preventDefault();
  const stops = /** @type {HTMLElement[]} */ ([...event.currentTarget.querySelectorAll("input, button")]);
  stops[stops.indexOf(/** @type {HTMLElement} */ (event.target)) + step]?.focus();
}

/** @param {{desk: Desk}} props */
function List({ desk }) {
  const { entries, failure } = useList(desk);
  const [typed, setTyped] = useState("");
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const open = desk.work?.submission ?? "";
  const handedIn = entries?.filter(({ submissions }) => submissions.length > 0) ?? [];
  const rows = useMemo(() => {
    const words = folded(typed).split(/[\s,]+/);
    const found = entries?.filter(({ label }) => words.every((word) => folded(label).includes(word))) ?? [];
    const current = found.find(({ submissions }) => submissions.includes(open));
    const stop = current ?? found.find(({ submissions }) => submissions.length > 0);
    return found.map(
      (each) =>
        html`<${Entry} key=${each.submissions[0]} entry=${each} isOpen=${each === current} isStop=${each === stop} />`,
    );
  }, [entries, typed, open, document.documentElement.lang]);
  useLayoutEffect(
    () => frame.current?.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" }),
    [open, typed, Boolean(entries)],
  );
  const done = handedIn.filter(({ isWaiting }) => !isWaiting).length;
  const search = desk.hidesNames ? _("Search by number") : _("Search by name");
  const nothing = entries ? typed && _("Nothing was found for “{words}”.", { words: typed }) : _("Loading…");
  return html`
    <nav class="desk-list" ref=${frame} aria-label=${_("Submissions")} onKeyDown=${moveByArrows}>
      <div class="desk-list-head">
        <h2>${_("Submissions")}</h2>
        ${entries && html`<small>${_("{done} of {count} graded", { done, count: handedIn.length })}</small>`}
        ${entries && entries.length >= SEARCH_FROM && html`<${SearchField} label=${search} value=${typed} onInput=${setTyped} />`}
      </div>
      ${failure && html`<p class="desk-hint">${entries ? _("This may be out of date. {reason}", { reason: failure }) : failure}</p>`}
      ${rows.length > 0 ? html`<ul>${rows}</ul>` : !failure && html`<p class="desk-hint">${nothing}</p>`}
    </nav>`;
}

/** @param {{entry: ListedWork, isOpen: boolean, isStop: boolean}} props */
function Entry({ entry: { label, submissions, state, points, isWaiting, isLate }, isOpen, isStop }) {
  const content = html`
    <bdi title=${label}>${label}</bdi>${" "}
    <small class=${isWaiting ? "is-waiting" : undefined}>${isLate ? `${state} · ${_("late")}` : state}</small>${" "}
    <span>${points}</span>`;
  if (submissions.length === 0) return html`<li><div>${content}</div></li>`;
  return html`<li>
    <button type="button" aria-current=${isOpen} tabindex=${isStop ? 0 : -1} onClick=${() => isOpen || goToListed(submissions[0])}>${content}</button>
  </li>`;
}
