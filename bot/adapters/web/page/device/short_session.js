// Tells staff that their session ends with the browser, and lets them call the device their own.

import { chat } from "../chat.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";
import { staySignedIn } from "./session.js";

export function ShortSession() {
  const { endsWithBrowser } = useStore(chat);
  const [failure, setFailure] = useState("");
  const stay = () => staySignedIn().catch((error) => setFailure(error.message));
  return (
    endsWithBrowser &&
    html`
      <div class="short-session">
        <span class="quiet-text">${_("You are signed out when you close this browser.")}</span>
        <button type="button" class="button" onClick=${stay}>${_("This is my own device")}</button>
        ${failure && html`<p class="problem" role="alert">${failure}</p>`}
      </div>`
  );
}
