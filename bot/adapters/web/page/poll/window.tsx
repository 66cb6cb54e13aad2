// The ways from this page to the projector's.

import { useLayoutEffect, useRef } from "preact/hooks";
import { PROJECTOR } from "../addresses";
import { Store, useStore } from "../store";
import { _ } from "../texts";

/** The address of a window that the browser has not opened. */
const blocked = new Store({ url: "" });

function urlOf({ poll, section }: { poll?: string; section?: string }) {
  if (section) return `projector?${new URLSearchParams({ section })}`;
  return poll ? `projector?poll=${poll}` : "projector";
}

/** Handles the button of the projector view. Returns false for any other. */
export function opensProjector(data: string) {
  const found = data.match(/^polls:(?:(L\d{1,9}):|section=([^:]+):)?projector$/);
  if (!found) return false;
  const url = urlOf({ poll: found[1], section: found[2] });
  const opened = window.open(url, "homeroom-projector", "popup,width=1280,height=720");
  if (opened) opened.focus();
  else blocked.set({ url });
  return true;
}

/** Browsers let a link open a tab. This tab will not do, because Back would show its names. */
export function BlockedProjector() {
  const { url } = useStore(blocked);
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), [url]);
  if (!url) return null;
  const close = () => dialog.current?.close();
  return (
    <dialog
      class="card"
      ref={dialog}
      aria-labelledby="blocked-title"
      onClose={() => blocked.set({ url: "" })}
    >
      <h2 id="blocked-title">{_("Projector view")}</h2>
      <p>{_("Your browser has blocked the window. Open a new tab, and drag it to the projector.")}</p>
      <div class="buttons">
        <a class="button primary" href={url} target="_blank" rel="noopener" onClick={close}>
          {_("Open in a new tab")}
        </a>
        <button type="button" class="button" onClick={close}>
          {_("Cancel")}
        </button>
      </div>
    </dialog>
  );
}

export function ToProjector({ address }: { address: string }) {
  useLayoutEffect(() => location.replace(urlOf({ poll: address.match(PROJECTOR)?.[1] })), [address]);
  return null;
}
