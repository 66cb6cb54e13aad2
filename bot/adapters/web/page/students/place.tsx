// The place Students: its filters, the buttons for the shown or ticked students, and the table.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { StudentTable } from "../action_types";
import { query } from "../actions";
import { STUDENTS } from "../addresses";
import { RequestError } from "../api";
import { Tabs } from "../components/filters";
import { PageHeader } from "../components/header";
import { EmptyState } from "../components/notes";
import { focusChat, isWriting } from "../focus";
import { choose, navigation } from "../navigation";
import { CONTROLS } from "../overview";
import type { Button } from "../protocol";
import { ReplyButton } from "../reply_button";
import { useStore } from "../store";
import { _ } from "../texts";
import { filterOfLink, requestOf, withConditions } from "./filter";
import { FilterBar } from "./filter_bar";
import { follow, roster, setFilter, shownStudents } from "./roster";
import { Table } from "./table";
import "../places/places.css";
import "../components/table.css";
import "./students.css";

const TICKS_PAUSE_MS = 200;

/** The link whose filter is set; the return from a student's page keeps the user's own. */
let followedLink: unknown = null;
let scrollTop = 0;

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const { view, filter, shownFilter, failure } = useStore(roster);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const frame = useRef<HTMLElement>(null);
  const content = useRef<HTMLDivElement>(null);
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

  function focusResult(words: string) {
    if (words !== (shownFilter.conditions.search ?? "")) return;
    frame.current?.querySelector("tbody")?.querySelector("input")?.focus();
  }
  const problem = view ? _("This may be out of date. {reason}", { reason: failure }) : failure;
  const isEmpty = view?.classSize === 0 && Object.keys(filter.conditions).length === 0;
  return (
    <section
      id="place"
      class="pane students"
      ref={frame}
      tabindex={0}
      inert={!isShown}
      aria-busy={!view && !failure}
      aria-label={_("Students")}
    >
      <div class="place-content" ref={content} tabindex={-1}>
        <Header view={view} />
        {view?.pastTerm && <p class="banner">{view.pastTerm}</p>}
        {!isEmpty && (
          <FilterBar
            conditions={filter.conditions}
            view={view}
            onEnter={focusResult}
            onChange={changeConditions}
          />
        )}
        {failure && (
          <p class="problem" role="alert">
            {problem}
          </p>
        )}
        {!view && !failure && <p class="quiet-text">{_("Loading…")}</p>}
        {view && view.rows.length > 0 && (
          <>
            <Actions buttons={view.actions} />
            <Table view={view} />
          </>
        )}
        {view?.rows.length === 0 &&
          (isEmpty ? (
            <EmptyState
              picture="people"
              title={_("No students yet")}
              text={_("Invite the class with one link.")}
            />
          ) : (
            <EmptyState picture="search" title={_("No student matches these filters")} />
          ))}
        <p class="visually-hidden" role="status">
          {view?.headline}
        </p>
      </div>
    </section>
  );
}

function Header({ view }: { view: StudentTable | null }) {
  const buttons = (view?.buttons ?? []).map((button) => (
    <ReplyButton key={button.data} button={button} controls={CONTROLS} />
  ));
  return (
    <div class="summary">
      <PageHeader
        title={_("Students")}
        facts={view ? [view.headline, ...view.notes] : []}
        primary={buttons[0]}
        secondary={buttons[1]}
        menu={buttons.slice(2)}
      />
      <Tabs label={_("Students")} options={view?.tabs ?? []} chosen={STUDENTS} onChoose={choose} />
    </div>
  );
}

function changeConditions(changes: Record<string, string>) {
  setFilter(withConditions(roster.state.filter, changes));
}

const commandOf = ({ data }: Button) => data.split(":")[0];

/** @param props those for all rows */
function Actions({ buttons }: { buttons: Button[] }) {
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

  async function begin(button: Button) {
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
  return (
    <>
      <div class="student-actions" role="group" aria-labelledby="students-whom">
        <span id="students-whom" role="status">
          {whom}
        </span>
        {buttons.map((button) => (
          <button
            key={commandOf(button)}
            type="button"
            class="button"
            aria-disabled={isLoading}
            onClick={() => begin(button)}
          >
            {button.label}
          </button>
        ))}
      </div>
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
    </>
  );
}
