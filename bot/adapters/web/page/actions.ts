// Sends data to the server's actions and queries. `action_types.d.ts` lists them.

import type { Actions, Queries } from "./action_types";
import { RequestError, randomId, request } from "./api";
import { chat, refresh, wake } from "./chat";
import type { Span } from "./protocol";
import { Kind } from "./queue";
import { _ } from "./texts";

const WAITING_MAX = 200;

/** Without `refusal` and `question`, the action has succeeded. */
export type Outcome<Result> = {
  /** A refusal can have one too. */
  result?: Result;
  refusal?: string;
  /** Of a refusal by the nodes, or "CANCELLED" if the page has stopped sending it. */
  reason?: string;
  /** The data of the button that takes it back. */
  undo?: string;
  /** The versions of the overview, if the write has changed it. */
  overview?: { before: number; after: number };
  /** Effects that the user has not seen; nothing is saved. */
  question?: { spans: Span[]; effects: string };
};

export type Options = {
  /** The digest of the effects in the question to which the user has agreed. */
  effects?: string;
  /** An action that does not succeed cancels those of its chain behind it. */
  chain?: string;
  /** Names an action whose outcome the user does not wait for: its failure stays until `dismiss`. */
  label?: string;
  /** A message that already shows its effect: a later press on it waits for the outcome. */
  card?: number;
  /** It ends with the page, because it has no work of the user. */
  isTransient?: boolean;
  /** Its screen can take it back, so the page offers no Undo. */
  hasOwnUndo?: boolean;
  /** Its outcome is a message, to which the conversation scrolls. */
  replies?: boolean;
  /** JSON that is kept with it, and not sent. */
  note?: any;
};

type Progress = {
  id: string;
  position?: number;
  /** When it was first sent. */
  postedMs?: number;
  /** Whether it waits for a connection or for the nodes. */
  isWaiting?: boolean;
  /** It is not sent again. */
  failure?: Outcome<any>;
};

export type Item = { name: string; data: any } & Options & Progress;

type Done = { item: Item; outcome: Outcome<any> } | null;

const callers: WeakMap<Item, (outcome: Outcome<any>) => void> = new WeakMap();

/** `done` is the last action that has got an outcome, also if it was made before a reload. */
export const actions: Kind<Item, { done: Done }> = new Kind(
  {
    next: () => actions.state.items.find(({ failure }) => !failure),
    request: requestOf,
    settle,
    refuse: (item, { message }) => settle(item, { refusal: message }),
    wait(item) {
      item.isWaiting = true;
      actions.set({});
    },
  },
  { done: null as Done },
);

/** Throws a RequestError, also for a refusal. */
export async function query<Name extends keyof Queries>(
  name: Name,
  data: Queries[Name]["data"],
  { signal }: { signal?: AbortSignal } = {},
): Promise<Queries[Name]["result"]> {
  const { owner } = chat.state;
  const ask = () => request(`api/actions/${name}`, { body: { owner, data }, signal });
  // A sign-in renews the cookie, which can end the old one while a query with it is on its way.
  const { result, refusal, reset } = await ask().catch((error) =>
    error.status === 401 ? ask() : Promise.reject(error),
  );
  if (reset) void refresh();
  if (owner !== chat.state.owner) throw new RequestError(_("Please sign in first."), 409);
  if (refusal) throw new RequestError(refusal, 400);
  return result;
}

/** Adds the action to the queue, and resolves when its outcome is certain. */
export function act<Name extends keyof Actions>(
  name: Name,
  data: Actions[Name]["data"],
  options?: Options,
): Promise<Outcome<Actions[Name]["result"]>> {
  return new Promise((resolve) => {
    const item = { ...options, id: randomId(), name, data };
    callers.set(item, resolve);
    actions.replace([...actions.state.items, item]);
    if (actions.state.items.length <= WAITING_MAX) wake();
    else settle(item, { refusal: _("Too many messages are waiting. Try again when they are sent.") });
  });
}

/** @param item whose failure the user has seen */
export function dismiss(item: Item) {
  actions.remove(item);
}

/** Those that must outlive the page. */
export function lastingActions() {
  return actions.state.items.filter(({ isTransient }) => !isTransient);
}

/** @param left by a tab that was closed or reloaded, or by the user's last session */
export function resumeActions(left: Item[]) {
  const { items } = actions.state;
  const others = left.filter(({ id }) => !items.some((each) => each.id === id));
  if (others.length > 0) actions.replace([...others, ...items]);
}

/** Call it when the chat gets another owner. */
export function dropActions() {
  const { items } = actions.state;
  actions.replace([], { done: null });
  for (const item of items) callers.get(item)?.({ refusal: _("Please sign in first."), reason: "CANCELLED" });
}

function requestOf(item: Item) {
  const { id, name, data, effects, postedMs } = item;
  item.postedMs ??= Date.now();
  if (!postedMs) actions.set({});
  const repeatsAfterMs = postedMs && Date.now() - postedMs;
  return { path: `api/actions/${name}`, body: { id, data, effects, repeatsAfterMs } };
}

/** A failure for which nobody waits stays in the queue, so that the user hears of it. */
function settle(item: Item, outcome: Outcome<any>) {
  const { items } = actions.state;
  const hasFailed = Boolean(outcome.refusal || outcome.question);
  const behind = hasFailed && item.chain ? items.slice(items.indexOf(item) + 1) : [];
  const ended = [item, ...behind.filter(({ chain, failure }) => chain === item.chain && !failure)];
  const refusal = outcome.refusal ?? _("An earlier step needs your confirmation.");
  for (const each of ended) {
    const own = each === item ? outcome : { refusal, reason: "CANCELLED" };
    each.isWaiting = false;
    if (hasFailed && (each.label || !callers.has(each))) each.failure = own;
    callers.get(each)?.(own);
  }
  const left = items.filter((each) => each.failure || !ended.includes(each));
  actions.replace(left, { done: { item, outcome } });
}
