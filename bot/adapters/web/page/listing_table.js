// Tables, and listings that have columns. The first screen has none, so this loads on demand.

import { rowParts } from "./blocks.js";
import { Progress, StateLabel } from "./components/labels.js";
import { DataTable } from "./components/table.js";
import { whenText } from "./times.js";
import { html } from "./ui.js";

/** @import { Controls, Group } from "./blocks.js" */
/** @import { Cell, Row } from "./protocol.js" */

/** @param {{block: Group, controls: Controls}} props */
export function TableListing({ block, controls }) {
  return html`<${ListingTable} groups=${[block]} controls=${controls} />`;
}

/**
 * Listings with the same columns, as one table.
 * @param {{groups: (Group & {attributes?: object})[], controls: Controls}} props
 */
export function ListingTable({ groups, controls }) {
  return html`<${DataTable} columns=${groups[0].columns ?? []}
    groups=${groups.map((group) => ({ ...group, rows: group.rows.map((row) => tableRow(row, controls)) }))} />`;
}

/** @type {(row: Row, controls: Controls) => import("./components/table.js").TableRow} */
export function tableRow(row, controls) {
  return { ...rowParts(row, controls), cells: (row.cells ?? []).map(cellContent) };
}

/** @param {Cell} cell */
function cellContent({ text, when, badge, share }) {
  const words = [when && whenText(when), text].filter(Boolean).join(" ");
  if (share !== null) return html`<${Progress} share=${share}>${words}<//>`;
  return badge ? html`${words && `${words} `}<${StateLabel} ...${badge} />` : words;
}

/** @param {{block: {head: string[], rows: string[][]}}} props */
export function Table({ block: { head, rows } }) {
  if (rows.length === 0) return null;
  const columns = head.map((label, at) => ({
    label,
    isNumber: at > 0 && rows.every((row) => !/^\p{L}/u.test(row[at])),
  }));
  return html`<${DataTable} key=${JSON.stringify(rows)} hasFigures=${true} columns=${columns}
    rows=${rows.map(([name, ...cells]) => ({ name, cells }))} />`;
}
