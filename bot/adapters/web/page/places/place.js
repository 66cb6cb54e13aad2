// A place: its header and tabs, then its rows or its document.

import { act } from "../actions.js";
import { linkOf, withoutSpot } from "../addresses.js";
import { importInTurn } from "../api.js";
import { Blocks, buttonsIn, ReplyButton } from "../blocks.js";
import { Tabs } from "../components/filters.js";
import { PageHeader } from "../components/header.js";
import { canKeep } from "../device/own.js";
import { SentFile, storedFile } from "../files.js";
import { focusChat, isWriting } from "../focus.js";
import { icon } from "../icons.js";
import { choose, go, navigation, redirect } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { openPanel, side } from "../side.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { zones } from "../times.js";
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { Filters, Rows } from "./lists.js";
import { loadViewer, Reader } from "./reader.js";
import { useSubscription } from "./subscribe.js";
import { useTriedScores } from "./tried_scores.js";
import { visitOf } from "./visits.js";

/** @import { PlaceView } from "../action_types.js" */

const PLAIN_IN_SIGHT = 2;
/** As in `bot/commands/places/views.py`. */
const DOCUMENT_TAB = "document";

await loadStyles(new URL("places.css", import.meta.url));

/**
 * It stays in the page behind the chat, so that a document keeps its page.
 * @param {{address: string, isShown: boolean}} props
 */
export function Place({ address, isShown }) {
  const visit = useMemo(() => visitOf(withoutSpot(address)), []);
  const { parts, failure, isGone, words, section, tab, chip } = useStore(visit);
  useStore(zones);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  const view = parts.at(0);
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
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
  useLayoutEffect(() => void (needsViewer && loadViewer()), [needsViewer]);
  useLook(isShown && view?.notesLook ? visit.place : null);
  const problem = view ? _("This may be out of date. {reason}", { reason: failure }) : failure;
  return html`
    <section id="place" class="pane" ref=${frame} tabindex="0" inert=${!isShown} aria-busy=${!view && !failure && !isGone}
      aria-label=${view?.title ?? (failure || _("Loading…"))}>
      <div class="place-content" data-place=${visit.place.name} ref=${content} tabindex="-1">
        ${failure && !view?.checklist && html`<p class="problem" role="alert">${problem}</p>`}
        ${!view && !failure && html`<p class="quiet-text">${isGone ? _("This is no longer available.") : _("Loading…")}</p>`}
        ${view && html`<${Summary} visit=${visit} view=${view} />`}
        ${view?.checklist && html`<${Attendance} lecture=${view.checklist} title=${view.title} />`}
        ${
          view &&
          !view.checklist &&
          html`${!view.report && html`<${Filters} visit=${visit} view=${view} />`}
            ${view.outline ? html`<${Weeks} outline=${view.outline} />` : html`<${Rows} visit=${visit} />`}`
        }
        ${
          view?.related[0] &&
          html`<div class="buttons related">
            ${view.related.map((each) => html`<${ReplyButton} key=${each.data} button=${each} controls=${CONTROLS} />`)}
          </div>`
        }
      </div>
    </section>`;
}

/**
 * Tells the server what a student has opened. Anybody can write a link, so that waits for the user's first step.
 * @param {{name: string, item: string} | null} place
 */
function useLook(place) {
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

/** @param {{visit: import("./visits.js").Visit, view: PlaceView}} props */
function Summary({ visit, view }) {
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
  /** @param {boolean} inReader */
  const keepButton = (inReader) =>
    view.canBeKept && canKeep() && html`<${Keep} id=${visit.place.item} inReader=${inReader} />`;
  const [primary, plain, rare] = ranked(view);
  const others = [
    // It has a state to show, so it is never in the menu.
    keepButton(false),
    work &&
      html`<button type="button" class="button" onClick=${() => openPanel(work)}>${icon("panel")}${document?.label}</button>`,
    ...plain,
    view.triesScores && tried.button,
    view.subscribes && subscription.button,
  ].filter(Boolean);
  /** @param {string} value */
  function chooseTab(value) {
    const link = tabs.find((each) => each.value === value)?.link;
    if (link) choose(link);
    else visit.search({ tab: value, words: "", chip: "" });
  }
  return html`
    <div class="summary">
      <${PageHeader} title=${title} state=${badge} facts=${facts}
        parent=${parent && { label: parent.label, onClick: () => go(linkOf(parent.data)?.address ?? "") }}
        primary=${primary} secondary=${others.slice(0, PLAIN_IN_SIGHT)} menu=${[...others.slice(PLAIN_IN_SIGHT), ...rare]} />
      <${Tabs} label=${title} options=${tabs} chosen=${tabs.find(({ isChosen }) => isChosen)?.value ?? ""} onChoose=${chooseTab} />
      ${subscription.links}
      ${report && html`<${Filters} visit=${visit} view=${view} />`}
      <${Blocks} blocks=${details} controls=${CONTROLS} />
      ${files.map((file) => html`<${SentFile} key=${file.sha256} file=${storedFile(file)} onOpen=${openPanel} />`)}
      ${tried.fields}
      ${report && html`<div class="charts"><${Blocks} blocks=${report} controls=${CONTROLS} /></div>`}
    </div>
    ${subject && !work && html`<${Reader} subject=${subject} tool=${keepButton(true)} />`}`;
}

/**
 * The prominent button, the plain ones, and those for the menu. What the content offers itself is left out.
 * @param {PlaceView} view
 */
function ranked({ buttons, details, empty, groups }) {
  const isEmpty = groups.every(({ rows }) => rows.length === 0);
  const shown = new Set(buttonsIn([details, isEmpty && empty]).map(({ data }) => data));
  const loose = buttons.filter(({ data }) => !shown.has(data));
  const first = loose.find(({ weight }) => weight === "primary");
  /** @param {string[]} weights */
  const having = (...weights) =>
    weights.flatMap((wanted) =>
      loose.filter((each) => each !== first && (each.weight ?? "plain") === wanted),
    );
  /** @param {import("../protocol.js").Button} button */
  const drawn = (button) =>
    html`<${ReplyButton} key=${button.data + button.label} button=${button} controls=${CONTROLS} />`;
  const plain = having("primary", "plain").map(({ label, data }) => ({ label, data }));
  return [first ? [first] : [], plain, having("quiet", "dangerous")].map((rank) => rank.map(drawn));
}

/** @param {{id: string, inReader: boolean}} props */
function Keep(props) {
  const [module, setModule] = useState(
    /** @type {typeof import("../device/keep_button.js") | null} */ (null),
  );
  useEffect(() => void importInTurn(() => import("../device/keep_button.js")).then(setModule, () => {}), []);
  return module && html`<${module.KeepButton} ...${props} />`;
}

/** @type {typeof import("../weeks/board.js") | null} */
let board = null;

/** @param {{outline: import("../action_types.js").Outline}} props */
function Weeks({ outline }) {
  const [state, setState] = useState("loading");
  useEffect(() => {
    importInTurn(() => import("../weeks/board.js")).then(
      (module) => {
        board = module;
        setState("loaded");
      },
      () => setState("failed"),
    );
  }, []);
  if (board) return html`<${board.Board} outline=${outline} />`;
  return html`<p class="quiet-text">${state === "failed" ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>`;
}

/** @param {{lecture: string, title: string}} props */
function Attendance({ lecture, title }) {
  const [list, setList] = useState(
    /** @type {typeof import("../attendance/checklist.js") | "failed" | null} */ (null),
  );
  useEffect(
    () =>
      void importInTurn(() => import("../attendance/checklist.js")).then(setList, () => setList("failed")),
    [],
  );
  if (list && list !== "failed") return html`<${list.Checklist} lecture=${lecture} title=${title} />`;
  return html`<p class="quiet-text">${list ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>`;
}
