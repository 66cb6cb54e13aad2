// Shows pushed notifications, and opens their places.
// `lms_cluster/push/message.py` writes them.

export {};

declare const self: ServiceWorkerGlobalScope;

/** So long a tap waits for a page that is still starting. */
const TAP_SECONDS = 60;

/** The last tap, until a page has followed it. */
let waitingTap: { place: string; end: () => void } | undefined;

self.addEventListener("push", (event) => event.waitUntil(showPushed(event.data)));
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(keepTap(event.notification.data));
  event.waitUntil(openPushedPlace(event.notification.data));
});
self.addEventListener("message", ({ data, source }) => {
  if (data?.tap === "wanted" && waitingTap) source?.postMessage({ place: waitingTap.place });
  if (data?.tap === "followed") waitingTap?.end();
});

/** An iPhone starts the app first, so the worker can find a window that does not listen yet. */
async function keepTap(place: string) {
  const tap = { place, end() {} };
  waitingTap = tap;
  await new Promise((resolve) => {
    tap.end = () => resolve(undefined);
    setTimeout(tap.end, TAP_SECONDS * 1000);
  });
  if (waitingTap === tap) waitingTap = undefined;
}

/**
 * Safari ends a subscription whose messages show nothing. So only the nodes leave out what the user has seen.
 */
function showPushed(data: PushMessageData | null) {
  const message = { title: "Homeroom", body: "", lang: "", tag: "", place: "chat" };
  try {
    Object.assign(message, data?.json());
  } catch {
    // The chat has the notification.
  }
  const { title, body, lang, tag, place } = message;
  return self.registration.showNotification(title, {
    body,
    lang,
    tag: self.registration.scope + tag, // one host can have several courses
    data: place,
    icon: "static/icon-192.png",
  });
}

/** An open page goes there without a reload, which would interrupt its uploads. */
async function openPushedPlace(place: string) {
  const address = new URL(`#${place}`, self.registration.scope);
  const windows = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = windows.find(({ url }) => new URL(url).pathname === address.pathname);
  if (!page) return self.clients.openWindow(address);
  page.postMessage({ place });
  return page.focus();
}
