// Key figures, charts and long lists of names. Every bar has its number as text beside it.

import { ReplyButton } from "./blocks.js";
import { Spans } from "./spans.js";
import { _ } from "./texts.js";
import { html } from "./ui.js";
import { loadStyles } from "./viewer/styles.js";

/** @import { Button, Span } from "./protocol.js" */
/** @typedef {{label: string, value: string, details: string[], percent: number | null, about: Span[] | null}} Figure */
/** @typedef {{least: number, most: number, count: number}} ScoreRange */

await loadStyles(new URL("figures.css", import.meta.url));

/** @param {{block: {figures: Figure[], links?: Button[]}, controls: import("./blocks.js").Controls}} props */
export function KeyFigures({ block: { figures, links = [] }, controls }) {
  /** @param {Figure} figure */
  const tile = ({ label, value, details }) => html`
    <div>
      <dt>${label}</dt>
      <dd class="figure-value">${value}</dd>
      <dd class="row-details">${details.map((detail) => html`<bdi>${detail}</bdi>`)}</dd>
    </div>`;
  return html`
    <div class="key-figures">
      <dl key=${JSON.stringify(figures)}>${figures.map(tile)}</dl>
      ${links.map((each) => html`<${ReplyButton} class="figure-link" button=${each} controls=${controls} />`)}
    </div>`;
}

/** @param {{block: {heading: string, figures: Figure[]}}} props */
export function BarChart({ block: { heading, figures } }) {
  /** @param {Figure} figure */
  const row = ({ label, value, details, percent, about }) => html`
    <li>
      <div>
        <bdi class="row-title">${label}</bdi>
        <span class="row-details">${details.map((detail) => html`<bdi>${detail}</bdi>`)}</span>
      </div>
      <div class="figure-value">${value}</div>
      ${about && html`<div class="figure-about"><${Spans} spans=${about} /></div>`}
      ${percent !== null && html`<div class="figure-track"><div style=${{ width: `${percent}%` }} /></div>`}
    </li>`;
  return html`
    <div class="chart" key=${JSON.stringify([heading, figures])}>
      <h3>${heading}</h3>
      <ul class="bar-chart">${figures.map(row)}</ul>
    </div>`;
}

/** @param {{block: {heading: string, ranges: ScoreRange[]}}} props */
export function Histogram({ block: { heading, ranges } }) {
  const tallest = Math.max(1, ...ranges.map(({ count }) => count));
  /** @param {ScoreRange} range */
  const column = ({ least, most, count }) => html`
    <div role="img" aria-label=${_("{least} to {most} points: {count}", { least, most, count })}
      data-least=${least} data-most=${most}>
      ${count || ""}
      <div style=${{ height: `${(85 * count) / tallest}%` }} />
    </div>`;
  return html`
    <div class="chart" key=${JSON.stringify(ranges)}>
      <h3>${heading}</h3>
      <div class="histogram">${ranges.map(column)}</div>
    </div>`;
}

/** @param {{block: {names: string}}} props */
export function Names({ block: { names } }) {
  return html`<div class="many-names" role="group" aria-label=${_("Students")} tabindex="0">${names}</div>`;
}
