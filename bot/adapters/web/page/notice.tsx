// The toasts: the result of a task or an action, and a message that arrives while the conversation is closed.

import { useState } from "preact/hooks";
import { actions } from "./actions";
import { chat, plainText } from "./chat";
import { Toast } from "./components/notes";
import { otherMeanings } from "./message";
import { CHAT, go, navigation, setTask, shownTask } from "./navigation";
import { outbox, press } from "./outbox";
import type { Message } from "./protocol";
import { Store, useChanges, useStore } from "./store";
import { mustBeRead } from "./tasks/steps";
import { _ } from "./texts";

const TASKS_MAX = 50;

const notice = new Store({ id: 0, resultId: 0, result: [""] });
const dismiss = () => notice.set({ id: 0 });

/**
 * Shows the outcome of a task that has just been closed, until the user moves on.
 * @param result its sentences
 */
export function showResult({ id }: Message, result: string[]) {
  notice.set({ id, resultId: id, result });
}

/** Call it after `followAddress`, which decides whether a reply is in view. */
export function followNotices() {
  /** The latest ones for which this tab has sent something. */
  let ownTasks: string[] = [];
  outbox.subscribe(() => {
    const sending = outbox.state.items.flatMap(({ task }) => task || []);
    ownTasks = [...new Set([...ownTasks, ...sending])].slice(-TASKS_MAX);
  });

  function isMissed(message: Message) {
    const { task, place, blocks } = message;
    if (place) return otherMeanings(message).length > 0;
    if (blocks?.some(({ kind }) => kind === "Desk")) return false;
    return !task || (ownTasks.includes(task.id) && task.id !== shownTask() && !task.isCancelled);
  }

  chat.subscribe((before) => {
    const { messages, news, user } = chat.state;
    if (user !== before.user) return dismiss();
    if (!user || news === before.news || navigation.state.address === CHAT) return;
    // A refusal must not stand beside the receipt of the next attempt.
    const earlier = messages.filter(({ id }) => id === notice.state.id);
    const isSettled = earlier[0]?.kind === "refusal" && news.some(({ kind }) => kind === "saved");
    const missed = [...(isSettled ? [] : earlier), ...news.filter(isMissed)];
    const shown = missed.findLast(mustBeRead) ?? missed.at(-1);
    notice.set({ id: shown?.id ?? 0 });
  });
  navigation.subscribe((before) => {
    const { address, task } = navigation.state;
    const message = chat.state.messages.find(({ id }) => id === notice.state.id);
    const hasMoved = address !== before.address;
    const isResult = notice.state.id === notice.state.resultId;
    const isOutdated = isResult ? hasMoved || (task && task !== before.task) : hasMoved && !message?.task;
    if (address === CHAT || isOutdated || message?.task?.id === shownTask()) dismiss();
  });
}

/** Screen readers get the message from `Announcements`. */
export function Notice() {
  const { id, resultId, result } = useStore(notice);
  const message = useStore(chat).messages.find((each) => each.id === id);
  if (!message) return null;
  const open = () => (message.task ? setTask(message.task.id) : go(CHAT));
  const isWhole = mustBeRead(message);
  const lines = plainText(message.spans).trim().split(/\n+/);
  const brief = id === resultId ? result : lines.slice(0, message.place ? 1 : 2);
  const text = isWhole ? lines.join("\n") : brief.join(" · ");
  const undo = id === resultId && message.buttons.flat().find(({ data }) => data.startsWith("undo:"));
  const isRemark = !(message.task || message.kind || message.place);
  const wayBack = isRemark && message.buttons.flat().find(({ data }) => data.startsWith("repeat:"));
  function goBack(data: string) {
    dismiss();
    press(data);
  }
  const button = (label: string, onClick: () => void) => (
    <button type="button" class="button" onClick={onClick}>
      {label}
    </button>
  );
  const opener = (
    <button key={text} type="button" class="arrived-text" dir="auto" onClick={open}>
      {text || _("Chat")}
    </button>
  );
  return (
    <div class={`arrived ${message.kind} ${isWhole ? "is-whole" : ""}`}>
      <Toast text={opener} onClose={dismiss}>
        {message.place &&
          otherMeanings(message).map(({ label, data }) => button(label, () => press(data, id)))}
        {undo && button(undo.label, () => press(undo.data))}
        {wayBack && button(wayBack.label, () => goBack(wayBack.data))}
      </Toast>
    </div>
  );
}

/** Offers to undo the last action of a place. A command's result has its own button. */
export function UndoOffer() {
  const [data, setData] = useState("");
  useChanges(actions, (before) => {
    const { done } = actions.state;
    if (done === before.done) return;
    if (!done) setData("");
    else if (!done.item.isTransient) setData((!done.item.hasOwnUndo && done.outcome.undo) || "");
  });
  useChanges(navigation, (before) => {
    const { address, task } = navigation.state;
    if (address !== before.address || (task && task !== before.task)) setData("");
  });
  return (
    <div role="status">
      {data && (
        <div class="arrived">
          <Toast text={_("Saved")} onClose={() => setData("")}>
            <button type="button" class="button" onClick={() => press(data)}>
              {_("Undo")}
            </button>
          </Toast>
        </div>
      )}
    </div>
  );
}
