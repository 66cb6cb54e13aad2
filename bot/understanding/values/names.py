"""Which names the words of a span fit: also shortened, mistyped, possessive or with a German noun."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from os.path import commonprefix
from typing import TypeVar

from bot.arguments.sections import sections_called
from bot.core.date_phrases import weekday_of
from protos.shared.name_search import Fit, called
from protos.shared.names import Item, Spelling, find_numbered, name_assignments
from protos.shared.names_nouns import KINDS, QUIZZES
from protos.shared.person_names import TITLES, people_called, spellings
from protos.shared.words import is_typo, number, ordinal, split, stem, words_of

Key = TypeVar("Key")

_LINKS = words_of(
    "the my our of on for and about der die das dem den des mein meine meinen zu zum zur und von"
)
_SECTION_NOUNS = words_of("section sec group gruppe uebungsgruppe sektion")
_COMMON_BEGINNING_MIN = 6


def without_possessive(typed: str) -> str:
    return re.sub(r"['’`´]s?$", "", typed.strip(' "“”„@,:'), flags=re.IGNORECASE)


def _words(text: str) -> list[str]:
    text = re.sub(r"(?<=\d)(?:st|nd|rd|th)\b|['’]s\b", "", text)
    return [word.text for word in split(text) if word.text[0].isalnum() and word.text not in _LINKS]


def _key(word: str) -> object:
    place = ordinal([word])
    return place[0] if place else number(word) or KINDS.get(word) or stem(word)


def _is_same(typed: str, word: str) -> bool:
    return _key(typed) == _key(word)


def _resembles(typed: str, word: str) -> bool:
    if _is_same(typed, word):
        return True
    if not typed.isalpha() or len(typed) < 3:
        return False
    if weekday_of(word) is not None and (day := weekday_of(typed.removesuffix("s"))) is not None:
        return day == weekday_of(word)
    is_compound = typed.startswith(word) and typed[len(word) :].removeprefix("s") in KINDS
    shared = len(commonprefix((typed, word)))  # noqa: RUF071  (they are no paths)
    is_other_form = shared >= max(_COMMON_BEGINNING_MIN, len(typed) - 3)
    return word.startswith(typed) or _is_slip(typed, word) or is_compound or is_other_form


def _is_slip(typed: str, word: str) -> bool:
    return is_typo(typed, word) or (len(word) == 4 and typed[0] == word[0] and sorted(typed) == sorted(word))


def _having(words: Sequence[str], names: Mapping[Key, str]) -> list[Key]:
    """The names that have all these words, as exactly as possible."""
    known = {key: _words(name) for key, name in names.items()} if words else {}
    tests: tuple[Callable[[str, str], bool], ...] = (_is_same, _resembles)
    for fits in tests:
        found = [
            key
            for key, own in known.items()
            if all(any(fits(typed, word) for word in own) for typed in words)
        ]
        if found:
            return found
    return []


def names_like(typed: str, names: Mapping[Key, str]) -> list[Key]:
    return called(typed, names, Fit.ALL_WORDS) or _having(_words(typed), names)


def texts_about(typed: str, texts: Mapping[Key, str]) -> list[Key]:
    """The texts with the most of these words, and at least half of them."""
    words = _words(typed)
    hits = [key for word in words for key in _having([word], texts)]
    most = max(map(hits.count, hits), default=0)
    return [key for key in texts if hits.count(key) == most] if most and 2 * most >= len(words) else []


def _noun(word: str) -> str:
    return word if word in KINDS else next((noun for noun in KINDS if _is_slip(word, noun)), word)


_SPELLING = Spelling(lambda word: word in _LINKS or word in KINDS, _resembles, _noun)


def items_like(typed: str, items: Sequence[Item]) -> list[str]:
    """The items are all assignments or all materials."""
    titles = {item.id: item.title for item in items}
    if found := called(typed, titles, Fit.ALL_WORDS):
        return found
    words, tokens = _words(typed), split(typed)
    if numbered := next(find_numbered(typed, tokens, items, items, _SPELLING), None):
        ids = [each for each in numbered.ids if each in titles]
        with_words = _having(words, titles)
        return [each for each in ids if each in with_words] or with_words or ids
    terms = [word for word in words if _noun(word) not in KINDS and word != "one"]
    if QUIZZES.intersection(map(_noun, words)):
        named_so = _having([word for word in words if word not in terms], titles)
        titles = {
            item.id: item.title for item in items if item.is_quiz or item.on_paper or item.id in named_so
        }
        if not terms:
            return list(titles)
    if found := _having(words, titles) or _having(terms, titles) or called(typed, titles, Fit.PHRASE):
        return found
    # The last word can be the writer's own noun for the item: "the mutation slides".
    noun = [word for word in words[-1:] if word in terms and word.isalpha() and len(word) > 3]
    if noun and not _having(noun, titles) and (found := _having(terms[:-1], titles)):
        return found
    return _by_kind(typed, terms, items)


def _by_kind(typed: str, terms: Sequence[str], items: Sequence[Item]) -> list[str]:
    """Reads "the essay", and "the Lamport homework" by a word of its instructions."""
    if len(terms) > 1:
        return []
    names = name_assignments(typed, split(typed), items, _SPELLING)
    if not (names or terms):  # "the homework"
        return [item.id for item in items if not item.is_quiz]
    return list(dict.fromkeys(each for name in names for each in name.ids))


def people_like(typed: str, names: Mapping[str, str]) -> list[str]:
    """`names` are by username. "Ben" is any Ben, also if it is somebody's username."""
    name = without_possessive(typed)
    name = name.title() if name.isalpha() else name
    for form, least in (name, Fit.WORDS), (name.removesuffix("s"), Fit.WORDS), (name, Fit.BEGINNING):
        if (match := people_called(form, names)).fit >= least:
            return list(match.usernames)
    words = [word for word in _words(name) if word not in TITLES]

    def has(full_name: str, word: str) -> bool:
        return any(
            word == own or _is_slip(word, own) or is_typo(word, f"{own}s") for own in spellings(full_name)
        )

    return [username for username, each in names.items() if words and all(has(each, word) for word in words)]


def sections_like(typed: str, sections: Collection[str]) -> list[str]:
    name = without_possessive(typed)
    words, names = _words(name), {each: each for each in sections}
    own = [word for word in words if not any(word == noun or is_typo(word, noun) for noun in _SECTION_NOUNS)]
    return sections_called(name, sections) or _having(words, names) or _having(own, names)
