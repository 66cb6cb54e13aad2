"""Proposes assignments for columns whose names are not exactly a title."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import dropwhile, takewhile

from bot.client import Assignment
from documents.language.name_search import plain_words

_ABBREVIATION_LETTERS_MAX = 3


def guesses(titles: Mapping[str, str], assignments: Sequence[Assignment]) -> dict[str, Assignment | None]:
    """`titles` has the title in each column's name. A column gets an assignment only if neither of them
    fits another one."""
    candidates = [(each, _words(each.title)) for each in assignments]
    fitting = {}
    for name, title in titles.items():
        words = _words(title)
        fitting[name] = [each for each, of_title in candidates if _fits(words, of_title)]
    single = {name: found[0] for name, found in fitting.items() if len(found) == 1}
    columns = Counter(each.id for each in single.values())
    return dict.fromkeys(titles) | {name: each for name, each in single.items() if columns[each.id] == 1}


def _words(title: str) -> list[str]:
    """Splits "HW01" into "hw" and "1"."""
    words = re.findall(r"\d+|[^\W\d]+", " ".join(plain_words(title)))
    return [str(int(word)) if word.isdecimal() else word for word in words]


def _fits(of_column: Sequence[str], of_title: Sequence[str]) -> bool:
    """One abbreviates the other, with the same numbers: "HW 4" fits "Homework 4: Logs", but not "Lab 4". Or
    it has all words of the other: "Clocks" fits "Two clocks", but "Final project" not "Final exam"."""
    numbers = [[word for word in words if word.isdecimal()] for words in (of_column, of_title)]
    if all(numbers):
        if any(first != second for first, second in zip(*numbers, strict=False)):
            return False
        short, long = sorted(map(_before_number, (of_column, of_title)), key=len)
        fewer, more = sorted(map(_after_number, (of_column, of_title)), key=len)  # "Lab 1a" is not "Lab 1b"
        if short and _abbreviates(short, long) and fewer <= more:
            return True
    shared = set(of_column) & set(of_title)
    if all(map(str.isdecimal, shared)):
        return False
    return shared in (set(of_column), set(of_title)) and 2 * len(shared) >= len(set(of_title))


def _before_number(words: Sequence[str]) -> str:
    return "".join(takewhile(lambda word: not word.isdecimal(), words))


def _after_number(words: Sequence[str]) -> set[str]:
    return set(filter(str.isalpha, dropwhile(lambda word: not word.isdecimal(), words)))


def _abbreviates(short: str, long: str) -> bool:
    if len(short) > _ABBREVIATION_LETTERS_MAX:
        return long.startswith(short)
    remaining = iter(long)
    return short[0] == long[0] and all(letter in remaining for letter in short)
