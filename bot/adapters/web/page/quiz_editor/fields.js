// The editor's fields, which look like those of a form.

import { FormField } from "../form_fields.js";
import { zones } from "../times.js";
import { html } from "../ui.js";

/** @typedef {{target: HTMLInputElement}} Typed */

/**
 * @param {{id: string, label: string, value: string, onChange: (value: string) => void, kind?: string, hint?: string,
 *   error?: string, required?: boolean}} props
 */
export function Field({ id, label, kind = "line", hint, required = false, ...others }) {
  const field = {
    name: id,
    label,
    kind,
    hint,
    required,
    choices: [],
    time: id === "opens" ? "08:00" : "23:59",
  };
  return html`<${FormField} id="edit-${id}" field=${field} block=${{ zone: zones.state.own }} ...${others} />`;
}

/** @param {{label: string, value: boolean, onChange: (value: boolean) => void}} props */
export function Tick({ label, value, onChange }) {
  return html`
    <label class="tick">
      <input type="checkbox" checked=${value} onChange=${(/** @type {Typed} */ { target }) => onChange(target.checked)} />${label}
    </label>`;
}

/** @param {{id: string, label: string, value: string, options: string[][], error?: string, onChange: (value: string) => void}} props */
export function Menu({ id, label, value, options, error, onChange }) {
  return html`
    <div class="field">
      <label class="field-label" for="edit-${id}">${label}</label>
      <select id="edit-${id}" class="input" value=${value} aria-invalid=${error ? "true" : undefined}
        aria-describedby=${error ? `edit-${id}-error` : undefined} onChange=${(/** @type {Typed} */ { target }) => onChange(target.value)}>
        ${options.map(([key, words]) => html`<option key=${key} value=${key}>${words}</option>`)}
      </select>
      ${error && html`<p id="edit-${id}-error" class="field-error">${error}</p>`}
    </div>`;
}

/**
 * Focuses the element once the changes so far are drawn.
 * @param {string} id
 */
export function focusOn(id) {
  queueMicrotask(() => document.getElementById(`edit-${id}`)?.focus());
}
