// The current step of a request that began in a place: its form, question, preview or result.

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { chat } from "../chat";
import { Composer } from "../composer";
import { parked } from "../draft";
import { UploadingFile } from "../files";
import { discardFilled, filled, formsIn, hasInput } from "../filled";
import { isTouch, successorOf } from "../focus";
import { useSettling } from "../history";
import { IconButton } from "../icons";
import { SentMessage, UnsentMessage, Writing } from "../message";
import { navigation, setTask } from "../navigation";
import { showResult } from "../notice";
import { outbox, pressInTask } from "../outbox";
import type { Message, Prompt } from "../protocol";
import { openFromMessage, side } from "../side";
import { useChanges, useStore } from "../store";
import { _ } from "../texts";
import { beginView } from "../view";
import { Answer, type Question } from "./answer";
import { isSimpleResult, sentencesOf } from "./result";
import { askingTask, currentStep, messagesOf, mustBeRead, taskOf } from "./steps";

export function Task({ id }: { id: string }) {
  const { writing, failure, secret } = useStore(chat);
  const sending = useStore(outbox).items.filter(({ task }) => task === id);
  const frame = useRef<HTMLElement>(null);
  const isSettling = useSettling();
  const step = currentStep(id);
  const replies = step.filter(({ own }) => !own);
  const last = replies.at(-1);
  const asks = askingTask()?.id === id;
  const question = useQuestion(asks, last);
  const asking = replies.find((reply) => reply.id === question?.prompt.message) ?? last;
  const field = question && asking && !hasOwnFields(asking) && (
    <Answer
      key={question.recipient.key}
      task={id}
      question={question}
      message={asking}
      hasSheet={hasBlock(asking, "Sheet")}
    />
  );
  const title = question?.recipient.name ?? messagesOf(id).findLast(({ task }) => task?.title)?.task?.title;

  useFocus(frame, `${last?.id} ${last?.kind} ${Boolean(field)}`, replies.find(mustBeRead));
  useChanges(chat, (before) => {
    const now = currentStep(id);
    const hasMoved = now.length === 0 && before.messages.some(({ task, own }) => task?.id === id && !own);
    const isOver = hasMoved || now.at(-1)?.task?.isCancelled || isTakenOver(id, before.prompt);
    const [result, ...more] = now.filter(({ own }) => !own);
    const isNew = chat.state.news !== before.news && chat.state.news.some((each) => each.id === result?.id);
    const isDone = isNew && more.length === 0 && isSimpleResult(result);
    if (navigation.state.task !== id) return;
    if (isOver || isDone) setTask("");
    if (isDone) showResult(result, sentencesOf(result));
  });

  function onKeyDown(event: KeyboardEvent) {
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
  return (
    <section
      id="task"
      ref={frame}
      role="dialog"
      tabindex={-1}
      aria-labelledby="task-title"
      onKeyDown={onKeyDown}
    >
      <div class="sheet-header">
        <h2 id="task-title" key={title} dir="auto">
          {title || _("Your request")}
        </h2>
        <IconButton name="close" label={_("Close")} onClick={() => close(id)} />
      </div>
      <div
        class={`task-step ${isSettling ? "settling" : ""}`}
        tabindex={0}
        role="group"
        aria-labelledby="task-title"
      >
        {shown.map((message) => {
          const pressed = sending.find((item) => item.press && item.pressedOn === message.id)?.press;
          return (
            <SentMessage
              key={message.id}
              message={message}
              pressed={pressed}
              onOpen={openFromMessage}
              task={id}
              field={message === asking && field}
            />
          );
        })}
        {asks && secret && <Composer />}
        {unsent.map((item) => (
          <UnsentMessage key={item.id} item={item} />
        ))}
        {dropped.map((file) => (
          <UploadingFile key={file.key} upload={file} />
        ))}
        {isSending && !failure && !isWaiting && <Writing spans={writing} />}
        {isWaiting && unsent.length === 0 && (
          <p class="quiet-text" role="status">
            {_("Waiting for the connection")}
          </p>
        )}
      </div>
    </section>
  );
}

/**
 * The question that the task's field answers. It outlasts an expired dialog, because the user may be typing
 * or preparing a file.
 * @param asks whether the task has the open prompt
 * @param last the task's last reply
 */
function useQuestion(asks: boolean, last: Message | undefined) {
  const step = `${last?.id} ${last?.task?.step}`;
  const { prompt, recipient } = chat.state;
  const kept = useRef({ step, question: null as Question | null });
  if (prompt || step !== kept.current.step) {
    const question = asks && prompt && recipient ? { prompt, recipient, view: beginView() } : null;
    kept.current = { step, question };
  }
  const { question } = kept.current;
  const isWritten = parked.state.drafts.some(({ to }) => to.key === question?.recipient.key);
  const isUnanswered = last?.id === question?.prompt.message && last?.kind !== "saved";
  return prompt || isWritten || (isUnanswered && question?.recipient.press) ? question : null;
}

/** Whether another window's task has ended the card of this one. A form stays, and so does what is written. */
function isTakenOver(task: string, before: Prompt | null) {
  const asking = askingTask();
  if (taskOf(before?.message)?.id !== task || !asking || asking.id === task) return false;
  return formsIn(currentStep(task)).length === 0 && !parked.state.drafts.some(({ to }) => to.isOfTask);
}

const hasBlock = ({ blocks = [] }: Message, kind: string): boolean =>
  blocks.some((block) => block.kind === kind);

function hasOwnFields(message: Message) {
  if (formsIn([message]).some(({ stage }) => stage === "asking")) return true;
  return ["QuizPage", "FolderTree", "Desk"].some((kind) => hasBlock(message, kind));
}

/** Also cancels the task's dialog. A draft stays, and so does a request that is on its way. */
function close(task: string) {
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
 * @param step changes with the step
 * @param warning is scrolled into view, because it can follow a long form or text
 */
function useFocus(frame: { current: HTMLElement | null }, step: string, warning: Message | undefined) {
  const opener = useMemo(() => document.activeElement, []);
  useLayoutEffect(() => {
    frame.current?.focus();
    return () => queueMicrotask(() => returnFocus(opener));
  }, []);
  useLayoutEffect(() => {
    const task = frame.current as HTMLElement;
    task.querySelector(".task-step")?.scrollTo(0, 0);
    if (warning) task.querySelector(`[data-id="${warning.id}"]`)?.scrollIntoView({ block: "nearest" });
    if (document.activeElement !== document.body && document.activeElement !== task) return;
    const field = isTouch() ? null : task.querySelector(".is-asked");
    (field instanceof HTMLElement ? field : task).focus({ preventScroll: Boolean(warning) });
  }, [step]);
}

function returnFocus(opener: Element | null) {
  const { address, place } = navigation.state;
  const pane = document.querySelector(".pane");
  if (address !== place || document.activeElement !== document.body) return;
  const button = opener?.isConnected ? opener : opener && successorOf(opener, pane);
  const target =
    button && button !== document.body ? button : (pane?.querySelector("[aria-selected]") ?? pane);
  if (target instanceof HTMLElement) target.focus({ preventScroll: true });
}
