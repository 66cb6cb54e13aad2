// Which messages a task shows, and which of them the conversation keeps.

import { chat } from "../chat.js";
import { filled, formsIn, hasInput } from "../filled.js";

/** @import { Message } from "../protocol.js" */

/** @param {number | undefined} id of a message */
export function taskOf(id) {
  return chat.state.messages.find((message) => message.id === id)?.task;
}

/** The task that has the open question or card. */
export function askingTask() {
  return taskOf(chat.state.prompt?.message);
}

/** @param {string} task */
export function messagesOf(task) {
  return chat.state.messages.filter((message) => message.task?.id === task);
}

/**
 * Whether it is a refusal, or a reply to distress or to a password.
 * @param {Message} message
 */
export function mustBeRead({ own, kind, transient }) {
  return !own && (kind === "refusal" || transient);
}

/** The tasks whose form has edits that were never sent. */
export function editedTasks() {
  const tags = filled.state.forms.filter((form) => hasInput(form) && !form.isSent).map(({ tag }) => tag);
  return chat.state.messages
    .filter((message) => formsIn([message]).some(({ tag }) => tags.includes(tag)))
    .flatMap(({ task }) => task ?? []);
}

/**
 * The task's last request with its replies, after the earlier messages that still wait for input.
 * @param {string} task
 */
export function currentStep(task) {
  const messages = messagesOf(task);
  const step = Math.max(...messages.map((message) => (message.own ? 0 : Number(message.task?.step))));
  const latest = messages.filter((message) => message.task?.step === step);
  const isRefused = latest.some(({ kind }) => kind === "refusal") && formsIn(latest).length === 0;
  /** @param {Message} message */
  function stillWaits({ id, buttons, blocks = [] }) {
    const hasFields = blocks.some(({ kind }) => kind === "Form" || kind === "QuizPage");
    if (id === chat.state.prompt?.message) return hasFields || buttons.length > 0;
    return hasFields && isRefused;
  }
  return messages.filter((message) => latest.includes(message) || stillWaits(message));
}

/**
 * Of a task, the conversation keeps what the user has entered, receipts, refusals, files and the outcome.
 * @param {string} shownTask which has its messages to itself
 */
export function conversation(shownTask) {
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
