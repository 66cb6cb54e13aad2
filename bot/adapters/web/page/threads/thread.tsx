// One thread: its posts, what one tap does to them, and the reply.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { PostView, StepOffer, ThreadView } from "../action_types";
import { act, type Options } from "../actions";
import { linkOf } from "../addresses";
import { Blocks } from "../blocks";
import { SearchField, Toolbar } from "../components/filters";
import { PageHeader } from "../components/header";
import { Avatar, StateLabel } from "../components/labels";
import { Toast } from "../components/notes";
import { parked, unpark } from "../draft";
import { SentFile, storedFile } from "../files";
import { CONTROLS } from "../overview";
import type { Span } from "../protocol";
import { ReplyButton } from "../reply_button";
import { openPanel } from "../side";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import { clockText, dayName } from "../times";
import { button, Rows } from "./list";
import { Progress, useQuery, useSettled } from "./reading";
import { NameChoice, PostForm, PostText, type Props, Tick, useDraft } from "./writing";

type Outcome = import("../actions").Outcome<{ outcome: string }>;

/** What the class would read, below the post that it is from. */
type Question = { post: number; title: string; spans: Span[]; confirm: () => void };

/** None while the list is in sight. */
export type Parent = { label: string; onClick: () => void } | null;

type Opened = {
  /** Its id. */
  thread: string;
  view: ThreadView;
  take: (step: StepOffer["step"], post?: number, text?: string, effects?: string) => Promise<boolean>;
  ask: (question: Question | null) => void;
  question: Question | null;
  announce: (outcome: Outcome) => Outcome;
};

const PICTURE = /\.(png|jpe?g|gif|webp)$/i;
const NOTICE_MS = 6000;

/** `subject` is the number of the post to open, if any. */
export function Thread({
  item: thread,
  subject: foundPost,
  parent,
  toList,
  isShown,
}: {
  item: string;
  subject: string;
  parent: Parent;
  toList: () => void;
  isShown: boolean;
}) {
  const read = useQuery("thread", isShown ? { thread } : null, { isLive: true });
  const view = read.result;
  const [notice, setNotice] = useState({ text: "", isRefusal: false });
  const [asking, setAsking] = useState("");
  const [question, ask] = useState<Question | null>(null);
  /** The posts that were unread during this visit. */
  const fresh = useMemo(() => new Set(), []);
  for (const { number, isUnread } of view?.posts ?? []) if (isUnread && number > 0) fresh.add(number);
  useLayoutEffect(() => {
    const until = view?.unreadUntil;
    if (until) void act("mark_threads_read", { thread, until }, { isTransient: true });
  }, [view?.unreadUntil]);
  useLayoutEffect(() => {
    const found = document.querySelector(".post.is-found") as HTMLElement | null;
    if (found) {
      found.scrollIntoView({ block: "start" });
      found.focus({ preventScroll: true });
    } else if (!view?.posts[0].isUnread)
      document.querySelector(".post.is-unread")?.scrollIntoView({ block: "nearest" });
  }, [Boolean(view)]);
  useLayoutEffect(() => {
    if (!notice.text || notice.isRefusal) return;
    const timer = setTimeout(() => setNotice({ text: "", isRefusal: false }), NOTICE_MS);
    return () => clearTimeout(timer);
  }, [notice]);
  if (!view) {
    return (
      <>
        <PageHeader title={_("Thread")} parent={parent} />
        <Progress {...read} />
        {read.failure && <Stranded thread={thread} />}
      </>
    );
  }
  const opened: Opened = {
    thread,
    view,
    question,
    ask,
    announce(outcome) {
      setNotice({ text: outcome.result?.outcome ?? "", isRefusal: false });
      return outcome;
    },
    async take(step, post = 0, text = "", effects = undefined) {
      const outcome = await act("change_thread", { thread, step, post, text }, { effects });
      const { refusal, question: asked } = opened.announce(outcome);
      if (refusal) setNotice({ text: refusal, isRefusal: true });
      if (asked)
        ask({
          post,
          title: _("Add this to the FAQ?"),
          spans: asked.spans,
          confirm: () => opened.take(step, post, text, asked.effects),
        });
      return !(refusal || asked);
    },
  };
  const onStep = (step: StepOffer["step"]) =>
    step === "merge" || step === "delete" ? setAsking(asking === step ? "" : step) : opened.take(step);
  const onClose = () => setAsking("");
  return (
    <>
      <Progress {...read} />
      <PageHeader title={view.heading} parent={parent} state={view.badge} {...rankedActions(view, onStep)} />
      <div class="thread-about">
        <Blocks blocks={view.details} controls={CONTROLS} />
      </div>
      {asking === "merge" && <Merge opened={opened} onClose={onClose} />}
      {asking === "delete" && <Delete opened={opened} onClose={onClose} onDone={toList} />}
      <div class="posts" role="log" aria-label={view.title}>
        {view.posts.map((post) => (
          <Post
            key={post.number}
            post={post}
            opened={opened}
            isNew={fresh.has(post.number)}
            isFound={String(post.number) === foundPost}
          />
        ))}
      </div>
      {view.mayReply && <Reply opened={opened} />}
      <Stranded thread={thread} view={view} />
      <div class="thread-notice" role="status">
        {notice.text && (
          <Toast
            key={notice.text}
            text={notice.text}
            onClose={notice.isRefusal ? () => setNotice({ text: "", isRefusal: false }) : undefined}
          />
        )}
      </div>
    </>
  );
}

/**
 * In sight are a student's Me too, the decisions about the thread, and Merge. Links and quiet buttons are in the menu.
 */
function rankedActions({ steps, buttons, isStaff }: ThreadView, onStep: (step: StepOffer["step"]) => void) {
  const reply = (each: ThreadView["buttons"][number]) => (
    <ReplyButton key={each.data} button={each} controls={CONTROLS} />
  );
  const step = (each: StepOffer) => <Step offer={each} class="button" onStep={onStep} />;
  const main = buttons.find(({ weight }) => weight === "primary");
  const others = buttons.filter((each) => each !== main);
  const frequent = steps.filter(({ step }) => (isStaff ? ["merge"] : ["follow", "unfollow"]).includes(step));
  const aside = others.filter(({ data, weight }) => weight === "quiet" || linkOf(data));
  const decisions = others.filter((each) => !aside.includes(each)).map(reply);
  const ranked = isStaff ? [...decisions, ...frequent.map(step)] : [...frequent.map(step), ...decisions];
  const rare = steps.filter((each) => !frequent.includes(each)).map(step);
  return {
    primary: main && reply(main),
    secondary: ranked.slice(0, 2),
    menu: [...ranked.slice(2), ...aside.map(reply), ...rare],
  };
}

/** A button that turns into its opposite keeps the focus. */
function Step({
  offer: { step, label },
  class: name,
  onStep,
}: {
  offer: StepOffer;
  class: string;
  onStep: (step: StepOffer["step"]) => void;
}) {
  return (
    <button type="button" class={name} onClick={() => onStep(step)}>
      <span key={label}>{label}</span>
    </button>
  );
}

function Post({
  post,
  opened,
  isNew,
  isFound,
}: {
  post: PostView;
  opened: Opened;
  isNew: boolean;
  isFound: boolean;
}) {
  const { thread, view } = opened;
  const { number, postedAt, files } = post;
  const draft = useDraft(
    `thread ${thread} ${number}`,
    _("Edit in “{title}”", { title: view.title }),
    `questions/${thread}`,
  );
  const [open, setOpen] = useState("");
  const frame = useRef<HTMLElement>(null);
  const question = opened.question?.post === number ? opened.question : null;
  const isEditing = open === "edit" || draft.exists;
  useLayoutEffect(() => void (draft.exists && setOpen("edit")), [draft.exists]);
  function close() {
    setOpen("");
    frame.current?.focus({ preventScroll: true });
  }
  function onStep(step: StepOffer["step"]) {
    if (step === "edit") draft.change({ text: post.source });
    if (step === "edit" || step === "report") setOpen(step);
    else void opened.take(step, number, post.source);
  }
  async function save({ text }: { text: string }, options: Options) {
    const removesFiles = Boolean(draft.choices.removesFiles);
    const outcome = await act("edit_post", { thread, post: number, text, removesFiles }, options);
    const asked = outcome.question;
    if (outcome.result) close();
    if (asked) {
      const confirm = () => save({ text }, { ...options, effects: asked.effects });
      opened.ask({ post: number, title: _("Correct this text?"), spans: asked.spans, confirm });
    }
    return opened.announce(outcome);
  }
  return (
    <article
      class={`post ${isNew ? "is-unread" : ""} ${post.isEndorsed ? "is-endorsed" : ""} ${isFound ? "is-found" : ""}`}
      ref={frame}
      tabindex={-1}
    >
      <div class="post-head">
        <Avatar name={post.author} />
        <h3 dir="auto">{post.author}</h3>
        {[...post.badges, ...(isNew ? [{ words: _("New"), tone: "new" }] : [])].map((each) => (
          <StateLabel key={each.words} {...each} />
        ))}
        {postedAt && (
          <small>
            {dayName(postedAt)} {clockText(postedAt)}
          </small>
        )}
      </div>
      {isEditing ? (
        <PostForm
          draft={draft}
          label={_("Your post")}
          submit={_("Save")}
          limit={number ? view.charactersMax : view.firstPostMax}
          send={save}
          onCancel={close}
          original={post.source}
          takesFocus
        >
          {files.length > 0 && <Tick draft={draft} name="removesFiles" label={_("Remove the attachments")} />}
        </PostForm>
      ) : (
        <PostText spans={post.text} />
      )}
      <Blocks blocks={post.details} controls={CONTROLS} />
      {files.map((file) => (
        <SentFile
          key={file.sha256}
          file={{ ...storedFile(file), picture: PICTURE.test(file.name) }}
          onOpen={openPanel}
        />
      ))}
      {open === "report" && <Report opened={opened} number={number} onClose={close} />}
      {question && <Confirm question={question} onClose={() => opened.ask(null)} />}
      {!open && !question && (
        <div class="post-steps">
          {post.steps.map((each) => (
            <Step offer={each} class="post-step" onStep={onStep} />
          ))}
        </div>
      )}
    </article>
  );
}

function Confirm({ question, onClose }: { question: Question; onClose: () => void }) {
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => frame.current?.focus(), [question]);
  function confirm() {
    onClose();
    question.confirm();
  }
  return (
    <div class="post-advice" ref={frame} tabindex={-1}>
      <h3>{question.title}</h3>
      <div class="text">
        <Spans spans={question.spans} />
      </div>
      <div class="buttons">
        {button(_("Confirm"), confirm)}
        {button(_("Cancel"), onClose)}
      </div>
    </div>
  );
}

function Report({ opened, number, onClose }: { opened: Opened; number: number; onClose: () => void }) {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current?.focus(), []);
  async function onSubmit(event: Event) {
    event.preventDefault();
    if (await opened.take("report", number, field.current?.value.trim())) onClose();
  }
  return (
    <form class="fields" onSubmit={onSubmit}>
      <label class="field">
        <span class="field-label">{_("What is wrong with it? (optional)")}</span>
        <input class="input" ref={field} />
      </label>
      <div class="buttons">
        <button class="button primary">{_("Send to the staff")}</button>
        {button(_("Cancel"), onClose)}
      </div>
    </form>
  );
}

function Merge({ opened, onClose }: { opened: Opened; onClose: () => void }) {
  const [typed, setTyped] = useState("");
  const read = useQuery("merge_targets", { thread: opened.thread, words: useSettled(typed) });
  return (
    <div class="post-advice">
      <h3>{_("Which thread has the same question?")}</h3>
      <Toolbar>
        <SearchField label={_("Search other threads")} value={typed} onInput={setTyped} />
        {button(_("Cancel"), onClose)}
      </Toolbar>
      <Progress {...read} />
      {read.result?.threads.length === 0 && (
        <p class="quiet-text" role="status">
          {_("There are no such threads.")}
        </p>
      )}
      <Rows
        name="merge"
        threads={read.result?.threads ?? []}
        onOpen={async (into: string) => (await opened.take("merge", 0, into)) && onClose()}
      />
    </div>
  );
}

function Delete({ opened, onClose, onDone }: { opened: Opened; onClose: () => void; onDone: () => void }) {
  // The thread is gone if nobody else has written in it.
  const confirm = async () => (await opened.take("delete")) && onDone();
  return (
    <div class="post-advice">
      <h3>{_("Delete all your posts in this thread? The others' posts stay.")}</h3>
      <div class="buttons">
        {button(_("Delete"), confirm)}
        {button(_("Cancel"), onClose)}
      </div>
    </div>
  );
}

function Reply({ opened: { thread, view, announce } }: { opened: Opened }) {
  const draft = useDraft(
    `thread ${thread} reply`,
    _("Reply to {item}", { item: view.title }),
    `questions/${thread}`,
  );
  const start = useQuery("start_of_answer", view.offersPassage ? { thread } : null).result;
  const chooses = !view.isStaff && !view.ownName;
  const named = chooses ? Boolean(draft.choices.named) : null;
  // A text that was written in private stays so if the staff show the thread again meanwhile.
  const isPrivate = !view.forClass || (draft.exists && Boolean(draft.choices.isPrivate));
  const change: typeof draft.change = (changes) =>
    draft.change({ ...changes, choices: { isPrivate, ...changes.choices } });
  const send: Props["send"] = (post, options) =>
    act("reply_in_thread", { ...post, thread, named, isPrivate }, options).then(announce);
  function addPassage() {
    const field = document.getElementById(`thread-${thread}-reply`) as HTMLTextAreaElement;
    if (!field.readOnly) change({ text: [draft.text.trimEnd(), start?.text].filter(Boolean).join("\n\n") });
    field.focus();
  }
  const label =
    view.isStaff || chooses ? _("Your reply") : _("Your reply, as {name}", { name: view.ownName });
  return (
    <>
      <PostForm
        draft={{ ...draft, change }}
        label={label}
        submit={isPrivate ? _("Reply privately") : _("Reply to the class")}
        limit={view.charactersMax}
        send={send}
        isAnonymous={chooses ? !named : view.hasPseudonym}
      >
        {view.replyWarning && <p class="field-error">{view.replyWarning}</p>}
        {chooses && <NameChoice draft={draft} />}
        {isPrivate && view.forClass && <Tick draft={draft} name="isPrivate" label={_("Reply privately")} />}
      </PostForm>
      {view.offersPassage && start?.text && (
        <div class="post-advice">
          <h3>{_("The tutor found this in the course:")}</h3>
          <Blocks blocks={start.shown} controls={CONTROLS} />
          <div class="buttons">{button(_("Use it in my reply"), addPassage)}</div>
        </div>
      )}
    </>
  );
}

/** The drafts whose form is gone, as after staff have closed the thread or made it private. */
function Stranded({ thread, view }: { thread: string; view?: ThreadView }) {
  const forms = [view?.mayReply && "reply", ...(view?.posts.map(({ number }) => String(number)) ?? [])];
  return useStore(parked)
    .drafts.filter(({ to }) => to.address === `questions/${thread}` && !forms.includes(to.key.split(" ")[2]))
    .map((draft) => (
      <div key={draft.to.key} class="fields post-form">
        <label class="field">
          <span class="field-label">
            {_("You cannot send this text here. Copy it if you still need it.")}
          </span>
          <textarea class="input" readonly value={draft.text} />
        </label>
        <div class="buttons">{button(_("Discard"), () => unpark(draft))}</div>
      </div>
    ));
}
