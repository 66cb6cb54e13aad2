// What this tab showed and had sent when the user began a message. The bot decides by it what that answers.

import { chat } from "./chat";
import type { Recipient } from "./protocol";
import { Store } from "./store";

const REQUESTS_MAX = 16;
const LEFT_KEY = `homeroom-left:${location.pathname}`;

export type View = {
  /** The chat's `moment` at the first character or file. */
  began: number;
  /** The ids of this tab's latest messages and presses until then. */
  before: string[];
  /** The `moment` when the user sent it. */
  sent?: number;
  /** The ids of those in between. */
  meanwhile?: string[];
  /** Whom the box named at the beginning. */
  to?: Recipient | null;
  /** The `showing` of the recipient that the user had left when they sent it. */
  left?: string;
};

/** The recipient that the user has left in this tab. It returns when the bot asks again. */
export const left = new Store({ showing: "", offersReturn: true });

try {
  left.set(JSON.parse(sessionStorage.getItem(LEFT_KEY) ?? "{}"));
} catch {
  // Without the browser's storage, the box names the recipient again after a reload.
}
left.subscribe(() => {
  try {
    if (left.state.showing) sessionStorage.setItem(LEFT_KEY, JSON.stringify(left.state));
    else sessionStorage.removeItem(LEFT_KEY);
  } catch {
    // As above.
  }
});
chat.subscribe((before) => before.user && !chat.state.user && left.set({ showing: "" }));

export function hasLeftRecipient() {
  return chat.state.recipient?.showing === left.state.showing;
}

/** Who gets a text from this tab; null for the bot and the tutor. */
export function currentRecipient() {
  const { recipient, user } = chat.state;
  return user && recipient && !hasLeftRecipient() ? recipient : null;
}

let requests: string[] = [];

export function noteRequest(id: string) {
  requests = [...requests, id].slice(-REQUESTS_MAX);
}

export function beginView(): View {
  return { began: chat.state.moment, before: requests };
}

export function endView({ began, before }: View): View {
  const meanwhile = requests.filter((id) => !before.includes(id));
  return { began, before, sent: chat.state.moment, meanwhile, left: left.state.showing };
}
