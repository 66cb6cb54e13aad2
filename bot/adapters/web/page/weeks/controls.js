// The controls that weeks and their items share.

import { IconButton } from "../icons.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";

/** @param {{title: string, at: number, count: number, onMove: (from: number, to: number) => void}} props */
export function Arrows({ title, at, count, onMove }) {
  if (count < 2) return null;
  return html`
    <${IconButton} name="up" label=${_("Move “{title}” up", { title })} isOff=${at === 0} onClick=${() => onMove(at, at - 1)} />
    <${IconButton} name="down" label=${_("Move “{title}” down", { title })} isOff=${at === count - 1} onClick=${() => onMove(at, at + 1)} />`;
}

/**
 * Edits a title in its row. `onSave` resolves to the refusal, if there is one.
 * @param {{title: string, onSave: (title: string) => Promise<string | undefined>, onClose: () => void, field?: unknown, buttons?: unknown}} props
 */
export function TitleForm({ title, onSave, onClose, field, buttons }) {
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
        ${buttons}
      </div>
    </form>`;
}
