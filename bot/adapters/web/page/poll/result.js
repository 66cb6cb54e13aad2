// The question and the bars of a poll, on a student's page and on the projector.

import { icon } from "../icons.js";
import { QuizPictures } from "../quiz_pictures.js";
import { Spans } from "../spans.js";
import { _ } from "../texts.js";
import { html } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";

/** @import { PollView } from "../action_types.js" */

await loadStyles(new URL("poll.css", import.meta.url));

/** @param {{poll: PollView}} props */
export function Question({ poll }) {
  return html`
    <div class="poll-question" role="heading" aria-level="2"><${Spans} spans=${poll.question} /></div>
    <${QuizPictures} quiz=${poll.id} pictures=${poll.pictures} />
    ${poll.isOpen && poll.takesSeveral && html`<p class="poll-note">${_("Choose all that apply.")}</p>`}`;
}

/** @param {{poll: PollView, at: number}} props */
export function Choice({ poll, at }) {
  const [letter, spans] = [String.fromCharCode(65 + at), poll.choices[at]];
  const isOnSlide = spans.length === 1 && spans[0].text === letter;
  return html`<span class="poll-letter">${letter}</span>${!isOnSlide && html`<${Spans} spans=${spans} />`}`;
}

/** @param {{poll: PollView, chosen?: number[]}} props */
export function Result({ poll, chosen = [] }) {
  /** @type {(percent: number, label: string, kind: string) => unknown} */
  const bar = (percent, label, kind) => html`
    <div class="poll-bar ${kind}"><div><div style=${{ width: `${percent}%` }}></div></div><span key=${label}>${label}</span></div>`;
  return html`
    <ul class="poll-rows">
      ${poll.bars.map(
        ({ answer, votes, percent, earlierPercent, isRight }, at) => html`
          <li class=${isRight ? "poll-right" : ""}>
            <div class="poll-answer">
              ${poll.choices.length > 0 ? html`<${Choice} poll=${poll} at=${at} />` : html`<span>${answer[0]?.text}</span>`}
              ${isRight && html`<strong>${icon("check")}${_("Right answer")}</strong>`}
              ${chosen.includes(at) && html`<span class="poll-note">${_("Your vote")}</span>`}
            </div>
            ${bar(percent, `${percent}% (${votes})`, "")}
            ${earlierPercent !== null && bar(earlierPercent, _("before: {percent}%", { percent: earlierPercent }), "poll-earlier")}
          </li>`,
      )}
    </ul>
    ${poll.rightAnswer.length > 0 && html`<div class="poll-answer"><strong>${_("Right answer")}</strong><${Spans} spans=${poll.rightAnswer} /></div>`}
    ${poll.explanation.length > 0 && html`<${Spans} spans=${poll.explanation} />`}`;
}

/**
 * The buttons for voting, or the bars after the close.
 * @param {{poll: PollView, chosen: number[], onChoose: (at: number) => void}} props
 */
export function Answers({ poll, chosen, onChoose }) {
  if (!poll.isOpen) return html`<${Result} poll=${poll} chosen=${chosen} />`;
  return poll.choices.map(
    (_spans, at) => html`
      <button type="button" class="poll-answer" aria-pressed=${chosen.includes(at)} onClick=${() => onChoose(at)}>
        <${Choice} poll=${poll} at=${at} />${chosen.includes(at) && icon("check")}
      </button>`,
  );
}

/**
 * A grade can reveal a vote, so a graded poll promises no secrecy.
 * @param {{isGraded: boolean}} poll
 */
export function noteOn({ isGraded }) {
  return isGraded ? _("A right answer counts for your grade.") : _("Nobody sees what you choose.");
}
