"""Finds assignments, materials and people by their names: "hw1", "the essay", "week 3", "the second quiz".

The rules are in `names` and `person_names` of `protos.shared`. The bot adds typos and translations.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from functools import lru_cache, partial
from itertools import groupby

from bot.understanding.mentions import Kind, Mention
from bot.understanding.vocabulary import Vocabulary
from bot.understanding.word_vectors import word_vectors
from protos.shared.name_search import Fit, fit, is_letter
from protos.shared.names import Form, Item, Spelling, find_numbered, find_titles
from protos.shared.names_nouns import KINDS, WORK
from protos.shared.person_names import TITLES, Match, people_called, spellings
from protos.shared.typed_text import SHORTHAND
from protos.shared.words import Word, folded, is_typo, number

TRANSLATION_MIN = 0.8
"""The similarity of a word of a title and its translation."""
_WITHIN_NAME = re.compile(r"[.,]? *|[-‐–'’`´·・\u3000\xa0\u200c\u200d]")
_WEIGHTS = {Form.ID: 9, Form.NUMBER: 8, Form.NEAREST: 2}


@dataclass(frozen=True, slots=True)
class Names:
    """What the user can see of the course. Items are in the order of their ids."""

    assignments: Sequence[Item] = ()
    materials: Sequence[Item] = ()
    people: Mapping[str, str] = field(default_factory=dict)
    """Full names by user name."""
    corrects_people: bool = True
    """Whether an unknown word in lower case may be a name with a typo."""


def spelling_of(vocabulary: Vocabulary) -> Spelling:
    return Spelling(vocabulary.__contains__, partial(_resembles, vocabulary), vocabulary.corrected)


def find_names(text: str, words: Sequence[Word], names: Names, vocabulary: Vocabulary) -> list[Mention]:
    """The mentions can overlap."""
    spelling, found = spelling_of(vocabulary), []
    for each in find_numbered(text, words, names.assignments, names.materials, spelling):
        value = each.ids[0] if len(each.ids) == 1 else ""
        found.append(Mention(Kind[each.sort.upper()], each.start, each.end, value, _WEIGHTS[each.form]))
    for each in find_titles(words, names.assignments, spelling):
        hidden = each.form is Form.COMMON
        kind = Kind.TITLE if hidden or each.end - each.start == 1 else Kind[each.sort.upper()]
        found.append(Mention(kind, each.start, each.end, each.ids[0], each.weight, hidden))
    topics = (each for each in find_titles(words, names.materials, spelling) if each.form is Form.TITLE)
    found += (Mention(Kind.TOPIC, each.start, each.end, each.ids[0], each.weight) for each in topics)
    return [*found, *_people(text, words, names, vocabulary)]


@lru_cache(65_536)
def _resembles(vocabulary: Vocabulary, typed: str, word: str) -> bool:
    """Whether `typed` is a typo or a translation of the word of a title."""
    is_term = typed.isalpha() and len(typed) >= 4 and typed not in vocabulary and typed not in WORK
    if not is_term or number(word) is not None:
        return False
    if not vocabulary.is_word(typed):
        # German joins words: "Uhrenaufgabe".
        if stem := min((typed.removesuffix(noun) for noun in KINDS if typed[3:].endswith(noun)), default=""):
            return stem.removesuffix("s") == word.removesuffix("s") or _resembles(vocabulary, stem, word)
        if is_typo(typed, word) or (len(typed) == 4 and sorted(typed) == sorted(word)):
            return True
    is_alike = len(word) > 7 and typed[:4] == word[:4] and SequenceMatcher(None, typed, word).ratio() >= 0.8
    return is_alike or float(word_vectors().of(typed) @ word_vectors().of(word)) >= TRANSLATION_MIN


def _people(text: str, words: Sequence[Word], names: Names, vocabulary: Vocabulary) -> Iterator[Mention]:
    """Finds people by user name, or by words of their name. "Mark" and "Will" need a capital within the
    sentence, or the last name."""
    people = names.people
    if not (people and words):
        return
    parts = {part for name in people.values() for part in spellings(name)}
    spans = _spans(text[: words[-1].end])
    spelled = [
        _as_in_names(text[start:end], parts, vocabulary, corrects=names.corrects_people)
        for start, end in spans
    ]
    reached = 0
    for first, (start, end) in enumerate(spans):
        count, found = _longest_name(text, spans[first:], spelled[first:], people)
        if first + count <= reached or not found.usernames:
            continue
        if count == 1 and not _is_name(text[start:end], start > 0, found.fit, vocabulary):
            continue
        reached = first + count
        places = [
            at for at, word in enumerate(words) if word.end > start and word.start < spans[reached - 1][1]
        ]
        weight = count if found.fit >= Fit.WORDS else 0.4
        yield from (Mention(Kind.PERSON, places[0], places[-1] + 1, each, weight) for each in found.usernames)
    for typed in re.finditer(r"\w[\w.-]*\w", text):
        username = folded(typed[0])
        places = [at for at, word in enumerate(words) if typed.start() <= word.start < typed.end()]
        if places and username in people and username not in vocabulary and username not in parts:
            yield Mention(Kind.PERSON, places[0], places[-1] + 1, username, 3)


def _spans(text: str) -> list[tuple[int, int]]:
    """The places of the runs of letters. `split` would cut a word at each accent or vowel sign."""
    runs = ([*run] for is_word, run in groupby(range(len(text)), lambda at: is_letter(text[at])) if is_word)
    return [(run[0], run[-1] + 1) for run in runs]


def _longest_name(
    text: str, spans: Sequence[tuple[int, int]], spelled: Sequence[str], people: Mapping[str, str]
) -> tuple[int, Match]:
    """The number of words of the name that begins with the first span, and who has it."""
    typed = spelled[0]
    people = {each: name for each, name in people.items() if each == typed.lower() or fit(typed, name)}
    longest = 1, people_called(typed, people)
    for at in range(1, len(spans)):
        between = text[spans[at - 1][1] : spans[at][0]]
        typed += between + spelled[at]
        if not (_WITHIN_NAME.fullmatch(between) and (found := people_called(typed, people)).fit):
            break
        # After a comma or a full stop, a text may begin.
        if found.fit >= (Fit.ALL_WORDS if re.search(r"[,.]", typed) else Fit.WORDS):
            longest = at + 1, found
    return longest


def _is_name(typed: str, is_within: bool, how: Fit, vocabulary: Vocabulary) -> bool:
    """Whether a single word that fits somebody is meant as a name. `is_within`: it is not the first."""
    word, is_capital = folded(typed), is_within and typed[0].isupper()
    if typed.lower() == typed.upper():  # a script without capitals, so no English or German word
        return True
    if len(word) < 2 or word in TITLES:
        return False
    if how >= Fit.WORDS:
        return is_capital or word not in vocabulary
    return is_capital and how is Fit.BEGINNING and len(word) > 2 and not vocabulary.is_word(word)


def _as_in_names(typed: str, parts: set[str], vocabulary: Vocabulary, *, corrects: bool) -> str:
    """The word without the s of a genitive, and without a typo. `parts` are the words of all names."""
    word = min(spellings(typed), default="")
    if spellings(typed) & parts or word in vocabulary or word in SHORTHAND:
        return typed
    if word.removesuffix("s") in parts:
        return typed[:-1]
    if not (corrects or typed.istitle()):
        return typed
    if vocabulary.corrected(word) in vocabulary or (len(word) <= 5 and vocabulary.is_word(word)):
        return typed
    alike = sorted(part for part in parts if is_typo(word, part) or is_typo(word, f"{part}s"))
    # "mueller" and "muller" are spellings of one name.
    return alike[0].title() if len({re.sub("(?<=[aou])e", "", each) for each in alike}) == 1 else typed
