// The field for the question of a task. What the user writes is a parked draft, so it survives a reload.

import { chat, plainText } from "../chat.js";
import { EMPTY, inField, isEmpty, parked, withinLimits } from "../draft.js";
import { UploadingFile } from "../files.js";
import { isTouch } from "../focus.js";
import { icon } from "../icons.js";
import { sendAnswer, taskField } from "../outbox.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { Upload } from "../uploads.js";

/** @import { Content } from "../draft.js" */
/** @import { Message, Prompt, Recipient } from "../protocol.js" */

/** @typedef {{prompt: Prompt, recipient: Recipient, view: import("../view.js").View}} Question */

/** @param {{task: string, question: Question, message: Message, hasSheet: boolean}} props */
export function Answer({ task, question: { prompt, recipient, view }, message, hasSheet }) {
  useStore(parked);
  const [problem, setProblem] = useState("");
  /** White space alone is not parked. */
  const [blank, setBlank] = useState("");
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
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

  /** @param {Partial<Content>} changes */
  function change(changes) {
    const next = { ...written(), ...changes, to, view };
    const others = parked.state.drafts.filter((each) => each.to.key !== to.key);
    setBlank(isEmpty(next) ? next.text : "");
    setProblem("");
    parked.set({ drafts: isEmpty(next) ? others : [...others, next] });
  }

  /** @param {Event} event */
  function onSubmit(event) {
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

  /** @type {(added: Upload[], sendsNow: boolean) => void} */
  function add(added, sendsNow) {
    change({ files: [...files, ...added] });
    if (sendsNow && added.length > 0) send();
  }

  /** @param {{target: HTMLInputElement}} event */
  function addFiles({ target }) {
    const chosen = withinLimits([...(target.files ?? [])], files.length);
    target.value = "";
    const uploads = chosen.fitting.map((file) => new Upload(file));
    add(uploads, !chosen.problem && (hasSheet || !prompt.text));
    if (chosen.problem) setProblem(chosen.problem);
  }

  /** @param {Upload} file */
  function remove(file) {
    file.cancel();
    change({ files: files.filter((other) => other !== file) });
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key !== "Enter" || event.isComposing) return;
    const endsLine = prompt.text === "line" && !event.shiftKey && !isTouch();
    if (endsLine || event.ctrlKey || event.metaKey) onSubmit(event);
  }

  const addition = prompt.text === "line" ? _("Correction") : _("Text to add");
  const label = prompt.adds ? addition : prompt.label;
  const offersSend = !isEmpty(written()) || (prompt.text && !prompt.adds);
  return html`
    <form class="field task-answer" onSubmit=${onSubmit}>
      ${
        prompt.text &&
        html`<label class=${label ? "field-label" : "visually-hidden"} for="task-answer">${label || questionIn(message)}</label>
          <textarea id="task-answer" class="input ${prompt.adds ? "" : `is-asked is-${prompt.text}`}" rows="1" dir="auto" value=${text}
            aria-invalid=${Boolean(problem)} onKeyDown=${onKeyDown}
            onInput=${(/** @type {{target: HTMLTextAreaElement}} */ { target }) => change({ text: target.value })} />`
      }
      ${files.map((file) => html`<${UploadingFile} key=${file} upload=${file} onRemove=${() => remove(file)} />`)}
      ${problem && html`<p class="field-error" role="alert">${problem}</p>`}
      ${prompt.files && html`<input ref=${picker} type="file" hidden multiple onChange=${addFiles} />`}
      <div class="buttons">
        ${offersSend && html`<button class="button primary">${prompt.adds && prompt.text === "text" ? _("Add") : _("Send")}</button>`}
        ${
          prompt.files &&
          !hasSheet &&
          html`<button type="button" class="button" onClick=${() => picker.current?.click()}>${icon("attach")}${_("Add files")}</button>`
        }
      </div>
    </form>`;
}

/**
 * It stands right above the field, so only screen readers need it again.
 * @param {Message} message
 */
function questionIn({ spans }) {
  const lines = plainText(spans).trim().split(/\n+/);
  return lines.findLast((line) => line.includes("?")) ?? lines[0];
}
