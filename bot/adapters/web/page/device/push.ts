// The browser's subscription to Web Push, which the nodes keep with the session.

import { act, query } from "../actions";
import { Store } from "../store";
import { _ } from "../texts";
import { canKeep, claimDevice, device, ownRegistration, PREFIX } from "./own";

const WANTS_PUSH = `${PREFIX}push`;
/** A browser that cannot reach its push service may never answer. */
const SUBSCRIBE_SECONDS = 30;

export const push = new Store({
  status: "unknown" as "unknown" | "not offered" | "off" | "on",
  isBusy: false,
  problem: "",
});

/** On an iPhone, only an app on the home screen has these. */
export const canPush = () => canKeep() && "PushManager" in window && "Notification" in window;

if (canPush()) {
  navigator.serviceWorker.addEventListener("message", ({ data, source }) => {
    if (!data?.place) return;
    location.hash = data.place;
    source?.postMessage({ tap: "followed" });
  });
  // A tap on a notification may have started this page.
  void ownRegistration().then((registration) => registration?.active?.postMessage({ tap: "wanted" }));
  device.subscribe((before) => {
    if (before.isOwn && !device.state.isOwn && push.state.status === "on") push.set({ status: "off" });
  });
  if (device.state.isOwn && localStorage.getItem(WANTS_PUSH)) void checkPush();
}

/** Reads the status, and replaces a subscription that the user wants but that has expired. */
export function checkPush() {
  return change(async () => {
    const { serverKey, endpoint } = await query("push_state", {});
    if (!serverKey) return push.set({ status: "not offered" });
    const isAllowed = Notification.permission === "granted";
    const isOn = isAllowed && (await ownSubscription())?.endpoint === endpoint;
    push.set({ status: isOn ? "on" : "off" });
    if (!isOn && isAllowed && localStorage.getItem(WANTS_PUSH)) await subscribe();
  });
}

export function turnOn() {
  // Safari asks only during the tap, so nothing is awaited before.
  const asking = Notification.requestPermission();
  return change(async () => {
    if ((await asking) === "granted") return subscribe();
    throw new Error(
      _("Notifications are not allowed for this site. Allow them in the settings of your browser or phone."),
    );
  });
}

export function turnOff() {
  return change(async () => {
    localStorage.removeItem(WANTS_PUSH);
    await (await ownSubscription())?.unsubscribe();
    push.set({ status: "off" });
    // If this does not arrive, the nodes learn it from the push service.
    void act("set_push", {}, { isTransient: true });
  });
}

/** One at a time, also across tabs, which share the subscription. */
function change(work: () => Promise<unknown>) {
  return navigator.locks.request(WANTS_PUSH, async () => {
    push.set({ isBusy: true, problem: "" });
    await work().catch((error) => push.set({ problem: error.message }));
    push.set({ isBusy: false });
  });
}

async function ownSubscription() {
  return (await ownRegistration())?.pushManager.getSubscription();
}

async function subscribe() {
  const { serverKey } = await query("push_state", {});
  const { pushManager } = await claimDevice();
  const subscription = await newSubscription(pushManager, serverKey);
  const { endpoint, keys } = subscription.toJSON();
  const data = {
    endpoint,
    browserKey: keys?.p256dh,
    authSecret: keys?.auth,
    serverKey,
    webHost: location.hostname,
  };
  const { refusal } = await act("set_push", data, { isTransient: true });
  if (refusal) {
    await subscription.unsubscribe();
    throw new Error(refusal);
  }
  localStorage.setItem(WANTS_PUSH, "yes");
  push.set({ status: "on" });
}

async function newSubscription(
  manager: PushManager,
  applicationServerKey: string,
): Promise<PushSubscription> {
  try {
    // The browser would return the earlier one, although it has expired or is for another key.
    await (await manager.getSubscription())?.unsubscribe();
    return await new Promise((resolve, reject) => {
      setTimeout(reject, SUBSCRIBE_SECONDS * 1000);
      manager.subscribe({ userVisibleOnly: true, applicationServerKey }).then(resolve, reject);
    });
  } catch {
    throw new Error(
      _(
        "This browser cannot reach its push service. Check your connection, and do not use a private window.",
      ),
    );
  }
}
