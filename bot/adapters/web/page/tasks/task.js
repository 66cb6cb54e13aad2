// The current step of a request that began in a place: its form, question, preview or result.

import { chat } from "../chat.js";
import { Composer } from "../composer.js";
import { parked } from "../draft.js";
import { UploadingFile } from "../files.js";
import { discardFilled, filled, formsIn, hasInput } from "../filled.js";
import { isTouch, successorOf } from "../focus.js";
import { useSettling } from "../history.js";
import { IconButton } from "../icons.js";
import { SentMessage, UnsentMessage, Writing } from "../message.js";
import { navigation, setTask } from "../navigation.js";
import { showResult } from "../notice.js";
import { outbox, pressInTask } from "../outbox.js";
import { openFromMessage, side } from "../side.js";
import { useChanges, useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef } from "../ui.js";
import { beginView } from "../view.js";
import { Answer } from "./answer.js";
import { isSimpleResult, sentencesOf } from "./result.js";
import { askingTask, currentStep, messagesOf, mustBeRead } from "./steps.js";

/** @import { Message } from "../protocol.js" */

/** @param {{id: string}} props */
export function Task({ id }) {
  const { writing, failure, secret } = useStore(chat);
  const sending = useStore(outbox).items.filter(({ task }) => task === id);
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isSettling = useSettling();
  const step = currentStep(id);
  const replies = step.filter(({ own }) => !own);
  const last = replies.at(-1);
  const asks = askingTask()?.id === id;
  const question = useQuestion(asks, last);
  const asking = replies.find((reply) => reply.id === question?.prompt.message) ?? last;
  const field =
    question &&
    asking &&
    !hasOwnFields(asking) &&
    html`<${Answer} key=${question.recipient.key} task=${id} question=${question} message=${asking} hasSheet=${hasBlock(asking, "Sheet")} />`;
  const title = question?.recipient.name ?? messagesOf(id).findLast(({ task }) => task?.title)?.task?.title;

  useFocus(frame, `${last?.id} ${last?.kind} ${Boolean(field)}`, replies.find(mustBeRead));
  useChanges(chat, (before) => {
    const now = currentStep(id);
    const hasMoved = now.length === 0 && before.messages.some(({ task, own }) => task?.id === id && !own);
    const isOver = hasMoved || now.at(-1)?.task?.isCancelled;
    const [result, ...more] = now.filter(({ own }) => !own);
    const isNew = chat.state.news !== before.news && chat.state.news.some((each) => each.id === result?.id);
    const isDone = isNew && more.length === 0 && isSimpleResult(result);
    if (navigation.state.task !== id) return;
    if (isOver || isDone) setTask("");
    if (isDone) showResult(result, sentencesOf(result));
  });

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    const isUsed = event.defaultPrevented || event.isComposing || side.state.subject;
    if (event.key === "Escape" && !isUsed) close(id);
  }

  // The user may want to copy an answer that was not accepted.
  const shown = replies.some(mustBeRead) ? step : replies;
  const unsent = sending.filter((item) => item.to || item.reason);
  // A form shows its own files.
  const dropped = sending.flatMap((item) => (item.pressedOn || unsent.includes(item) ? [] : item.files));
  const isSending = sending.some(({ status }) => status === "sending");
  const isWaiting = sending.some(({ status }) => status === "waiting");
  return html`
    <section id="task" ref=${frame} role="dialog" tabindex="-1" aria-labelledby="task-title" onKeyDown=${onKeyDown}>
      <div class="sheet-header">
        <h2 id="task-title" key=${title} dir="auto">${title || _("Your request")}</h2>
        <${IconButton} name="close" label=${_("Close")} onClick=${() => close(id)} />
      </div>
      <div class="task-step ${isSettling ? "settling" : ""}" tabindex="0" role="group" aria-labelledby="task-title">
        ${shown.map((message) => {
          const pressed = sending.find((item) => item.press && item.pressedOn === message.id)?.press;
          return html`<${SentMessage} key=${message.id} message=${message} pressed=${pressed} onOpen=${openFromMessage}
            task=${id} field=${message === asking && field} />`;
        })}
        ${asks && secret && html`<${Composer} />`}
        ${unsent.map((item) => html`<${UnsentMessage} key=${item.id} item=${item} />`)}
        ${dropped.map((file) => html`<${UploadingFile} key=${file.key} upload=${file} />`)}
        ${isSending && !failure && !isWaiting && html`<${Writing} spans=${writing} />`}
        ${isWaiting && unsent.length === 0 && html`<p class="quiet-text" role="status">${_("Waiting for the connection")}</p>`}
      </div>
    </section>`;
}

/**
 * The question that the task's field answers. It outlasts an expired dialog, because the user may be typing
 * or preparing a file.
 * @param {boolean} asks whether the task has the open prompt
 * @param {Message | undefined} last the task's last reply
 */
function useQuestion(asks, last) {
  const step = `${last?.id} ${last?.task?.step}`;
  const { prompt, recipient } = chat.state;
  const kept = useRef({ step, question: /** @type {import("./answer.js").Question | null} */ (null) });
  if (prompt || step !== kept.current.step) {
    const question = asks && prompt && recipient ? { prompt, recipient, view: beginView() } : null;
    kept.current = { step, question };
  }
  const { question } = kept.current;
  const isWritten = parked.state.drafts.some(({ to }) => to.key === question?.recipient.key);
  const isUnanswered = last?.id === question?.prompt.message && last?.kind !== "saved";
  return prompt || isWritten || (isUnanswered && question?.recipient.press) ? question : null;
}

/** @type {(message: Message, kind: string) => boolean} */
const hasBlock = ({ blocks = [] }, kind) => blocks.some((block) => block.kind === kind);

/** @param {Message} message */
function hasOwnFields(message) {
  if (formsIn([message]).some(({ stage }) => stage === "asking")) return true;
  return ["QuizPage", "FolderTree", "Desk"].some((kind) => hasBlock(message, kind));
}

/**
 * Also cancels the task's dialog. A draft stays, and so does a request that is on its way.
 * @param {string} task
 */
function close(task) {
  if (outbox.state.items.some((item) => item.task === task)) return setTask("");
  const step = currentStep(task);
  const forms = formsIn(step);
  const entered = filled.state.forms.filter(({ tag }) => forms.some((form) => form.tag === tag));
  const cancel = askingTask()?.id === task ? chat.state.prompt?.cancel : "";
  const hasEdits = entered.some(hasInput);
  const isPreview = forms.some(({ stage }) => stage === "checking") || step.some(({ own }) => own);
  if ((hasEdits || (cancel && isPreview)) && !confirm(_("Close without saving?"))) return;
  discardFilled((form) => entered.includes(form));
  if (cancel) pressInTask(cancel, task);
  setTask("");
}

/**
 * Moves the focus into each new step, unless the user has gone elsewhere, and back to the button at the end.
 * @param {{current: HTMLElement | null}} frame
 * @param {string} step changes with the step
 * @param {Message | undefined} warning is scrolled into view, because it can follow a long form or text
 */
function useFocus(frame, step, warning) {
  const opener = useMemo(() => document.activeElement, []);
  useLayoutEffect(() => {
    frame.current?.focus();
    return () => queueMicrotask(() => returnFocus(opener));
  }, []);
  useLayoutEffect(() => {
    const task = /** @type {HTMLElement} */ (frame.current);
    task.querySelector(".task-step")?.scrollTo(0, 0);
    if (warning) task.querySelector(`[data-id="${warning.id}"]`)?.scrollIntoView({ block: "nearest" });
    if (document.activeElement !== document.body && document.activeElement !== task) return;
    const field = isTouch() ? null : task.querySelector(".is-asked");
    (field instanceof HTMLElement ? field : task).focus({ preventScroll: Boolean(warning) });
  }, [step]);
}

/** @param {Element | null} opener */
function returnFocus(opener) {
  const { address, place } = navigation.state;
  const pane = document.querySelector(".pane");
  if (address !== place || document.activeElement !== document.body) return;
  const button = opener?.isConnected ? opener : opener && successorOf(opener, pane);
  const target =
    button && button !== document.body ? button : (pane?.querySelector("[aria-selected]") ?? pane);
  if (target instanceof HTMLElement) target.focus({ preventScroll: true });
}
