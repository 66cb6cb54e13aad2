// Shows pushed notifications, and opens their places.
// `lms_cluster/push/message.py` writes them.

/** So long a tap waits for a page that is still starting. */
const TAP_SECONDS = 60;

/** @type {{place: string, end: () => void} | undefined} the last tap, until a page has followed it */
let waitingTap;

worker.addEventListener("push", (event) => event.waitUntil(showPushed(event.data)));
worker.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(keepTap(event.notification.data));
  event.waitUntil(openPushedPlace(event.notification.data));
});
worker.addEventListener("message", ({ data, source }) => {
  if (data?.tap === "wanted" && waitingTap) source?.postMessage({ place: waitingTap.place });
  if (data?.tap === "followed") waitingTap?.end();
});

/**
 * An iPhone starts the app first, so the worker can find a window that does not listen yet.
 * @param {string} place
 */
async function keepTap(place) {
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
 * @param {PushMessageData | null} data
 */
function showPushed(data) {
  const message = { title: "Homeroom", body: "", lang: "", tag: "", place: "chat" };
  try {
    Object.assign(message, data?.json());
  } catch {
    // The chat has the notification.
  }
  const { title, body, lang, tag, place } = message;
  return worker.registration.showNotification(title, {
    body,
    lang,
    tag: worker.registration.scope + tag, // one host can have several courses
    data: place,
    icon: "static/icon-192.png",
  });
}

/**
 * An open page goes there without a reload, which would interrupt its uploads.
 * @param {string} place
 */
async function openPushedPlace(place) {
  const address = new URL(`#${place}`, worker.registration.scope);
  const windows = await worker.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = windows.find(({ url }) => new URL(url).pathname === address.pathname);
  if (!page) return worker.clients.openWindow(address);
  page.postMessage({ place });
  return page.focus();
}
