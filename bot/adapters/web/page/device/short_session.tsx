// Tells staff that their session ends with the browser, and lets them call the device their own.

import { useState } from "preact/hooks";
import { chat } from "../chat";
import { useStore } from "../store";
import { _ } from "../texts";
import { staySignedIn } from "./session";

export function ShortSession() {
  const { endsWithBrowser } = useStore(chat);
  const [failure, setFailure] = useState("");
  const stay = () => staySignedIn().catch((error) => setFailure(error.message));
  return (
    endsWithBrowser && (
      <div class="short-session">
        <span class="quiet-text">{_("You are signed out when you close this browser.")}</span>
        <button type="button" class="button" onClick={stay}>
          {_("This is my own device")}
        </button>
        {failure && (
          <p class="problem" role="alert">
            {failure}
          </p>
        )}
      </div>
    )
  );
}
