// What the steps share: pictures, the words for findings, and a dialog.

import { IconButton } from "../icons.js";
import { _ } from "../texts.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui.js";

/** @import { Paper } from "../action_types.js" */
/** @import { Exam } from "./exam.js" */

const RETRY_MS = 3000;

/** @type {(label: string, onClick: () => unknown, look?: string) => unknown} */
export const button = (label, onClick, look = "") =>
  html`<button type="button" key=${label} class="button ${look}" onClick=${() => onClick()}>${label}</button>`;

/**
 * Empty until they are there. It never has those of an earlier paper.
 * @param {Exam} exam
 * @param {Paper | undefined} paper
 */
export function usePictures(exam, paper, page = 0) {
  const key = `${paper?.file.sha256}/${page}`;
  const [loaded, setLoaded] = useState({ key: "", pictures: /** @type {string[]} */ ([]) });
  useLayoutEffect(() => {
    let isWanted = true;
    function load() {
      if (!isWanted || !paper) return;
      exam.pictures(paper, page).then(
        (pictures) => isWanted && setLoaded({ key, pictures }),
        () => setTimeout(load, RETRY_MS),
      );
    }
    load();
    return () => {
      isWanted = false;
    };
  }, [key]);
  return loaded.key === key ? loaded.pictures : [];
}

/** @param {{exam: Exam, paper: Paper, onOpen: (index: number) => void}} props */
export function Thumbnails({ exam, paper, onOpen }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const [wasSeen, setSeen] = useState(false);
  useEffect(() => {
    let timer = 0;
    // Papers that only scroll past are not drawn.
    const observer = new IntersectionObserver((changes) => {
      clearTimeout(timer);
      if (changes.at(-1)?.isIntersecting) timer = setTimeout(() => setSeen(true), 150);
    });
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  const pictures = usePictures(exam, wasSeen ? paper : undefined);
  return html`<div class="thumbnails" ref=${frame}>
    ${paper.pages.map((page, index) => {
      const finding = findingOf(page);
      return html`<button type="button" class="thumbnail ${finding && !paper.checked ? "doubtful" : ""}" onClick=${() => onOpen(index)}>
        <span class=${page.scan ? "paper-side" : "paper-side absent"}>${page.scan > 0 && pictures[index] && html`<img src=${pictures[index]} alt="" />`}</span>
        ${[_("Page {number}", { number: index + 1 }), finding].filter(Boolean).join(": ")}
      </button>`;
    })}
  </div>`;
}

/** @param {Paper["pages"][number]} page */
export function findingOf({ scan, finding, examPage }) {
  const words = {
    extra: examPage ? _("a second page {number}", { number: examPage }) : _("extra page"),
    blank: _("blank"),
    turned: _("turned upright"),
    moved: _("put in order"),
    unlike: _("unlike the exam"),
    damaged: _("damaged"),
  };
  return scan ? (finding ? words[finding] : "") : _("missing");
}

/**
 * @param {Exam} exam
 * @param {Paper} paper
 */
export function titleOf(exam, paper) {
  return [_("Paper {number}", { number: exam.numberOf(paper) }), exam.studentOf(paper)]
    .filter(Boolean)
    .join(" · ");
}

/**
 * No button gets the focus, since keys for the next name may still come.
 * @param {{title: string, onClose: () => void, children: unknown}} props
 */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    const opener = /** @type {HTMLElement | null} */ (document.activeElement);
    dialog.current?.showModal();
    dialog.current?.focus();
    return () => queueMicrotask(() => opener?.focus());
  }, []);
  return html`<dialog class="scans-dialog" ref=${dialog} tabindex="-1" aria-label=${title} onClose=${onClose}>
    <div class="scans-row"><h3>${title}</h3><${IconButton} name="close" label=${_("Back")} onClick=${onClose} /></div>
    ${children}
  </dialog>`;
}
