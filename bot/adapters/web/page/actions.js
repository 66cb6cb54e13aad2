// Sends data to the server's actions and queries. `action_types.d.ts` lists them.

import { RequestError, randomId, request } from "./api.js";
import { chat, refresh, wake } from "./chat.js";
import { Kind } from "./queue.js";
import { _ } from "./texts.js";

/** @import { Actions, Queries } from "./action_types.js" */
/** @import { Span } from "./protocol.js" */

const WAITING_MAX = 200;

/**
 * Without `refusal` and `question`, the action has succeeded.
 * @template Result
 * @typedef {object} Outcome
 * @property {Result} [result] a refusal can have one too
 * @property {string} [refusal]
 * @property {string} [reason] of a refusal by the nodes, or "CANCELLED" if the page has stopped sending it
 * @property {string} [undo] the data of the button that takes it back
 * @property {{spans: Span[], effects: string}} [question] effects that the user has not seen; nothing is saved
 */

/**
 * @typedef {object} Options
 * @property {string} [effects] of the question to which the user has agreed
 * @property {string} [chain] an action that does not succeed cancels those of its chain behind it
 * @property {string} [label] for one whose outcome the user does not wait for: its failure stays until `dismiss`
 * @property {number} [card] a message that already shows its effect: a later press on it waits for the outcome
 * @property {boolean} [isTransient] it ends with the page, because it has no work of the user
 * @property {boolean} [hasOwnUndo] its screen can take it back, so the page offers no Undo
 * @property {boolean} [replies] its outcome is a message, to which the conversation scrolls
 * @property {any} [note] JSON that is kept with it, and not sent
 */

/**
 * @typedef {object} Progress
 * @property {string} id
 * @property {number} [position]
 * @property {number} [postedMs] when it was first sent
 * @property {boolean} [isWaiting] for a connection or for the nodes
 * @property {Outcome<any>} [failure] it is not sent again
 *
 * @typedef {{name: string, data: any} & Options & Progress} Item
 * @typedef {{item: Item, outcome: Outcome<any>} | null} Done
 */

/** @type {WeakMap<Item, (outcome: Outcome<any>) => void>} */
const callers = new WeakMap();

/**
 * `done` is the last action that has got an outcome, also if it was made before a reload.
 * @type {Kind<Item, {done: Done}>}
 */
export const actions = new Kind(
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
  { done: /** @type {Done} */ (null) },
);

/**
 * Throws a RequestError, also for a refusal.
 * @template {keyof Queries} Name
 * @param {Name} name
 * @param {Queries[Name]["data"]} data
 * @param {{signal?: AbortSignal}} [options]
 * @returns {Promise<Queries[Name]["result"]>}
 */
export async function query(name, data, { signal } = {}) {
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

/**
 * Adds the action to the queue, and resolves when its outcome is certain.
 * @template {keyof Actions} Name
 * @param {Name} name
 * @param {Actions[Name]["data"]} data
 * @param {Options} [options]
 * @returns {Promise<Outcome<Actions[Name]["result"]>>}
 */
export function act(name, data, options) {
  return new Promise((resolve) => {
    const item = { ...options, id: randomId(), name, data };
    callers.set(item, resolve);
    actions.replace([...actions.state.items, item]);
    if (actions.state.items.length <= WAITING_MAX) wake();
    else settle(item, { refusal: _("Too many messages are waiting. Try again when they are sent.") });
  });
}

/** @param {Item} item whose failure the user has seen */
export function dismiss(item) {
  actions.remove(item);
}

/** Those that must outlive the page. */
export function lastingActions() {
  return actions.state.items.filter(({ isTransient }) => !isTransient);
}

/** @param {Item[]} left by a tab that was closed or reloaded, or by the user's last session */
export function resumeActions(left) {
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

/** @param {Item} item */
function requestOf(item) {
  const { id, name, data, effects, postedMs } = item;
  item.postedMs ??= Date.now();
  if (!postedMs) actions.set({});
  const repeatsAfterMs = postedMs && Date.now() - postedMs;
  return { path: `api/actions/${name}`, body: { id, data, effects, repeatsAfterMs } };
}

/**
 * A failure for which nobody waits stays in the queue, so that the user hears of it.
 * @param {Item} item
 * @param {Outcome<any>} outcome
 */
function settle(item, outcome) {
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
