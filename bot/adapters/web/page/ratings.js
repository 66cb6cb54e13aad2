// The grid in which a student rates their team (bot/commands/ratings/rate_team.py).

import { rated } from "./filled.js";
import { commandLine, outbox } from "./outbox.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { html, useRef, useState } from "./ui.js";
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
  const { ratings } = useStore(rated);
  // The values stay in sight while they are on their way, and after a refusal.
  const entered = useRef(/** @type {Record<string, string> | null} */ (null));
  if (ratings?.assignment === block.assignment) entered.current = ratings.values;
  const scale = Array.from({ length: block.scoreMax + 1 }, (_unused, score) => score);

  /** @param {{currentTarget: HTMLFormElement}} event */
  function onInput({ currentTarget }) {
    const values = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(currentTarget)));
    rated.set({ ratings: { assignment: block.assignment, values } });
  }

  /** @param {Event & {currentTarget: HTMLFormElement}} event */
  function onSubmit(event) {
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

  /** @type {(member: Block["members"][0], criterion: number) => unknown} */
  const row = ({ username, name, scores }, criterion) => html`
    <div class="rating-row" role="radiogroup" aria-label="${criteria[criterion]}: ${name}">
      <bdi>${name}</bdi>
      ${scale.map(
        (score) => html`<label>
          <input type="radio" required name="${username}.${criterion}" value=${score}
            checked=${String(entered.current?.[`${username}.${criterion}`] ?? scores[criterion]) === String(score)} />${score}
        </label>`,
      )}
    </div>`;

  return html`
    <form class="fields ratings" novalidate onInput=${onInput} onSubmit=${onSubmit}>
      ${criteria.map(
        (criterion, at) => html`<fieldset class="field">
          <legend dir="auto">${criterion}</legend>
          ${members.map((member) => row(member, at))}
        </fieldset>`,
      )}
      <div class="field">
        <label class="field-label" for="ratings-${controls.id}">${_("Comment for the staff (optional)")}</label>
        <textarea id="ratings-${controls.id}" class="input" name="comment" dir="auto" maxlength=${block.commentMax} value=${entered.current?.comment ?? block.comment} />
      </div>
      <div class="sheet-footer">
        <button class="button primary" aria-disabled=${isSending}>${_("Send ratings")}</button>
        ${problem && html`<p class="field-error" role="alert">${problem}</p>`}
      </div>
    </form>`;
}
