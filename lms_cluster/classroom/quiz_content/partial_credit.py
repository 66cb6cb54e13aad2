"""The share of a question's points that an answer earns although it is not right."""

from collections.abc import Sequence
from fractions import Fraction

from lms_cluster.classroom.quiz_content.typed_answers import (
    is_number,
    is_right_number,
    is_right_text,
    is_tolerance,
)
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import QUIZ_TEXT_CHARACTERS_MAX, QUIZ_TEXTS_MAX
from protos.rules.answer_keys import has_fitting_credit


def check_credit(field: str, question: lms.QuizQuestion, fields: Fields, version: int) -> None:
    field, credit = f"{field}.partial_credit", question.partial_credit
    if len(credit) > QUIZ_TEXTS_MAX:
        fields.at_most(field, len(credit), QUIZ_TEXTS_MAX, "TOO_HIGH")
        return
    numbers, tolerances = [each.percent for each in credit], [each.tolerance or "0" for each in credit]
    if question.number:
        numbers += [each.answer for each in credit]
    for each in credit if question.short_text else ():
        fields.line(field, each.answer, QUIZ_TEXT_CHARACTERS_MAX)
    are_numbers = all(is_number(each, version) for each in numbers)
    if not (are_numbers and all(is_tolerance(each, version) for each in tolerances)):
        fields.wrong(field, "QUIZ_NUMBER")
    elif question.essay or question.opinion or question.items or not has_fitting_credit(question):
        fields.wrong(field, "QUIZ_CREDIT")


def percent_for_choices(question: lms.QuizQuestion, choices: Sequence[int]) -> Fraction:
    chosen = {question.choices[at] for at in choices}
    total = sum(Fraction(each.percent) for each in question.partial_credit if each.answer in chosen)
    return Fraction(min(100, max(0, total)))


def percent_for_typed(question: lms.QuizQuestion, answer: str, rules: int) -> Fraction:
    """Returns the highest credit that the number or text fits."""

    def fits(credit: lms.PartialCredit) -> bool:
        if question.short_text:
            key = lms.QuizQuestion(texts=[credit.answer], match_case=question.match_case)
            return is_right_text(key, answer, rules)
        key = lms.QuizQuestion(number=credit.answer, tolerance=credit.tolerance)
        return is_right_number(key, answer, rules)

    return max((Fraction(each.percent) for each in question.partial_credit if fits(each)), default=Fraction())
