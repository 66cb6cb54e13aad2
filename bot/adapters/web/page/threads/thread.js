// One thread: its posts, what one tap does to them, and the reply.

import { act } from "../actions.js";
import { linkOf } from "../addresses.js";
import { Blocks, ReplyButton } from "../blocks.js";
import { SearchField, Toolbar } from "../components/filters.js";
import { PageHeader } from "../components/header.js";
import { Avatar, StateLabel } from "../components/labels.js";
import { Toast } from "../components/notes.js";
import { parked, unpark } from "../draft.js";
import { SentFile, storedFile } from "../files.js";
import { CONTROLS } from "../overview.js";
import { openPanel } from "../side.js";
import { Spans } from "../spans.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { clockText, dayName } from "../times.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { button, Rows } from "./list.js";
import { Progress, useQuery, useSettled } from "./reading.js";
import { NameChoice, PostForm, PostText, Tick, useDraft } from "./writing.js";

/** @import { StepOffer, PostView, ThreadView } from "../action_types.js" */
/** @import { Props } from "./writing.js" */
/** @typedef {import("../actions.js").Outcome<{outcome: string}>} Outcome */

/**
 * What the class would read, below the post that it is from.
 * @typedef {{post: number, title: string, spans: import("../protocol.js").Span[], confirm: () => void}} Question
 */

/** @typedef {{label: string, onClick: () => void} | null} Parent none while the list is in sight */

/**
 * @typedef {object} Opened
 * @property {string} thread its id
 * @property {ThreadView} view
 * @property {(step: StepOffer["step"], post?: number, text?: string, effects?: string) => Promise<boolean>} take
 * @property {(question: Question | null) => void} ask
 * @property {Question | null} question
 * @property {(outcome: Outcome) => Outcome} announce
 */

const PICTURE = /\.(png|jpe?g|gif|webp)$/i;
const NOTICE_MS = 6000;

/**
 * `subject` is the number of the post to open, if any.
 * @param {{item: string, subject: string, parent: Parent, toList: () => void, isShown: boolean}} props
 */
export function Thread({ item: thread, subject: foundPost, parent, toList, isShown }) {
  const read = useQuery("thread", isShown ? { thread } : null, { isLive: true });
  const view = read.result;
  const [notice, setNotice] = useState({ text: "", isRefusal: false });
  const [asking, setAsking] = useState("");
  const [question, ask] = useState(/** @type {Question | null} */ (null));
  /** The posts that were unread during this visit. */
  const fresh = useMemo(() => new Set(), []);
  for (const { number, isUnread } of view?.posts ?? []) if (isUnread && number > 0) fresh.add(number);
  useLayoutEffect(() => {
    const until = view?.unreadUntil;
    if (until) void act("mark_threads_read", { thread, until }, { isTransient: true });
  }, [view?.unreadUntil]);
  useLayoutEffect(() => {
    const found = /** @type {HTMLElement | null} */ (document.querySelector(".post.is-found"));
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
    return html`<${PageHeader} title=${_("Thread")} parent=${parent} /><${Progress} ...${read} />
      ${read.failure && html`<${Stranded} thread=${thread} />`}`;
  }
  /** @type {Opened} */
  const opened = {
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
  /** @param {StepOffer["step"]} step */
  const onStep = (step) =>
    step === "merge" || step === "delete" ? setAsking(asking === step ? "" : step) : opened.take(step);
  const onClose = () => setAsking("");
  return html`
    <${Progress} ...${read} />
    <${PageHeader} title=${view.heading} parent=${parent} state=${view.badge} ...${rankedActions(view, onStep)} />
    <div class="thread-about"><${Blocks} blocks=${view.details} controls=${CONTROLS} /></div>
    ${asking === "merge" && html`<${Merge} opened=${opened} onClose=${onClose} />`}
    ${asking === "delete" && html`<${Delete} opened=${opened} onClose=${onClose} onDone=${toList} />`}
    <div class="posts" role="log" aria-label=${view.title}>
      ${view.posts.map((post) => html`<${Post} key=${post.number} post=${post} opened=${opened} isNew=${fresh.has(post.number)} isFound=${String(post.number) === foundPost} />`)}
    </div>
    ${view.mayReply && html`<${Reply} opened=${opened} />`}
    <${Stranded} thread=${thread} view=${view} />
    <div class="thread-notice" role="status">
      ${notice.text && html`<${Toast} key=${notice.text} text=${notice.text} onClose=${notice.isRefusal ? () => setNotice({ text: "", isRefusal: false }) : undefined} />`}
    </div>`;
}

/**
 * In sight are a student's Me too, the decisions about the thread, and Merge. Links and quiet buttons are in the menu.
 * @param {ThreadView} view
 * @param {(step: StepOffer["step"]) => void} onStep
 */
function rankedActions({ steps, buttons, isStaff }, onStep) {
  /** @param {ThreadView["buttons"][number]} each */
  const reply = (each) => html`<${ReplyButton} key=${each.data} button=${each} controls=${CONTROLS} />`;
  /** @param {StepOffer} each */
  const step = (each) => html`<${Step} offer=${each} class="button" onStep=${onStep} />`;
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

/**
 * A button that turns into its opposite keeps the focus.
 * @param {{offer: StepOffer, class: string, onStep: (step: StepOffer["step"]) => void}} props
 */
function Step({ offer: { step, label }, class: name, onStep }) {
  return html`<button type="button" class=${name} onClick=${() => onStep(step)}><span key=${label}>${label}</span></button>`;
}

/** @param {{post: PostView, opened: Opened, isNew: boolean, isFound: boolean}} props */
function Post({ post, opened, isNew, isFound }) {
  const { thread, view } = opened;
  const { number, postedAt, files } = post;
  const draft = useDraft(
    `thread ${thread} ${number}`,
    _("Edit in “{title}”", { title: view.title }),
    `questions/${thread}`,
  );
  const [open, setOpen] = useState("");
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const question = opened.question?.post === number ? opened.question : null;
  const isEditing = open === "edit" || draft.exists;
  useLayoutEffect(() => void (draft.exists && setOpen("edit")), [draft.exists]);
  function close() {
    setOpen("");
    frame.current?.focus({ preventScroll: true });
  }
  /** @param {StepOffer["step"]} step */
  function onStep(step) {
    if (step === "edit") draft.change({ text: post.source });
    if (step === "edit" || step === "report") setOpen(step);
    else void opened.take(step, number, post.source);
  }
  /** @type {Props["send"]} */
  async function save({ text }, options) {
    const removesFiles = Boolean(draft.choices.removesFiles);
    const outcome = await act("edit_post", { thread, post: number, text, removesFiles }, options);
    const asked = outcome.question;
    if (outcome.result) close();
    if (asked) {
      const confirm = () => save({ text, uploads: [] }, { ...options, effects: asked.effects });
      opened.ask({ post: number, title: _("Correct this text?"), spans: asked.spans, confirm });
    }
    return opened.announce(outcome);
  }
  return html`
    <article class="post ${isNew ? "is-unread" : ""} ${post.isEndorsed ? "is-endorsed" : ""} ${isFound ? "is-found" : ""}" ref=${frame} tabindex="-1">
      <div class="post-head">
        <${Avatar} name=${post.author} />
        <h3 dir="auto">${post.author}</h3>
        ${[...post.badges, ...(isNew ? [{ words: _("New"), tone: "new" }] : [])].map((each) => html`<${StateLabel} key=${each.words} ...${each} />`)}
        ${postedAt && html`<small>${dayName(postedAt)} ${clockText(postedAt)}</small>`}
      </div>
      ${
        isEditing
          ? html`<${PostForm} draft=${draft} label=${_("Your post")} submit=${_("Save")} limit=${number ? view.charactersMax : view.firstPostMax}
              send=${save} onCancel=${close} original=${post.source} takesFocus>
              ${files.length > 0 && html`<${Tick} draft=${draft} name="removesFiles" label=${_("Remove the attachments")} />`}
            <//>`
          : html`<${PostText} spans=${post.text} />`
      }
      <${Blocks} blocks=${post.details} controls=${CONTROLS} />
      ${files.map((file) => html`<${SentFile} key=${file.sha256} file=${{ ...storedFile(file), picture: PICTURE.test(file.name) }} onOpen=${openPanel} />`)}
      ${open === "report" && html`<${Report} opened=${opened} number=${number} onClose=${close} />`}
      ${question && html`<${Confirm} question=${question} onClose=${() => opened.ask(null)} />`}
      ${!open && !question && html`<div class="post-steps">${post.steps.map((each) => html`<${Step} offer=${each} class="post-step" onStep=${onStep} />`)}</div>`}
    </article>`;
}

/** @param {{question: Question, onClose: () => void}} props */
function Confirm({ question, onClose }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => frame.current?.focus(), [question]);
  function confirm() {
    onClose();
    question.confirm();
  }
  return html`<div class="post-advice" ref=${frame} tabindex="-1">
    <h3>${question.title}</h3>
    <div class="text"><${Spans} spans=${question.spans} /></div>
    <div class="buttons">${button(_("Confirm"), confirm)}${button(_("Cancel"), onClose)}</div>
  </div>`;
}

/** @param {{opened: Opened, number: number, onClose: () => void}} props */
function Report({ opened, number, onClose }) {
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => field.current?.focus(), []);
  /** @param {Event} event */
  async function onSubmit(event) {
    event.preventDefault();
    if (await opened.take("report", number, field.current?.value.trim())) onClose();
  }
  return html`<form class="fields" onSubmit=${onSubmit}>
    <label class="field">
      <span class="field-label">${_("What is wrong with it? (optional)")}</span>
      <input class="input" ref=${field} />
    </label>
    <div class="buttons"><button class="button primary">${_("Send to the staff")}</button>${button(_("Cancel"), onClose)}</div>
  </form>`;
}

/** @param {{opened: Opened, onClose: () => void}} props */
function Merge({ opened, onClose }) {
  const [typed, setTyped] = useState("");
  const read = useQuery("merge_targets", { thread: opened.thread, words: useSettled(typed) });
  return html`<div class="post-advice">
    <h3>${_("Which thread has the same question?")}</h3>
    <${Toolbar}><${SearchField} label=${_("Search other threads")} value=${typed} onInput=${setTyped} />${button(_("Cancel"), onClose)}<//>
    <${Progress} ...${read} />
    ${read.result?.threads.length === 0 && html`<p class="quiet-text" role="status">${_("There are no such threads.")}</p>`}
    <${Rows} name="merge" threads=${read.result?.threads ?? []}
      onOpen=${async (/** @type {string} */ into) => (await opened.take("merge", 0, into)) && onClose()} />
  </div>`;
}

/** @param {{opened: Opened, onClose: () => void, onDone: () => void}} props */
function Delete({ opened, onClose, onDone }) {
  // The thread is gone if nobody else has written in it.
  const confirm = async () => (await opened.take("delete")) && onDone();
  return html`<div class="post-advice">
    <h3>${_("Delete all your posts in this thread? The others' posts stay.")}</h3>
    <div class="buttons">${button(_("Delete"), confirm)}${button(_("Cancel"), onClose)}</div>
  </div>`;
}

/** @param {{opened: Opened}} props */
function Reply({ opened: { thread, view, announce } }) {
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
  /** @type {typeof draft.change} */
  const change = (changes) => draft.change({ ...changes, choices: { isPrivate, ...changes.choices } });
  /** @type {Props["send"]} */
  const send = (post, options) =>
    act("reply_in_thread", { ...post, thread, named, isPrivate }, options).then(announce);
  function addPassage() {
    const field = /** @type {HTMLTextAreaElement} */ (document.getElementById(`thread-${thread}-reply`));
    if (!field.readOnly) change({ text: [draft.text.trimEnd(), start?.text].filter(Boolean).join("\n\n") });
    field.focus();
  }
  const label =
    view.isStaff || chooses ? _("Your reply") : _("Your reply, as {name}", { name: view.ownName });
  return html`
    <${PostForm} draft=${{ ...draft, change }} label=${label} submit=${isPrivate ? _("Reply privately") : _("Reply to the class")}
      limit=${view.charactersMax} send=${send} isAnonymous=${chooses ? !named : view.hasPseudonym}>
      ${view.replyWarning && html`<p class="field-error">${view.replyWarning}</p>`}
      ${chooses && html`<${NameChoice} draft=${draft} />`}
      ${isPrivate && view.forClass && html`<${Tick} draft=${draft} name="isPrivate" label=${_("Reply privately")} />`}
    <//>
    ${
      view.offersPassage &&
      start?.text &&
      html`<div class="post-advice">
        <h3>${_("The tutor found this in the course:")}</h3>
        <${Blocks} blocks=${start.shown} controls=${CONTROLS} />
        <div class="buttons">${button(_("Use it in my reply"), addPassage)}</div>
      </div>`
    }`;
}

/**
 * The drafts whose form is gone, as after staff have closed the thread or made it private.
 * @param {{thread: string, view?: ThreadView}} props
 */
function Stranded({ thread, view }) {
  const forms = [view?.mayReply && "reply", ...(view?.posts.map(({ number }) => String(number)) ?? [])];
  return useStore(parked)
    .drafts.filter(({ to }) => to.address === `questions/${thread}` && !forms.includes(to.key.split(" ")[2]))
    .map(
      (draft) => html`<div key=${draft.to.key} class="fields post-form">
        <label class="field">
          <span class="field-label">${_("You cannot send this text here. Copy it if you still need it.")}</span>
          <textarea class="input" readonly value=${draft.text} />
        </label>
        <div class="buttons">${button(_("Discard"), () => unpark(draft))}</div>
      </div>`,
    );
}
