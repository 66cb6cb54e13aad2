"""The questions of quizzes, and which answers are right."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from decimal import Decimal

from lms_cluster.classroom import ids
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import (
    POINTS_MAX,
    QUIZ_CHOICE_CHARACTERS_MAX,
    QUIZ_CHOICES_MAX,
    QUIZ_CHOICES_MIN,
    QUIZ_EXPLANATION_CHARACTERS_MAX,
    QUIZ_QUESTION_CHARACTERS_MAX,
    QUIZ_QUESTIONS_MAX,
)
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import Quiz

CODE_CHOICES_VERSION = 9
"""From these rules on, a choice can have several lines."""

_NUMBER = re.compile(r"-?\d{1,12}(\.\d{1,9})?", re.ASCII)
"""Few enough digits for exact calculations with Decimal."""


def check_quiz(data: lms.NewAssignment, fields: Fields, version: int) -> None:
    questions = data.quiz.questions
    if not 1 <= len(questions) <= QUIZ_QUESTIONS_MAX:
        fields.wrong(
            "quiz.questions", "COUNT_OUT_OF_RANGE", min=1, max=QUIZ_QUESTIONS_MAX, sent=len(questions)
        )
        return
    for place, question in enumerate(questions):
        _check_question(f"quiz.questions[{place}]", question, fields, version)
    total = sum(map(hundredths_of, questions))
    if divmod(total, 100) != (data.points, data.hundredths):
        fields.wrong("points", "QUIZ_TOTAL", points=points_text(total), sent=points_text(hundredths_of(data)))
    if data.rubric:
        fields.wrong("rubric", "QUIZ_WITH_RUBRIC")
    if not data.HasField("cutoff"):
        fields.wrong("cutoff", "QUIZ_WITHOUT_CUTOFF")


def _check_question(field: str, question: lms.QuizQuestion, fields: Fields, version: int) -> None:
    fields.text(f"{field}.text", question.text, QUIZ_QUESTION_CHARACTERS_MAX)
    fields.text(f"{field}.explanation", question.explanation, QUIZ_EXPLANATION_CHARACTERS_MAX, optional=True)
    fields.points(f"{field}.points", question.points, POINTS_MAX)
    fields.points(f"{field}.hundredths", question.hundredths, 99)
    if not question.choices:
        if not _NUMBER.fullmatch(question.number):
            fields.wrong(f"{field}.number", "QUIZ_NUMBER")
        if question.tolerance and not _NUMBER.fullmatch(question.tolerance):
            fields.wrong(f"{field}.tolerance", "QUIZ_NUMBER")
        return
    check_choice = fields.text if version >= CODE_CHOICES_VERSION else fields.line
    for choice in question.choices:
        check_choice(f"{field}.choices", choice, QUIZ_CHOICE_CHARACTERS_MAX)
    right = list(question.right)
    different = len(set(question.choices)) == len(question.choices)
    in_order = right == sorted(set(right)) and right and right[-1] < len(question.choices)
    if not (QUIZ_CHOICES_MIN <= len(question.choices) <= QUIZ_CHOICES_MAX and different and in_order):
        fields.wrong(f"{field}.choices", "QUIZ_CHOICES", min=QUIZ_CHOICES_MIN, max=QUIZ_CHOICES_MAX)


def check_questions_in_use(before: lms.NewQuiz, after: lms.NewQuiz, fields: Fields) -> None:
    """Before FAIR_POINTS_VERSION, existing answers keep their indexes, which must fit the new questions."""
    if [form_of(question) for question in before.questions] != [form_of(each) for each in after.questions]:
        fields.wrong("quiz", "QUIZ_IN_USE")


def form_of(question: lms.QuizQuestion) -> tuple[int, bool]:
    return len(question.choices), question.choose_all


def put_quiz(assignment: Assignment, quiz: lms.NewQuiz) -> None:
    """Replaces the questions."""
    content = quiz.SerializeToString(deterministic=True)
    Quiz.insert(assignment=assignment.number, content=content).on_conflict_replace().execute()


_quizzes = CompiledSelect(Quiz.select().where(Quiz.assignment.in_(LIST_PARAMETER)))


def quizzes_of(assignments: Sequence[int]) -> Mapping[int, lms.NewQuiz]:
    """By assignment number, without the assignments that are not quizzes."""
    rows = _quizzes.rows(list(assignments))
    return {row.assignment_id: lms.NewQuiz.FromString(bytes(row.content)) for row in rows}


def quiz_of(assignment: Assignment) -> lms.NewQuiz:
    """Raises LmsError NO_QUIZ."""
    quiz = quizzes_of([assignment.number]).get(assignment.number)
    if quiz is None:
        raise lms_error("NO_QUIZ", assignment=ids.ASSIGNMENT.id(assignment.number))
    return quiz


def checked_answer(question: lms.QuizQuestion, data: lms.NewQuizAnswer, fields: Fields) -> str:
    """The answer as it is stored: "0,2" or "9.81"."""
    if question.choices:
        choices = sorted(set(data.choices))
        if not choices or choices[-1] >= len(question.choices):
            fields.wrong("choices", "UNKNOWN_CHOICE")
        elif len(choices) > 1 and not question.choose_all:
            fields.wrong("choices", "SEVERAL_CHOICES")
        return stored_choices(choices)
    if not _NUMBER.fullmatch(data.number):
        fields.wrong("number", "QUIZ_NUMBER")
        return ""
    # Adding 0 removes the sign of a negative zero.
    return f"{(Decimal(data.number) + 0).normalize():f}"


def is_right(question: lms.QuizQuestion, answer: str) -> bool:
    if question.choices:
        return (
            answer == stored_choices(question.right) if question.choose_all else int(answer) in question.right
        )
    difference = abs(Decimal(answer) - Decimal(question.number))
    return difference <= abs(Decimal(question.tolerance or 0))


def points_for(question: lms.QuizQuestion, answer: str) -> int:
    """All or nothing, in hundredths of a point."""
    return hundredths_of(question) if is_right(question, answer) else 0


def answer_key(quiz: lms.NewQuiz) -> list[tuple[int, list[int], bool, str, str]]:
    """All that `points_for` depends on, for each question."""
    return [
        (hundredths_of(each), list(each.right), each.choose_all, each.number, each.tolerance)
        for each in quiz.questions
    ]


def answer_message(place: int, question: lms.QuizQuestion, answer: str, *, graded: bool) -> lms.QuizAnswer:
    right = is_right(question, answer) if graded else None
    if not question.choices:
        return lms.QuizAnswer(question=place, number=answer, right=right)
    return lms.QuizAnswer(question=place, choices=chosen(answer), right=right)


def chosen(answer: str) -> list[int]:
    return [int(choice) for choice in answer.split(",")]


def answers_text(quiz: lms.NewQuiz, answers: Mapping[int, str]) -> str:
    """The text of the submission: one numbered line for each question. A dash stands for no answer."""
    lines = []
    for place, question in enumerate(quiz.questions):
        answer = answers.get(place, "–")
        if question.choices and place in answers:
            answer = "; ".join(question.choices[choice] for choice in chosen(answer))
        lines.append(f"{place + 1}. {answer}")
    return "\n".join(lines)


def without_right_answers(question: lms.QuizQuestion) -> lms.QuizQuestion:
    return lms.QuizQuestion(
        text=question.text,
        points=question.points,
        hundredths=question.hundredths,
        choices=question.choices,
        choose_all=question.choose_all,
    )


def stored_choices(choices: Iterable[int]) -> str:
    return ",".join(map(str, choices))
