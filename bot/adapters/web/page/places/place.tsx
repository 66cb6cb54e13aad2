// A place: its header and tabs, then its rows or its document.

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { PlaceView } from "../action_types";
import { act } from "../actions";
import { linkOf, withoutSpot } from "../addresses";
import { Blocks } from "../blocks";
import { Tabs } from "../components/filters";
import { PageHeader } from "../components/header";
import { canKeep } from "../device/own";
import { SentFile, storedFile } from "../files";
import { focusChat, isWriting } from "../focus";
import { icon } from "../icons";
import { lazy, useImport } from "../lazy";
import { choose, go, navigation, redirect } from "../navigation";
import { CONTROLS } from "../overview";
import type { Button } from "../protocol";
import { buttonsIn, ReplyButton } from "../reply_button";
import { loadPanel, openPanel, side } from "../side";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import { zones } from "../times";
import { Filters, Rows } from "./lists";
import { Reader } from "./reader";
import { useSubscription } from "./subscribe";
import { useTriedScores } from "./tried_scores";
import { type Visit, visitOf } from "./visits";
import "./places.css";

const PLAIN_IN_SIGHT = 2;
/** As in `bot/commands/places/views.py`. */
const DOCUMENT_TAB = "document";

/** It stays in the page behind the chat, so that a document keeps its page. */
export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const visit = useMemo(() => visitOf(withoutSpot(address)), []);
  const { parts, failure, isGone, words, section, tab, chip } = useStore(visit);
  useStore(zones);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const content = useRef<HTMLDivElement>(null);
  const view = parts.at(0);
  const frame = useRef<HTMLElement>(null);
  const hasSpot = address !== withoutSpot(address);
  useLayoutEffect(() => {
    if (link && !hasSpot) visit.search({ words: link.words, section: link.section });
  }, [link]);
  useLayoutEffect(() => {
    if (hasSpot) visit.search({ tab: DOCUMENT_TAB });
  }, [hasSpot]);
  useLayoutEffect(() => (isShown ? visit.follow() : undefined), [isShown, link]);
  useLayoutEffect(() => {
    if (!isGone || !isInFront) return;
    visit.set({ isGone: false });
    redirect(visit.wayOut);
  }, [isGone, isInFront]);
  useLayoutEffect(() => frame.current?.scrollTo(0, visit.scrollTop), [words, section, tab, chip]);
  useLayoutEffect(
    () => () => {
      visit.scrollTop = frame.current?.scrollTop ?? 0;
    },
    [],
  );
  useLayoutEffect(() => {
    if (isInFront && !isWriting()) content.current?.focus({ preventScroll: true });
    // A task has begun.
    else if (frame.current?.contains(document.activeElement)) focusChat();
  }, [isInFront]);
  useLayoutEffect(() => navigation.set({ title: view?.title ?? "" }), [view?.title, address]);
  // The viewer loads while a material's facts do, or while a student chooses from the list.
  const needsViewer = visit.place.name === "materials" && Boolean(visit.place.item || view?.notesLook);
  useImport(loadPanel, needsViewer);
  useLook(isShown && view?.notesLook ? visit.place : null);
  const problem = view ? _("This may be out of date. {reason}", { reason: failure }) : failure;
  return (
    <section
      id="place"
      class="pane"
      ref={frame}
      tabindex={0}
      inert={!isShown}
      aria-busy={!view && !failure && !isGone}
      aria-label={view?.title ?? (failure || _("Loading…"))}
    >
      <div class="place-content" data-place={visit.place.name} ref={content} tabindex={-1}>
        {failure && !view?.checklist && (
          <p class="problem" role="alert">
            {problem}
          </p>
        )}
        {!view && !failure && (
          <p class="quiet-text">{isGone ? _("This is no longer available.") : _("Loading…")}</p>
        )}
        {view && <Summary visit={visit} view={view} />}
        {view?.checklist && <Attendance lecture={view.checklist} title={view.title} />}
        {view && !view.checklist && (
          <>
            {!view.report && <Filters visit={visit} view={view} />}
            {view.outline ? <Weeks outline={view.outline} /> : <Rows visit={visit} />}
          </>
        )}
        {view?.related[0] && (
          <div class="buttons related">
            {view.related.map((each) => (
              <ReplyButton key={each.data} button={each} controls={CONTROLS} />
            ))}
          </div>
        )}
      </div>
    </section>
  );
}

/**
 * Tells the server what a student has opened. Anybody can write a link, so that waits for the user's first step.
 */
function useLook(place: { name: string; item: string } | null) {
  useLayoutEffect(() => {
    if (!place) return;
    const waiting = new AbortController();
    const note = () => {
      waiting.abort();
      void act("note_look", { place: place.name, item: place.item }, { isTransient: true });
    };
    if (navigation.state.link) return note();
    for (const type of ["pointerdown", "keydown", "wheel"])
      addEventListener(type, note, { signal: waiting.signal, passive: true, capture: true });
    return () => waiting.abort();
  }, [place]);
}

function Summary({ visit, view }: { visit: Visit; view: PlaceView }) {
  const { title, parent, badge, facts, tabs, details, files, document, report } = view;
  const subject = useMemo(() => document && { document }, [JSON.stringify(document)]);
  // Handed-in work needs the whole height, so it opens in the panel.
  const work = document?.label ? subject : null;
  useLayoutEffect(() => {
    if (work && side.state.isWide && navigation.state.address === navigation.state.place)
      openPanel(work, null);
  }, [document?.item]);
  useLayoutEffect(() => {
    if (work && side.state.subject?.document?.item === work.document.item) openPanel(work, side.state.opener);
  }, [work]);
  const [subscription, tried] = [useSubscription(), useTriedScores(view)];
  const keepButton = (inReader: boolean) =>
    view.canBeKept && canKeep() && <Keep id={visit.place.item} inReader={inReader} />;
  const [primary, plain, rare] = ranked(view);
  const others = [
    // It has a state to show, so it is never in the menu.
    keepButton(false),
    work && (
      <button type="button" class="button" onClick={() => openPanel(work)}>
        {icon("panel")}
        {document?.label}
      </button>
    ),
    ...plain,
    view.triesScores && tried.button,
    view.subscribes && subscription.button,
  ].filter(Boolean);
  function chooseTab(value: string) {
    const link = tabs.find((each) => each.value === value)?.link;
    if (link) choose(link);
    else visit.search({ tab: value, words: "", chip: "" });
  }
  return (
    <>
      <div class="summary">
        <PageHeader
          title={title}
          state={badge}
          facts={facts.map((each) => (typeof each === "string" ? each : <Spans spans={each} />))}
          parent={parent && { label: parent.label, onClick: () => go(linkOf(parent.data)?.address ?? "") }}
          primary={primary}
          secondary={others.slice(0, PLAIN_IN_SIGHT)}
          menu={[...others.slice(PLAIN_IN_SIGHT), ...rare]}
        />
        <Tabs
          label={title}
          options={tabs}
          chosen={tabs.find(({ isChosen }) => isChosen)?.value ?? ""}
          onChoose={chooseTab}
        />
        {subscription.links}
        {report && <Filters visit={visit} view={view} />}
        <Blocks blocks={details} controls={CONTROLS} />
        {files.map((file) => (
          <SentFile key={file.sha256} file={storedFile(file)} onOpen={openPanel} />
        ))}
        {tried.fields}
        {report && (
          <div class="charts">
            <Blocks blocks={report} controls={CONTROLS} />
          </div>
        )}
      </div>
      {subject && !work && <Reader subject={subject} tool={keepButton(true)} />}
    </>
  );
}

/**
 * The prominent button, the plain ones, and those for the menu. What the content offers itself is left out.
 */
function ranked({ buttons, details, empty, groups }: PlaceView) {
  const isEmpty = groups.every(({ rows }) => rows.length === 0);
  const shown = new Set(buttonsIn([details, isEmpty && empty]).map(({ data }) => data));
  const loose = buttons.filter(({ data }) => !shown.has(data));
  const first = loose.find(({ weight }) => weight === "primary");
  const having = (...weights: string[]) =>
    weights.flatMap((wanted) =>
      loose.filter((each) => each !== first && (each.weight ?? "plain") === wanted),
    );
  const drawn = (button: Button) => (
    <ReplyButton key={button.data + button.label} button={button} controls={CONTROLS} />
  );
  const plain = having("primary", "plain").map(({ label, data }) => ({ label, data }));
  return [first ? [first] : [], plain, having("quiet", "dangerous")].map((rank) => rank.map(drawn));
}

const Keep = lazy(
  async () => (await import("../device/keep_button")).KeepButton,
  () => null,
);
const Weeks = lazy(async () => (await import("../weeks/board")).Board);
const Attendance = lazy(async () => (await import("../attendance/checklist")).Checklist);
