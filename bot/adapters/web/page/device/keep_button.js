// The button with which a material is kept for offline reading.

import { isTouch } from "../focus.js";
import { icon } from "../icons.js";
import { useStore } from "../store.js";
import { _, fileSize } from "../texts.js";
import { html, useState } from "../ui.js";
import { keep, keeping, remove } from "./keeping.js";
import { device } from "./own.js";

/** @param {import("./storage.js").Kept} material */
export function keptWords({ id, isWhole, bytes }) {
  const { progress } = keeping.state;
  if (isWhole) return _("Kept offline, {size}", { size: fileSize(bytes) });
  if (progress.id !== id) return _("Waiting to download");
  return _("Downloading, {percent}%", { percent: Math.floor(100 * progress.share) });
}

/** @param {{id: string, inReader?: boolean}} props the reader's bar has no room for "Remove from device" */
export function KeepButton({ id, inReader }) {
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
    return html`
      <button type="button" class="button keep-in-reader" aria-disabled=${isStarting || Boolean(material)}
        onClick=${() => material || toggle()}>${material ? keptWords(material) : offer}</button>
      ${problems[id] && html`<p class="keep-problem" role="alert">${problems[id]}</p>`}`;
  }
  const state = material ? keptWords(material) : problems[id];
  return html`
    <button type="button" class="button" aria-disabled=${isStarting} onClick=${toggle}>
      ${material ? _("Remove from device") : html`${icon("download")}${_("Keep offline")}`}
    </button>
    <span class="kept-state" role="status" aria-busy=${material?.isWhole === false}>${isStarting ? _("Loading…") : state}</span>`;
}
