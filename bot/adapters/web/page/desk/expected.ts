// What the desk shows before the nodes have answered: the work after a step, and the piece after a save.
// The next piece is read, but not reserved. Otherwise each grader would hold two pieces, and at the end of
// the pile colleagues would find none.

import type { Actions, Desk, DeskComment, DeskWork, WordingData } from "../action_types";
import { shownChange } from "./points";

export type Request = { [Name in keyof Actions]: { name: Name; data: Actions[Name]["data"] } }[keyof Actions];

function shown({ words, points = 0, criterion = "" }: WordingData) {
  const content = [{ text: words, style: "plain", detail: "" }];
  return { words, points, criterion, content, price: shownChange(points) };
}

function withPartPoints(work: DeskWork, name: string, earned: number) {
  const change = earned - (work.parts.find((part) => part.name === name)?.earned ?? earned);
  const parts = work.parts.map((part) => (part.name === name ? { ...part, earned } : part));
  return {
    ...work,
    parts,
    earned: work.earned + change,
    adjustment: work.adjustment + change,
    inParts: work.inParts + change,
  };
}

const commentPoints = ({ comments }: DeskWork) =>
  comments.reduce((sum, each) => sum + (each.isChosen ? each.points : 0), 0);

/**
 * A comment leaves the points as they are, because only the nodes calculate them.
 * @param confirmed the work before all steps that are under way
 */
export function workAfter(work: DeskWork, { name, data }: Request, confirmed: DeskWork): DeskWork {
  const withComment = (id: string, changes: Partial<DeskComment>): DeskWork => ({
    ...work,
    comments: work.comments.map((each) => (each.id === id ? { ...each, ...changes } : each)),
  });
  switch (name) {
    case "give_comment":
      return withComment(data.id, { isChosen: true, ...(data.wording && shown(data.wording)) });
    case "take_back_comment":
      return withComment(data.id, { isChosen: false });
    case "write_comment": {
      const added = { id: "", uses: 0, isChosen: true, onlyHere: data.decision === "here", places: [] };
      return { ...work, comments: [...work.comments, { ...added, ...shown(data.wording) }] };
    }
    case "adjust_points": {
      if (data.part) return withPartPoints(work, data.part, data.points);
      const unadjusted =
        confirmed.earned - confirmed.adjustment + commentPoints(work) - commentPoints(confirmed);
      return { ...work, adjustment: data.points + (data.isTotal ? -unadjusted : work.inParts) };
    }
    case "set_feedback":
      return { ...work, ownFeedback: data.words };
  }
  return work;
}

/** @param saved it has the comments that were written or changed since `ahead` was read */
export function deskAfter(saved: DeskWork, ahead: Desk): Desk {
  if (!ahead.work) return ahead;
  const chosen = ahead.work.comments.filter(({ isChosen }) => isChosen);
  const offered = saved.comments
    .filter(({ id, onlyHere }) => id && !onlyHere && !chosen.some((each) => each.id === id))
    .map((each) => ({ ...each, isChosen: false, places: [] }));
  return { ...ahead, previousPiece: saved.piece, work: { ...ahead.work, comments: [...offered, ...chosen] } };
}
