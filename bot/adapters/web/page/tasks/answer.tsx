// The field for the question of a task. What the user writes is a parked draft, so it survives a reload.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { chat, plainText } from "../chat";
import { type Content, EMPTY, inField, isEmpty, parked, withinLimits } from "../draft";
import { UploadingFile } from "../files";
import { isTouch } from "../focus";
import { icon } from "../icons";
import { sendAnswer, taskField } from "../outbox";
import type { Message, Prompt, Recipient } from "../protocol";
import { useStore } from "../store";
import { _ } from "../texts";
import { Upload } from "../uploads";
import type { View } from "../view";

export type Question = { prompt: Prompt; recipient: Recipient; view: View };

export function Answer({
  task,
  question: { prompt, recipient, view },
  message,
  hasSheet,
}: {
  task: string;
  question: Question;
  message: Message;
  hasSheet: boolean;
}) {
  useStore(parked);
  const [problem, setProblem] = useState("");
  /** White space alone is not parked. */
  const [blank, setBlank] = useState("");
  const picker = useRef<HTMLInputElement>(null);
  const to = { ...recipient, isOfTask: true };
  const written = () =>
    parked.state.drafts.find((each) => each.to.key === to.key) ?? { ...EMPTY, text: blank };
  const { text, files } = written();
  useLayoutEffect(() => {
    inField.set({ key: to.key });
    return () => inField.set({ key: "" });
  }, []);
  useLayoutEffect(() => {
    if (prompt.files) taskField.takeFiles = (added) => add(added, true);
    taskField.sendWritten = () => isEmpty(written()) || send(true);
    return () => {
      taskField.takeFiles = taskField.sendWritten = null;
    };
  });

  function change(changes: Partial<Content>) {
    const next = { ...written(), ...changes, to, view };
    const others = parked.state.drafts.filter((each) => each.to.key !== to.key);
    setBlank(isEmpty(next) ? next.text : "");
    setProblem("");
    parked.set({ drafts: isEmpty(next) ? others : [...others, next] });
  }

  function onSubmit(event: Event) {
    event.preventDefault();
    send();
  }

  /** Returns whether the field's content is on its way. */
  function send(adds = hasSheet) {
    const count = [...written().text].length;
    const limit = chat.state.limits.textCharacters;
    if (isEmpty(written())) setProblem(_("Please write something first."));
    else if (count > limit)
      setProblem(
        _("The message has {count} characters; the limit is {limit}. Send it as a file.", { count, limit }),
      );
    else if (sendAnswer({ ...written(), view }, to, task, adds)) {
      change(EMPTY);
      return true;
    }
    return false;
  }

  function add(added: Upload[], sendsNow: boolean) {
    change({ files: [...files, ...added] });
    if (sendsNow && added.length > 0) send();
  }

  function addFiles({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    const chosen = withinLimits([...(currentTarget.files ?? [])], files.length);
    currentTarget.value = "";
    const uploads = chosen.fitting.map((file) => new Upload(file));
    add(uploads, !chosen.problem && (hasSheet || !prompt.text));
    if (chosen.problem) setProblem(chosen.problem);
  }

  function remove(file: Upload) {
    file.cancel();
    change({ files: files.filter((other) => other !== file) });
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter" || event.isComposing) return;
    const endsLine = prompt.text === "line" && !event.shiftKey && !isTouch();
    if (endsLine || event.ctrlKey || event.metaKey) onSubmit(event);
  }

  const addition = prompt.text === "line" ? _("Correction") : _("Text to add");
  const label = prompt.adds ? addition : prompt.label;
  const offersSend = !isEmpty(written()) || (prompt.text && !prompt.adds);
  const hasChoices = message.buttons.flat().some(({ data }) => data !== prompt.cancel);
  return (
    <form class="field task-answer" onSubmit={onSubmit}>
      {prompt.text && (
        <>
          <label class={label ? "field-label" : "visually-hidden"} for="task-answer">
            {label || questionIn(message)}
          </label>
          <textarea
            id="task-answer"
            class={`input ${prompt.adds ? "" : `is-asked is-${prompt.text}`}`}
            rows={1}
            dir="auto"
            value={text}
            aria-invalid={Boolean(problem)}
            onKeyDown={onKeyDown}
            onInput={(event) => change({ text: event.currentTarget.value })}
          />
        </>
      )}
      {files.map((file) => (
        <UploadingFile key={file} upload={file} onRemove={() => remove(file)} />
      ))}
      {problem && (
        <p class="field-error" role="alert">
          {problem}
        </p>
      )}
      {prompt.files && <input ref={picker} type="file" hidden multiple onChange={addFiles} />}
      <div class="buttons">
        {offersSend && (
          <button class={`button ${hasChoices && isEmpty(written()) ? "" : "primary"}`}>
            {prompt.adds && prompt.text === "text" ? _("Add") : _("Send")}
          </button>
        )}
        {prompt.files && !hasSheet && (
          <button type="button" class="button" onClick={() => picker.current?.click()}>
            {icon("attach")}
            {_("Add files")}
          </button>
        )}
      </div>
    </form>
  );
}

/** It stands right above the field, so only screen readers need it again. */
function questionIn({ spans }: Message) {
  const lines = plainText(spans).trim().split(/\n+/);
  return lines.findLast((line) => line.includes("?")) ?? lines[0];
}
