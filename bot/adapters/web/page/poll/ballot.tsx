// The card with which a student votes. It lies above whatever the page shows, and takes no focus.

import { useEffect, useRef, useState } from "preact/hooks";
import type { PollView } from "../action_types";
import { act } from "../actions";
import { serverNow } from "../chat";
import { icon } from "../icons";
import { useStore } from "../store";
import { _ } from "../texts";
import { current, showPoll } from "./current";
import { Answers, noteOn, Question } from "./result";

export function Ballot({ poll }: { poll: PollView }) {
  const { own, code } = useStore(current);
  const [isFolded, setFolded] = useState(false);
  const [isOver, setOver] = useState(false);
  const [sending, setSending] = useState(0);
  const [problem, setProblem] = useState("");
  const card = useRef<HTMLElement>(null);
  const needsCode = poll.hasCode && own?.needsCode;
  useEffect(() => {
    setOver(false);
    const timer = setTimeout(() => setOver(true), poll.shownUntil - serverNow());
    return () => clearTimeout(timer);
  }, [poll.shownUntil]);

  /** Each button sends all that is typed on the card. */
  async function send(vote?: { choice?: number }) {
    const typed = [...(card.current?.querySelectorAll("input") ?? [])].filter(({ value }) => value.trim());
    const data = {
      poll: poll.id,
      code,
      ...Object.fromEntries(typed.map(({ name, value }) => [name, value])),
      ...vote,
    };
    setSending((count) => count + 1);
    const { result, refusal } = await act("vote", data);
    setSending((count) => count - 1);
    setProblem(refusal ?? (data.code && result?.own?.needsCode ? _("That is not the room code.") : ""));
    if (!result) return;
    if (data.code) current.set({ code: "" });
    showPoll(result);
  }

  if (isOver || (isFolded && !poll.isOpen)) return null;
  if (isFolded)
    return (
      <aside class="ballot-folded" aria-label={_("Poll")}>
        <button type="button" class="button primary" onClick={() => setFolded(false)}>
          {_("Poll")}
        </button>
      </aside>
    );
  const chosen = own?.answer?.choices ?? [];
  const done = [own?.answer && _("Your vote is counted."), own?.present && _("You are marked present.")];
  const status = sending > 0 ? _("Sending…") : done.filter(Boolean).join(" ");
  return (
    <aside class="poll-card ballot" ref={card} aria-label={_("Poll")}>
      <div class="ballot-head">
        <span role="alert" key={poll.isOpen}>
          {poll.isOpen ? _("Poll") : _("Result of the poll")}
        </span>
        <button
          type="button"
          class="icon-button"
          aria-label={_("Hide the poll")}
          onClick={() => setFolded(true)}
        >
          {icon("close")}
        </button>
      </div>
      <Question poll={poll} />
      <Answers poll={poll} chosen={chosen} onChoose={(choice: number) => send({ choice })} />
      {poll.isOpen && poll.choices.length === 0 && (
        <Entry
          name="words"
          label={_("Your answer") + (poll.unit && ` (${poll.unit})`)}
          value={own?.answer?.number || own?.answer?.text}
          onSend={send}
        />
      )}
      <p class="poll-note" role="status">
        <span key={status}>{status || noteOn(poll)}</span>
      </p>
      {needsCode && (
        <Entry
          key={`code ${code}`}
          name="code"
          label={_("To be marked present, type the room code.")}
          value={code}
          inputmode="numeric"
          onSend={send}
        />
      )}
      {problem && (
        <p class="poll-problem" role="alert" key={problem}>
          {problem}
        </p>
      )}
    </aside>
  );
}

function Entry({
  name,
  label,
  value,
  inputmode,
  onSend,
}: {
  name: "words" | "code";
  label: string;
  value?: string;
  inputmode?: string;
  onSend: () => void;
}) {
  function onSubmit(event: SubmitEvent) {
    event.preventDefault();
    onSend();
  }
  return (
    <form class="poll-form" onSubmit={onSubmit}>
      <label>
        {label}
        <input name={name} required autocomplete="off" inputmode={inputmode} defaultValue={value} />
      </label>
      <button class="button primary">{_("Send")}</button>
    </form>
  );
}
