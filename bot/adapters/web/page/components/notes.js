// What a page says when it has nothing to list, and after a change.

import { IconButton, icon } from "../icons.js";
import { _ } from "../texts.js";
import { html } from "../ui.js";

/**
 * The children are the button for the next step.
 * @param {{title: string, text?: string, picture?: import("../icons.js").IconName, children?: unknown}} props
 */
export function EmptyState({ title, text, picture = "inbox", children }) {
  return html`
    <div class="empty-state">
      ${icon(picture)}
      <p class="empty-title">${title}</p>
      ${text && html`<p>${text}</p>`}
      ${children}
    </div>`;
}

/**
 * One line, with buttons such as Undo as children. Its parent places it, and has the role "status".
 * @param {{text: unknown, onClose?: () => void, children?: unknown}} props
 */
export function Toast({ text, onClose, children }) {
  return html`
    <div class="toast">
      <span class="toast-text">${text}</span>
      ${children}
      ${onClose && html`<${IconButton} name="close" label=${_("Hide this message")} onClick=${onClose} />`}
    </div>`;
}
