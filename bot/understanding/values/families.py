"""The assignments that "all problem sets", "labs 2 to 7" and "the first three quizzes" mean."""

import re
from collections.abc import Sequence

from documents.language.names import Item, is_of_kind
from documents.language.names_nouns import KINDS, NOUNS, PLURALS, QUIZZES
from documents.language.words import content_words, is_slip, number, stem, words_of

RANGE = re.compile(
    r"(?P<first>\d\d?) ?(?:to|through|thru|bis|-|–) ?(?:[^\W\d]+ ?){0,2}(?P<last>\d\d?)\b", re.IGNORECASE
)
_ANY_WORK = words_of(
    "assignments deadlines dates drafts grades marks scores results submissions works things items ones "
    "others alles"
)
_QUANTIFIERS = words_of("a an all both every each any single other alle allen beide jede jeden jedes")
_EACH = re.compile(r"\b(?:an?|any|each|every)(?: single)? (?:one\b)?", re.IGNORECASE)
_COMING = words_of("remaining upcoming future rest next restlichen kommenden naechsten")


def is_plural(word: str) -> bool:
    return word in PLURALS or (len(word) > 2 and word.endswith("s") and not word.endswith(("ss", "us", "is")))


def _key(word: str) -> str:
    return KINDS.get(word) or KINDS.get(word.removesuffix("s")) or stem(word)


def _by_title(words: Sequence[str], items: Sequence[Item]) -> list[Item] | None:
    """The titles with all words that any title has. "Assignments" and "quizzes" need not be called so."""
    titles = {item: {*map(_key, content_words(item.title))} for item in items}
    known = {key for key in map(_key, words) if any(key in own for own in titles.values())}
    found = [item for item, own in titles.items() if known <= own]
    is_chance = len(found) == 1 and known.isdisjoint([*KINDS.values(), *map(_key, words[-1:])])
    return None if is_chance or known <= {"assignment", *QUIZZES} else found


def is_any_work(typed: str) -> bool:
    """ "All deadlines" and "everything" are, unlike "all journals" and "every journal"."""
    noun = "".join(_nouns(typed)[-1:])
    if noun and not is_plural(noun) and _EACH.search(typed):
        noun += "s"
    return not is_plural(noun) or any(noun == each or is_slip(noun, each) for each in _ANY_WORK)


def _by_kind(typed: str, items: Sequence[Item]) -> list[Item]:
    """A noun that is not known means no assignment, rather than all."""
    words = _nouns(typed)
    noun = "".join(words[-1:])
    if kinds := {KINDS[word] for word in words if word in NOUNS and word != "assignment"}:
        return [item for item in items if all(is_of_kind(item, kind) for kind in kinds)]
    if _key(noun) in KINDS and is_plural(noun):
        return [item for item in items if is_of_kind(item, _key(noun))]
    return list(items) if is_any_work(typed) else []


def _nouns(typed: str) -> list[str]:
    words = content_words(typed)
    return [word for word in words if word.isalpha() and not (number(word) or word in _QUANTIFIERS | _COMING)]


def titled_family(typed: str, items: Sequence[Item]) -> list[Item]:
    return _by_title(_nouns(typed), items) or []


def _numbers(typed: str) -> set[int]:
    """Those after the noun."""
    after = "".join(re.findall(r"[^\W\d] ?(\d[^a-z]*(?:(?:and|und) \d+)?)$", RANGE.sub("", typed.lower())))
    ranges = (range(int(each["first"]), int(each["last"]) + 1) for each in RANGE.finditer(typed))
    return {*map(int, re.findall(r"\d+", after)), *(each for numbers in ranges for each in numbers)}


def _number_of(item: Item, nouns: Sequence[str]) -> int | None:
    """The first after the noun: 3 for the labs "Week 2 lab 3" and "Lab 3, part 2"."""
    words, keys = content_words(item.title), {*map(_key, nouns)}
    start = next((at for at, word in enumerate(words) if _key(word) in keys), 0)
    return next((each for each in map(number, words[start:] + words) if each is not None), None)


def family(typed: str, items: Sequence[Item]) -> list[str]:
    words, nouns = content_words(_EACH.sub("", typed)), _nouns(typed)
    found = _by_title(nouns, items)
    found = sorted(_by_kind(typed, items) if found is None else found, key=lambda item: item.due_in)
    if numbers := _numbers(typed):
        return [item.id for item in found if _number_of(item, nouns) in numbers]
    if not _COMING.isdisjoint(words):
        found = [item for item in found if item.due_in > 0]
    count = next(filter(None, map(number, words)), None)
    if count and {"last", "final", "letzten"}.intersection(words):
        found = found[-count:]
    elif count and {"first", "next", "ersten", "naechsten"}.intersection(words):
        found = found[:count]
    elif count and count < len(found):
        return []
    return [item.id for item in found]
