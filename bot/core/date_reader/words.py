"""The English and German words for days, months and parts of the day, in lower case."""

import re
from collections.abc import Iterable

from babel.dates import get_day_names, get_month_names

from bot.core.i18n import LANGUAGES
from documents.language.words import folded, is_typo

WEEKDAYS: dict[str, int] = {
    name.lower().rstrip("."): day
    for names in (
        get_day_names("abbreviated", locale="en"),
        get_day_names("wide", locale="en"),
        get_day_names("short", locale="de"),
        get_day_names("wide", locale="de"),
    )
    for day, name in names.items()
} | {"tues": 1, "weds": 2, "thur": 3, "thurs": 3, "sonnabend": 5}
"""The number of each weekday by its names, with 0 for Monday."""
MONTHS: dict[str, int] = {
    name.lower().rstrip("."): month
    for language in LANGUAGES
    for width in ("abbreviated", "wide")
    for month, name in get_month_names(width, locale=language).items()
} | {"sept": 9, "jänner": 1, "mär": 3, "mrz": 3, "maerz": 3}
NAMED_DAYS = {"today": 0, "tonight": 0, "tomorrow": 1, "heute": 0, "morgen": 1, "übermorgen": 2}
"""How many days after today each of them is."""
_DAY_WORDS = (*WEEKDAYS, *MONTHS, *NAMED_DAYS)
FOLDED_DAY_WORDS = {folded(word): word for word in _DAY_WORDS}

AFTERNOON = ("afternoon", "nachmittag", "nachmittags")
EVENING = ("evening", "abend", "abends")
NIGHT = ("night", "nacht", "nachts")
PARTS_OF_DAY = ("morning", "früh", "morgens", "vormittag", "vormittags", *AFTERNOON, *EVENING, *NIGHT)


def any_of(words: Iterable[str]) -> str:
    """A pattern for any of the words, which prefers the longest."""
    return "|".join(sorted(words, key=len, reverse=True))


ANY_WEEKDAY = any_of(WEEKDAYS)
ANY_PART_OF_DAY = any_of(PARTS_OF_DAY)
THIS = r"this|the|all|current|diese\w?|der|des"
NEXT = r"next|n(?:ä|ae)chste\w?|kommende\w?"
LAST = r"last|past|previous|letzte\w?|vorige\w?"
"""Patterns for the word before "week" or "month"."""


def days_like(typed: str) -> list[str]:
    """Returns the names of days and months that a word may mean, despite a typo or wrongly doubled letters.
    Of several names for one month, it returns the first."""
    if typed in _DAY_WORDS:
        return [typed]
    word = folded(typed)
    by_meaning: dict[int | str, str] = {}
    for plain, day in FOLDED_DAY_WORDS.items():
        if word[:1] == plain[0] and (is_typo(word, plain) or _undoubled(word) == _undoubled(plain)):
            by_meaning.setdefault(MONTHS.get(day, day), day)
    return list(by_meaning.values())


def _undoubled(word: str) -> str:
    return re.sub(r"(.)\1", r"\1", word)
