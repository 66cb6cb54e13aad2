// The button that subscribes to the due dates in this device's calendar.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { CalendarLink } from "../action_types";
import { act } from "../actions";
import { _ } from "../texts";

/** Android has no app for webcal links. */
const APP = /Android/.test(navigator.userAgent) ? "google" : "device";

/** The links stand apart from the button, which can be in a menu. */
export function useSubscription() {
  const [links, setLinks] = useState<CalendarLink[]>([]);
  const [status, setStatus] = useState("");
  const [isLoading, setLoading] = useState(false);
  const likely = useRef<HTMLAnchorElement>(null);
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
    button: (
      <button type="button" class="button" onClick={subscribe}>
        {APP === "google" ? _("Subscribe in Google Calendar") : _("Subscribe to due dates")}
      </button>
    ),
    links: status && (
      <p class="calendar-links" role="status">
        {status}
        {links.map(({ app, label, url }) => (
          <a ref={app === APP ? likely : null} href={url} target="_blank" rel="noopener noreferrer">
            {label}
          </a>
        ))}
      </p>
    ),
  };
}
