"""What all readers use to make a question of what they have found."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from decimal import Decimal

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line
from bot.content.quiz_formats.quiz_text import check_choices, usual_points
from bot.content.quiz_formats.typed_answers import is_unit, parse_number
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.richtext import without_control_characters
from protos.limits import POINTS_MAX, QUIZ_EXPLANATION_CHARACTERS_MAX, QUIZ_QUESTION_CHARACTERS_MAX

PICTURE = "\ufffc"
"""Stands for a picture, or anything else in a text that the chat cannot show."""
GAP = "_____"


def import_question(
    text: str,
    key: Callable[[], QuizQuestion],
    lines: Sequence[Line],
    *,
    title: str = "",
    points: str = "",
    explanation: str = "",
    losses: Sequence[Aside] = (),
) -> Imported:
    """`key` returns the answers as a question without text and points, or raises BadValue. `lines` are those
    that the question was read from."""
    text = without_control_characters(text).strip()
    name = " ".join(f"{title}: {text}".replace(PICTURE, "").split()).strip(": ")
    try:
        answers = key()
        if PICTURE in "".join([text, *answers.choices, *answers.items]):
            raise BadValue(_("It has a picture, a formula or a file that the chat cannot show."))
        if not text:
            raise BadValue(_("It has no text."))
        if len(text) > QUIZ_QUESTION_CHARACTERS_MAX:
            raise BadValue(phrases.too_long(len(text), QUIZ_QUESTION_CHARACTERS_MAX))
        whole, hundredths = divmod(_hundredths(points) if points.strip() else usual_points(answers), 100)
    except BadValue as bad:
        return Imported(name, None, lines, str(bad), losses)
    if PICTURE in explanation or len(explanation) > QUIZ_EXPLANATION_CHARACTERS_MAX:
        losses = [*losses, Aside(lines, _("The explanation is shortened, or lacks a picture."))]
    explanation = without_control_characters(explanation).replace(PICTURE, "").strip()
    if len(explanation) > QUIZ_EXPLANATION_CHARACTERS_MAX:
        explanation = explanation[: QUIZ_EXPLANATION_CHARACTERS_MAX - 1] + "…"
    question = replace(answers, text=text, points=whole, hundredths=hundredths, explanation=explanation)
    return Imported(name, question, lines, losses=losses)


def lost_feedback(lines: Sequence[Line]) -> Aside:
    return Aside(lines, _("The feedback on single answers is left out."))


def lost_solution(lines: Sequence[Line]) -> Aside:
    return Aside(lines, _("Solutions for graders are left out, so that students do not see them."))


def lost_share(percent: str, lines: Sequence[Line]) -> list[Aside]:
    """What is lost of an answer that earns this share of the points."""
    with suppress(ValueError):
        if float(percent) < 0:
            return [Aside(lines, _("Negative points are left out: a wrong answer gets 0 points here."))]
        if 0 < float(percent) < 100:
            return [Aside(lines, _("An answer that is partly right gets no points here."))]
    return []


def _hundredths(points: str) -> int:
    hundredths = round(100 * decimal_of(points.strip()))
    if not 0 <= hundredths <= 100 * POINTS_MAX:
        raise BadValue(phrases.out_of_range(points, 0, POINTS_MAX))
    return hundredths


def decimal_of(words: str) -> Decimal:
    """Parses a number or a fraction. Raises BadValue."""
    above, _slash, below = parse_number(words).partition("/")
    return Decimal(above) / Decimal(below) if below else Decimal(above)


def other_kind(kind: str) -> BadValue:
    return BadValue(_("Quizzes have no questions of this kind ({kind}).", kind=phrases.shorten(kind)))


def choice_key(choices: Sequence[tuple[str, bool]], *, choose_all: bool = False) -> QuizQuestion:
    """Returns the answer key for pairs of a choice and whether it is right. Raises BadValue."""
    texts = tuple(without_control_characters(text).strip() for text, _is_right in choices)
    right = tuple(place for place, (_text, is_right) in enumerate(choices) if is_right)
    if not right:
        raise BadValue(_("The right answer is missing."))
    if PICTURE not in "".join(texts):
        check_choices(texts, right)
    return QuizQuestion(text="", points=0, choices=texts, right=right, choose_all=choose_all)


def opinion_key(choices: Sequence[str], *, choose_all: bool = False) -> QuizQuestion:
    """Raises BadValue."""
    key = choice_key([(text, True) for text in choices] or [("", True)], choose_all=choose_all)
    return replace(key, right=(), opinion=True)


def essay_key() -> QuizQuestion:
    return QuizQuestion(text="", points=0, essay=True)


def true_or_false(*, is_true: bool) -> QuizQuestion:
    return choice_key([(_("True"), is_true), (_("False"), not is_true)])


def number_key(ranges: Sequence[tuple[Decimal, Decimal]], unit: str = "") -> QuizQuestion:
    """Returns the answer key for pairs of a right number and its tolerance. Raises BadValue unless one range
    contains the others."""
    if not ranges:
        raise BadValue(_("The right answer is missing."))
    number, tolerance = max(ranges, key=lambda each: abs(each[1]))
    if any(abs(other - number) + abs(margin) > abs(tolerance) for other, margin in ranges):
        raise BadValue(_("It has several right numbers."))
    if unit and not is_unit(unit):
        raise other_kind(unit)
    return QuizQuestion(
        text="",
        points=0,
        number=_written(number),
        tolerance=_written(abs(tolerance)) if tolerance else "",
        unit=unit,
    )


def between(low: Decimal, high: Decimal) -> tuple[Decimal, Decimal]:
    """Converts a range to its middle and a tolerance."""
    return (low + high) / 2, (high - low) / 2


def _written(number: Decimal) -> str:
    number = Decimal(f"{number:.18g}").normalize()
    return parse_number(f"{number:f}" if -7 < number.adjusted() < 12 else f"{number:e}")


def without_wildcards(texts: Sequence[str]) -> list[str]:
    """In Moodle's short answers, * stands for any text and \\* for a star. Raises BadValue."""
    if any("*" in text.replace("\\*", "") for text in texts):
        raise BadValue(_("Its answer has the wildcard *."))
    return [without_control_characters(text).replace("\\*", "*") for text in texts]
