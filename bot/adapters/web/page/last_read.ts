// The last message that the user has seen. The overview hides the chat, so notifications can wait there.

import { chat } from "./chat";

const KEY = "homeroom-last-read";

/** A user has seen the reply to their last action. A notice that came unasked has no buttons. */
function lastReply() {
  const said = chat.state.messages.filter(({ kind, task }) => kind !== "notification" && !task);
  return said.findLast(({ own, buttons }, at) => own || buttons.length > 0 || said[at - 1]?.own)?.id ?? 0;
}

export function storedLastRead() {
  try {
    const [owner, id] = (localStorage.getItem(KEY) ?? "").split(" ");
    return Math.max(lastReply(), owner === chat.state.owner ? Number(id) : 0);
  } catch {
    return lastReply();
  }
}

export function keepLastRead(id: number) {
  try {
    if (chat.state.user && id > lastReply()) localStorage.setItem(KEY, `${chat.state.owner} ${id}`);
    else localStorage.removeItem(KEY);
  } catch {
    // After a reload, the notifications count as new again.
  }
}
