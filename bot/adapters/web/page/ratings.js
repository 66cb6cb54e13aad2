// The grid in which a student rates their team (bot/commands/ratings/rate_team.py).

import { commandLine, outbox } from "./outbox.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { html, useState } from "./ui.js";
import { loadStyles } from "./viewer/styles.js";

/**
 * @typedef {object} Block
 * @property {string} assignment
 * @property {string[]} criteria
 * @property {{username: string, name: string, scores: (number | null)[]}[]} members with a score for each criterion
 * @property {number} scoreMax
 * @property {string} comment
 * @property {number} commentMax
 */

await loadStyles(new URL("ratings.css", import.meta.url));

/** @param {{block: Block, controls: import("./blocks.js").Controls}} props */
export function RatingGrid({ block, controls }) {
  const { criteria, members } = block;
  const [problem, setProblem] = useState("");
  const isSending = useStore(outbox).items.some((item) => item.line && item.pressedOn === controls.id);
  const scale = Array.from({ length: block.scoreMax + 1 }, (_unused, score) => score);

  /** @param {Event & {currentTarget: HTMLFormElement}} event */
  function onSubmit(event) {
    event.preventDefault();
    const missing = event.currentTarget.querySelector("input:invalid");
    setProblem(missing ? _("Choose a rating in every row.") : "");
    if (missing instanceof HTMLElement) return missing.focus();
    const { comment, ...scores } = Object.fromEntries(new FormData(event.currentTarget));
    const given = Object.entries(scores).map(([question, score]) => `${question}:${score}`);
    const text = String(comment).trim() ? [["text", String(comment)]] : [];
    if (!isSending)
      controls.send(commandLine(["rateteam", [block.assignment], ["scores", given.join(",")], ...text]));
  }

  /** @type {(member: Block["members"][0], criterion: number) => unknown} */
  const row = ({ username, name, scores }, criterion) => html`
    <div class="rating-row" role="radiogroup" aria-label="${criteria[criterion]}: ${name}">
      <bdi>${name}</bdi>
      ${scale.map(
        (score) => html`<label>
          <input type="radio" required name="${username}.${criterion}" value=${score} defaultChecked=${scores[criterion] === score} />${score}
        </label>`,
      )}
    </div>`;

  return html`
    <form class="fields ratings" novalidate onSubmit=${onSubmit}>
      ${criteria.map(
        (criterion, at) => html`<fieldset class="field">
          <legend dir="auto">${criterion}</legend>
          ${members.map((member) => row(member, at))}
        </fieldset>`,
      )}
      <div class="field">
        <label class="field-label" for="ratings-${controls.id}">${_("Comment for the staff (optional)")}</label>
        <textarea id="ratings-${controls.id}" class="input" name="comment" dir="auto" maxlength=${block.commentMax} defaultValue=${block.comment} />
      </div>
      <div class="sheet-footer">
        <button class="button primary" aria-disabled=${isSending}>${_("Send ratings")}</button>
        ${problem && html`<p class="field-error" role="alert">${problem}</p>`}
      </div>
    </form>`;
}
