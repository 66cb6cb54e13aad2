// One thread: its posts, what one tap does to them, and the reply.

import { act } from "../actions.js";
import { Blocks, ReplyButton } from "../blocks.js";
import { parked, unpark } from "../draft.js";
import { SentFile, storedFile } from "../files.js";
import { go } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { openPanel } from "../side.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { clockText, dayName } from "../times.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { BackToList, badge, button, Rows, SearchField } from "./list.js";
import { Progress, useQuery, useSettled } from "./reading.js";
import { NameChoice, PostForm, PostText, Tick, useDraft } from "./writing.js";

/** @import { StepOffer, PostView, ThreadView } from "../action_types.js" */
/** @import { Props } from "./writing.js" */
/** @typedef {import("../actions.js").Outcome<{outcome: string}>} Outcome */

/**
 * @typedef {object} Opened
 * @property {string} thread its id
 * @property {ThreadView} view
 * @property {(step: StepOffer["step"], post?: number, text?: string) => Promise<boolean>} take
 * @property {(outcome: Outcome) => Outcome} announce
 */

const PICTURE = /\.(png|jpe?g|gif|webp)$/i;
const NOTICE_MS = 6000;

/** @param {{item: string, subject: string, isShown: boolean}} props `subject` is the number of the post to open, if any */
export function Thread({ item: thread, subject: foundPost, isShown }) {
  const read = useQuery("thread", isShown ? { thread } : null, { isLive: true });
  const view = read.result;
  const [notice, setNotice] = useState({ text: "", isRefusal: false });
  const [asking, setAsking] = useState("");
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
  const back = html`<${BackToList} />`;
  if (!view) {
    return html`<div class="summary">${back}</div><${Progress} ...${read} />
      ${read.failure && html`<${Stranded} thread=${thread} />`}`;
  }
  /** @type {Opened} */
  const opened = {
    thread,
    view,
    announce(outcome) {
      setNotice({ text: outcome.result?.outcome ?? "", isRefusal: false });
      return outcome;
    },
    async take(step, post = 0, text = "") {
      const { refusal } = opened.announce(await act("change_thread", { thread, step, post, text }));
      if (refusal) setNotice({ text: refusal, isRefusal: true });
      return !refusal;
    },
  };
  return html`
    <${Progress} ...${read} />
    <div class="summary">
      <div class="summary-title">${back}${badge(view.badge)}</div>
      <h2 class="visually-hidden">${view.title}</h2>
      <${Blocks} blocks=${view.details} controls=${CONTROLS} />
      <div class="buttons">
        <${Steps} steps=${view.steps} class="button"
          onStep=${(/** @type {StepOffer["step"]} */ step) => (step === "merge" || step === "delete" ? setAsking(asking ? "" : step) : opened.take(step))} />
        ${view.buttons.map((each) => html`<${ReplyButton} key=${each.data} button=${each} controls=${CONTROLS} />`)}
      </div>
    </div>
    ${asking && html`<${asking === "merge" ? Merge : Delete} opened=${opened} onClose=${() => setAsking("")} />`}
    <div class="posts" role="log" aria-label=${view.title}>
      ${view.posts.map((post) => html`<${Post} key=${post.number} post=${post} opened=${opened} isNew=${fresh.has(post.number)} isFound=${String(post.number) === foundPost} />`)}
    </div>
    ${view.mayReply && html`<${Reply} opened=${opened} />`}
    <${Stranded} thread=${thread} view=${view} />
    <div class="thread-notice" role="status">
      ${notice.text && html`<p key=${notice.text} class=${notice.isRefusal ? "refused" : ""}>${notice.text}</p>`}
    </div>`;
}

/**
 * A button that turns into its opposite keeps the focus. A double click would undo its own step.
 * @param {{steps: StepOffer[], class: string, onStep: (step: StepOffer["step"]) => void}} props
 */
function Steps({ steps, class: name, onStep }) {
  return steps.map(
    ({ step, label }) => html`<button type="button" class=${name}
      onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.repeat && event.key === "Enter" && event.preventDefault()}
      onClick=${(/** @type {MouseEvent} */ { detail }) => detail > 1 || onStep(step)}><span key=${label}>${label}</span></button>`,
  );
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
    if (outcome.result) close();
    return opened.announce(outcome);
  }
  return html`
    <article class="post ${isNew ? "is-unread" : ""} ${post.isEndorsed ? "is-endorsed" : ""} ${isFound ? "is-found" : ""}" ref=${frame} tabindex="-1">
      <div class="post-head">
        <h3 dir="auto">${post.author}</h3>
        ${post.badges.map(badge)}${isNew && badge({ words: _("New"), tone: "new" })}
        <small>${[postedAt && `${dayName(postedAt)} ${clockText(postedAt)}`, view.isStaff && number && `#${number}`].filter(Boolean).join(" · ")}</small>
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
      ${!open && html`<div class="post-steps"><${Steps} steps=${post.steps} class="post-step" onStep=${onStep} /></div>`}
    </article>`;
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
    <div class="filters"><${SearchField} value=${typed} onChange=${setTyped} />${button(_("Cancel"), onClose)}</div>
    <${Progress} ...${read} />
    ${
      read.result &&
      html`<${Rows} threads=${read.result.threads} nothing=${_("There are no such threads.")}
        onOpen=${async (/** @type {string} */ into) => (await opened.take("merge", 0, into)) && onClose()} />`
    }
  </div>`;
}

/** @param {{opened: Opened, onClose: () => void}} props */
function Delete({ opened, onClose }) {
  // The thread is gone if nobody else has written in it.
  const confirm = async () => (await opened.take("delete")) && go("questions");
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
