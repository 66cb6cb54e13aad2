// Takes a passage that is selected in the reader to the tutor, or into a new thread.

import { act } from "./actions";
import { EMPTY, park, parked } from "./draft";
import { go } from "./navigation";
import { sendCommand } from "./outbox";
import { _ } from "./texts";
import type { Quote } from "./viewer/view";

export function sendQuote({ recipient, item, source, text, question }: Quote) {
  if (recipient === "tutor") {
    // The tutor looks first in the item that was opened last, which may be another one by now.
    void act("note_look", { place: "", item }, { isTransient: true });
    return sendCommand(`/ask tutor ${question || _("What does this mean?")}\n“${text}”`);
  }
  const to = { key: `thread new${item}`, name: _("New thread"), address: `questions/new/${item}`, press: "" };
  // A draft that is already there keeps its audience.
  const choices = parked.state.drafts.find((each) => each.to.key === to.key)?.choices;
  park({ ...EMPTY, text: `“${text}” (${source})\n\n${question}`, to, choices });
  go(to.address);
}
