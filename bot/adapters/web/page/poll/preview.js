// The students' card in a place of the staff. A tap on a choice is no vote.

import { html, useState } from "../ui.js";
import { Answers, noteOn, Question } from "./result.js";

/** @param {{block: {poll: import("../action_types.js").PollView}}} props */
export function PollPreview({ block: { poll } }) {
  const [chosen, setChosen] = useState(/** @type {number[]} */ ([]));
  return html`
    <div class="poll-card poll-preview" key=${JSON.stringify([poll.question, poll.choices])}>
      <${Question} poll=${poll} />
      <${Answers} poll=${poll} chosen=${poll.isOpen ? chosen : []} onChoose=${(/** @type {number} */ at) => setChosen([at])} />
      ${poll.isOpen && html`<p class="poll-note">${noteOn(poll)}</p>`}
    </div>`;
}
