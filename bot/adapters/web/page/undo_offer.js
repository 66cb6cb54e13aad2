// Offers to undo the last action of a place. A command's result has its own button.

import { actions } from "./actions.js";
import { Toast } from "./components/notes.js";
import { navigation } from "./navigation.js";
import { press } from "./outbox.js";
import { useChanges } from "./store.js";
import { _ } from "./texts.js";
import { html, useState } from "./ui.js";

export function UndoOffer() {
  const [data, setData] = useState("");
  useChanges(actions, (before) => {
    const { done } = actions.state;
    if (done === before.done) return;
    if (!done) setData("");
    else if (!done.item.isTransient) setData((!done.item.hasOwnUndo && done.outcome.undo) || "");
  });
  useChanges(navigation, (before) => {
    const { address, task } = navigation.state;
    if (address !== before.address || (task && task !== before.task)) setData("");
  });
  return html`
    <div role="status">
      ${
        data &&
        html`<div class="arrived">
          <${Toast} text=${_("Saved")} onClose=${() => setData("")}>
            <button type="button" class="button" onClick=${() => press(data)}>${_("Undo")}</button>
          <//>
        </div>`
      }
    </div>`;
}
