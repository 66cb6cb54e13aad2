// Translates the unsent choices that a page of 0.6.0 has stored as options of /gradenext.

/** @import { DeskWork, MarkPlaceData } from "../action_types.js" */
/** @import { Typed } from "./typed.js" */

const CALL = /:submission=(\w+)(?::of=(\d*)(?:[vr](\d+))?)?$/;
const PLACE = /^(\w+)(?:\/(.*))?:(page |cell |)([\d@,-]+)$/s;

/**
 * Returns the entries that have such a choice for this piece and version, in today's form.
 * @param {Typed[]} entries
 * @param {DeskWork} work
 * @returns {Typed[]}
 */
export function releasedChoices(entries, { piece, parts }) {
  return entries.flatMap((entry) => {
    const { call = "", add, remove, at, not_at } = /** @type {Record<string, string>} */ (entry.choice ?? {});
    const [, submission, number, version = ""] = CALL.exec(call) ?? [];
    const isQuiz = parts.some(({ question }) => question.length > 0);
    const part = number ? (isQuiz ? `Question ${number}` : parts[Number(number) - 1]?.name) : "";
    if (submission !== piece.submissionId || part !== piece.part || version !== `${piece.version ?? ""}`)
      return [];
    const given = { id: add, places: placesIn(at), removedPlace: placesIn(not_at)[0] };
    return [{ ...entry, choice: { piece, ...(remove ? { id: remove, takesBack: true } : given) } }];
  });
}

/** @returns {MarkPlaceData[]} */
function placesIn(word = "") {
  const [, file, member, kind, numbers] = PLACE.exec(word) ?? [];
  if (!file) return [];
  const source = { sha256: file === "text" ? "" : file, member };
  const [first, second, y, width, height] = numbers.split(/\D/).map(Number);
  if (kind === "page ") return [{ ...source, page: first, x: second, y, width, height }];
  return [kind ? { ...source, cell: first } : { ...source, firstLine: first, lastLine: second }];
}
