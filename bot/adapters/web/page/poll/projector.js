// The projector's page. It imports nothing that draws a name, a message or a place, and has no link to them.

import { act, dropActions, query } from "../actions.js";
import { RequestError } from "../api.js";
import { chat, follow } from "../chat.js";
import { ignoreDoublePresses } from "../double_presses.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, render, useEffect, useLayoutEffect, useRef, useState } from "../ui.js";
import { Choice, Question, Result } from "./result.js";

/** @import { Projection } from "../action_types.js" */

const READ_MILLISECONDS = 1000;

const options = new URLSearchParams(location.search);
const room = { poll: options.get("poll") ?? "", section: options.get("section") ?? "" };

/** Leaving does not close the window: on a mirrored screen, the page with the names is right behind it. */
function Projector() {
  const { loaded, failure, user, owner, course } = useStore(chat);
  const [hasLeft, setLeft] = useState(false);
  useLayoutEffect(() => {
    document.title = `${_("Projector view")} · ${course || "Homeroom"}`;
  });
  if (user && !hasLeft) return html`<${Screen} key=${owner} onLeave=${() => setLeft(true)} />`;
  let text = _("You can close this window. If your screen is mirrored, disconnect the projector first.");
  if (!loaded) text = failure?.message ?? _("Loading…");
  else if (!user) text = _("Sign in to the course in another window. The poll then appears here.");
  return html`
    <main class="placeholder">
      <section class="card">
        <h1>${course || "Homeroom"}</h1>
        <p role="status" key=${text}>${text}</p>
        ${user && html`<p>${_("You are still signed in. On a shared computer, open the course and sign out.")}</p>`}
        ${user && html`<button type="button" class="button" ref=${focus} onClick=${() => setLeft(false)}>${_("Show the poll again")}</button>`}
      </section>
    </main>`;
}

/** @param {{onLeave: () => void}} props */
function Screen({ onLeave }) {
  const [shown, setShown] = useState(/** @type {Projection | null} */ (null));
  const [failure, setFailure] = useState("");
  const [refusal, setRefusal] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [isWriting, setWriting] = useState(false);
  /** A read that began before a write has ended is outdated. */
  const writes = useRef(0);
  useEffect(() => {
    let isReading = false;
    async function read() {
      if (isReading || document.hidden) return;
      isReading = true;
      const before = writes.current;
      try {
        const projection = await query("projection", room);
        if (writes.current === before) setShown(projection);
        setFailure("");
      } catch (error) {
        if (!(error instanceof RequestError)) throw error;
        setFailure(error.message);
      }
      isReading = false;
    }
    void read();
    const timer = setInterval(read, READ_MILLISECONDS);
    return () => clearInterval(timer);
  }, []);

  /** @param {Promise<{result?: Projection, refusal?: string}>} action */
  async function showOutcome(action) {
    setBusy(true);
    const outcome = await action;
    writes.current += 1;
    setBusy(false);
    setRefusal(outcome.refusal ?? "");
    if (!outcome.result) return;
    setShown(outcome.result);
    setWriting(false);
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  function ask(event) {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const [question, choices] = ["question", "choices"].map((name) => String(fields.get(name)));
    void showOutcome(act("open_poll", { room, question, choices }, { isTransient: true }));
  }

  const poll = shown?.poll;
  const problem = refusal || failure;
  return html`
    <main class="projector">
      <h1 class="visually-hidden">${_("Projector view")}</h1>
      <${Slide} poll=${poll} placeholder=${shown ? _("No poll is open.") : ""} />
      ${shown && html`<${WayIn} shown=${shown} />`}
      <div class="projector-controls">
        ${problem && html`<p class="poll-problem" role="alert" key=${problem}>${problem}</p>`}
        ${
          isWriting &&
          html`<form class="poll-form" onSubmit=${ask}>
            <label>${_("Question")}<input name="question" required autocomplete="off" ref=${focus} /></label>
            <label>${_("Choices")}<input name="choices" autocomplete="off" defaultValue=${_("Yes / No")} /></label>
            <button class="button primary" disabled=${isBusy}>${_("Open the poll")}</button>
          </form>`
        }
        ${
          poll &&
          shown.steps.map(
            ({ step, label }) => html`
              <button type="button" key=${step} class="button ${step === "close" ? "primary" : ""}" disabled=${isBusy}
                onClick=${() => showOutcome(act("poll_step", { poll: poll.id, step }, { isTransient: true }))}>${label}</button>`,
          )
        }
        ${
          shown?.nextPrepared &&
          html`<button type="button" class="button primary" disabled=${isBusy}
            onClick=${() => showOutcome(act("open_poll", { room, prepared: shown.nextPrepared }, { isTransient: true }))}>${_("Open the next prepared poll")}</button>`
        }
        ${shown && html`<button type="button" class="button" aria-expanded=${isWriting} onClick=${() => setWriting(!isWriting)}>${_("New poll")}</button>`}
        <button type="button" class="button quiet" onClick=${onLeave}>${_("Leave the projector view")}</button>
      </div>
    </main>`;
}

/** @param {HTMLElement | null} field */
function focus(field) {
  field?.focus();
}

/**
 * Nobody in the room can scroll, so a long poll gets smaller letters.
 * @param {{poll: Projection["poll"] | undefined, placeholder: string}} props
 */
function Slide({ poll, placeholder }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    const slide = /** @type {HTMLElement} */ (frame.current);
    for (let percent = 100; percent >= 40; percent -= 5) {
      slide.style.fontSize = `${percent}%`;
      if (slide.scrollHeight <= slide.clientHeight) break;
    }
  });
  return html`
    <section class="projector-slide" key=${poll?.id} ref=${frame} tabindex="0" aria-label=${_("Poll")}>
      ${poll ? html`<${Question} poll=${poll} />` : html`<p>${placeholder}</p>`}
      ${poll?.isOpen && poll.choices.map((_spans, at) => html`<div class="poll-answer"><${Choice} poll=${poll} at=${at} /></div>`)}
      ${poll && !poll.isOpen && html`<${Result} poll=${poll} />`}
    </section>`;
}

/** @param {{shown: Projection}} props */
function WayIn({ shown: { poll, qrCode, address, code } }) {
  return html`
    <div class="projector-side">
      <img src=${qrCode} alt=${_("QR code for voting")} />
      <p>${address.replace(/^https?:\/\/|\/$/g, "")}</p>
      ${code && html`<p>${_("Room code")}<strong key=${code}>${code}</strong></p>`}
      ${poll && html`<p>${_("Votes")}<strong class="projector-count" key=${poll.votes}>${poll.votes}</strong></p>`}
    </div>`;
}

ignoreDoublePresses();
chat.subscribe((before) => chat.state.owner === before.owner || dropActions());
render(html`<${Projector} />`, document.body);
void follow({ showsMessages: false });
