// The poll that a student's page shows. Events bring it; only a page that has missed them asks for it.

import type { Ballot } from "../action_types";
import { query } from "../actions";
import { OVERVIEW, VOTE } from "../addresses";
import { chat, serverNow } from "../chat";
import { navigation, redirect } from "../navigation";
import { Store } from "../store";

const RETRY_MILLISECONDS = 10_000;

/** `code` is that of the room, from the QR code. */
export const current = new Store<Ballot & { code: string }>({ poll: null, own: null, code: "" });

/** @param ballot which can be older than the one that is shown */
export function showPoll({ poll, own }: Partial<Ballot>) {
  const known = current.state.poll;
  if (!poll) return;
  if (poll.id === known?.id) {
    if (poll.revision > known.revision) current.set({ poll });
    if (own) current.set({ own });
    // The code decides who is present.
    else if (poll.revision > known.revision && poll.hasCode !== known.hasCode) read();
  } else if (Number(poll.id.slice(1)) > Number(known?.id.slice(1) ?? 0) && serverNow() < poll.shownUntil) {
    current.set({ poll, own: own ?? null });
  }
}

let timer = 0;
function read() {
  clearTimeout(timer);
  if (!chat.state.user) return;
  const { own } = current.state;
  /** @param ballot which a vote can have overtaken */
  const show = (ballot: Ballot) => (own === current.state.own ? showPoll(ballot) : read());
  query("current_poll", {}).then(show, (error) => {
    if (error.isOutage || error.retryAfter) timer = setTimeout(read, RETRY_MILLISECONDS);
  });
}

export function followPolls() {
  function takeCode() {
    const [, code] = navigation.state.address.match(VOTE) ?? [];
    if (!code) return;
    current.set({ code });
    if (chat.state.user) redirect(OVERVIEW);
  }
  navigation.subscribe(takeCode);
  chat.subscribe((before) => {
    const { generation, cursor, poll } = chat.state;
    const isNew = generation !== before.generation;
    if (isNew) current.set({ poll: null, own: null });
    if (isNew || cursor.split("-")[0] !== before.cursor.split("-")[0]) read();
    showPoll({ poll });
    takeCode();
  });
}
