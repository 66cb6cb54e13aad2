// What chooses the content of a page: tabs, chips with counts, and a bar with the search.

import { icon } from "../icons.js";
import { html } from "../ui.js";

/**
 * @typedef {object} OptionProps
 * @property {string} label names the whole group for a screen reader
 * @property {{value: string, label: string, count?: number | null}[]} options
 * @property {string} chosen
 * @property {(value: string) => void} onChoose
 */

/**
 * @param {string} kind
 * @param {OptionProps} props
 */
function optionButtons(kind, { label, options, chosen, onChoose }) {
  if (options.length === 0) return null;
  return html`
    <div class="${kind}s" role="group" aria-label=${label}>
      ${options.map(
        ({ value, label, count }) => html`
          <button type="button" key=${value} class=${kind} aria-pressed=${value === chosen} onClick=${() => onChoose(value)}>
            ${label}${typeof count === "number" && html` <span class="option-count">${count}</span>`}
          </button>`,
      )}
    </div>`;
}

/** @param {OptionProps} props */
export function Tabs(props) {
  return optionButtons("tab", props);
}

/** @param {OptionProps} props */
export function Chips(props) {
  return optionButtons("chip", props);
}

/**
 * The children are chips, a `SearchField`, selects and buttons.
 * @param {{children?: unknown}} props
 */
export function Toolbar({ children }) {
  return html`<div class="toolbar">${children}</div>`;
}

/** @param {{label: string, value: string, onInput: (value: string) => void}} props */
export function SearchField({ label, value, onInput }) {
  return html`
    <div class="search">
      ${icon("search")}
      <input type="search" enterkeyhint="search" maxlength="100" aria-label=${label} placeholder=${label} value=${value}
        onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => onInput(target.value)} />
    </div>`;
}
