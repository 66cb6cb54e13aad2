// The question and the bars of a poll, on a student's page and on the projector.

import type { PollView } from "../action_types";
import { icon } from "../icons";
import { QuizPictures } from "../quiz_pictures";
import { Spans } from "../spans";
import { _ } from "../texts";
import "./poll.css";

export function Question({ poll }: { poll: PollView }) {
  return (
    <>
      <div class="poll-question" role="heading" aria-level={2}>
        <Spans spans={poll.question} />
      </div>
      <QuizPictures quiz={poll.id} pictures={poll.pictures} />
      {poll.isOpen && poll.takesSeveral && <p class="poll-note">{_("Choose all that apply.")}</p>}
    </>
  );
}

export function Choice({ poll, at }: { poll: PollView; at: number }) {
  const [letter, spans] = [String.fromCharCode(65 + at), poll.choices[at]];
  const isOnSlide = spans.length === 1 && spans[0].text === letter;
  return (
    <>
      <span class="poll-letter">{letter}</span>
      {!isOnSlide && <Spans spans={spans} />}
    </>
  );
}

export function Result({ poll, chosen = [] }: { poll: PollView; chosen?: number[] }) {
  const bar = (percent: number, label: string, kind: string) => (
    <div class={`poll-bar ${kind}`}>
      <div>
        <div style={{ width: `${percent}%` }} />
      </div>
      <span key={label}>{label}</span>
    </div>
  );
  return (
    <>
      <ul class="poll-rows">
        {poll.bars.map(({ answer, votes, percent, earlierPercent, isRight }, at) => (
          <li class={isRight ? "poll-right" : ""}>
            <div class="poll-answer">
              {poll.choices.length > 0 ? <Choice poll={poll} at={at} /> : <span>{answer[0]?.text}</span>}
              {isRight && (
                <strong>
                  {icon("check")}
                  {_("Right answer")}
                </strong>
              )}
              {chosen.includes(at) && <span class="poll-note">{_("Your vote")}</span>}
            </div>
            {bar(percent, `${percent}% (${votes})`, "")}
            {earlierPercent !== null &&
              bar(earlierPercent, _("before: {percent}%", { percent: earlierPercent }), "poll-earlier")}
          </li>
        ))}
      </ul>
      {poll.rightAnswer.length > 0 && (
        <div class="poll-answer">
          <strong>{_("Right answer")}</strong>
          <Spans spans={poll.rightAnswer} />
        </div>
      )}
      {poll.explanation.length > 0 && <Spans spans={poll.explanation} />}
    </>
  );
}

/** The buttons for voting, or the bars after the close. */
export function Answers({
  poll,
  chosen,
  onChoose,
}: {
  poll: PollView;
  chosen: number[];
  onChoose: (at: number) => void;
}) {
  if (!poll.isOpen) return <Result poll={poll} chosen={chosen} />;
  return poll.choices.map((_spans, at) => (
    <button type="button" class="poll-answer" aria-pressed={chosen.includes(at)} onClick={() => onChoose(at)}>
      <Choice poll={poll} at={at} />
      {chosen.includes(at) && icon("check")}
    </button>
  ));
}

/** A grade can reveal a vote, so a graded poll promises no secrecy. */
export function noteOn({ isGraded }: { isGraded: boolean }) {
  return isGraded ? _("A right answer counts for your grade.") : _("Nobody sees what you choose.");
}
