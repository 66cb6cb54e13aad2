// The graded work that fits what the grader checks, and the neighbours of the open piece in it.

import type { WorkToCheck } from "../action_types";
import { Store } from "../store";
import { entrance } from "./entrance";

/** The list is null until it is read. `changes` counts the steps that have made it, and the desk's list, outdated. */
export const checked = new Store({ list: null as WorkToCheck | null, changes: 0 });

const numberOf = (id: string) => Number(id.slice(1));

export function matchingWork() {
  const [{ check }, { list }] = [entrance.state.bookmark, checked.state];
  if (!check || !list) return [];
  // A deduction is the decision of whoever has graded its question.
  const question = check.part || list.comments.find(({ id }) => id === check.comment)?.criterion;
  return list.pieces.filter(
    ({ parts, comments }) =>
      (!check.comment || comments.includes(check.comment)) &&
      parts.some(({ name }) => name === check.part) &&
      (!check.grader ||
        parts.some(({ name, grader }) => grader === check.grader && (!question || name === question))),
  );
}

/** The open piece need not be in the list: a correction may have taken it out. */
export function neighbour(step: 1 | -1) {
  const at = numberOf(entrance.state.bookmark.check?.at ?? "");
  const beyond = matchingWork().filter(({ submission }) => step * (numberOf(submission) - at) > 0);
  return beyond.at(step > 0 ? 0 : -1)?.submission;
}
