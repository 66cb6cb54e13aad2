// The edited quiz as data: new questions, and the merge with a colleague's change.

import { randomId } from "../api.js";

/** @import { EditedQuiz } from "../action_types.js" */
/** @import { Content, Draft, Question } from "./drafts.js" */

export const NO_ANSWER = { text: "", right: false, item: "", percent: "" };

/** @type {(one: unknown, other: unknown) => boolean} */
export const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** @param {Question} question */
const withoutKey = ({ key: _key, ...question }) => question;

/**
 * @param {Question} [previous] whose kind and points it takes
 * @returns {Question}
 */
export function newQuestion(previous) {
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

/**
 * @param {EditedQuiz} quiz
 * @returns {Content}
 */
export function contentOf(quiz) {
  const questions = quiz.questions.map((each, at) => ({ ...each, key: String(at) }));
  return { ...quiz, questions: questions.length > 0 ? questions : [newQuestion()] };
}

/** @param {Content} content */
export function quizOf(content) {
  return { ...content, questions: content.questions.map(withoutKey) };
}

/**
 * The draft with a colleague's changes. Where both have changed the same part, it keeps the draft's.
 * @param {Draft} draft
 * @param {EditedQuiz} theirs
 * @returns {{content: Content, replaces: "nothing" | "parts" | "questions"}}
 */
export function merged({ base, content: own }, theirs) {
  let hasConflict = false;
  /** @type {<Part>(before: Part, mine: Part, other: Part) => Part} */
  const pick = (before, mine, other) => {
    if (isSame(mine, before)) return other;
    hasConflict ||= !isSame(other, before) && !isSame(other, mine);
    return mine;
  };
  const settings = { ...own.settings };
  for (const name of /** @type {(keyof typeof settings)[]} */ (Object.keys(settings)))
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

/**
 * Whether questions were only corrected or appended.
 * @param {EditedQuiz} before
 * @param {EditedQuiz} after
 */
function keepsPlaces(before, after) {
  const texts = after.questions.map(({ text }) => text);
  const [old, current] = [before, after].map(({ groups }) => groups.map(({ key }) => key));
  return (
    isSame(old, current) &&
    before.questions.every(
      ({ text }, at) => text === texts[at] || (at < texts.length && !texts.includes(text)),
    )
  );
}
