// Whether this device is the user's own. Only then does it keep anything of the course.

import { Store } from "../store";
import { _ } from "../texts";

/** Begins the names of all caches and keys that a sign-out deletes. One host can have several courses. */
export const PREFIX = `homeroom-device:${location.pathname}:`;
const CHOICE = `${PREFIX}choice`;
const INSTALL_SECONDS = 120;

export const device = new Store({
  /** Also empty while a sign-out waits for the connection. */
  user: "",
  isOwn: false,
  /** The user is staff, and has not called the device their own. */
  endsWithBrowser: false,
  /** The browser's offer to install the app. Safari and Firefox make none. */
  offer: null as (Event & { prompt?: () => Promise<unknown> }) | null,
});

export const isInstalled = () => matchMedia("(display-mode: standalone)").matches;

/** Browsers have service workers only with HTTPS, and Telegram's Mini App gets none. */
export const canKeep = () =>
  "serviceWorker" in navigator && !("telegram" in document.documentElement.dataset);

export function storedChoice(): { user?: string; isOwn?: boolean } {
  try {
    return JSON.parse(localStorage.getItem(CHOICE) ?? "{}");
  } catch {
    return {};
  }
}

export function storeChoice(isOwn: boolean) {
  localStorage.setItem(CHOICE, JSON.stringify({ user: device.state.user, isOwn }));
  device.set({ isOwn });
}

/** That of a course at a shorter path would also match. */
export async function ownRegistration() {
  const found = await navigator.serviceWorker.getRegistration();
  return found?.scope === new URL(".", location.href).href ? found : undefined;
}

/**
 * Resolves when the service worker has stored its files, and a worker is active. That can be the former one,
 * because Chromium sometimes lets the new one wait behind it for minutes. The former worker serves the same
 * files, unless it is from an earlier release. Then the page opens offline only once the new one is active.
 * @param withReader whether these must include the reader's
 */
export async function startWorker(withReader?: boolean) {
  const known = await ownRegistration();
  let script = (known?.installing ?? known?.waiting ?? known?.active)?.scriptURL;
  // Under its old address, Chromium would revive the worker from before a sign-out, without its files.
  if (!script || (withReader && !script.endsWith("&reader")))
    script = `worker.js?since=${Date.now()}${withReader ? "&reader" : ""}`;
  const registration = await navigator.serviceWorker.register(script);
  const worker = registration.installing ?? registration.waiting;
  if (!worker) return registration;
  await new Promise((resolve, reject) => {
    setTimeout(reject, INSTALL_SECONDS * 1000);
    const check = () => {
      const waitsBehindFormer = worker.state === "installed" && registration.active;
      if (worker.state === "activated" || waitsBehindFormer) resolve(null);
      if (worker.state === "redundant") reject();
    };
    worker.addEventListener("statechange", check);
    check();
  });
  return registration;
}

/**
 * Notes that the device is the user's own, and returns the active registration. Throws an Error for the user.
 */
export async function claimDevice(withReader?: boolean) {
  const { user, endsWithBrowser } = device.state;
  if (endsWithBrowser && !confirm(_("Is this your own device? You will stay signed in on it.")))
    throw new Error(_("This works only on your own device."));
  try {
    const registration = await startWorker(withReader);
    if (user && user === device.state.user) {
      storeChoice(true);
      return registration;
    }
  } catch {
    // Browsers do not say why.
  }
  throw new Error(
    _("This browser could not store the app. Check your connection and free space, and try again."),
  );
}

/** Deletes all that the device keeps, and ends its notifications. */
export async function clearDevice() {
  const isOurs = (name: string) => name.startsWith(PREFIX);
  try {
    for (const storage of [localStorage, sessionStorage])
      for (const key of Object.keys(storage).filter(isOurs)) storage.removeItem(key);
    device.set({ isOwn: false });
    await Promise.all((await caches.keys()).filter(isOurs).map((name) => caches.delete(name)));
    const registration = await ownRegistration();
    // The subscription would last while a tab is open, and the next user could inherit it.
    const subscription = await registration?.pushManager?.getSubscription().catch(() => null);
    await Promise.all([subscription?.unsubscribe(), registration?.unregister()]);
  } catch {
    // This browser stores nothing.
  }
}
