// The projector's page. It imports nothing that draws a name, a message or a place, and has no link to them.

import { render } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Projection } from "../action_types";
import { act, dropActions, query } from "../actions";
import { RequestError } from "../api";
import { chat, follow } from "../chat";
import { ignoreDoublePresses } from "../double_presses";
import { useStore } from "../store";
import { _ } from "../texts";
import { Choice, Question, Result } from "./result";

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
  if (user && !hasLeft) return <Screen key={owner} onLeave={() => setLeft(true)} />;
  let text = _("You can close this window. If your screen is mirrored, disconnect the projector first.");
  if (!loaded) text = failure?.message ?? _("Loading…");
  else if (!user) text = _("Sign in to the course in another window. The poll then appears here.");
  return (
    <main class="placeholder">
      <section class="card">
        <h1>{course || "Homeroom"}</h1>
        <p role="status" key={text}>
          {text}
        </p>
        {user && <p>{_("You are still signed in. On a shared computer, open the course and sign out.")}</p>}
        {user && (
          <button type="button" class="button" ref={focus} onClick={() => setLeft(false)}>
            {_("Show the poll again")}
          </button>
        )}
      </section>
    </main>
  );
}

function Screen({ onLeave }: { onLeave: () => void }) {
  const [shown, setShown] = useState<Projection | null>(null);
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

  async function showOutcome(action: Promise<{ result?: Projection; refusal?: string }>) {
    setBusy(true);
    const outcome = await action;
    writes.current += 1;
    setBusy(false);
    setRefusal(outcome.refusal ?? "");
    if (!outcome.result) return;
    setShown(outcome.result);
    setWriting(false);
  }

  function ask(event: SubmitEvent & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const [question, choices] = ["question", "choices"].map((name) => String(fields.get(name)));
    void showOutcome(act("open_poll", { room, question, choices }, { isTransient: true }));
  }

  const poll = shown?.poll;
  const problem = refusal || failure;
  return (
    <main class="projector">
      <h1 class="visually-hidden">{_("Projector view")}</h1>
      <Slide poll={poll} placeholder={shown ? _("No poll is open.") : ""} />
      {shown && <WayIn shown={shown} />}
      <div class="projector-controls">
        {problem && (
          <p class="poll-problem" role="alert" key={problem}>
            {problem}
          </p>
        )}
        {isWriting && (
          <form class="poll-form" onSubmit={ask}>
            <label>
              {_("Question")}
              <input name="question" required autocomplete="off" ref={focus} />
            </label>
            <label>
              {_("Choices")}
              <input name="choices" autocomplete="off" defaultValue={_("Yes / No")} />
            </label>
            <button class="button primary" disabled={isBusy}>
              {_("Open the poll")}
            </button>
          </form>
        )}
        {poll &&
          shown.steps.map(({ step, label }) => (
            <button
              type="button"
              key={step}
              class={`button ${step === "close" ? "primary" : ""}`}
              disabled={isBusy}
              onClick={() => showOutcome(act("poll_step", { poll: poll.id, step }, { isTransient: true }))}
            >
              {label}
            </button>
          ))}
        {shown?.nextPrepared && (
          <button
            type="button"
            class="button primary"
            disabled={isBusy}
            onClick={() =>
              showOutcome(act("open_poll", { room, prepared: shown.nextPrepared }, { isTransient: true }))
            }
          >
            {_("Open the next prepared poll")}
          </button>
        )}
        {shown && (
          <button
            type="button"
            class="button"
            aria-expanded={isWriting}
            onClick={() => setWriting(!isWriting)}
          >
            {_("New poll")}
          </button>
        )}
        <button type="button" class="button quiet" onClick={onLeave}>
          {_("Leave the projector view")}
        </button>
      </div>
    </main>
  );
}

function focus(field: HTMLElement | null) {
  field?.focus();
}

/** Nobody in the room can scroll, so a long poll gets smaller letters. */
function Slide({ poll, placeholder }: { poll: Projection["poll"] | undefined; placeholder: string }) {
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const slide = frame.current as HTMLElement;
    for (let percent = 100; percent >= 40; percent -= 5) {
      slide.style.fontSize = `${percent}%`;
      if (slide.scrollHeight <= slide.clientHeight) break;
    }
  });
  return (
    <section class="projector-slide" key={poll?.id} ref={frame} tabindex={0} aria-label={_("Poll")}>
      {poll ? <Question poll={poll} /> : <p>{placeholder}</p>}
      {poll?.isOpen &&
        poll.choices.map((_spans, at) => (
          <div class="poll-answer">
            <Choice poll={poll} at={at} />
          </div>
        ))}
      {poll && !poll.isOpen && <Result poll={poll} />}
    </section>
  );
}

function WayIn({ shown: { poll, qrCode, address, code } }: { shown: Projection }) {
  return (
    <div class="projector-side">
      <img src={qrCode} alt={_("QR code for voting")} />
      <p>{address.replace(/^https?:\/\/|\/$/g, "")}</p>
      {code && (
        <p>
          {_("Room code")}
          <strong key={code}>{code}</strong>
        </p>
      )}
      {poll && (
        <p>
          {_("Votes")}
          <strong class="projector-count" key={poll.votes}>
            {poll.votes}
          </strong>
        </p>
      )}
    </div>
  );
}

ignoreDoublePresses();
chat.subscribe((before) => chat.state.owner === before.owner || dropActions());
render(<Projector />, document.body);
void follow({ showsMessages: false });
