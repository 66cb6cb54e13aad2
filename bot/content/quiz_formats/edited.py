"""A question as the fields of the browser's editor."""

from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Literal

from bot import arguments
from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Imported
from bot.content.quiz_formats.giveaways import checked
from bot.content.quiz_formats.imported import choice_key, essay_key, opinion_key, weighted_text_key
from bot.content.quiz_formats.matching import matching_key, pairs_of
from bot.content.quiz_formats.partial_credit import (
    answer_of,
    parse_number_credit,
    parse_percent,
    with_choice_credit,
    with_credit,
)
from bot.content.quiz_formats.pictures import description_of
from bot.content.quiz_formats.typed_answers import is_unit, parse_number
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from protos.limits import QUIZ_EXPLANATION_CHARACTERS_MAX, QUIZ_QUESTION_CHARACTERS_MAX

QuestionKind = Literal["one", "several", "number", "text", "matching", "essay", "opinion", "opinions"]


@dataclass(frozen=True, slots=True)
class EditedAnswer:
    """A choice, a text, a pair, or a partly right number."""

    text: str
    right: bool
    item: str
    percent: str = ""
    """Its share of the points. Empty: all for a right answer, and none for another."""


@dataclass(frozen=True, slots=True)
class EditedPicture:
    sha256: str
    """Of a picture that the quiz has."""
    upload: str
    """The id of a new one."""
    description: str


@dataclass(frozen=True, slots=True)
class EditedQuestion:
    """The fields of other kinds are ignored, so trying another kind loses nothing."""

    kind: QuestionKind
    text: str
    points: str
    answers: tuple[EditedAnswer, ...]
    number: str
    tolerance: str
    unit: str
    match_case: bool
    fixed_choices: bool
    explanation: str
    group: str
    """The key of its group, which stays when that is renamed."""
    pictures: tuple[EditedPicture, ...]
    has_credit: bool = False
    """It has come with partial credit, so its answers have a field for that."""


def edited_from(question: QuizQuestion) -> EditedQuestion:
    if question.items:
        answers = [EditedAnswer(text, right=False, item=item) for item, text in pairs_of(question)]
    elif question.choices:
        percents = {each.answer: each.percent for each in question.partial_credit}
        answers = [
            EditedAnswer(text, at in question.right, "", percents.get(text, ""))
            for at, text in enumerate(question.choices)
        ]
    else:
        answers = [EditedAnswer(text, right=False, item="") for text in question.texts]
        answers += [
            EditedAnswer(answer_of(each), right=False, item="", percent=each.percent)
            for each in question.partial_credit
        ]
    return EditedQuestion(
        kind=_kind(question),
        text=question.text,
        points=f"{question.points}.{question.hundredths:02}".rstrip("0").rstrip("."),
        answers=tuple(answers),
        number=question.number,
        tolerance=question.tolerance,
        unit=question.unit,
        match_case=question.match_case,
        fixed_choices=question.fixed_choices,
        explanation=question.explanation,
        group=question.group,
        pictures=tuple(EditedPicture(each.sha256, "", description_of(each)) for each in question.pictures),
        has_credit=bool(question.partial_credit),
    )


def _kind(question: QuizQuestion) -> QuestionKind:
    if question.items:
        return "matching"
    if question.opinion:
        return "opinions" if question.choose_all else "opinion"
    if question.choices:
        return "several" if question.choose_all else "one"
    return "essay" if question.essay else "text" if question.short_text else "number"


def question_from(edited: EditedQuestion) -> QuizQuestion:
    """Returns it without its group and its pictures. Raises BadValue."""
    text, explanation = edited.text.strip(), edited.explanation.strip()
    if not text:
        raise BadValue(_("It has no text."))
    for words, most in ((text, QUIZ_QUESTION_CHARACTERS_MAX), (explanation, QUIZ_EXPLANATION_CHARACTERS_MAX)):
        if len(words) > most:
            raise BadValue(phrases.too_long(len(words), most))
    try:
        points, hundredths = divmod(arguments.points(edited.points.strip()), 100)
    except BadValue as bad:
        raise BadValue(f"{_('Points')}: {bad}") from None
    question = replace(_key(edited), text=text, explanation=explanation, points=points, hundredths=hundredths)
    return checked(Imported(text, question, ())).question or question


def _key(edited: EditedQuestion) -> QuizQuestion:
    """Empty rows are left out."""
    answers = [each for each in edited.answers if each.text.strip()]
    texts = [each.text for each in answers]
    match edited.kind:
        case "essay":
            return essay_key()
        case "number":
            rows = answers if edited.has_credit else []
            credit = [parse_number_credit(each.text.strip(), _percent(each, 100)) for each in rows]
            return with_credit(_number_key(edited), credit)
        case "text":
            weighted = [(_percent(each, 100), each.text) for each in answers]
            return weighted_text_key(weighted, match_case=edited.match_case)
        case "matching":
            return matching_key([(each.item, each.text) for each in edited.answers])
    if len(answers) < 2:
        raise BadValue(_("Write at least two choices."))
    if edited.kind in {"opinion", "opinions"}:
        key = opinion_key(texts, choose_all=edited.kind == "opinions")
    else:
        key = choice_key([(each.text, each.right) for each in answers], choose_all=edited.kind == "several")
        key = with_choice_credit(key, [_percent(each, 0) for each in answers])
    return replace(key, fixed_choices=edited.fixed_choices)


def _percent(answer: EditedAnswer, default: int) -> Fraction:
    return parse_percent(answer.percent) if answer.percent.strip() else Fraction(default)


def _number_key(edited: EditedQuestion) -> QuizQuestion:
    number, tolerance, unit = edited.number.strip(), edited.tolerance.strip(), edited.unit.strip()
    if not number:
        raise BadValue(_("The right answer is missing."))
    if unit and not is_unit(unit):
        raise BadValue(_("“{word}” is not a unit. Write one such as m/s².", word=phrases.shorten(unit)))
    if tolerance:
        share = "%" if tolerance.endswith("%") else ""
        tolerance = parse_number(tolerance.removesuffix("%").strip("± "), unit).lstrip("-") + share
    return QuizQuestion(number=parse_number(number, unit), tolerance=tolerance, unit=unit)
