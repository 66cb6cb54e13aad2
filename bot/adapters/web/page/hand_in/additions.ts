// Hand in can be pressed on a draft's card while files or a text for it are in the outbox. They get a stamp, so
// that they count from that press.

import { RequestError, randomId, request } from "../api";
import { backOff, chat } from "../chat";
import { type Item, outbox } from "../outbox";
import { beginDigest } from "./works";

const begun: WeakSet<Item> = new WeakSet();

/** @param card the message */
export function stampAdditions(card: number, assignment: string) {
  const { items } = outbox.state;
  const at = items.findIndex(({ press, pressedOn }) => pressedOn === card && press?.startsWith("confirm:"));
  for (const item of items.slice(0, Math.max(0, at))) {
    const isAddition = item.line ? item.pressedOn === card : item.adds && item.card === card;
    if (isAddition && !item.pressed && !begun.has(item)) void stamp(item, assignment, items[at].sentMs);
  }
}

/** Without a stamp, the addition counts from its arrival. */
async function stamp(item: Item, assignment: string, pressedMs: number = Date.now()) {
  begun.add(item);
  await Promise.all(item.files.map(beginDigest));
  const files = item.files.map(({ name, sha256 = "" }) => ({ name, sha256 }));
  const work = { assignment, text: item.text, files };
  for (let failures = 0; outbox.state.items.includes(item) && !item.posted; failures++) {
    const body = { id: randomId(), owner: chat.state.owner, data: work, waitedMs: Date.now() - pressedMs };
    try {
      const { result } = await request("api/actions/press_hand_in", { body });
      if (result) item.pressed = { work, stamp: result.stamp };
      return outbox.set({});
    } catch (error) {
      if (!(error instanceof RequestError && error.isOutage)) return;
      await backOff(failures, error);
    }
  }
}
