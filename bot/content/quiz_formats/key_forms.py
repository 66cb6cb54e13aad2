"""Recognises a key in any language by its form: a short label, a separator, and the names of choices."""

import re
import unicodedata
from string import ascii_lowercase

from bot.content.quiz_formats.accounting import Imported
from protos.limits import QUIZ_CHOICES_MAX

_WORD = r"[^\W\d_][^\s\d`:=?.,;()\[\]{}<>→–—]{0,24}"
"""More than letters, because the vowel signs of Indian scripts are none."""
_NO_FORMULA_OR_POINTS = r"(?![a-z]\w{0,24} ?=(?! ?[A-H]$)|\w ?=|(?i:points?|pts|marks?|punkte?)\b)"
_VALUE = r"(?:\.? \d{1,3}|\.)? ?(?::-?|[፦՝→–—]|[-=]{1,3}>|-{1,3} |=) ?(?=(?P<value>.{1,500}))"
_KEY = re.compile(
    rf"(?:^|[?؟.。!_] ?|[(\[])[^\w`]{{0,9}}+{_NO_FORMULA_OR_POINTS}{_WORD}(?: {_WORD}){{0,3}}?{_VALUE}"
)
"""It begins a line, a sentence or a bracket."""
_KEY_IN_CHOICE = re.compile(rf"(?<!\S)[^\w`]{{0,9}}+{_NO_FORMULA_OR_POINTS}{_WORD}{_VALUE}")
"""It can begin anywhere, because readers join the lines of a long choice."""
_BARE_KEY = re.compile(rf"\W*+{_WORD}(?: {_WORD})? (?P<value>[^\W\d_])\W*+")
"""A line without a separator, such as "Vastaus B"."""
_ROMAN = ("i", "ii", "iii", "iv", "v", "vi")
_NAME = r"(?:\d{1,2}|[^\W\d_])"
_NAMES = re.compile(rf"{_NAME}(?:[,;/&+、،.) ]++(?:\w{{1,4}} )?{_NAME}){{0,{QUIZ_CHOICES_MAX}}}")
"""Such as "2", "b, d" and "A ja C"."""
_BEFORE_REMARK = re.compile(r"[^\W\d_](?:[.,;)\]]+ | [-–—] \w\w| \(\w\w)")
_OTHER_LETTER = re.compile(r"[^\W\d_a-z\u4e00-\u9fff]|[甲乙丙丁戊一二三四五]")
"""Each script has its own orders of letters, so any of them may name a choice. Most ideographs are words."""


def names_in(read: Imported) -> set[str]:
    """What a key may call the answers of the question: letters, numbers and texts."""
    if question := read.question:
        choices, typed = question.choices, [*question.texts, question.number]
    else:
        # Any of its lines may be a choice.
        choices, typed = tuple(re.sub(r"^\W*+(?:\w[.)] )?", "", line.text) for line in read.lines), []
    count = min(len(choices), QUIZ_CHOICES_MAX)
    places = [*ascii_lowercase[:count], *map(str, range(1, count + 1)), *_ROMAN[:count]]
    # The key itself may be the second line of a choice.
    texts = [*choices, *typed, *(each.partition("\n")[0] for each in choices)]
    return {*places, *(_bare(each).casefold() for each in texts)} - {""}


def labelled_values(line: str, *, is_choice: bool = False) -> list[str]:
    """What follows each label in the line, unless the label is code."""
    line = _normalized(line)
    found = (_KEY_IN_CHOICE if is_choice else _KEY).finditer(line)
    return [_bare(each["value"]) for each in found if line.count("`", 0, each.start()) % 2 == 0]


def has_key(line: str, names: set[str], *, is_choice: bool = False, is_first: bool = False) -> bool:
    values = labelled_values(line, is_choice=is_choice)
    is_first = is_first and "?" not in line.partition(":")[0]  # otherwise the label follows the question
    return any(
        _is_among(each, names, is_first) or (is_choice and line.startswith(f"{each} ")) for each in values
    )


def is_bare_key(line: str, names: set[str]) -> bool:
    found = _BARE_KEY.fullmatch(_normalized(line))
    return found is not None and found["value"].isupper() and _is_name(found["value"], names)


def _is_among(value: str, names: set[str], is_first: bool) -> bool:
    before_remark = re.split(r"[,;] | \(", value)[0]
    if value.casefold() in names or (len(before_remark) > 2 and before_remark.casefold() in names):
        return True
    if _NAMES.fullmatch(value) and not re.search(r"\d ?[+/]", value):
        parts = re.findall(r"\w+", value)
        return _is_name(parts[0], names) and _is_name(parts[-1], names)
    if re.fullmatch("(?=..)A?B?C?D?E?F?", value):
        return _is_name(value[-1], names)
    # "A loop" and an opening "B cells" are words. A question that follows a key begins with a capital.
    is_word = (is_first or value[:1] in {"A", "I"}) and not value[2:4].istitle()
    is_before_words = value[:1].isupper() and re.match(r". [^\W\d_]", value) and not is_word
    return bool(is_before_words or _BEFORE_REMARK.match(value)) and _is_name(value[0], names)


def _is_name(part: str, names: set[str]) -> bool:
    part = str(int(part)) if part.isdecimal() else part.casefold()
    return part in names or ("a" in names and _OTHER_LETTER.fullmatch(part) is not None)


def _normalized(text: str) -> str:
    """Makes "：" and "②" ordinary characters, and removes the marks for the direction of writing."""
    return re.sub("[\u061c\u200b-\u200f\u202a-\u202e\u2066-\u2069]", "", unicodedata.normalize("NFKC", text))


def _bare(text: str) -> str:
    return " ".join(re.sub(r"[*`]", "", _normalized(text)).split()).strip(" .。!()[]\"'“”„«»_")
