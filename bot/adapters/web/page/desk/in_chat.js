// The desk's message in the chat. It never changes, so it names a student only if it leads to their work.

import { ReplyButton } from "../blocks.js";
import { Spans } from "../spans.js";
import { _ } from "../texts.js";
import { html } from "../ui.js";
import { openDesk } from "./entrance.js";

/** @param {{block: import("../action_types.js").Desk, controls: import("../blocks.js").Controls}} props */
export function Desk({ block, controls }) {
  const { work, title, notes, buttons } = block;
  const isPile = work && !work.isGraded;
  return html`
    <div class="text">
      <div class="spans"><strong>${isPile ? _("Grading desk") : title}</strong></div>
      ${!work && html`<${Spans} spans=${notes} />`}
    </div>
    <div class="buttons">
      ${
        work
          ? html`<button type="button" class="button primary" onClick=${() => openDesk(controls.id, block)}>
              ${isPile ? _("Continue grading") : _("Open the desk")}
            </button>`
          : buttons.map((button) => html`<${ReplyButton} button=${button} controls=${controls} />`)
      }
    </div>`;
}
