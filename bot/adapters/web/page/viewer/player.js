// Plays a video or a sound with the browser's own controls. The browser fetches the ranges that it needs.

import { _ } from "../texts.js";
import { html, useRef, useState } from "../ui.js";
import { Retry } from "./loading.js";

/** @param {{kind: "video" | "audio", address: string}} props */
export function Player({ kind, address }) {
  const [hasFailed, setFailed] = useState(false);
  /** After a failure it goes on from here. */
  const seconds = useRef(0);
  if (hasFailed) {
    const why = seconds.current
      ? _("The recording has stopped. Check your connection, or download the file.")
      : _("This browser cannot play the file. Download it to open it.");
    return html`<div class="panel-status" role="alert">
      <p>${why}</p><${Retry} onRetry=${() => setFailed(false)} />
    </div>`;
  }
  /** @param {{currentTarget: HTMLMediaElement}} event */
  function onError({ currentTarget }) {
    seconds.current = currentTarget.currentTime || seconds.current;
    setFailed(true);
  }
  return html`<${kind} class="player" controls playsinline preload="metadata" onError=${onError}
    src=${seconds.current ? `${address}#t=${seconds.current}` : address} />`;
}
