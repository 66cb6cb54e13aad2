// The controls that weeks and their items share.

import { icon } from "../icons.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";

/** @typedef {{at: number, count: number, onMove: (to: number) => void}} Position */

/** @type {Record<string, number>} */
const STEPS = { ArrowUp: -1, ArrowDown: 1 };

/**
 * Moves its row by dragging, or with the arrow keys.
 * @param {{title: string, place: Position, onDrag: (event: PointerEvent) => void}} props
 */
export function Handle({ title, place: { at, count, onMove }, onDrag }) {
  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (!STEPS[event.key]) return;
    event.preventDefault();
    const to = at + STEPS[event.key];
    if (to >= 0 && to < count) onMove(to);
  }
  return html`
    <button type="button" class="handle" aria-label=${_("Move “{title}”", { title })} title=${_("Drag, or use the arrow keys")}
      onPointerDown=${onDrag} onKeyDown=${onKeyDown}>${icon("grip")}</button>`;
}

/** @type {(label: string, onClick: () => unknown, name?: string) => unknown} */
export const menuItem = (label, onClick, name) =>
  html`<button key=${label} type="button" class=${name} onClick=${onClick}>${label}</button>`;

/**
 * For those who can neither drag nor use keys.
 * @param {Position} place
 */
export function moveItems({ at, count, onMove }) {
  return [
    ...(at > 0 && count > 1 ? [menuItem(_("Move up"), () => onMove(at - 1))] : []),
    ...(at < count - 1 ? [menuItem(_("Move down"), () => onMove(at + 1))] : []),
  ];
}

/**
 * Edits a title in its row. `onSave` resolves to the refusal, if there is one.
 * @param {{title: string, onSave: (title: string) => Promise<string | undefined>, onClose: () => void, field?: unknown}} props
 */
export function TitleForm({ title, onSave, onClose, field }) {
  const [typed, setTyped] = useState(title);
  const [problem, setProblem] = useState("");
  const [isSaving, setSaving] = useState(false);
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const opener = useRef(document.activeElement);
  useLayoutEffect(() => {
    input.current?.focus();
    input.current?.select();
  }, []);
  function close() {
    const hasFocus = input.current?.form?.contains(document.activeElement);
    if (hasFocus && opener.current instanceof HTMLElement) opener.current.focus();
    onClose();
  }
  /** @param {Event} event */
  async function save(event) {
    event.preventDefault();
    if (isSaving) return;
    setSaving(true);
    const refusal = typed.trim() ? await onSave(typed.trim()) : _("This is required.");
    setSaving(false);
    if (refusal) setProblem(refusal);
    else close();
  }
  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key !== "Escape") return;
    event.stopPropagation();
    close();
  }
  return html`
    <form class="title-form" onSubmit=${save} onKeyDown=${onKeyDown}>
      <label>
        <span>${_("Title")}</span>
        <input ref=${input} type="text" value=${typed} aria-invalid=${Boolean(problem)}
          onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setTyped(event.target.value)} />
      </label>
      ${problem && html`<p class="problem" role="alert">${problem}</p>`}
      ${field}
      <div class="buttons">
        <button class="button primary" aria-disabled=${isSaving}>${isSaving ? _("Saving…") : _("Save")}</button>
        <button type="button" class="button" onClick=${close}>${_("Cancel")}</button>
      </div>
    </form>`;
}
