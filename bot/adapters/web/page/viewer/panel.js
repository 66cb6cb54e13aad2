// A document beside the chat, in its place or on the whole screen: its title, its files, and the one that is open.

import { importInTurn } from "../api.js";
import { IconButton, icon } from "../icons.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { PartView } from "./content.js";
import { Choices } from "./controls.js";
import { keepPosition, lastFile, lastPosition } from "./last_position.js";
import { Status, useResponse } from "./loading.js";
import { directionOf } from "./parts.js";
import { useRetractions } from "./retractions.js";
import { SelectionBar } from "./selection.js";
import { loadStyles } from "./styles.js";

/** @import { MessageDocument, MessageFile, Subject } from "../protocol.js" */
/** @import { ItemPart, Part, Position, Quote, Spot } from "./view.js" */

/**
 * @typedef {{isWhole: boolean, setWhole: (isWhole: boolean) => void, onLong?: () => void, tool?: unknown}} Screen
 *   `tool` is a further button in the bar of the whole screen.
 *
 * @typedef {object} Props
 * @property {Subject} subject
 * @property {Spot} [spot]
 * @property {Screen} [screen] if the caller decides when it has the whole screen
 * @property {() => void} [onClose] missing within a place, which has the title
 * @property {(data: string) => void} onPress presses a button of the chat
 * @property {(quote: Quote) => void} [onQuote]
 */

await loadStyles(new URL("panel.css", import.meta.url));

/** @param {Props} props */
export function Panel(props) {
  const [isEnlarged, setEnlarged] = useState(false);
  const screen = props.screen ?? { isWhole: isEnlarged, setWhole: setEnlarged };
  const { isWhole } = screen;
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    if (!isWhole) return;
    /** @param {KeyboardEvent} event */
    function onKeyDown(event) {
      if (event.key !== "Escape" || event.defaultPrevented || document.querySelector("dialog[open]")) return;
      event.preventDefault();
      screen.setWhole(false);
    }
    document.addEventListener("keydown", onKeyDown);
    document.documentElement.classList.add("with-reader");
    return () => {
      document.removeEventListener("keydown", onKeyDown);
      document.documentElement.classList.remove("with-reader");
    };
  }, [isWhole]);
  // The same item can have a new version, so each new subject is read again.
  const key = useMemo(() => ({}), [props.subject, props.spot]);
  return html`<section class="panel ${isWhole ? "whole" : ""}" ref=${frame} tabindex="-1"
    role=${isWhole ? "dialog" : undefined} aria-label=${isWhole ? _("Reader") : undefined}>
    <${Opened} key=${key} ...${props} screen=${screen} frame=${frame} />
  </section>`;
}

/** @param {Props & {screen: Screen, frame: {current: HTMLElement | null}}} props */
function Opened({ subject, spot, screen, frame, onClose, onPress, onQuote }) {
  const { isWhole } = screen;
  const shown = "file" in subject ? null : subject.document;
  const isWork = /^(S|draft-)/.test(shown?.item ?? "");
  const response = useResponse("api/view/item", shown && { item: shown.item, comments: isWork });
  const work = useWorkModule(isWork);
  useRetractions("file" in subject ? subject.file : null, response, onClose ?? (() => {})); // a place closes itself
  const [choice, choose] = useState(/** @type {number | null} */ (null));
  const parts =
    "file" in subject
      ? [sentPart(subject.file)]
      : itemParts(subject.document, isWork ? [] : response.data?.parts);
  const title = "file" in subject ? subject.file.name : (response.data?.title ?? _("Document"));
  const [resumedFile] = useState(() => (isWhole && shown && !spot ? lastFile(shown.item) : 0));
  const first = firstPart(parts, shown, spot) ?? resumedFile ?? 0;
  const chosen = choice ?? (parts[first] ? first : 0);
  const part = parts[chosen];
  const target = choice === null ? (spot ?? spotOf(shown)) : undefined;
  if (part && target?.quote) Object.assign(part.source, { quotes: [target.quote], position: target.share });
  const start = useMemo(() => {
    const wanted = target ?? (shown && lastPosition(shown.item, chosen));
    return { page: wanted?.page ?? 1, share: wanted?.share ?? 0 };
  }, [chosen]);
  /** @param {Position} position */
  const onMove = (position) => shown && keepPosition(shown.item, chosen, position);
  useLayoutEffect(() => {
    const body = /** @type {HTMLElement | null} */ (frame.current?.querySelector(".panel-body"));
    if (isWhole) (body ?? frame.current)?.focus({ preventScroll: true });
  }, [isWhole, Boolean(part)]);
  const recipients = (onQuote && response.data?.recipients) || [];
  /** @param {Quote} quote */
  function quoteInView(quote) {
    if (onClose) screen.setWhole(false); // a place does this itself, and returns to the whole screen
    onQuote?.(quote);
  }
  const only = parts.length === 1 && part.name !== title && part.name;
  const subtitle = [subject.document?.student_view && _("Student view"), only].filter(Boolean).join(" · ");
  const download = _("Download {name}", { name: part?.name });
  return html`
    <div class="panel-header">
      <div class="panel-titles">
        ${(onClose || isWhole) && html`<h2 key=${title} title=${title} dir=${directionOf(title)}>${title}</h2>`}
        ${subtitle && html`<p>${subtitle}</p>`}
      </div>
      ${isWhole && screen.tool}
      ${
        part?.download &&
        html`<a class="icon-button" href=${part.download} download=${part.name} title=${download}
          aria-label=${download}>${icon("download")}</a>`
      }
      <span class="to-whole"><${IconButton} name=${isWhole ? "close" : "expand"}
        label=${isWhole ? _("Leave full screen") : _("Full screen")} onClick=${() => screen.setWhole(!isWhole)} /></span>
      ${onClose && !isWhole && html`<${IconButton} name="close" label=${_("Close the document")} onClick=${onClose} />`}
    </div>
    ${parts.length > 1 && html`<${Choices} label=${_("Files")} names=${parts.map(({ name }) => name)} chosen=${chosen} onChoose=${choose} />`}
    ${shown && !response.data && html`<${Status} response=${response} />`}
    ${work === "failed" && html`<p class="panel-status">${_("The document cannot be shown. Reload the page.")}</p>`}
    ${shown && response.data && work && work !== "failed" && html`<${work.GradedWork} comments=${response.data.comments} item=${shown.item} parts=${response.data.parts} atReport=${shown.at_report} atMark=${shown.mark} />`}
    ${response.data && !isWork && !part && html`<p class="panel-status">${_("There is nothing to show here.")}</p>`}
    ${
      part &&
      html`<${PartView} key=${chosen} part=${part} start=${start} second=${target?.second}
        isInPlace=${!onClose && !isWhole} onMove=${onMove} onLong=${screen.onLong} onPress=${onPress} />`
    }
    ${shown && recipients.length > 0 && html`<${SelectionBar} item=${shown.item} title=${title} recipients=${recipients} onQuote=${quoteInView} />`}`;
}

/**
 * Loads what only handed-in work needs, so that a material does not wait for it.
 * @param {boolean} isNeeded
 */
function useWorkModule(isNeeded) {
  const [module, setModule] = useState(
    /** @type {typeof import("./graded_work.js") | "failed" | null} */ (null),
  );
  useLayoutEffect(() => {
    if (isNeeded) importInTurn(() => import("./graded_work.js")).then(setModule, () => setModule("failed"));
  }, []);
  return module;
}

/**
 * Returns the index of the part that a link or a reply names.
 * @param {Part[]} parts
 * @param {MessageDocument | null} shown
 * @param {Spot} [spot]
 */
function firstPart(parts, shown, spot) {
  if (spot?.file) return parts.findIndex(({ source }) => source.sha256) + spot.file - 1;
  return shown?.at_report ? parts.findIndex(({ source }) => source.report) : undefined;
}

/**
 * @param {MessageDocument | null} shown
 * @returns {Spot | undefined}
 */
function spotOf(shown) {
  return shown && (shown.quotes?.length || shown.page > 1) ? { page: shown.page } : undefined;
}

/**
 * @param {MessageFile} file
 * @returns {Part}
 */
function sentPart({ name, url, stored }) {
  const [message, file] = url.split("/").map(Number).filter(Number.isInteger);
  return { name, source: stored ?? { message, file }, download: url };
}

/**
 * @param {MessageDocument} shown
 * @param {ItemPart[]} parts
 * @returns {Part[]}
 */
function itemParts({ item, student_view, quotes, position }, parts = []) {
  return parts.map(({ name, sha256, report }, at) => {
    const query = new URLSearchParams({ item, sha256, ...(student_view && { student: "yes" }) });
    // The tutor quotes an assignment's instructions, not its files.
    const source = { item, sha256, report, ...(at === 0 && { quotes, position }) };
    return { name, source, download: sha256 && `api/view/download?${query}` };
  });
}
