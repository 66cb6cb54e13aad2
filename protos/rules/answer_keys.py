"""Whether a number or a short text is the right answer, in a quiz and in practice. Numbers are compared
exactly, as fractions."""

import re
from collections.abc import Sequence
from fractions import Fraction
from typing import Protocol
from unicodedata import ucd_3_2_0

SIGNIFICANT_DIGITS_MIN = 3

_AS_ON_A_KEYBOARD = str.maketrans("‘’‚“”„–−", "'''\"\"\"--")
"""Phones replace these characters while one types."""
_AS_SEVERAL_KEYS = str.maketrans({"—": "--", "…": "...", "«": "<<", "»": ">>"})
"""Phones make one character of these keys."""


class Key(Protocol):
    """The right answer of a question, as the contract's message or the client's value has it."""

    @property
    def number(self) -> str: ...
    @property
    def tolerance(self) -> str: ...
    @property
    def texts(self) -> Sequence[str]: ...
    @property
    def match_case(self) -> bool: ...


class Credit(Protocol):
    @property
    def answer(self) -> str: ...
    @property
    def percent(self) -> str: ...


class KeyWithCredit(Protocol):
    @property
    def choices(self) -> Sequence[str]: ...
    @property
    def right(self) -> Sequence[int]: ...
    @property
    def choose_all(self) -> bool: ...
    @property
    def partial_credit(self) -> Sequence[Credit]: ...


def has_fitting_credit(question: KeyWithCredit) -> bool:
    """Whether the partial credit is in its range, and agrees with the choices that are marked as right."""
    percents = [Fraction(each.percent) for each in question.partial_credit]
    answers = [each.answer for each in question.partial_credit]
    right = {choice for at, choice in enumerate(question.choices) if at in question.right}
    if question.choices and len(set(answers) & set(question.choices)) < len(answers):
        return False
    if question.choose_all and percents:
        rewarded = {answer for answer, percent in zip(answers, percents, strict=True) if percent > 0}
        return rewarded == right and all(abs(each) <= 100 for each in percents)
    return right.isdisjoint(answers) and all(0 < each < 100 for each in percents)


def is_right_number(question: Key, answer: str, *, may_be_rounded: bool = True) -> bool:
    """`may_be_rounded` is false for quizzes of earlier rules."""
    right, tolerance = Fraction(question.number), Fraction(question.tolerance.removesuffix("%") or 0)
    if question.tolerance.endswith("%"):
        tolerance *= right / 100
    if abs(Fraction(answer) - right) <= abs(tolerance):
        return True
    has_to_round = not (question.tolerance or is_finite_decimal(right))
    return may_be_rounded and has_to_round and _is_rounded(right, Fraction(answer))


def is_finite_decimal(number: Fraction) -> bool:
    return pow(10, number.denominator.bit_length(), number.denominator) == 0


def _is_rounded(exact: Fraction, given: Fraction) -> bool:
    """Whether `given` is the rounding of `exact` to SIGNIFICANT_DIGITS_MIN or more digits. The two differ."""
    unit = Fraction(10 ** len(str(exact.numerator)))
    while abs(exact) // unit < 10 ** (SIGNIFICANT_DIGITS_MIN - 1):
        unit /= 10
    while 2 * abs(given - exact) < unit:
        if given % unit == 0:
            return True
        unit /= 10
    return False


def is_right_text(question: Key, answer: str, *, is_exact: bool = True) -> bool:
    for text in question.texts:
        given, right = (comparable(question, each, is_exact=is_exact) for each in (answer, text))
        if not question.match_case and (_is_in_capitals(answer) or _is_in_capitals(text)):
            given, right = given.replace("ß", "ss"), right.replace("ß", "ss")  # "Maße" is "MASSE".
        if given == right:
            return True
    return False


def _is_in_capitals(text: str) -> bool:
    return not any(ucd_3_2_0.category(each) == "Ll" or each == "ẞ" for each in text)


def comparable(question: Key, text: str, *, is_exact: bool) -> str:
    """Normalizes a text, so that spellings that count as one are equal. It uses a fixed version of Unicode,
    because nodes can have different versions of Python. `is_exact` is false for quizzes of earlier rules."""
    text = " ".join(ucd_3_2_0.normalize("NFC", text).translate(_AS_ON_A_KEYBOARD).split())
    if is_exact:
        text = text.translate(_AS_SEVERAL_KEYS)
    if question.match_case:
        return text
    folded = "".join("ß" if is_exact and each in "ßẞ" else _folded(each) for each in text)
    return re.sub(r"(?<=[^.])\.$", "", folded)


def _folded(character: str) -> str:
    return character if ucd_3_2_0.category(character) == "Cn" else character.casefold()
