// The form of a post. Its content is a parked draft, so it outlives the page until the nodes have it.

import type { ComponentChildren, TargetedEvent } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { UnsentPost } from "../action_types";
import { actions, type Options, type Outcome, query } from "../actions";
import { Blocks } from "../blocks";
import { isEmpty, type Parked, parked, withinLimits } from "../draft";
import { UploadingFile } from "../files";
import { IconButton } from "../icons";
import { CONTROLS } from "../overview";
import type { Block, Span } from "../protocol";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import { Upload } from "../uploads";
import { button } from "./list";
import { Progress, useQuery, useSettled } from "./reading";

type Draft = ReturnType<typeof useDraft>;

const ADVICE_MS_MAX = 12_000;

/** @param name for the way back to it */
export function useDraft(key: string, name: string, address: string) {
  /** An empty draft is not parked, but keeps its choices and its white space. */
  const [blank, setBlank] = useState({
    text: "",
    choices: {} as NonNullable<Parked["choices"]>,
  });
  useStore(parked);
  const stored = () => parked.state.drafts.find(({ to }) => to.key === key);
  const current = (): Parked =>
    stored() ?? { ...blank, files: [], replyTo: null, to: { key, name, address, press: "" } };
  function change(changes: Partial<Parked>) {
    const next = { ...current(), ...changes, choices: { ...current().choices, ...changes.choices } };
    const others = parked.state.drafts.filter(({ to }) => to.key !== key);
    setBlank({ text: isEmpty(next) ? next.text : "", choices: { ...next.choices, isAdvised: false } });
    parked.set({ drafts: isEmpty(next) ? others : [...others, next] });
  }
  const { text, files, choices = {} } = current();
  return { key, text, files, choices, exists: Boolean(stored()), change };
}

export type Props = {
  draft: Draft;
  label: string;
  submit: string;
  limit?: number;
  send: (post: { text: string; uploads: string[] }, options: Options) => Promise<Outcome<unknown>>;
  /** Only an edit has it, which takes no new files. */
  onCancel?: () => void;
  /** The text before an edit. */
  original?: string;
  isQuestion?: boolean;
  isAnonymous?: boolean;
  takesFocus?: boolean;
  /** Further fields. */
  children?: ComponentChildren;
};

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
}: Props) {
  const { key, text, files } = draft;
  const [problem, setProblem] = useState("");
  const [isChecking, setChecking] = useState(false);
  const [advice, setAdvice] = useState<Block[]>([]);
  const [question, setQuestion] = useState<Outcome<unknown>["question"]>(undefined);
  const [showsPreview, setShowsPreview] = useState(false);
  const sending = useStore(actions).items.find(({ note, failure }) => note?.draft === key && !failure);
  const field = useRef<HTMLTextAreaElement>(null);
  const picker = useRef<HTMLInputElement>(null);
  const advised = useRef<HTMLDivElement>(null);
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

  /** @param effects of the question about the files, if the user sends them anyway */
  async function onSubmit(event: Event, effects?: string) {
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

  function attach(added: File[], photo?: boolean) {
    if (isBusy || onCancel) return;
    const { fitting, problem: why } = withinLimits(added, files.length);
    const uploads = fitting.map((file) => new Upload(file, photo));
    draft.change({ files: [...files, ...uploads], choices: isQuestion ? {} : { isAdvised: false } });
    setProblem(why);
  }
  function detach(file: Upload) {
    file.cancel();
    draft.change({ files: files.filter((each) => each !== file) });
  }
  function onPaste(event: ClipboardEvent) {
    const { files: pasted = [], types = [] } = event.clipboardData ?? {};
    if (pasted.length === 0 || (types.includes("text/html") && types.includes("text/plain"))) return;
    event.preventDefault();
    attach([...pasted], /^image\.\w+$/.test(pasted[0].name));
  }
  function onPick({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    attach([...(currentTarget.files ?? [])]);
    currentTarget.value = "";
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
  return (
    <form class="fields post-form" onSubmit={onSubmit}>
      <div class="field">
        <label class="field-label" for={id}>
          {label}
        </label>
        <textarea
          id={id}
          class="input"
          ref={field}
          dir="auto"
          rows={4}
          value={text}
          readonly={isBusy}
          aria-invalid={Boolean(tooLong)}
          aria-describedby={`${id}-hint`}
          onPaste={onPaste}
          onInput={(event) => draft.change({ text: event.currentTarget.value })}
          onKeyDown={(event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && onSubmit(event)}
        />
        <div class="post-tools">
          <p class="field-hint" id={`${id}-hint`}>
            {_("Put code between ``` and formulas between $.")}
          </p>
          <button
            type="button"
            class="post-step"
            aria-pressed={showsPreview}
            onClick={() => setShowsPreview(!showsPreview)}
          >
            {_("Preview")}
          </button>
          {!onCancel && (
            <>
              <IconButton
                name="attach"
                label={_("Attach a picture or a file")}
                onClick={() => picker.current?.click()}
              />
              <input type="file" class="takes-drops" multiple hidden ref={picker} onChange={onPick} />
            </>
          )}
        </div>
        {showsPreview && text.trim() && <Preview text={text} />}
        {files.map((file) => (
          <UploadingFile key={file.key} upload={file} onRemove={sending ? undefined : () => detach(file)} />
        ))}
        {files.length > 0 && isAnonymous && (
          <p class="field-hint">
            {_(
              "Attachments may show who you are: readers can recognise your work, your voice or a name inside.",
            )}
          </p>
        )}
      </div>
      <fieldset class="field fields" disabled={isBusy}>
        {children}
      </fieldset>
      {advice.length > 0 && (
        <div class="post-advice" ref={advised} tabindex={-1}>
          <h3>{_("Not sent yet. Please read this first:")}</h3>
          <Blocks blocks={advice} controls={CONTROLS} />
        </div>
      )}
      {question && (
        <div class="post-advice" ref={advised} tabindex={-1}>
          <h3>{_("Not sent yet. Please read this first:")}</h3>
          <p>
            <Spans spans={question.spans} />
          </p>
          <div class="buttons">
            <button type="button" class="button" onClick={(event) => onSubmit(event, question.effects)}>
              {_("Send anyway")}
            </button>
          </div>
        </div>
      )}
      {error && (
        <p class="field-error" role="alert">
          {error}
        </p>
      )}
      <div class="buttons">
        <button class="button primary" aria-disabled={isBusy}>
          {submit}
        </button>
        {!isBusy && (draft.exists || onCancel) && button(onCancel ? _("Cancel") : _("Discard"), discard)}
        <span class="quiet-text" role="status">
          {state}
        </span>
      </div>
    </form>
  );
}

/** Without a connection there is none, and the post waits in the queue. */
async function adviceFor(post: UnsentPost) {
  const reading = query("advice_for_post", post, { signal: AbortSignal.timeout(ADVICE_MS_MAX) });
  return (await reading.catch(() => null))?.shown ?? [];
}

function Preview({ text }: { text: string }) {
  const read = useQuery("preview_post", { text: useSettled(text) });
  return (
    <div class="post-advice">
      <Progress {...read} />
      <PostText spans={read.result?.text ?? []} />
    </div>
  );
}

export function PostText({ spans }: { spans: Span[] }) {
  return (
    spans.length > 0 && (
      <div class="post-text" key={JSON.stringify(spans)}>
        <Spans spans={spans} isTyped />
      </div>
    )
  );
}

export function Tick({
  draft,
  name,
  label,
  hint,
}: {
  draft: Draft;
  name: string;
  label: string;
  hint?: string;
}) {
  return (
    <label class="choice">
      <input
        type="checkbox"
        checked={Boolean(draft.choices[name])}
        onChange={(event) => draft.change({ choices: { [name]: event.currentTarget.checked } })}
      />
      <span>
        {label}
        {hint && <small class="field-hint">{hint}</small>}
      </span>
    </label>
  );
}

export function NameChoice({ draft }: { draft: Draft }) {
  return (
    <Tick
      draft={draft}
      name="named"
      label={_("Show my name")}
      hint={_("Otherwise you get a pseudonym for this thread.")}
    />
  );
}
