"""Answers to questions that have changed since the student saw them. Only the nodes know those questions."""

import re
from collections.abc import Sequence
from contextlib import suppress

from bot.client import Assignment, Quiz, QuizAnswer
from bot.content.quiz_formats.display import excerpt
from bot.content.quiz_formats.matching import parse_matches
from bot.content.quiz_formats.typed_answers import parse_answer_number, without_backticks
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from protos.limits import QUIZ_CHOICES_MAX

_LETTERS = re.compile(r"[a-z]\)?(?:[, ]+[a-z]\)?)*")


def has_changed(assignment: Assignment, asked: Sequence[int]) -> bool:
    """An assignment lists only its latest changes, and any earlier one may have changed the questions."""
    _place, _attempt, *shown = asked
    if not shown or (count := assignment.version - shown[0]) <= 0:
        return False
    return count > len(assignment.changes) or any(
        "quiz" in each.fields for each in assignment.changes[-count:]
    )


def readings(quiz: Quiz, words: str) -> QuizAnswer:
    """Returns the words with the choices and the number that they may mean. The nodes pick the reading."""
    words, number = words.strip(), ""
    letters = filter(str.isalpha, words.lower() if _LETTERS.fullmatch(words.lower()) else "")
    choices = tuple(ord(each) - ord("a") for each in letters)
    for question in quiz.questions:
        with suppress(BadValue):
            number = number or parse_answer_number(words, question.unit)
        if question.items and not choices and words[:1].isdigit():
            with suppress(BadValue):
                choices = parse_matches(question, words)
    choices = choices if len(choices) <= QUIZ_CHOICES_MAX else ()
    return QuizAnswer(choices=choices, number=number, text=without_backticks(words))


def not_saved(place: int, words: str) -> str:
    return _(
        "The quiz was changed after you saw question {number}, so your answer “{answer}” was not saved.",
        number=place + 1,
        answer=excerpt(words) or "–",
    )


def passed_on(place: int) -> str:
    return _(
        "The quiz was changed before your answer to question {number} arrived. Your instructors have the "
        "whole answer, and decide what it earns.",
        number=place + 1,
    )
