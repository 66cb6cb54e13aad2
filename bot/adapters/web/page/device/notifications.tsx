// The section of "This device" that turns notifications on and off.

import { useEffect } from "preact/hooks";
import { isTouch } from "../focus";
import { useStore } from "../store";
import { _ } from "../texts";
import { canKeep, device, isInstalled } from "./own";
import { canPush, checkPush, push, turnOff, turnOn } from "./push";

export function Notifications() {
  return (
    <section class="push">
      <h3>{_("Notifications")}</h3>
      {canPush() ? <Switch /> : <p>{whyUnable()}</p>}
    </section>
  );
}

function whyUnable() {
  // Only WebKit has this property.
  const needsApp = canKeep() && "standalone" in navigator && isTouch() && !isInstalled();
  if (needsApp) return _("Add the app to your home screen first, and turn on notifications there.");
  return _(
    "This window cannot get notifications. Open the course's https address in an ordinary browser window.",
  );
}

function Switch() {
  const { status, isBusy, problem } = useStore(push);
  const { user } = useStore(device);
  useEffect(() => void checkPush(), [user]);
  if (status === "not offered") return <p>{_("This course sends no notifications to devices.")}</p>;

  function toggle() {
    if (!isBusy) void (status === "on" ? turnOff() : turnOn());
  }

  const words = {
    unknown: "",
    off: _(
      "Off. Turn them on to hear of news while this page is closed. Leave them off on a shared computer.",
    ),
    on: _("On. This device tells you of news that no other chat has shown you."),
  };
  return (
    <>
      <p role="status">{isBusy ? _("Loading…") : words[status]}</p>
      <p class="quiet-text">
        {_(
          "Your muted topics, quiet hours and digest apply. A notification never shows a grade or the text of a message.",
        )}
      </p>
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <div class="buttons">
        <button
          type="button"
          class={`button ${status === "on" ? "" : "primary"}`}
          aria-disabled={isBusy}
          onClick={toggle}
        >
          {status === "on" ? _("Turn off notifications") : _("Turn on notifications")}
        </button>
      </div>
    </>
  );
}
