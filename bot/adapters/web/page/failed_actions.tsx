// Tells the user of actions that have failed while they went on, or before a reload.

import { actions, dismiss, type Item } from "./actions";
import { useStore } from "./store";
import { _ } from "./texts";

/** By the name of an action: leads to the screen on which the user can mend its failure. */
export const reopeners: Map<string, (item: Item) => void> = new Map();

/** Shows one at a time, so that the page keeps its room. */
export function FailedActions() {
  const failed = useStore(actions).items.filter(({ failure }) => failure);
  const item = failed.find(({ label }) => label) ?? failed[0];
  if (!item) return null;
  const reason = item.failure?.refusal ?? _("It needs your confirmation. Please do it again.");
  const reopen = reopeners.get(item.name);
  return (
    <p class="banner" key={item.id}>
      {item.label && (
        <>
          <strong>{item.label}</strong>
          <br />
        </>
      )}
      {_("Not saved: {reason}", { reason })}{" "}
      {reopen && (
        <button type="button" class="button" onClick={() => reopen(item)}>
          {_("Open")}
        </button>
      )}{" "}
      <button type="button" class="button" onClick={() => dismiss(item)}>
        {_("Discard")}
      </button>
    </p>
  );
}
