// The results that close their task, and become one line with Undo.

import { linkOf } from "../addresses";
import { plainText } from "../chat";
import type { Message, Span } from "../protocol";

const RESULT_LINES_MAX = 3;

export function sentencesOf({ spans, blocks = [] }: Message) {
  const texts = blocks.length > 0 ? blocks.filter(({ kind }) => kind === "Text") : [{ spans }];
  return texts.flatMap((each) => plainText(each.spans as Span[]).split("\n")).filter(Boolean);
}

/**
 * Whether one line with Undo says enough. A warning, which is bold, a file or a next step keeps the task open.
 * A button that only opens a place or a command is no such step.
 */
export function isSimpleResult(message: Message) {
  const { kind, spans, blocks = [], files, buttons } = message;
  const others = buttons.flat().filter(({ data }) => data.includes(":") && !linkOf(data));
  return (
    kind === "saved" &&
    others.length === 1 &&
    others[0].data.startsWith("undo:") &&
    files.length === 0 &&
    blocks.every((each) => ["Text", "Facts"].includes(each.kind) || each.stage === "showing") &&
    spans.slice(1).every(({ style }) => style !== "bold") &&
    sentencesOf(message).length <= RESULT_LINES_MAX
  );
}
