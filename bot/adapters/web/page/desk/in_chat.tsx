// The desk's message in the chat. It never changes, so it names a student only if it leads to their work.

import { type Controls, ReplyButton } from "../reply_button";
import { Spans } from "../spans";
import { _ } from "../texts";
import { openDesk } from "./entrance";

export function Desk({ block, controls }: { block: import("../action_types").Desk; controls: Controls }) {
  const { work, title, notes, buttons } = block;
  const isPile = work && !work.isGraded;
  return (
    <>
      <div class="text">
        <div class="spans">
          <strong>{isPile ? _("Grading desk") : title}</strong>
        </div>
        {!work && <Spans spans={notes} />}
      </div>
      <div class="buttons">
        {work ? (
          <button type="button" class="button primary" onClick={() => openDesk(controls.id, block)}>
            {isPile ? _("Continue grading") : _("Open the desk")}
          </button>
        ) : (
          buttons.map((button) => <ReplyButton button={button} controls={controls} />)
        )}
      </div>
    </>
  );
}
