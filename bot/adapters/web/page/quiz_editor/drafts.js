// The edits of quizzes that the nodes do not have yet. `unsent` keeps them over a reload.

import { actions } from "../actions.js";
import { Store } from "../store.js";

/** @import { EditedQuestion, EditedQuiz } from "../action_types.js" */

/**
 * @typedef {EditedQuestion & {key: string}} Question its key is its index in `base`, or else random
 * @typedef {Omit<EditedQuiz, "questions"> & {questions: Question[]}} Content
 * @typedef {object} Draft
 * @property {string} id of the quiz; empty for a new one
 * @property {EditedQuiz} base the stored quiz that the user has seen
 * @property {Content} content
 * @property {number} editedMs
 */

export const quizDrafts = new Store({ drafts: /** @type {Draft[]} */ ([]) });

/** @param {string} id */
export function draftOf(id) {
  return quizDrafts.state.drafts.find((each) => each.id === id);
}

/** @param {string} id */
function withoutDraft(id) {
  return quizDrafts.state.drafts.filter((each) => each !== draftOf(id));
}

/** @param {Draft} draft */
export function keepDraft(draft) {
  quizDrafts.set({ drafts: [draft, ...withoutDraft(draft.id)] });
}

/** @param {Draft[]} left by another tab. A second draft for one quiz is shown when the first is done */
export function resumeDrafts(left) {
  const { drafts } = quizDrafts.state;
  const others = left.filter(({ editedMs }) => !drafts.some((each) => each.editedMs === editedMs));
  if (others.length > 0) quizDrafts.set({ drafts: [...drafts, ...others] });
}

/** @param {string} id */
export function dropDraft(id) {
  quizDrafts.set({ drafts: withoutDraft(id) });
}

// A save can end after a reload that does not show the editor.
actions.subscribe((before) => {
  const { done } = actions.state;
  if (done !== before.done && done?.item.name === "save_quiz" && done.outcome.result)
    dropDraft(done.item.data.assignment ?? "");
});
