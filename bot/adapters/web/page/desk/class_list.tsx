// The students or teams of the assignment, beside the work on a wide screen. A press opens another's work.

import type { TargetedKeyboardEvent } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Desk, DeskList, ListedWork } from "../action_types";
import { query } from "../actions";
import { RequestError } from "../api";
import { SearchField } from "../components/filters";
import { _ } from "../texts";
import { goToListed } from "./actions";
import { checked } from "./checked_work";

const wide = matchMedia("(width >= 72rem)");
/** A read waits ten times as long as the last one took, so that a fast grader of a large class causes few. */
const PAUSE = { factor: 10, msMin: 300, msMax: 10_000 };
/** What colleagues grade causes no event. */
const FRESH_MS = 30_000;
const SEARCH_FROM = 16;

export function ClassList({ desk }: { desk: Desk }) {
  const [isWide, setWide] = useState(wide.matches);
  useLayoutEffect(() => {
    const onChange = () => setWide(wide.matches);
    wide.addEventListener("change", onChange);
    return () => wide.removeEventListener("change", onChange);
  }, []);
  // With its key, the list forgets the names, and a search for one, in the moment in which they are hidden.
  return isWide && <List key={`${desk.assignment} ${desk.hidesNames} ${desk.part}`} desk={desk} />;
}

function useList({ assignment, part, hidesNames }: Desk) {
  const [state, setState] = useState({ entries: null as ListedWork[] | null, failure: "" });
  useLayoutEffect(() => {
    const ended = new AbortController();
    const { signal } = ended;
    let [timer, pauseMs, isDue] = [0, 0, true];
    function readIn(ms: number) {
      clearTimeout(timer);
      timer = setTimeout(read, ms);
    }
    async function read() {
      const [began, { changes }] = [performance.now(), checked.state];
      isDue = !document.hidden;
      if (!isDue) return;
      try {
        const list: DeskList = await query("desk_list", { assignment, part }, { signal });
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

const folded = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** The list is one stop for the Tab key. */
function moveByArrows(event: TargetedKeyboardEvent<HTMLElement>) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step) return;
  event.preventDefault();
  const stops = [...event.currentTarget.querySelectorAll("input, button")] as HTMLElement[];
  stops[stops.indexOf(event.target as HTMLElement) + step]?.focus();
}

function List({ desk }: { desk: Desk }) {
  const { entries, failure } = useList(desk);
  const [typed, setTyped] = useState("");
  const frame = useRef<HTMLElement>(null);
  const open = desk.work?.submission ?? "";
  const handedIn = entries?.filter(({ submissions }) => submissions.length > 0) ?? [];
  const rows = useMemo(() => {
    const words = folded(typed).split(/[\s,]+/);
    const found = entries?.filter(({ label }) => words.every((word) => folded(label).includes(word))) ?? [];
    const current = found.find(({ submissions }) => submissions.includes(open));
    const stop = current ?? found.find(({ submissions }) => submissions.length > 0);
    return found.map((each) => (
      <Entry key={each.submissions[0]} entry={each} isOpen={each === current} isStop={each === stop} />
    ));
  }, [entries, typed, open, document.documentElement.lang]);
  useLayoutEffect(
    () => frame.current?.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" }),
    [open, typed, Boolean(entries)],
  );
  const done = handedIn.filter(({ isWaiting }) => !isWaiting).length;
  const search = desk.hidesNames ? _("Search by number") : _("Search by name");
  const nothing = entries ? typed && _("Nothing was found for “{words}”.", { words: typed }) : _("Loading…");
  return (
    <nav class="desk-list" ref={frame} aria-label={_("Submissions")} onKeyDown={moveByArrows}>
      <div class="desk-list-head">
        <h2>{_("Submissions")}</h2>
        {entries && <small>{_("{done} of {count} graded", { done, count: handedIn.length })}</small>}
        {entries && entries.length >= SEARCH_FROM && (
          <SearchField label={search} value={typed} onInput={setTyped} />
        )}
      </div>
      {failure && (
        <p class="desk-hint">
          {entries ? _("This may be out of date. {reason}", { reason: failure }) : failure}
        </p>
      )}
      {rows.length > 0 ? <ul>{rows}</ul> : !failure && <p class="desk-hint">{nothing}</p>}
    </nav>
  );
}

function Entry({
  entry: { label, submissions, state, points, isWaiting, isLate },
  isOpen,
  isStop,
}: {
  entry: ListedWork;
  isOpen: boolean;
  isStop: boolean;
}) {
  const content = (
    <>
      <bdi title={label}>{label}</bdi>{" "}
      <small class={isWaiting ? "is-waiting" : undefined}>{isLate ? `${state} · ${_("late")}` : state}</small>{" "}
      <span>{points}</span>
    </>
  );
  if (submissions.length === 0)
    return (
      <li>
        <div>{content}</div>
      </li>
    );
  return (
    <li>
      <button
        type="button"
        aria-current={isOpen}
        tabindex={isStop ? 0 : -1}
        onClick={() => isOpen || goToListed(submissions[0])}
      >
        {content}
      </button>
    </li>
  );
}
