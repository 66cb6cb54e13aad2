// One file or text in the panel, with the controls that its kind needs.

import { IconButton, icon } from "../icons.js";
import { _, fileSize } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { Choices, Pager, Zoom } from "./controls.js";
import { elementsOf, pictureSource, prose, table, textOf } from "./elements.js";
import { Lines } from "./lines.js";
import { Status, useResponse } from "./loading.js";
import { Player } from "./player.js";
import { follow } from "./position.js";
import { report } from "./report.js";

/** @import { Content, Element, Part } from "./view.js" */

/** @param {{part: Part, onPress: (data: string) => void}} props */
export function PartView({ part, onPress }) {
  const [place, setPlace] = useState(
    /** @type {{member?: number, page?: number, sheet?: number, source?: boolean, asText?: boolean, quotes?: string[]}} */ ({}),
  );
  const [path, setPath] = useState("");
  const [zoom, setZoom] = useState(1);
  const body = useRef(/** @type {HTMLElement | null} */ (null));
  const response = useResponse("api/view/content", { ...part.source, ...place, polls: true });
  /** @type {Content | null} */
  const content = response.asked.member === place.member ? response.data : null;
  const root = content?.view.root;
  const name = place.member === undefined ? part.name : path;
  useLayoutEffect(() => (root && body.current ? scrollToQuote(body.current, root) : undefined), [root]);

  /** @param {number} page */
  function onPage(page) {
    setPlace({ ...place, page, quotes: [] });
    body.current?.closest("#place .panel")?.scrollIntoView();
  }

  /**
   * @param {number} member
   * @param {string} itsPath
   */
  function openMember(member, itsPath) {
    body.current?.focus();
    setPath(itsPath);
    setPlace({ member, page: 1 });
  }

  function closeMember() {
    body.current?.focus();
    setPlace({});
  }

  const shown = useMemo(() => {
    if (!content || !root) return null;
    return root.kind === "archive" ? members(root, openMember) : converted(content, onPress);
  }, [content]);
  const isPicture = root?.kind === "page" || root?.kind === "picture";
  const sheets = content?.view.sheets ?? [];
  const tools = [
    place.member !== undefined &&
      html`<div class="steps member">
        <${IconButton} name="previous" label=${_("All files of {name}", { name: part.name })} onClick=${closeMember} />
        <span title=${path}>${path}</span>
      </div>`,
    root?.kind === "page" &&
      html`<${Pager} page=${response.isLoading ? (place.page ?? root.number) : root.number} pages=${root.pages} onPage=${onPage} />`,
    isPicture && html`<${Zoom} zoom=${zoom} onZoom=${setZoom} />`,
    (content?.view.hasText || place.asText) &&
      html`<button type="button" class="button" aria-pressed=${Boolean(place.asText)}
        onClick=${() => setPlace({ ...place, asText: !place.asText })}>${_("As text")}</button>`,
    content?.view.hasSource &&
      !content.byStaff &&
      html`<button type="button" class="button" aria-pressed=${Boolean(place.source)}
        onClick=${() => setPlace({ ...place, source: !place.source })}>${_("Line numbers")}</button>`,
  ];
  const notes = content ? [...content.notes, ...content.view.notes] : [];
  const needsDownload = root?.kind === "nothing" || (response.error && !content);
  return html`
    ${tools.some(Boolean) && html`<div class="panel-tools">${tools}</div>`}
    ${sheets.length > 1 && html`<${Choices} label=${_("Sheets")} names=${sheets} chosen=${place.sheet ?? 0} onChoose=${(/** @type {number} */ sheet) => setPlace({ ...place, sheet })} />`}
    <div class="panel-body shows-${root?.kind}" ref=${body} tabindex="0" role="group" aria-label=${name}
      aria-busy=${response.isLoading && Boolean(content)}>
      ${notes.map((note) => html`<p class="panel-note">${note}</p>`)}
      <${Status} response=${{ ...response, data: content }} />
      ${isPicture ? html`<${Sheet} root=${root} zoom=${zoom} />` : shown}
      ${
        needsDownload &&
        part.download &&
        html`<p class="panel-download"><a class="button primary" href=${part.download} download=${part.name}>
          ${icon("download")}${_("Download {name}", { name: part.name })}</a></p>`
      }
    </div>`;
}

/**
 * Shows any content but a picture, a page or an archive.
 * @param {Content} content
 * @param {(data: string) => void} onPress
 */
export function converted(content, onPress) {
  const { root } = content.view;
  switch (root.kind) {
    case "prose":
      return prose(content, onPress);
    case "code":
      return html`<${Lines} code=${root} />`;
    case "table":
      return html`<div class="table-box sheet">${table(root, null)}</div>`;
    case "video":
    case "audio":
      return html`<${Player} key=${root.address} kind=${root.kind} address=${root.address} />`;
    case "report":
      return report(root);
    case "nothing":
      return html`<p class="panel-status">${textOf(root)}</p>`;
  }
  return null;
}

/**
 * A picture, or a page of a PDF with its text.
 * @param {{root: Element, zoom: number}} props
 */
function Sheet({ root, zoom }) {
  const source = pictureSource(root.data);
  const style = { width: `${100 * zoom}%` };
  if (root.kind === "picture") {
    return html`<div class="paper" style=${style}><img src=${source} alt=${root.label} /></div>`;
  }
  const label = _("Page {page} of {pages}", { page: root.number, pages: root.pages });
  return html`
    <div class="paper" style=${style}>
      <img src=${source} alt=${label} width=${root.width} height=${root.height} />
    </div>
    <p class="visually-hidden" role="status">${label}</p>
    ${pageText(root)}`;
}

/**
 * The notes that a page of a PDF contains, and its text.
 * @param {Element} root
 */
export function pageText(root) {
  return html`
    ${root.comments?.map((text) => html`<p class="panel-note">${_("Comment: {text}", { text })}</p>`)}
    <details class="page-text">
      <summary>${_("Text of this page")}</summary>
      <p dir="auto">${textOf(root) || _("This page has no text, only a picture.")}</p>
    </details>`;
}

/**
 * @param {Element} archive
 * @param {(member: number, path: string) => void} onOpen
 */
function members(archive, onOpen) {
  const rows = elementsOf(archive).map((member, at) => {
    const path = textOf(member);
    const cut = path.lastIndexOf("/") + 1;
    return html`<li><button type="button" onClick=${() => onOpen(at, path)}>
      ${icon("file")}
      <span class="path"><span class="folder">${path.slice(0, cut)}</span>${path.slice(cut)}</span>
      <small>${fileSize(member.size)}</small>
    </button></li>`;
  });
  if (rows.length === 0) return html`<p class="panel-status">${_("There is nothing to show here.")}</p>`;
  return html`<ul class="members">${rows}</ul>`;
}

/**
 * Scrolls to the quoted passage, or to the top.
 * @param {HTMLElement} body
 * @param {Element} root
 */
function scrollToQuote(body, root) {
  const target = body.querySelector(root.quoteTop === undefined ? "mark" : "img");
  body.scrollTop = 0;
  if (!target) return;
  return follow(body, () => {
    const { top, height } = target.getBoundingClientRect();
    body.scrollTop +=
      top + height * (root.quoteTop ?? 0) - body.getBoundingClientRect().top - body.clientHeight / 4;
  });
}
