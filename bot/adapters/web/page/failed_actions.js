// Tells the user of actions that have failed while they went on, or before a reload.

import { actions, dismiss } from "./actions.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { html } from "./ui.js";

/** @import { Item } from "./actions.js" */

/**
 * By the name of an action: leads to the screen on which the user can mend its failure.
 * @type {Map<string, (item: Item) => void>}
 */
export const reopeners = new Map();

/** Shows one at a time, so that the page keeps its room. */
export function FailedActions() {
  const failed = useStore(actions).items.filter(({ failure }) => failure);
  const item = failed.find(({ label }) => label) ?? failed[0];
  if (!item) return null;
  const reason = item.failure?.refusal ?? _("It needs your confirmation. Please do it again.");
  const reopen = reopeners.get(item.name);
  return html`
    <p class="banner" key=${item.id}>
      ${item.label && html`<strong>${item.label}</strong><br />`}${_("Not saved: {reason}", { reason })}${" "}
      ${reopen && html`<button type="button" class="button" onClick=${() => reopen(item)}>${_("Open")}</button>`}${" "}
      <button type="button" class="button" onClick=${() => dismiss(item)}>${_("Discard")}</button>
    </p>`;
}
