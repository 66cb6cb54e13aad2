// The poll on the projector. It takes the whole page, so no name, message or notification can appear.

import { act, query } from "../actions.js";
import { CHAT, PROJECTOR } from "../addresses.js";
import { RequestError } from "../api.js";
import { chat } from "../chat.js";
import { go, navigation } from "../navigation.js";
import { _ } from "../texts.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui.js";
import { Choice, Question, Result } from "./result.js";

/** @import { Projection } from "../action_types.js" */

const READ_MILLISECONDS = 1000;

export function Screen() {
  const room = { poll: navigation.state.address.match(PROJECTOR)?.[1] ?? "" };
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
    document.title = chat.state.course || "Homeroom";
    void read();
    const timer = setInterval(read, READ_MILLISECONDS);
    return () => clearInterval(timer);
  }, []);

  /** @param {Promise<{result?: Projection, refusal?: string}>} action */
  async function follow(action) {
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
    void follow(act("open_poll", { room, question, choices }, { isTransient: true }));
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
                onClick=${(/** @type {MouseEvent} */ { detail: clicks }) => clicks > 1 || follow(act("poll_step", { poll: poll.id, step }, { isTransient: true }))}>${label}</button>`,
          )
        }
        ${shown && html`<button type="button" class="button" aria-expanded=${isWriting} onClick=${() => setWriting(!isWriting)}>${_("New poll")}</button>`}
        <button type="button" class="button quiet" onClick=${() => go(CHAT)}>${_("Leave the projector view")}</button>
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
