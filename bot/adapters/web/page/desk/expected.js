// What the desk shows before the nodes have answered: the work after a step, and the piece after a save.
// The next piece is read, but not reserved. Otherwise each grader would hold two pieces, and at the end of
// the pile colleagues would find none.

import { shownChange } from "./points.js";

/** @import { Actions, Desk, DeskComment, DeskWork, WordingData } from "../action_types.js" */
/** @typedef {{[Name in keyof Actions]: {name: Name, data: Actions[Name]["data"]}}[keyof Actions]} Request */

/** @param {WordingData} wording */
function shown({ words, points = 0, criterion = "" }) {
  const content = [{ text: words, style: "plain", detail: "" }];
  return { words, points, criterion, content, price: shownChange(points) };
}

/**
 * @param {DeskWork} work
 * @param {string} name
 * @param {number} earned
 */
function withPartPoints(work, name, earned) {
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

/** @param {DeskWork} work */
const commentPoints = ({ comments }) =>
  comments.reduce((sum, each) => sum + (each.isChosen ? each.points : 0), 0);

/**
 * A comment leaves the points as they are, because only the nodes calculate them.
 * @param {DeskWork} work
 * @param {Request} request
 * @param {DeskWork} confirmed the work before all steps that are under way
 * @returns {DeskWork}
 */
export function workAfter(work, { name, data }, confirmed) {
  /** @type {(id: string, changes: Partial<DeskComment>) => DeskWork} */
  const withComment = (id, changes) => ({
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

/**
 * @param {DeskWork} saved it has the comments that were written or changed since `ahead` was read
 * @param {Desk} ahead
 * @returns {Desk}
 */
export function deskAfter(saved, ahead) {
  if (!ahead.work) return ahead;
  const chosen = ahead.work.comments.filter(({ isChosen }) => isChosen);
  const offered = saved.comments
    .filter(({ id, onlyHere }) => id && !onlyHere && !chosen.some((each) => each.id === id))
    .map((each) => ({ ...each, isChosen: false, places: [] }));
  return { ...ahead, previousPiece: saved.piece, work: { ...ahead.work, comments: [...offered, ...chosen] } };
}
