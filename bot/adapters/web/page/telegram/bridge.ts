// The events between a Mini App and Telegram: https://core.telegram.org/api/web-events.
// Telegram's own script is not loaded, because it could read the whole page.

const WEB_CLIENT = document.documentElement.dataset.telegram ?? "";
/** In sessionStorage: the assignment whose sheet the page opens after the launch. */
export const HAND_IN_KEY = "homeroom-hand-in";

const ownApp = (): { postEvent: (type: string, json: string) => void } | undefined =>
  Reflect.get(window, "TelegramWebviewProxy");

/** The server lets only Telegram's web clients frame the page. */
export const isFramed = window !== top;
export const isInTelegram = () => isFramed || Boolean(ownApp());

export function tellTelegram(eventType: string, eventData: object = {}) {
  const app = ownApp();
  if (app) app.postEvent(eventType, JSON.stringify(eventData));
  else if (isFramed) parent.postMessage(JSON.stringify({ eventType, eventData }), WEB_CLIENT);
}

export function listenToTelegram(receiveEvent: (eventType: string, eventData?: { status?: string }) => void) {
  // Telegram's apps call one of these.
  Object.assign(window, { Telegram: { WebView: { receiveEvent } }, TelegramGameProxy: { receiveEvent } });
  addEventListener("message", ({ origin, data }) => {
    if (origin !== WEB_CLIENT || typeof data !== "string") return;
    const { eventType, eventData } = JSON.parse(data);
    receiveEvent(eventType, eventData);
  });
}

/** Links must not open in this window: the other site would get its events, and there is no way back. */
export function openLinksOutside() {
  addEventListener("click", (event) => {
    const link = event.target instanceof Element && event.target.closest("a[target=_blank]");
    if (!(link instanceof HTMLAnchorElement && link.protocol.startsWith("http") && isInTelegram())) return;
    const needsCookie = link.href.startsWith(new URL("api/", location.href).href);
    if (needsCookie) return;
    event.preventDefault();
    tellTelegram("web_app_open_link", { url: link.href });
  });
}
