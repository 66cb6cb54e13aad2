// The button that subscribes to the due dates in this device's calendar.

import { act } from "../actions.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";

/** Android has no app for webcal links. */
const APP = /Android/.test(navigator.userAgent) ? "google" : "device";

/** The links stand apart from the button, which can be in a menu. */
export function useSubscription() {
  const [links, setLinks] = useState(/** @type {import("../action_types.js").CalendarLink[]} */ ([]));
  const [status, setStatus] = useState("");
  const [isLoading, setLoading] = useState(false);
  const likely = useRef(/** @type {HTMLElement | null} */ (null));
  // A browser can block this after a slow response, so the links stay.
  useLayoutEffect(() => likely.current?.click(), [links]);
  async function subscribe() {
    if (isLoading) return;
    setLoading(true);
    setStatus(_("Loading…"));
    const { result, refusal } = await act("subscribe_calendar", {}, { isTransient: true });
    setLoading(false);
    setLinks(result?.links ?? []);
    setStatus(result ? _("If your calendar has not opened, choose it:") : (refusal ?? ""));
  }
  return {
    button: html`<button type="button" class="button" onClick=${subscribe}>
      ${APP === "google" ? _("Subscribe in Google Calendar") : _("Subscribe to due dates")}
    </button>`,
    links:
      status &&
      html`<p class="calendar-links" role="status">
        ${status}${links.map(({ app, label, url }) => html`<a ref=${app === APP ? likely : null} href=${url} target="_blank" rel="noopener noreferrer">${label}</a>`)}
      </p>`,
  };
}
