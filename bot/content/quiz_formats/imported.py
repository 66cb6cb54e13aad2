"""What all readers use to make a question of what they have found."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from fractions import Fraction

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported, Line
from bot.content.quiz_formats.partial_credit import (
    number_credit,
    text_credit,
    with_choice_credit,
    with_credit,
)
from bot.content.quiz_formats.quiz_text import check_choices, usual_points
from bot.content.quiz_formats.typed_answers import is_unit, parse_number, text_key, written_number
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.richtext import without_control_characters
from protos.limits import POINTS_MAX, QUIZ_EXPLANATION_CHARACTERS_MAX, QUIZ_QUESTION_CHARACTERS_MAX

PICTURE = "\ufffc"
"""Stands for a picture, or anything else in a text that the chat cannot show."""
GAP = "_____"

type Range = tuple[Fraction, Fraction]
"""A number and its tolerance."""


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


def with_lost_penalties(read: Imported, lines: Sequence[Line]) -> Imported:
    """`lines` have negative points. These count only against the other choices of the same answer."""
    if not lines or read.question is None or (read.question.choose_all and read.question.partial_credit):
        return read
    lost = Aside(lines, _("Negative points are left out: a wrong answer gets 0 points here."))
    return replace(read, losses=[*read.losses, lost])


def is_negative(percent: str) -> bool:
    with suppress(ValueError):
        return float(percent) < 0
    return False


def _hundredths(points: str) -> int:
    hundredths = round(100 * number_of(points.strip()))
    if not 0 <= hundredths <= 100 * POINTS_MAX:
        raise BadValue(phrases.out_of_range(points, 0, POINTS_MAX))
    return hundredths


def number_of(words: str) -> Fraction:
    """Parses a number or a fraction. Raises BadValue."""
    return Fraction(parse_number(words))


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


def number_key(ranges: Sequence[Range], unit: str = "") -> QuizQuestion:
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
        number=written_number(number),
        tolerance=written_number(abs(tolerance)) if tolerance else "",
        unit=unit,
    )


def between(low: Fraction, high: Fraction) -> Range:
    """Converts a range to its middle and a tolerance."""
    return (low + high) / 2, (high - low) / 2


def weighted_choice_key(choices: Sequence[tuple[Fraction, str]], *, choose_all: bool) -> QuizQuestion:
    """Returns the answer key for choices with their percentages. Raises BadValue."""
    marked = [(text, percent > 0 if choose_all else percent >= 100) for percent, text in choices]
    key = choice_key(marked, choose_all=choose_all)
    if PICTURE in "".join(key.choices):
        return key  # Choices with pictures may look alike, and the question is left out anyway.
    return with_choice_credit(key, [percent for percent, _text in choices])


def weighted_text_key(texts: Sequence[tuple[Fraction, str]], *, match_case: bool) -> QuizQuestion:
    """Returns the answer key for texts with their percentages. Raises BadValue."""
    key = text_key([text for percent, text in texts if percent >= 100], match_case=match_case)
    return with_credit(key, [text_credit(text, percent) for percent, text in texts if 0 < percent < 100])


def weighted_number_key(ranges: Sequence[tuple[Fraction, Range]], unit: str = "") -> QuizQuestion:
    """Returns the answer key for ranges with their percentages. Raises BadValue."""
    key = number_key([each for percent, each in ranges if percent >= 100], unit)
    credit = [number_credit(number_key([each]), percent) for percent, each in ranges if 0 < percent < 100]
    return with_credit(key, credit)


def without_wildcards(text: str) -> str:
    """In Moodle's short answers, * stands for any text and \\* for a star. Raises BadValue."""
    if "*" in text.replace("\\*", ""):
        raise BadValue(_("Its answer has the wildcard *."))
    return without_control_characters(text).replace("\\*", "*")
