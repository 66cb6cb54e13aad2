// The one queue of all that the page writes: messages, actions, and the fields of a quiz. It sends them in
// order, and repeats each until the server has handled or refused it.

import { exchange, RequestError } from "./api";
import { backOff, chat, refresh } from "./chat";
import { Store } from "./store";

/** A refusal with a longer Retry-After is shown. */
const SILENT_WAIT_SECONDS_MAX = 5;
/** After these, the chat may have another owner. */
const SESSION_STATUSES = [401, 403, 409];

/** Its position in the queue is stored with it. */
type Entry = { position?: number };

/** What the queue needs to know about a kind of entries. */
type Rules<Item> = {
  /** The entry of this kind that can be sent now. */
  next: () => Item | undefined;
  /** It neither waits for other kinds nor holds them up. */
  isUrgent?: (item: Item) => boolean;
  /** It is called for each attempt. */
  request: (item: Item) => { path: string; body: object };
  /** An entry that stays is sent again. */
  settle: (item: Item, body: any) => void | Promise<void>;
  refuse: (item: Item, error: RequestError) => void;
  /** Without an error, the server is still working. */
  wait: (item: Item, error?: RequestError) => void;
};

let queue: { item: Entry; kind: Kind<any, any> }[] = [];
let lastPosition = 0;
/** One entry of each kind can be on its way. */
const sending: Map<object, Entry> = new Map();
/** The server has these and cannot finish them now. Other kinds pass them, so the chat can say what is wrong. */
const stalled = new WeakSet();

type Items<Item> = { items: Item[] };

/** Shows the queue's entries of one kind as `items`. */
export class Kind<Item extends Entry, More extends object> extends Store<Items<Item> & More> {
  rules;

  /** @param more further state */
  constructor(rules: Rules<Item>, more: More) {
    super({ items: [], ...more });
    this.rules = rules;
  }

  /** Makes these the queue's entries of this kind. New ones go to its end. */
  replace(items: Item[], more?: Partial<More>) {
    for (const item of items) {
      item.position ??= Math.max(lastPosition + 1, Date.now());
      lastPosition = Math.max(lastPosition, item.position);
    }
    queue = [...queue.filter(({ kind }) => kind !== this), ...items.map((item) => ({ item, kind: this }))];
    queue.sort((a, b) => Number(a.item.position) - Number(b.item.position));
    const own = queue.filter(({ kind }) => kind === this).map(({ item }) => item);
    this.set({ ...this.state, ...more, items: own });
    advance();
  }

  remove(item: Item) {
    this.replace(this.state.items.filter((other) => other !== item));
  }
}

/** Sends what is ready, once the caller has finished: a new owner first removes the entries of all kinds. */
export function advance() {
  queueMicrotask(() => {
    const kinds = [...new Set(queue.map(({ kind }) => kind))];
    const ready = kinds.flatMap((kind) => [sending.get(kind), kind.rules.next()]);
    let isBehind = false;
    for (const { item, kind } of queue.filter((each) => ready.includes(each.item))) {
      const isUrgent = kind.rules.isUrgent?.(item);
      if (!sending.has(kind) && (isUrgent || !isBehind)) void send(kind, item);
      isBehind ||= !isUrgent && !stalled.has(item);
    }
  });
}

async function send(kind: Kind<any, any>, item: Entry) {
  sending.set(kind, item);
  try {
    await deliver(kind.rules, item);
  } finally {
    sending.delete(kind);
  }
  advance();
}

/**
 * Repeats the request until its outcome is certain, or the entry has left the queue.
 * @param rules `request` and `settle` may throw a RequestError too
 */
async function deliver(rules: Rules<Entry>, item: Entry) {
  const isQueued = () => queue.some((each) => each.item === item);
  function wait(error?: RequestError) {
    if (!error || error.status === 503) stalled.add(item);
    rules.wait(item, error);
    advance();
  }
  for (let failures = 0; isQueued();) {
    const { owner } = chat.state;
    try {
      const request = rules.request(item);
      const { status, body } = await exchange(request.path, { body: { ...request.body, owner } });
      if (body.reset) await refresh();
      if (status === 202) wait();
      else if (isQueued()) return await rules.settle(item, body);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (error.isOutage || (error.retryAfter > 0 && error.retryAfter <= SILENT_WAIT_SECONDS_MAX)) {
        wait(error);
        await backOff(failures++, error);
        continue;
      }
      if (SESSION_STATUSES.includes(error.status)) await refresh();
      if (isQueued()) return rules.refuse(item, error);
    }
  }
}
