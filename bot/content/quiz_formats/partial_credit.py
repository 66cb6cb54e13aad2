"""The partial credit of a question: as an import states it, and as instructors read and write it."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from fractions import Fraction

from bot.client import PartialCredit, QuizQuestion
from bot.content.quiz_formats.typed_answers import parse_key, parse_number, parse_text, written_number
from bot.core.bad_values import BadValue
from bot.core.i18n import _, decimal, percentage
from protos.limits import QUIZ_TEXTS_MAX
from protos.rules.answer_keys import has_fitting_credit


def with_credit(key: QuizQuestion, credit: Iterable[PartialCredit]) -> QuizQuestion:
    """Raises BadValue if the nodes would reject the credit."""
    key = replace(key, partial_credit=tuple(each for each in credit if Fraction(each.percent)))
    if len(key.partial_credit) > QUIZ_TEXTS_MAX:
        raise BadValue(_("A question can have up to {count} partly right answers.", count=QUIZ_TEXTS_MAX))
    if key.partial_credit and (key.essay or key.opinion or key.items):
        raise BadValue(_("Essays, opinions and matching questions take no percentages."))
    if has_fitting_credit(key):
        return key
    if key.choose_all:
        raise BadValue(_("Give each right choice up to 100%, and each wrong one 0% to -100%."))
    raise BadValue(_("Give a partly right answer more than 0% and less than 100%."))


def with_choice_credit(key: QuizQuestion, percents: Sequence[Fraction]) -> QuizQuestion:
    """`percents` has one for each choice. If students choose only one, none earns less than nothing, and a
    right one earns everything. Raises BadValue."""
    credit = [
        PartialCredit(answer=choice, percent=written_number(percent))
        for at, (choice, percent) in enumerate(zip(key.choices, percents, strict=True))
        if key.choose_all or (percent > 0 and at not in key.right)
    ]
    return with_credit(key, credit)


def text_credit(text: str, percent: Fraction) -> PartialCredit:
    """Raises BadValue."""
    return PartialCredit(answer=parse_text(text), percent=written_number(percent))


def number_credit(key: QuizQuestion, percent: Fraction) -> PartialCredit:
    return PartialCredit(answer=key.number, tolerance=key.tolerance, percent=written_number(percent))


def parse_percent(words: str) -> Fraction:
    """Reads "50", "50%" or "100/3". Raises BadValue."""
    return Fraction(parse_number(words.strip().removesuffix("%").strip()))


def parse_number_credit(words: str, percent: Fraction) -> PartialCredit:
    """Reads "9.8 ± 0.1". Raises BadValue."""
    key = parse_key([words])
    return number_credit(key if key.number else QuizQuestion(number=parse_number(words)), percent)


def answer_of(credit: PartialCredit) -> str:
    """Returns the text, or the number as `parse_number_credit` reads it."""
    return f"{credit.answer} ± {credit.tolerance}" if credit.tolerance else credit.answer


def choice_percents(question: QuizQuestion) -> list[str]:
    """Returns what each choice earns, as `parse_percent` reads it."""
    percents = {each.answer: each.percent for each in question.partial_credit}
    return [
        percents.get(choice, "100" if at in question.right else "0")
        for at, choice in enumerate(question.choices)
    ]


def shown_percent(percent: str) -> str:
    return percentage(decimal(f"{Fraction(percent):.4g}"))
