// A table, whose cells move below each row's title where the columns have no room.

import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { Menu } from "./menu.js";

await loadStyles(new URL("table.css", import.meta.url));

const TITLE_REM = 14;
const COLUMN_REM = 7;

/** @import { Column } from "../protocol.js" */

/**
 * @typedef {object} TableRow
 * @property {string} name the title as text
 * @property {string} [key]
 * @property {unknown} [title] if it is more than the name. A click on the row goes to its `.row-target`
 * @property {boolean} [opens] whether it has one
 * @property {unknown[]} cells for the columns after the first
 * @property {unknown} [picture] an icon or an `Avatar`
 * @property {unknown} [body] a line below the title
 * @property {unknown} [actions] buttons in sight
 * @property {unknown} [menu] buttons behind the three dots
 * @property {object} [attributes] of its element
 */

/**
 * @typedef {object} TableGroup
 * @property {TableRow[]} rows
 * @property {string} [key]
 * @property {string} [heading]
 * @property {unknown} [note] after the heading
 * @property {unknown} [actions] at the end of the heading. With them, a group without rows is shown too
 * @property {object} [attributes] of its element
 */

/**
 * Bare figures are not clear without their columns, so a table of them scrolls sideways instead.
 * @param {{columns: Column[], groups?: TableGroup[], rows?: TableRow[], label?: string, hasFigures?: boolean}} props
 */
export function DataTable({ columns, rows = [], groups = [{ rows }], label, hasFigures }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isNarrow = useNarrow(frame, hasFigures ? 0 : TITLE_REM + COLUMN_REM * (columns.length - 1));
  const hasEnd = groups.some((group) => group.rows.some((row) => row.actions || row.menu));
  const span = (isNarrow ? 2 : columns.length) + Number(hasEnd);
  return html`
    <div class="data-table ${isNarrow ? "narrow" : ""} ${hasFigures ? "figures" : ""}" ref=${frame}
      tabindex=${hasFigures ? 0 : undefined}>
      <table aria-label=${label}>
        ${
          !isNarrow &&
          html`<thead><tr>
            ${columns.map((each) => html`<th scope="col" class=${each.isNumber ? "number" : ""}>${each.label}</th>`)}
            ${hasEnd && html`<td />`}
          </tr></thead>`
        }
        ${groups.map(
          ({ heading, note, rows, actions, attributes, key }, at) => html`
            <tbody key=${key ?? at} ...${attributes}>
              ${
                heading &&
                (rows.length > 0 || actions) &&
                html`<tr class="table-group"><th scope="rowgroup" colspan=${span}><div class="group-head">
                  <h3 key=${heading}>${heading}</h3>${note && html` <span class="group-note">${note}</span>`}
                  ${actions && html`<div class="row-actions">${actions}</div>`}
                </div></th></tr>`
              }
              ${rows.map((row, at) => html`<${Line} key=${row.key ?? at + row.name} row=${row} columns=${columns} isNarrow=${isNarrow} hasEnd=${hasEnd} />`)}
            </tbody>`,
        )}
      </table>
    </div>`;
}

/**
 * @param {{current: HTMLElement | null}} frame
 * @param {number} neededRem
 */
function useNarrow(frame, neededRem) {
  const [isNarrow, setNarrow] = useState(false);
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (frame.current);
    const rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
    const measure = () => element.clientWidth && setNarrow(element.clientWidth < neededRem * rem);
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [neededRem]);
  return isNarrow;
}

/** @param {MouseEvent & {target: HTMLElement, currentTarget: HTMLElement}} event */
function openRow({ target, currentTarget }) {
  if (target.closest("a, button, input, select, label, .menu") || !getSelection()?.isCollapsed) return;
  const button = /** @type {HTMLElement | null} */ (currentTarget.querySelector(".row-target"));
  button?.focus({ preventScroll: true });
  button?.click();
}

/** @param {{row: TableRow, columns: Column[], isNarrow: boolean, hasEnd: boolean}} props */
function Line({ row, columns: [, ...columns], isNarrow, hasEnd }) {
  /** @param {Column["narrow"]} where */
  const moved = (where) => row.cells.filter((cell, at) => cell && (columns[at].narrow ?? "below") === where);
  const below = isNarrow ? moved("below") : [];
  const cells = isNarrow
    ? html`<td class="beside">${moved("beside").map((cell) => html`<div>${cell}</div>`)}</td>`
    : columns.map(({ isNumber }, at) => html`<td class=${isNumber ? "number" : ""}>${row.cells[at]}</td>`);
  return html`
    <tr class="row ${row.opens ? "opens" : ""}" onClick=${openRow} ...${row.attributes}>
      <th scope="row">
        <div class="row-head">
          ${row.picture && html`<span class="row-picture">${row.picture}</span>`}
          <div class="row-text">
            <div class="row-title">${row.title ?? row.name}</div>
            ${below.length > 0 && html`<div class="row-details">${below.map((cell) => html`<bdi>${cell}</bdi>`)}</div>`}
            ${row.body && html`<div class="row-body">${row.body}</div>`}
          </div>
        </div>
      </th>
      ${cells}
      ${
        hasEnd &&
        html`<td key="end" class="row-end"><div class="row-actions">
          ${row.actions}
          ${row.menu && html`<${Menu} label=${_("More about {title}", { title: row.name })}>${row.menu}<//>`}
        </div></td>`
      }
    </tr>`;
}
