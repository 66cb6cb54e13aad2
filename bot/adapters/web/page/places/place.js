// A place: its title, facts and buttons, then its rows or its document.

import { act } from "../actions.js";
import { linkOf, withoutSpot } from "../addresses.js";
import { importInTurn } from "../api.js";
import { Blocks, buttonsIn, ReplyButton } from "../blocks.js";
import { canKeep } from "../device/own.js";
import { SentFile, storedFile } from "../files.js";
import { focusChat, isWriting } from "../focus.js";
import { icon } from "../icons.js";
import { go, navigation } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { openPanel, side } from "../side.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { zones } from "../times.js";
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { Filters, Rows } from "./lists.js";
import { loadViewer, Reader } from "./reader.js";
import { Subscribe } from "./subscribe.js";
import { TryScores } from "./tried_scores.js";
import { visitOf } from "./visits.js";

/** @import { PlaceView } from "../action_types.js" */

await loadStyles(new URL("places.css", import.meta.url));

/**
 * It stays in the page behind the chat, so that a document keeps its page.
 * @param {{address: string, isShown: boolean}} props
 */
export function Place({ address, isShown }) {
  const visit = useMemo(() => visitOf(withoutSpot(address)), []);
  const { parts, failure, words, section } = useStore(visit);
  useStore(zones);
  const { link, address: front } = useStore(navigation);
  const isInFront = front === address;
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  const view = parts.at(0);
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => (link && address === withoutSpot(address) ? visit.search(link) : undefined), [link]);
  useLayoutEffect(() => (isShown ? visit.follow() : undefined), [isShown, link]);
  useLayoutEffect(() => frame.current?.scrollTo(0, visit.scrollTop), [words, section]);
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
    <section id="place" class="pane" ref=${frame} tabindex="0" inert=${!isShown} aria-busy=${!view && !failure}
      aria-label=${view?.title ?? (failure || _("Loading…"))}>
      <div class="place-content" data-place=${visit.place.name} ref=${content} tabindex="-1">
        ${failure && !view?.checklist && html`<p class="problem" role="alert">${problem}</p>`}
        ${!view && !failure && html`<p class="quiet-text">${_("Loading…")}</p>`}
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
  const { title, parent, badge, details, buttons, files, document, report } = view;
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
  // Lists at the end can be long, so the buttons stand above them.
  const end = details.findLastIndex(({ kind }) => kind !== "Listing") + 1;
  const inRows = new Set(buttonsIn(details).map(({ data }) => data));
  const loose = buttons.filter(({ data }) => !inRows.has(data));
  loose.sort((a, b) => Number(b.weight === "primary") - Number(a.weight === "primary"));
  /** @param {boolean} inReader */
  const keepButton = (inReader) =>
    view.canBeKept && canKeep() && html`<${Keep} id=${visit.place.item} inReader=${inReader} />`;
  return html`
    <div class="summary">
      ${
        parent &&
        html`<button type="button" class="way-back" onClick=${() => go(linkOf(parent.data)?.address ?? "")}>
          ${icon("previous")}<span>${parent.label}</span>
        </button>`
      }
      <div class="summary-title">
        <h2 key=${title}>${title}</h2>
        ${badge && html`<span key=${badge.words} class="badge ${badge.tone}">${badge.words}</span>`}
        ${report && html`<${Filters} visit=${visit} view=${view} />`}
      </div>
      <${Blocks} blocks=${details.slice(0, end)} controls=${CONTROLS} />
      ${files.map((file) => html`<${SentFile} key=${file.sha256} file=${storedFile(file)} onOpen=${openPanel} />`)}
      <div class="buttons">
        ${work && html`<button type="button" class="button" onClick=${() => openPanel(work)}>${icon("panel")}${document?.label}</button>`}
        ${loose.map((each) => html`<${ReplyButton} key=${each.data + each.label} button=${each} controls=${CONTROLS} />`)}
        ${keepButton(false)}
        ${view.triesScores && html`<${TryScores} view=${view} />`}
        ${view.subscribes && html`<${Subscribe} />`}
      </div>
      ${report && html`<div class="charts"><${Blocks} blocks=${report} controls=${CONTROLS} /></div>`}
      <${Blocks} blocks=${details.slice(end)} controls=${CONTROLS} />
    </div>
    ${subject && !work && html`<${Reader} subject=${subject} tool=${keepButton(true)} />`}`;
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
