"""Numbers and short texts as people type them: the right answer after `=`, and the answers of students."""

import re
import unicodedata
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from decimal import Decimal
from fractions import Fraction

from bot.client import QuizQuestion
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _, decimal
from bot.core.numbers import AmbiguousNumber, split_number
from protos.limits import QUIZ_NUMBER, QUIZ_TEXT_CHARACTERS_MAX, QUIZ_TEXTS_MAX, QUIZ_UNIT_CHARACTERS_MAX
from protos.rules.answer_keys import is_finite_decimal

_UNIT = re.compile(r"(?:[^\W\d_]|[%‰°€$£¥]|1?/[^\W\d])(?!.* \d)[^±=+`\"]*")
_TOLERANCE = re.compile(r"±|\+/?-")
_QUOTED = re.compile(r'["“„](.+)["”“]')
_THOUSANDS = re.compile(
    r"\s*[-−–+]?[1-9]\d{0,2}([.,])\d{3}(?:(?:\1\d{3})+(?!\d|\1)|(?=(?!\1)[.,]\d))", re.ASCII
)
"""A mark separates thousands if it is repeated, or if the other mark follows it."""
_CODE = re.compile(r"`(.+)`")


def parse_answer_number(words: str, unit: str) -> str:
    """Reads a student's number. In a language with a decimal comma, "1.500" is as ambiguous as "1,500"."""
    if grouped := _THOUSANDS.match(words):
        words = grouped[0].replace(grouped[1], "") + words[grouped.end() :]
    return parse_number(words, unit, thousands_marks="," if decimal(".") == "." else ".,")


def parse_number(words: str, unit: str = "", thousands_marks: str = ",") -> str:
    """Reads "9,81", "6.02e23", "3×10^8", "1/3" and "1½", with or without the unit. Another unit is not
    converted, because converting may be the task. Raises BadValue."""
    number, rest = _number_and_rest(words, thousands_marks)
    if not rest or (unit and _unit_key(rest) == _unit_key(unit)):
        return number
    if unit and _UNIT.fullmatch(rest):
        raise BadValue(_("Type a number in {unit}.", unit=unit))
    raise _no_number(words)


def written_number(number: Fraction) -> str:
    """Writes a number as the nodes accept it. Raises BadValue."""
    if not is_finite_decimal(number):
        return parse_number(str(number))
    digits = Decimal(f"{number:.18g}").normalize()
    return parse_number(f"{digits:f}" if -7 < digits.adjusted() < 12 else f"{digits:e}")


def _no_number(words: str) -> BadValue:
    return BadValue(_("“{word}” is not a number. Type one such as 9.81.", word=phrases.shorten(words)))


def _number_and_rest(words: str, thousands_marks: str = ",") -> tuple[str, str]:
    """Splits off a number that the nodes accept. In files of questions, a point is always the decimal mark.
    Raises BadValue."""
    try:
        number, rest = split_number(words, thousands_marks)
    except AmbiguousNumber as ambiguous:
        if re.match(r"[.,]\d", words.partition(ambiguous.typed)[2]):
            raise _no_number(words) from None
        clear = ambiguous.as_decimal
        if "." in thousands_marks:
            # With a fourth decimal, the digits are no group of thousands.
            clear = re.sub(r"\.(\d{3})", r",\g<1>0", clear)
        raise BadValue(
            _(
                "“{word}” is ambiguous. Type {thousand} or {decimal}.",
                word=ambiguous.typed,
                thousand=ambiguous.as_thousands,
                decimal=clear,
            )
        ) from None
    except ValueError:
        raise _no_number(words) from None
    if not QUIZ_NUMBER.fullmatch(number):
        raise _no_number(words)
    return number, rest


def _unit_key(unit: str) -> str:
    """Normalizes a unit, so that m/s², m/s^2 and m/s2 are equal. Capitals matter in symbols, as in mW and MW,
    but not in words."""
    key = re.sub(r"[\s^*·⋅(){}]", "", unicodedata.normalize("NFKC", unit)).replace("−", "-").replace("μ", "u")
    return key.casefold() if key.isalpha() and len(key) > 3 else key


def parse_text(words: str) -> str:
    """Raises BadValue unless the words are one short line."""
    text = words.strip()
    if len(text.splitlines()) != 1:
        raise BadValue(_("A typed answer can have only one line."))
    if len(text) > QUIZ_TEXT_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(len(text), QUIZ_TEXT_CHARACTERS_MAX))
    return text.replace("\t", " ")


def without_backticks(text: str) -> str:
    """Removes the backticks that students put around code."""
    code = _CODE.fullmatch(text)
    return code[1] if code and "`" not in code[1] and code[1].strip() else text


def parse_key(lines: Sequence[str]) -> QuizQuestion:
    """Parses the answer key, which is what follows each `=`. Returns it as a question without text and
    points. Raises BadValue."""
    if len(lines) == 1 and not (_QUOTED.fullmatch(lines[0]) or _CODE.fullmatch(lines[0])):
        if re.match(r"[-−–+]?[.,]?[0-9¼-¾⅐-⅞]", lines[0]):
            return _number_key(lines[0])
    elif all(map(is_number, lines)):
        raise BadValue(_("A question has only one right number. If these are texts, put them in quotes."))
    texts = [
        match[1] if (match := _QUOTED.fullmatch(line) or _CODE.fullmatch(line)) else line for line in lines
    ]
    return text_key(texts, match_case=any(map(_CODE.fullmatch, lines)))


def is_number(words: str) -> bool:
    with suppress(BadValue):
        return bool(parse_number(words))
    return False


def text_key(texts: Sequence[str], *, match_case: bool = False) -> QuizQuestion:
    """Returns the answer key for these right texts. Raises BadValue."""
    if not texts or not all(map(str.strip, texts)):
        raise BadValue(_("The right answer is missing."))
    different = tuple(dict.fromkeys(map(parse_text, texts)))
    if len(different) > QUIZ_TEXTS_MAX:
        raise BadValue(_("A question can have up to {count} right texts.", count=QUIZ_TEXTS_MAX))
    return QuizQuestion(text="", points=0, short_text=True, texts=different, match_case=match_case)


def _number_key(line: str) -> QuizQuestion:
    """The unit can follow the number, the tolerance, or both. Raises BadValue."""
    first, *second = map(str.strip, _TOLERANCE.split(line, maxsplit=1))
    number, unit = _number_and_rest(first)
    is_apart = not unit or first.endswith(f" {unit}") or unit[0] in "%‰°€"
    key = QuizQuestion(text="", points=0, number=number, unit=unit)
    if any(second):
        tolerance, rest = _number_and_rest(second[0])
        if rest.startswith("%"):
            tolerance, rest = f"{tolerance}%", rest[1:].strip()
        if unit and rest and _unit_key(rest) != _unit_key(unit):
            raise BadValue(_("Give the tolerance in the unit of the number, or in percent."))
        key = replace(key, tolerance=tolerance, unit=unit or rest)
    if key.unit and not (is_unit(key.unit) and (is_apart or second)):
        raise BadValue(
            _(
                "Is “{line}” a number or a text? Put a space before a unit, or a text in quotes.",
                line=phrases.shorten(line),
            )
        )
    return key


def is_unit(unit: str) -> bool:
    return len(unit) <= QUIZ_UNIT_CHARACTERS_MAX and _UNIT.fullmatch(unit) is not None


def key_lines(question: QuizQuestion) -> list[str]:
    """Writes the answer key as `parse_key` reads it."""
    if question.short_text:
        return [f"`{text}`" if question.match_case else f'"{text}"' for text in question.texts]
    number = f"{question.number} {question.unit}".strip()
    return [f"{number} ± {question.tolerance}" if question.tolerance else number]
