// The blocks of a reply: text, lists and facts. The other kinds load their own module.

import { importInTurn } from "./api.js";
import { Avatar, StateLabel } from "./components/labels.js";
import { Menu } from "./components/menu.js";
import { SignIn } from "./credentials.js";
import { icon } from "./icons.js";
import { commandLine } from "./outbox.js";
import { Spans, tappable } from "./spans.js";
import { _ } from "./texts.js";
import { whenText } from "./times.js";
import { html, useEffect, useState } from "./ui.js";

/** @import { Block, Button, Column, Fact, Row, Span } from "./protocol.js" */

/**
 * What a block can do in the place where it is shown.
 * @typedef {object} Controls
 * @property {number} id of the message
 * @property {(button: Button) => boolean} offers false once the reply has lost that button
 * @property {(data: string) => void} press
 * @property {string | undefined} pressed the data of the press that is under way
 * @property {(line: string, files?: import("./uploads.js").Upload[], values?: import("./protocol.js").FormValues) => void} send a command that fields have written; see `commandLine`
 * @property {((command: string) => void) | undefined} onCommand for a command within a text
 * @property {boolean} isWhole whether what the panel has is shown too
 * @property {() => void} [openPanel]
 * @property {() => void} [closeTask] only if a task shows the message
 */

/**
 * The kinds that few replies have. Each module exports a component with the kind's name.
 * `on_demand` lists them, because they import this module.
 * @type {Record<string, () => Promise<Record<string, unknown>>>}
 */
export const MODULES = {};

/** @typedef {(props: {block: any, controls: Controls}) => unknown} BlockComponent takes a block of its own kind */

/** @type {Record<string, BlockComponent>} */
const components = { Text, Listing, Search, Facts, InPanel, SignIn };

/** @param {{blocks: Block[], controls: Controls}} props */
export function Blocks({ blocks, controls }) {
  const counts = new Map();
  return blocks.map((block) => {
    // Fields keep their content when the reply is edited around them.
    counts.set(block.kind, (counts.get(block.kind) ?? 0) + 1);
    const key = `${block.kind} ${counts.get(block.kind)}`;
    const component = block.kind in MODULES ? Loaded : components[block.kind];
    return html`<${component} key=${key} block=${block} controls=${controls} />`;
  });
}

/** @param {{block: Block, controls: Controls}} props */
function Loaded({ block, controls }) {
  const [state, setState] = useState(components[block.kind] ? "loaded" : "loading");
  useEffect(() => {
    importInTurn(MODULES[block.kind]).then(
      (module) => {
        components[block.kind] = /** @type {BlockComponent} */ (module[block.kind]);
        setState("loaded");
      },
      () => setState("failed"),
    );
  }, []);
  if (state === "loaded") return html`<${components[block.kind]} block=${block} controls=${controls} />`;
  return html`<p class="text quiet-text" role="status">
    ${state === "failed" ? _("This part cannot be shown. Reload the page.") : _("Loading…")}
  </p>`;
}

/**
 * A text that changes gets a new element, because a browser's translation replaces the old one's.
 * @param {{block: {spans: Span[]}, controls: Controls}} props
 */
function Text({ block: { spans }, controls }) {
  return html`<div class="text" key=${JSON.stringify(spans)}>
    <${Spans} spans=${spans} onCommand=${controls.onCommand} />
  </div>`;
}

/** @param {{block: {blocks: Block[], opener?: string}, controls: Controls}} props */
function InPanel({ block, controls }) {
  if (block.opener) {
    return html`<div class="buttons">
      <button type="button" class="button primary" onClick=${controls.openPanel}>${block.opener}</button>
    </div>`;
  }
  return controls.isWhole && html`<${Blocks} blocks=${block.blocks} controls=${controls} />`;
}

/** @param {{button: Button, controls: Controls, class?: string, text?: string}} props */
export function ReplyButton({ button: { label, data, weight }, controls, class: name, text }) {
  return html`
    <button type="button" class="${name ?? `button ${weight ?? ""}`} ${controls.pressed === data ? "pressed" : ""}"
      aria-disabled=${controls.pressed !== undefined} aria-label=${text && label.includes(text) ? label : undefined}
      data-press=${data} onClick=${() => controls.press(data)}>${text || label}</button>`;
}

/**
 * The buttons that the blocks show themselves.
 * @param {unknown} value blocks, or any part of one
 * @returns {Button[]}
 */
export function buttonsIn(value) {
  if (typeof value !== "object" || value === null) return [];
  if ("label" in value && "data" in value) return [/** @type {Button} */ (value)];
  return Object.values(value).flatMap(buttonsIn);
}

/** @typedef {{rows: Row[], heading: string, note?: string, columns?: Column[]}} Group */

/**
 * The rows of a live list keep their elements, and with them the focus.
 * @param {{block: Group, controls: Controls, isLive?: boolean}} props
 */
export function Listing({ block, controls, isLive }) {
  const { rows, heading, note, columns } = block;
  if (rows.length === 0) return null;
  if (columns?.length)
    return html`<${Loaded} block=${{ ...block, kind: "TableListing" }} controls=${controls} />`;
  return html`
    <div class="listing">
      ${heading && html`<h3 key=${heading}>${heading}${note && html` <span class="group-note">${note}</span>`}</h3>`}
      <ul>${rows.map((row, at) => html`<${ListRow} key=${isLive ? JSON.stringify(row.actions) : at + JSON.stringify(row)} row=${row} controls=${controls} />`)}</ul>
    </div>`;
}

/**
 * What a row has in a list and in a table.
 * @param {Row} row
 * @param {Controls} controls
 */
export function rowParts({ title, body, button, actions, actionLabel, menu = [], picture }, controls) {
  const target = button && controls.offers(button) && { label: title, data: button.data };
  const offered = actions.filter(controls.offers);
  const name = /** @type {import("./icons.js").IconName} */ (picture);
  /** @param {Button} action */
  function actionButton(action) {
    const text = (action === actions[0] && actionLabel) || "";
    const label = action.label.includes(text) ? action.label : `${text}: ${title}`;
    return html`<${ReplyButton} button=${{ ...action, label }} controls=${controls} text=${text} />`;
  }
  return {
    name: title,
    opens: Boolean(target),
    picture: picture === "avatar" ? html`<${Avatar} name=${title} />` : picture && icon(name),
    title: target
      ? html`<${ReplyButton} class="row-target" button=${target} controls=${controls} />`
      : tappable(title, controls.onCommand),
    body: body && html`<${Spans} spans=${body} />`,
    actions: offered.length > 0 && offered.map(actionButton),
    menu: menu.length > 0 && menu.map((each) => html`<${ReplyButton} button=${each} controls=${controls} />`),
  };
}

/** @param {{row: Row, controls: Controls}} props */
function ListRow({ row, controls }) {
  const { opens, picture, title, body, actions, menu } = rowParts(row, controls);
  const below = [row.when && whenText(row.when), ...row.details].filter(Boolean);
  return html`
    <li class="row ${opens ? "opens" : ""}">
      ${picture && html`<span class="row-picture">${picture}</span>`}
      <div class="row-text">
        <div class="row-title">${title}</div>
        ${below.length > 0 && html`<div class="row-details">${below.map((each) => html`<bdi>${each}</bdi>`)}</div>`}
      </div>
      ${row.badge && html`<${StateLabel} ...${row.badge} />`}
      ${actions && html`<div class="row-actions">${actions}</div>`}
      ${menu && html`<${Menu} label=${_("More about {title}", { title: row.title })}>${menu}<//>`}
      ${opens && !actions && !menu && icon("next")}
      ${body && html`<div class="row-body">${body}</div>`}
    </li>`;
}

/** @param {{block: {call: string, label: string, words: string, option?: string}, controls: Controls}} props */
function Search({ block: { call, label, words, option }, controls }) {
  const [typed, setTyped] = useState(words);
  /** @param {Event} event */
  function search(event) {
    event.preventDefault();
    const value = option ? [option, typed.trim()] : [typed.trim()];
    controls.send(commandLine(typed.trim() ? [...call.split(":"), value] : call.split(":")));
  }
  return html`
    <form class="search" onSubmit=${search}>
      <input type="search" enterkeyhint="search" maxlength="100" aria-label=${label} placeholder=${label} value=${typed}
        onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setTyped(event.target.value)} />
      <button class="icon-button" aria-label=${_("Search")} title=${_("Search")}>${icon("search")}</button>
    </form>`;
}

/** @param {{block: {facts: Fact[]}, controls: Controls}} props */
function Facts({ block: { facts }, controls }) {
  if (facts.length === 0) return null;
  /** @param {Fact} fact */
  const pair = ({ label, value }) =>
    html`<div><dt>${label}</dt><dd><${Spans} spans=${value} onCommand=${controls.onCommand} /></dd></div>`;
  return html`<dl class="facts" key=${JSON.stringify(facts)}>${facts.map(pair)}</dl>`;
}
