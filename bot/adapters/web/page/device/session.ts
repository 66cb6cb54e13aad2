// Ties what the device keeps to the user who is signed in.

import { request } from "../api";
import { chat, refresh } from "../chat";
import { isTouch } from "../focus";
import { isSignOut, outbox } from "../outbox";
import { canKeep, claimDevice, clearDevice, device, isInstalled, startWorker, storedChoice } from "./own";

export function followDevice() {
  let settledFor: string | undefined;
  function check() {
    // The bot asks no question about a sign-out that has waited for the connection.
    const isLeaving = outbox.state.items.some((item) => isSignOut(item) && item.status === "waiting");
    const user = isLeaving ? "" : chat.state.user;
    if (!chat.state.loaded || user === settledFor) return;
    const earlierUser = storedChoice().user ?? settledFor;
    settledFor = user;
    device.set({ user });
    settle(user, earlierUser).catch(() => {}); // the page works without a service worker
  }
  chat.subscribe(() => {
    const { endsWithBrowser } = chat.state;
    if (endsWithBrowser !== device.state.endsWithBrowser) device.set({ endsWithBrowser });
  });
  chat.subscribe(check);
  device.subscribe(() => {
    const { isOwn, endsWithBrowser } = device.state;
    const isOfUser = storedChoice().user === chat.state.user;
    if (isOwn && isOfUser && endsWithBrowser) staySignedIn().catch(() => {}); // the overview still offers it
  });
  outbox.subscribe(check);
  device.subscribe(() => device.state.isOwn && import("./keeping").catch(() => {}));
  device.subscribe(() => device.state.isOwn && import("./push").catch(() => {}));
  addEventListener("storage", readChoice);
  addEventListener("beforeinstallprompt", (offer) => device.set({ offer }));
  clearIfLeftEarly();
  if (Reflect.get(navigator, "standalone")) import("./share_sheet").catch(() => {});
}

/** Tells the server that the device is the user's own. Throws a RequestError. */
export async function staySignedIn() {
  await request("api/own-device", { body: { owner: chat.state.owner } });
  await refresh();
}

/** The reply to a sign-out can be a question, so the device waits for it, unless the user leaves first. */
function clearIfLeftEarly() {
  let awaitsReply = false;
  outbox.subscribe((before) => {
    if (outbox.state.items.some(isSignOut) && !before.items.some(isSignOut)) awaitsReply = true;
  });
  chat.subscribe((before) => {
    const { news } = chat.state;
    if (news !== before.news && news.length > 0) awaitsReply = false;
  });
  document.addEventListener("visibilitychange", () => awaitsReply && clearDevice());
}

function readChoice() {
  const choice = storedChoice();
  const isOwn = Boolean(choice.isOwn) && choice.user === device.state.user;
  if (isOwn !== device.state.isOwn) device.set({ isOwn });
}

async function settle(user: string, earlierUser?: string) {
  if (!user || (earlierUser && earlierUser !== user)) await clearDevice();
  if (!user || !canKeep()) return;
  readChoice();
  const isNewPhone = isTouch() && !storedChoice().user && !chat.state.endsWithBrowser;
  if (isNewPhone && isInstalled()) await claimDevice();
  else if (isNewPhone || device.state.isOwn) await startWorker();
}
