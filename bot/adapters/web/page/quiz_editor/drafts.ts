// The edits of quizzes that the nodes do not have yet. `unsent` keeps them over a reload.

import type { EditedQuestion, EditedQuiz } from "../action_types";
import { actions } from "../actions";
import { Store } from "../store";

/** Its key is its index in `base`, or else random. */
export type Question = EditedQuestion & { key: string };

export type Content = Omit<EditedQuiz, "questions"> & { questions: Question[] };

export type Draft = {
  /** The id of the quiz; empty for a new one. */
  id: string;
  /** The stored quiz that the user has seen. */
  base: EditedQuiz;
  content: Content;
  editedMs: number;
};

export const quizDrafts = new Store({ drafts: [] as Draft[] });

export function draftOf(id: string) {
  return quizDrafts.state.drafts.find((each) => each.id === id);
}

function withoutDraft(id: string) {
  return quizDrafts.state.drafts.filter((each) => each !== draftOf(id));
}

export function keepDraft(draft: Draft) {
  quizDrafts.set({ drafts: [draft, ...withoutDraft(draft.id)] });
}

/** @param left by another tab. A second draft for one quiz is shown when the first is done */
export function resumeDrafts(left: Draft[]) {
  const { drafts } = quizDrafts.state;
  const others = left.filter(({ editedMs }) => !drafts.some((each) => each.editedMs === editedMs));
  if (others.length > 0) quizDrafts.set({ drafts: [...drafts, ...others] });
}

export function dropDraft(id: string) {
  quizDrafts.set({ drafts: withoutDraft(id) });
}

// A save can end after a reload that does not show the editor.
actions.subscribe((before) => {
  const { done } = actions.state;
  if (done !== before.done && done?.item.name === "save_quiz" && done.outcome.result)
    dropDraft(done.item.data.assignment ?? "");
});
