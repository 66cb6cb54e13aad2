// The controls above a document.

import { IconButton } from "../icons.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";

const ZOOMS = [0.5, 0.75, 1, 1.5, 2, 3, 4];

/** @param {{label: string, names: string[], chosen: number, onChoose: (at: number) => void}} props */
export function Choices({ label, names, chosen, onChoose }) {
  return html`<div class="choices" role="group" aria-label=${label}>
    ${names.map(
      (name, at) => html`<button type="button" title=${name} aria-pressed=${at === chosen}
        onClick=${() => onChoose(at)}>${name}</button>`,
    )}
  </div>`;
}

/** @param {{page: number, pages: number, onPage: (page: number) => void}} props */
export function Pager({ page, pages, onPage }) {
  /** @param {Event & {currentTarget: HTMLInputElement}} event */
  function onChange({ currentTarget: field }) {
    const wanted = Math.min(pages, Math.max(1, Number.parseInt(field.value, 10) || page));
    field.value = String(wanted);
    onPage(wanted);
  }
  return html`<div class="steps">
    <${IconButton} name="previous" label=${_("Previous page")} isOff=${page <= 1} onClick=${() => onPage(page - 1)} />
    <input inputmode="numeric" enterkeyhint="go" value=${page} onChange=${onChange}
      aria-label=${_("Page, 1 to {pages}", { pages })} />
    <span aria-hidden="true">/ ${pages}</span>
    <${IconButton} name="next" label=${_("Next page")} isOff=${page >= pages} onClick=${() => onPage(page + 1)} />
  </div>`;
}

/** @param {{zoom: number, onZoom: (zoom: number) => void}} props `zoom` is 1 for the width of the panel */
export function Zoom({ zoom, onZoom }) {
  const at = ZOOMS.indexOf(zoom);
  return html`<div class="steps zoom">
    <${IconButton} name="less" label=${_("Zoom out")} isOff=${at === 0} onClick=${() => onZoom(ZOOMS[at - 1])} />
    <output>${100 * zoom} %</output>
    <${IconButton} name="more" label=${_("Zoom in")} isOff=${at === ZOOMS.length - 1}
      onClick=${() => onZoom(ZOOMS[at + 1])} />
  </div>`;
}

/** @param {string} text */
function plainLetters(text) {
  return text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
}

/**
 * Hides the rows of a table whose first cell lacks one of the words. Drawing 20,000 cells again for each
 * letter would be slow.
 * @param {{within: {current: HTMLElement | null}}} props
 */
export function RowFilter({ within }) {
  const [count, setCount] = useState("");
  /** @param {{target: HTMLInputElement}} event */
  function filter({ target }) {
    const words = plainLetters(target.value).split(/[\s,]+/);
    const rows = [...(within.current?.querySelector("tbody")?.rows ?? [])];
    for (const row of rows) {
      const name = plainLetters(row.cells[0].textContent ?? "");
      row.hidden = !words.every((word) => name.includes(word));
    }
    const part = rows.filter((row) => !row.hidden).length;
    setCount(target.value ? _("{part} of {whole}", { part, whole: rows.length }) : "");
  }
  const label = _("Search by name");
  return html`
    <div class="search">
      <input type="search" maxlength="100" aria-label=${label} placeholder=${label} onInput=${filter} />
    </div>
    <p class="hint" role="status">${count}</p>`;
}
