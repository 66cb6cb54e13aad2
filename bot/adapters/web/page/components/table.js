// A table, whose cells move below each row's title where the columns have no room.

import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { Menu } from "./menu.js";

await loadStyles(new URL("table.css", import.meta.url));

const TITLE_REM = 14;
const COLUMN_REM = 7;
const PHONE_REM = 25;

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
 * @property {unknown} [handle] for dragging
 * @property {unknown} [below] a form across all columns
 */

/**
 * @typedef {object} TableGroup
 * @property {TableRow[]} rows
 * @property {string} [key]
 * @property {string} [heading]
 * @property {unknown} [note] after the heading
 * @property {unknown} [actions] at the end of the heading
 * @property {unknown} [menu] with it, a group without rows is shown too
 * @property {object} [attributes] of its element
 * @property {unknown} [handle]
 * @property {unknown} [below] the heading
 * @property {unknown} [footer]
 */

/**
 * Bare figures are not clear without their columns, so a table of them scrolls sideways instead.
 * @param {{columns: Column[], groups?: TableGroup[], rows?: TableRow[], label?: string, hasFigures?: boolean}} props
 */
export function DataTable({ columns, rows = [], groups = [{ rows }], label, hasFigures }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const neededRem = Math.max(PHONE_REM, TITLE_REM + COLUMN_REM * (columns.length - 1));
  const isNarrow = useNarrow(frame, hasFigures ? 0 : neededRem);
  /** @param {number} at */
  const isEmpty = (at) => at > 0 && !groups.some((group) => group.rows.some((row) => row.cells[at - 1]));
  const hasEnd = groups.some((group) => [group, ...group.rows].some((row) => row.actions || row.menu));
  const span = (isNarrow ? 2 : columns.length) + Number(hasEnd);
  return html`
    <div class="data-table ${isNarrow ? "narrow" : ""} ${hasFigures ? "figures" : ""}" ref=${frame}
      tabindex=${hasFigures ? 0 : undefined}>
      <table aria-label=${label}>
        ${
          !isNarrow &&
          html`<thead><tr>
            ${columns.map(
              (each, at) => html`<th scope="col" class=${each.isNumber ? "number" : ""}>
                <span class=${isEmpty(at) ? "visually-hidden" : ""}>${each.label}</span></th>`,
            )}
            ${hasEnd && html`<td />`}
          </tr></thead>`
        }
        ${groups.map(
          (group, at) => html`
            <tbody key=${group.key ?? at} ...${group.attributes}>
              ${headingLine(group, span)}
              ${across(group.below, span, "below")}
              ${group.rows.flatMap((row, at) => [
                html`<${Line} key=${row.key ?? at + row.name} row=${row} columns=${columns} isNarrow=${isNarrow} hasEnd=${hasEnd} />`,
                across(row.below, span, `below ${row.key}`),
              ])}
              ${across(group.footer, span, "footer")}
            </tbody>`,
        )}
      </table>
    </div>`;
}

/** @type {(group: TableGroup, span: number) => unknown} */
function headingLine({ heading, note, handle, rows, actions, menu }, span) {
  if (!heading || !(menu || rows.length > 0)) return null;
  return html`
    <tr key="heading" class="table-group"><th scope="rowgroup" colspan=${span}><div class="group-head">
      ${handle}
      <div class="row-text"><h3 key=${heading}>${heading}</h3>${note && html` <span class="group-note">${note}</span>`}</div>
      ${(actions || menu) && rowActions(heading, actions, menu)}
    </div></th></tr>`;
}

/** @type {(content: unknown, span: number, key: string) => unknown} */
const across = (content, span, key) =>
  content && html`<tr key=${key}><td colspan=${span}>${content}</td></tr>`;

/** @type {(title: string, actions: unknown, menu: unknown) => unknown} */
const rowActions = (title, actions, menu) => html`
  <div class="row-actions">
    ${actions}
    ${menu && html`<${Menu} label=${_("More about {title}", { title })}>${menu}<//>`}
  </div>`;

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
  const [below, beside] = isNarrow ? [moved("below"), moved("beside")] : [[], []];
  const fillsRow = isNarrow && beside.length === 0;
  const cells = isNarrow
    ? !fillsRow && html`<td class="beside">${beside.map((cell) => html`<div>${cell}</div>`)}</td>`
    : columns.map(({ isNumber }, at) => html`<td class=${isNumber ? "number" : ""}>${row.cells[at]}</td>`);
  return html`
    <tr class="row ${row.opens ? "opens" : ""}" onClick=${openRow} ...${row.attributes}>
      <th scope="row" colspan=${fillsRow ? 2 : 1}>
        <div class="row-head">
          ${row.handle}
          ${row.picture && html`<span class="row-picture">${row.picture}</span>`}
          <div class="row-text">
            <div class="row-title">${row.title ?? row.name}</div>
            ${below.length > 0 && html`<div class="row-details">${below.map((cell) => html`<bdi>${cell}</bdi>`)}</div>`}
            ${row.body && html`<div class="row-body">${row.body}</div>`}
          </div>
        </div>
      </th>
      ${cells}
      ${hasEnd && html`<td key="end" class="row-end">${rowActions(row.name, row.actions, row.menu)}</td>`}
    </tr>`;
}
