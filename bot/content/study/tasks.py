"""Reads which task of an assignment a message names, and what else it says."""

import re

from bot.content.study.requests import subject_words
from documents.language.names_nouns import KINDS, TASK_NOUN
from documents.language.words import ordinal, stem, words_of

_OF_ANY_TASK = words_of("""
    answer check correct get got help hint idea problem question right says start stuck supposed
    set understand up want
""")
TASK_NUMBER = re.compile(
    rf"(?:\b(?:{TASK_NOUN}|ex|q|number) ?#?|(?<![\w.])(?=\d\d?[a-h]\b))(\d\d?)([a-h])?\b(?!\.\d)",
    re.IGNORECASE,
)
_PLACE = re.compile(rf"\b(\w+) (?:{TASK_NOUN}|one)\b", re.IGNORECASE)
_THOUSANDS = re.compile(r"(?<=\d),(?=\d{3}\b)")


def task_named(message: str) -> str:
    """Returns "2b" for "question 2b", "2" for "the second one", and otherwise nothing."""
    if found := TASK_NUMBER.search(message):
        return found[1] + (found[2] or "").lower()
    return str(place_in(message) or "")


def place_in(message: str) -> int | None:
    """Returns 2 for "the second one"."""
    places = (ordinal([each.lower()]) for each in _PLACE.findall(message))
    return next((each[0] for each in places if each), None)


def own_words(message: str, title: str = "") -> list[str]:
    """Returns what the message says besides asking for help and naming the task."""
    known = set(map(stem, [*KINDS, *_OF_ANY_TASK, *subject_words(title)]))
    return [
        each
        for each in subject_words(_THOUSANDS.sub("", TASK_NUMBER.sub("", message)))
        if stem(each.rstrip("0123456789")) not in known and not (each.isdigit() and len(each) == 1)
    ]
