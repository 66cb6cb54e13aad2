// The grid in which a student rates their team (bot/commands/ratings/rate_team.py).

import { useRef, useState } from "preact/hooks";
import { rated } from "./filled";
import { commandLine, outbox } from "./outbox";
import type { Controls } from "./reply_button";
import { useStore } from "./store";
import { _ } from "./texts";
import "./ratings.css";

type Block = {
  assignment: string;
  criteria: string[];
  /** Each member has a score for each criterion. */
  members: { username: string; name: string; scores: (number | null)[] }[];
  scoreMax: number;
  comment: string;
  commentMax: number;
};

export function RatingGrid({ block, controls }: { block: Block; controls: Controls }) {
  const { criteria, members } = block;
  const [problem, setProblem] = useState("");
  const isSending = useStore(outbox).items.some((item) => item.line && item.pressedOn === controls.id);
  const { ratings } = useStore(rated);
  // The values stay in sight while they are on their way, and after a refusal.
  const entered = useRef<Record<string, string> | null>(null);
  if (ratings?.assignment === block.assignment) entered.current = ratings.values;
  const scale = Array.from({ length: block.scoreMax + 1 }, (_unused, score) => score);

  function onInput({ currentTarget }: { currentTarget: HTMLFormElement }) {
    const values = Object.fromEntries(new FormData(currentTarget)) as Record<string, string>;
    rated.set({ ratings: { assignment: block.assignment, values } });
  }

  function onSubmit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const missing = event.currentTarget.querySelector("input:invalid");
    setProblem(missing ? _("Choose a rating in every row.") : "");
    if (missing instanceof HTMLElement) return missing.focus();
    const { comment, ...scores } = Object.fromEntries(new FormData(event.currentTarget));
    const given = Object.entries(scores).map(([question, score]) => `${question}:${score}`);
    const text = String(comment).trim() ? [["text", String(comment)]] : [];
    if (isSending) return;
    controls.send(commandLine(["rateteam", [block.assignment], ["scores", given.join(",")], ...text]));
    if (ratings?.assignment === block.assignment) rated.set({ ratings: null });
  }

  const row = ({ username, name, scores }: Block["members"][0], criterion: number) => (
    <div class="rating-row" role="radiogroup" aria-label={`${criteria[criterion]}: ${name}`}>
      <bdi>{name}</bdi>
      {scale.map((score) => (
        <label>
          <input
            type="radio"
            required
            name={`${username}.${criterion}`}
            value={score}
            checked={
              String(entered.current?.[`${username}.${criterion}`] ?? scores[criterion]) === String(score)
            }
          />
          {score}
        </label>
      ))}
    </div>
  );

  return (
    <form class="fields ratings" novalidate onInput={onInput} onSubmit={onSubmit}>
      {criteria.map((criterion, at) => (
        <fieldset class="field">
          <legend dir="auto">{criterion}</legend>
          {members.map((member) => row(member, at))}
        </fieldset>
      ))}
      <div class="field">
        <label class="field-label" for={`ratings-${controls.id}`}>
          {_("Comment for the staff (optional)")}
        </label>
        <textarea
          id={`ratings-${controls.id}`}
          class="input"
          name="comment"
          dir="auto"
          maxlength={block.commentMax}
          value={entered.current?.comment ?? block.comment}
        />
      </div>
      <div class="sheet-footer">
        <button class="button primary" aria-disabled={isSending}>
          {_("Send ratings")}
        </button>
        {problem && (
          <p class="field-error" role="alert">
            {problem}
          </p>
        )}
      </div>
    </form>
  );
}
