// Which messages a task shows, and which of them the conversation keeps.

import { chat } from "../chat";
import { filled, formsIn, hasInput } from "../filled";
import type { Message } from "../protocol";

/** @param id of a message */
export function taskOf(id: number | undefined) {
  return chat.state.messages.find((message) => message.id === id)?.task;
}

/** The task that has the open question or card. */
export function askingTask() {
  return taskOf(chat.state.prompt?.message);
}

export function messagesOf(task: string) {
  return chat.state.messages.filter((message) => message.task?.id === task);
}

/** Whether it is a refusal, or a reply to distress or to a password. */
export function mustBeRead({ own, kind, transient }: Message) {
  return !own && (kind === "refusal" || transient);
}

/** The tasks whose form has edits that were never sent. */
export function editedTasks() {
  const tags = filled.state.forms.filter((form) => hasInput(form) && !form.isSent).map(({ tag }) => tag);
  return chat.state.messages
    .filter((message) => formsIn([message]).some(({ tag }) => tags.includes(tag)))
    .flatMap(({ task }) => task ?? []);
}

/** The task's last request with its replies, after the earlier messages that still wait for input. */
export function currentStep(task: string) {
  const messages = messagesOf(task);
  const step = Math.max(...messages.map((message) => (message.own ? 0 : Number(message.task?.step))));
  const latest = messages.filter((message) => message.task?.step === step);
  const isRefused = latest.some(({ kind }) => kind === "refusal") && formsIn(latest).length === 0;
  function stillWaits({ id, buttons, blocks = [] }: Message) {
    const hasFields = blocks.some(({ kind }) => kind === "Form" || kind === "QuizPage");
    if (id === chat.state.prompt?.message) return hasFields || buttons.length > 0;
    return hasFields && isRefused;
  }
  return messages.filter((message) => latest.includes(message) || stillWaits(message));
}

/**
 * Of a task, the conversation keeps what the user has entered, receipts, refusals, files and the outcome.
 * @param shownTask which has its messages to itself
 */
export function conversation(shownTask: string) {
  const { messages, prompt } = chat.state;
  const tasks = new Set(messages.flatMap(({ task }) => task?.id ?? []));
  const outcomes = new Set([...tasks].flatMap(currentStep));
  return messages.filter((message) => {
    const { id, own, task, kind, files } = message;
    if (!task) return true;
    if (task.id === shownTask || task.isCancelled) return false;
    if (own || mustBeRead(message)) return true;
    if (kind === "saved" || files.length > 0 || id === prompt?.message) return true;
    const [form] = formsIn([message]);
    if (!form) return outcomes.has(message);
    return filled.state.forms.some((each) => each.tag === form.tag && hasInput(each));
  });
}
