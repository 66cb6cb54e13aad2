// Completes a sign-out whose tab was closed before it reached the server. A page cannot delete the cookie,
// so the next person at the computer would still be signed in.

import { chat } from "./chat";
import { isSignOut, outbox, resumeSignOut } from "./outbox";

const KEY = `homeroom-sign-out:${location.pathname}`;

export function keepSignOut() {
  outbox.subscribe((before) => {
    const isPending = outbox.state.items.some(isSignOut);
    if (isPending !== before.items.some(isSignOut)) noteSignOut(isPending ? chat.state.owner : "");
  });
  chat.subscribe((before) => {
    const { loaded, owner } = chat.state;
    if (loaded === before.loaded) return;
    if (savedOwner() === owner) resumeSignOut();
    else noteSignOut("");
  });
}

/** @param owner who is signing out, or "" */
export function noteSignOut(owner: string) {
  try {
    if (owner) localStorage.setItem(KEY, owner);
    else localStorage.removeItem(KEY);
  } catch {
    // The browser's storage is turned off or full. The open tab still signs out.
  }
}

function savedOwner() {
  try {
    return localStorage.getItem(KEY);
  } catch {
    return null;
  }
}
