// The students' card in a place of the staff. A tap on a choice is no vote.

import { useState } from "preact/hooks";
import type { PollView } from "../action_types";
import { Answers, noteOn, Question } from "./result";

export function PollPreview({ block: { poll } }: { block: { poll: PollView } }) {
  const [chosen, setChosen] = useState<number[]>([]);
  return (
    <div class="poll-card poll-preview" key={JSON.stringify([poll.question, poll.choices])}>
      <Question poll={poll} />
      <Answers poll={poll} chosen={poll.isOpen ? chosen : []} onChoose={(at: number) => setChosen([at])} />
      {poll.isOpen && <p class="poll-note">{noteOn(poll)}</p>}
    </div>
  );
}
