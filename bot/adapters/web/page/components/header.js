// The top of each page: the way back, the title, its state and facts, and the actions.

import { icon } from "../icons.js";
import { _ } from "../texts.js";
import { html } from "../ui.js";
import { StateLabel } from "./labels.js";
import { Menu } from "./menu.js";

/**
 * @typedef {object} HeaderProps
 * @property {string} title
 * @property {{label: string, onClick: () => void} | null} [parent]
 * @property {{words: string, tone?: string} | null} [state]
 * @property {unknown[]} [facts] empty ones are left out
 * @property {unknown} [primary] one button
 * @property {unknown} [secondary] the few frequent buttons
 * @property {unknown[]} [menu] all other buttons
 * @property {unknown} [children] they stand below, as tabs do
 */

/** @param {HeaderProps} props */
export function PageHeader({ title, parent, state, facts = [], primary, secondary, menu = [], children }) {
  const [shownFacts, items] = [facts.filter(Boolean), menu.filter(Boolean)];
  return html`
    <div class="page-header">
      ${
        parent &&
        html`<button type="button" class="page-parent" onClick=${parent.onClick}>
          ${icon("previous")}<span>${parent.label}</span>
        </button>`
      }
      <div class="page-title">
        <h2 key=${title}>${title}</h2>${" "}
        ${state && html`<${StateLabel} ...${state} />`}
      </div>
      ${shownFacts.length > 0 && html`<p class="page-facts">${shownFacts.map((each) => html`<bdi key=${each}>${each}</bdi>`)}</p>`}
      <div class="page-actions">
        ${primary}
        <div class="page-others">
          ${secondary}
          ${items.length > 0 && html`<${Menu} label=${_("More actions")} class="button">${items}<//>`}
        </div>
      </div>
      ${children}
    </div>`;
}
