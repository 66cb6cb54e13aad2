// The form of a post. Its content is a parked draft, so it outlives the page until the nodes have it.

import { actions, query } from "../actions.js";
import { Blocks } from "../blocks.js";
import { isEmpty, parked, withinLimits } from "../draft.js";
import { UploadingFile } from "../files.js";
import { IconButton } from "../icons.js";
import { CONTROLS } from "../overview.js";
import { Spans } from "../spans.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { Upload } from "../uploads.js";
import { button } from "./list.js";
import { Progress, useQuery, useSettled } from "./reading.js";

/** @import { Options, Outcome } from "../actions.js" */
/** @import { Parked } from "../draft.js" */
/** @typedef {ReturnType<typeof useDraft>} Draft */

const ADVICE_MS_MAX = 12_000;

/**
 * @param {string} key
 * @param {string} name for the way back to it
 * @param {string} address
 */
export function useDraft(key, name, address) {
  /** An empty draft is not parked, but keeps its choices and its white space. */
  const [blank, setBlank] = useState({
    text: "",
    choices: /** @type {NonNullable<Parked["choices"]>} */ ({}),
  });
  useStore(parked);
  const stored = () => parked.state.drafts.find(({ to }) => to.key === key);
  /** @returns {Parked} */
  const current = () =>
    stored() ?? { ...blank, files: [], replyTo: null, to: { key, name, address, press: "" } };
  /** @param {Partial<Parked>} changes */
  function change(changes) {
    const next = { ...current(), ...changes, choices: { ...current().choices, ...changes.choices } };
    const others = parked.state.drafts.filter(({ to }) => to.key !== key);
    setBlank({ text: isEmpty(next) ? next.text : "", choices: { ...next.choices, isAdvised: false } });
    parked.set({ drafts: isEmpty(next) ? others : [...others, next] });
  }
  const { text, files, choices = {} } = current();
  return { key, text, files, choices, exists: Boolean(stored()), change };
}

/**
 * @typedef {object} Props
 * @property {Draft} draft
 * @property {string} label
 * @property {string} submit
 * @property {number} [limit]
 * @property {(post: {text: string, uploads: string[]}, options: Options) => Promise<Outcome<unknown>>} send
 * @property {() => void} [onCancel] only an edit has it, which takes no new files
 * @property {string} [original] the text before an edit
 * @property {boolean} [isQuestion]
 * @property {boolean} [isAnonymous]
 * @property {boolean} [takesFocus]
 * @property {unknown} [children] further fields
 *
 * @param {Props} props
 */
export function PostForm({
  draft,
  label,
  submit,
  limit,
  send,
  onCancel,
  original,
  isQuestion,
  isAnonymous,
  takesFocus,
  children,
}) {
  const { key, text, files } = draft;
  const [problem, setProblem] = useState("");
  const [isChecking, setChecking] = useState(false);
  const [advice, setAdvice] = useState(/** @type {import("../protocol.js").Block[]} */ ([]));
  const [question, setQuestion] = useState(/** @type {Outcome<unknown>["question"]} */ (undefined));
  const [showsPreview, setShowsPreview] = useState(false);
  const sending = useStore(actions).items.find(({ note, failure }) => note?.draft === key && !failure);
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const advised = useRef(/** @type {HTMLElement | null} */ (null));
  const isBusy = isChecking || Boolean(sending);
  useLayoutEffect(() => void (takesFocus && field.current?.focus()), []);
  useLayoutEffect(() => {
    advised.current?.focus({ preventScroll: true });
    advised.current?.scrollIntoView();
  }, [advice, question]);
  useLayoutEffect(() => setQuestion(undefined), [files.length]);
  useLayoutEffect(() => void (draft.exists || setAdvice([])), [draft.exists]);
  const length = [...text.trimEnd()].length;
  const tooLong =
    limit && length > limit
      ? _("The text has {count} characters; the limit is {limit}. Attach long code as a file.", {
          count: length,
          limit,
        })
      : "";

  /**
   * @param {Event} event
   * @param {string} [effects] of the question about the files, if the user sends them anyway
   */
  async function onSubmit(event, effects) {
    event.preventDefault();
    if (isBusy || tooLong) return;
    setProblem(draft.exists ? "" : _("Please write something first."));
    if (!draft.exists) return field.current?.focus();
    setChecking(true);
    await Promise.all(files.map(({ settled }) => settled));
    const post = {
      text: text.trimEnd() || _("See the attachment."),
      uploads: files.map(({ state }) => state.id),
    };
    const isComplete = post.uploads.every(Boolean);
    const found =
      isComplete && !draft.choices.isAdvised ? await adviceFor({ text: post.text, isQuestion }) : [];
    setChecking(false);
    if (!isComplete) return setProblem(_("A file was not uploaded. Try it again, or remove it."));
    if (found.length > 0) {
      if (field.current) draft.change({ choices: { isAdvised: true } });
      return setAdvice(found);
    }
    // The user can have left this form, and changed the draft in the next one.
    if (!parked.state.drafts.some((each) => each.to.key === key && each.text === text)) return;
    if (actions.state.items.some(({ note, failure }) => note?.draft === key && !failure)) return;
    const outcome = await send(post, { note: { draft: key, text }, effects });
    setProblem(outcome.refusal ?? "");
    setQuestion(outcome.question);
  }

  /** @type {(added: File[], photo?: boolean) => void} */
  function attach(added, photo) {
    if (isBusy || onCancel) return;
    const { fitting, problem: why } = withinLimits(added, files.length);
    const uploads = fitting.map((file) => new Upload(file, photo));
    draft.change({ files: [...files, ...uploads], choices: isQuestion ? {} : { isAdvised: false } });
    setProblem(why);
  }
  /** @param {Upload} file */
  function detach(file) {
    file.cancel();
    draft.change({ files: files.filter((each) => each !== file) });
  }
  /** @param {ClipboardEvent} event */
  function onPaste(event) {
    const { files: pasted = [], types = [] } = event.clipboardData ?? {};
    if (pasted.length === 0 || (types.includes("text/html") && types.includes("text/plain"))) return;
    event.preventDefault();
    attach([...pasted], /^image\.\w+$/.test(pasted[0].name));
  }
  /** @param {{target: HTMLInputElement}} event */
  function onPick({ target }) {
    attach([...(target.files ?? [])]);
    target.value = "";
  }
  function discard() {
    if (draft.exists && text !== original && !confirm(_("Discard what you have written?"))) return;
    for (const file of files) file.cancel();
    draft.change({ text: "", files: [] });
    setProblem("");
    onCancel?.();
  }

  const id = key.replaceAll(" ", "-");
  const error = tooLong || problem;
  const state = sending?.isWaiting ? _("Waiting for the connection") : isBusy ? _("Sending…") : "";
  return html`
    <form class="fields post-form" onSubmit=${onSubmit}>
      <div class="field">
        <label class="field-label" for=${id}>${label}</label>
        <textarea id=${id} class="input" ref=${field} dir="auto" rows="4" value=${text} readonly=${isBusy}
          aria-invalid=${Boolean(tooLong)} aria-describedby="${id}-hint" onPaste=${onPaste}
          onInput=${(/** @type {{target: HTMLTextAreaElement}} */ { target }) => draft.change({ text: target.value })}
          onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && onSubmit(event)} />
        <div class="post-tools">
          <p class="field-hint" id="${id}-hint">${_("Put code between ``` and formulas between $.")}</p>
          <button type="button" class="post-step" aria-pressed=${showsPreview} onClick=${() => setShowsPreview(!showsPreview)}>${_("Preview")}</button>
          ${
            !onCancel &&
            html`<${IconButton} name="attach" label=${_("Attach a picture or a file")} onClick=${() => picker.current?.click()} />
              <input type="file" class="takes-drops" multiple hidden ref=${picker} onChange=${onPick} />`
          }
        </div>
        ${showsPreview && text.trim() && html`<${Preview} text=${text} />`}
        ${files.map((file) => html`<${UploadingFile} key=${file.key} upload=${file} onRemove=${sending ? undefined : () => detach(file)} />`)}
        ${files.length > 0 && isAnonymous && html`<p class="field-hint">${_("Attachments may show who you are: readers can recognise your work, your voice or a name inside.")}</p>`}
      </div>
      <fieldset class="field fields" disabled=${isBusy}>${children}</fieldset>
      ${
        advice.length > 0 &&
        html`<div class="post-advice" ref=${advised} tabindex="-1">
          <h3>${_("Not sent yet. Please read this first:")}</h3>
          <${Blocks} blocks=${advice} controls=${CONTROLS} />
        </div>`
      }
      ${
        question &&
        html`<div class="post-advice" ref=${advised} tabindex="-1">
          <h3>${_("Not sent yet. Please read this first:")}</h3>
          <p><${Spans} spans=${question.spans} /></p>
          <div class="buttons">
            <button type="button" class="button" onClick=${(/** @type {Event} */ event) => onSubmit(event, question.effects)}>${_("Send anyway")}</button>
          </div>
        </div>`
      }
      ${error && html`<p class="field-error" role="alert">${error}</p>`}
      <div class="buttons">
        <button class="button primary" aria-disabled=${isBusy}>${submit}</button>
        ${!isBusy && (draft.exists || onCancel) && button(onCancel ? _("Cancel") : _("Discard"), discard)}
        <span class="quiet-text" role="status">${state}</span>
      </div>
    </form>`;
}

/**
 * Without a connection there is none, and the post waits in the queue.
 * @param {import("../action_types.js").UnsentPost} post
 */
async function adviceFor(post) {
  const reading = query("advice_for_post", post, { signal: AbortSignal.timeout(ADVICE_MS_MAX) });
  return (await reading.catch(() => null))?.shown ?? [];
}

/** @param {{text: string}} props */
function Preview({ text }) {
  const read = useQuery("preview_post", { text: useSettled(text) });
  return html`<div class="post-advice"><${Progress} ...${read} /><${PostText} spans=${read.result?.text ?? []} /></div>`;
}

/** @param {{spans: import("../protocol.js").Span[]}} props */
export function PostText({ spans }) {
  return (
    spans.length > 0 &&
    html`<div class="post-text" key=${JSON.stringify(spans)}><${Spans} spans=${spans} isTyped /></div>`
  );
}

/** @param {{draft: Draft, name: string, label: string, hint?: string}} props */
export function Tick({ draft, name, label, hint }) {
  return html`<label class="choice">
    <input type="checkbox" checked=${Boolean(draft.choices[name])}
      onChange=${(/** @type {{target: HTMLInputElement}} */ { target }) => draft.change({ choices: { [name]: target.checked } })} />
    <span>${label}${hint && html`<small class="field-hint">${hint}</small>`}</span>
  </label>`;
}

/** @param {{draft: Draft}} props */
export function NameChoice({ draft }) {
  return html`<${Tick} draft=${draft} name="named" label=${_("Show my name")}
    hint=${_("Otherwise you get a pseudonym for this thread.")} />`;
}
