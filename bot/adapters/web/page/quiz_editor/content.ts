// The edited quiz as data: new questions, and the merge with a colleague's change.

import type { EditedQuiz } from "../action_types";
import { randomId } from "../api";
import type { Content, Draft, Question } from "./drafts";

export const NO_ANSWER = { text: "", right: false, item: "", percent: "" };

export const isSame = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const withoutKey = ({ key: _key, ...question }: Question) => question;

/** @param previous whose kind and points it takes */
export function newQuestion(previous?: Question): Question {
  return {
    key: "first",
    kind: previous?.kind ?? "one",
    text: "",
    points: previous?.points ?? "1",
    answers: [NO_ANSWER, NO_ANSWER],
    number: "",
    tolerance: "",
    unit: "",
    matchCase: false,
    fixedChoices: false,
    explanation: "",
    group: "",
    pictures: [],
    hasCredit: false,
  };
}

export function contentOf(quiz: EditedQuiz): Content {
  const questions = quiz.questions.map((each, at) => ({ ...each, key: String(at) }));
  return { ...quiz, questions: questions.length > 0 ? questions : [newQuestion()] };
}

export function quizOf(content: Content) {
  return { ...content, questions: content.questions.map(withoutKey) };
}

/** The draft with a colleague's changes. Where both have changed the same part, it keeps the draft's. */
export function merged(
  { base, content: own }: Draft,
  theirs: EditedQuiz,
): { content: Content; replaces: "nothing" | "parts" | "questions" } {
  let hasConflict = false;
  const pick: <Part>(before: Part, mine: Part, other: Part) => Part = (before, mine, other) => {
    if (isSame(mine, before)) return other;
    hasConflict ||= !isSame(other, before) && !isSame(other, mine);
    return mine;
  };
  const settings = { ...own.settings };
  for (const name of Object.keys(settings) as (keyof typeof settings)[])
    Object.assign(settings, { [name]: pick(base.settings[name], settings[name], theirs.settings[name]) });

  let { questions, groups } = own;
  if (isSame([quizOf(own).questions, groups], [base.questions, base.groups])) {
    ({ questions, groups } = contentOf(theirs));
  } else if (keepsPlaces(base, theirs)) {
    const kept = base.questions.map((before, at) => {
      const mine = own.questions.find(({ key }) => key === String(at));
      return pick(before, mine && withoutKey(mine), theirs.questions[at]);
    });
    questions = [
      ...questions.map((each) => ({ ...each, ...kept[Number(each.key)] })),
      ...contentOf(theirs).questions.slice(base.questions.length),
    ];
    groups = pick(base.groups, groups, theirs.groups);
  } else {
    questions = questions.map((each) => ({ ...each, key: randomId() }));
    return { content: { settings, groups, questions }, replaces: "questions" };
  }
  return { content: { settings, groups, questions }, replaces: hasConflict ? "parts" : "nothing" };
}

/** Whether questions were only corrected or appended. */
function keepsPlaces(before: EditedQuiz, after: EditedQuiz) {
  const texts = after.questions.map(({ text }) => text);
  const [old, current] = [before, after].map(({ groups }) => groups.map(({ key }) => key));
  return (
    isSame(old, current) &&
    before.questions.every(
      ({ text }, at) => text === texts[at] || (at < texts.length && !texts.includes(text)),
    )
  );
}
