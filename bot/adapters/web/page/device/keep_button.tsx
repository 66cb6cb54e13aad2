// The button with which a material is kept for offline reading.

import { useState } from "preact/hooks";
import { isTouch } from "../focus";
import { icon } from "../icons";
import { useStore } from "../store";
import { _, fileSize } from "../texts";
import { keep, keeping, remove } from "./keeping";
import { device } from "./own";
import type { Kept } from "./storage";

export function keptWords({ id, isWhole, bytes }: Kept) {
  const { progress } = keeping.state;
  if (isWhole) return _("Kept offline, {size}", { size: fileSize(bytes) });
  if (progress.id !== id) return _("Waiting to download");
  return _("Downloading, {percent}%", { percent: Math.floor(100 * progress.share) });
}

/** @param props the reader's bar has no room for "Remove from device" */
export function KeepButton({ id, inReader }: { id: string; inReader?: boolean }) {
  const { materials, problems } = useStore(keeping);
  const [isStarting, setStarting] = useState(false);
  const material = materials.find((kept) => kept.id === id);

  async function toggle() {
    if (isStarting) return;
    if (material) return remove(id);
    // claimDevice asks staff.
    const mayBeShared = !device.state.isOwn && !isTouch() && !device.state.endsWithBrowser;
    const question = _(
      "Is this your own computer? It will keep this material and your deadlines until you sign out.",
    );
    if (mayBeShared && !confirm(question)) return;
    setStarting(true);
    await keep(id);
    setStarting(false);
  }

  if (inReader) {
    const offer = isStarting ? _("Loading…") : _("Keep offline");
    return (
      <>
        <button
          type="button"
          class="button keep-in-reader"
          aria-disabled={isStarting || Boolean(material)}
          onClick={() => material || toggle()}
        >
          {material ? keptWords(material) : offer}
        </button>
        {problems[id] && (
          <p class="keep-problem" role="alert">
            {problems[id]}
          </p>
        )}
      </>
    );
  }
  const state = material ? keptWords(material) : problems[id];
  return (
    <>
      <button type="button" class="button" aria-disabled={isStarting} onClick={toggle}>
        {material ? (
          _("Remove from device")
        ) : (
          <>
            {icon("download")}
            {_("Keep offline")}
          </>
        )}
      </button>
      <span class="kept-state" role="status" aria-busy={material?.isWhole === false}>
        {isStarting ? _("Loading…") : state}
      </span>
    </>
  );
}
