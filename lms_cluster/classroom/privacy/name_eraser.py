"""Replaces people's names in texts of others, without touching ordinary words and the names of other people.

A first or last name alone stays: "Will" and "Anderson" can mean anything in an essay.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.rules_versions import NAME_FORMS_VERSION
from protos.shared import fixed_unicode
from protos.texts import search_words, without_umlauts

GAP_MAX = 3
"""The characters between two words of a name, as in "Lee, Ann" and "Ann B. Lee"."""
CHARACTERS_MIN = 4
"""A username or id that cannot be an ordinary word, such as ben2 or alee, is erased from this length on."""
DIGITS_MIN = 6
"""An id of digits alone is erased from this length on."""
LETTERS_MIN = 8
"""Any other name of a single word is erased from this length on."""
SEARCHED_MAX = 100
"""Up to so many names, it is faster to search a text for each than to split it into words."""
_NAME_PART_MIN = 3

_WORD = fixed_unicode.Pattern(r"[^\W_]+")
_Words = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Names:
    """All that one person is or was called."""

    usernames: Sequence[str]
    display_names: Sequence[str]
    ids: Sequence[str] = ()
    """Student numbers and e-mail addresses."""

    @property
    def all(self) -> list[str]:
        return [name for name in (*self.usernames, *self.display_names, *self.ids) if name]


class NameEraser:
    def __init__(
        self,
        erased: Iterable[Names],
        remaining: Iterable[Names],
        is_ordinary: Callable[[str], bool],
        version: int,
    ) -> None:
        """`is_ordinary` returns whether a word has a meaning in the course."""
        self._phrases: dict[_Words, bool] = {}
        """Names of several words, in lower case, and whether they are erased."""
        self._words: set[str] = set()
        """Names of one word. Those of letters alone match only in the same case."""
        self._unspaced: set[str] = set()
        """Names in scripts that put no spaces between words."""
        self._usernames: set[str] = set()
        """Even short usernames are erased where they can be nothing else: "@ann", "Ann Lee (ann)"."""
        for person in erased:
            self._usernames |= set(person.usernames)
            self._phrases |= dict.fromkeys(_phrases(person), True)
            self._words |= {word for word in _distinctive_words(person) if not is_ordinary(word)}
            self._unspaced |= set(_unspaced_names(person, version))
        for person in remaining:
            self._phrases |= dict.fromkeys(_phrases(person), False)
            self._words -= {_as_compared(name) for name in person.all}
            kept = [*person.all, *_unspaced_names(person, version)]
            self._unspaced -= {name for name in self._unspaced if any(name in its for its in kept)}
        erased_phrases = {words for words, is_erased in self._phrases.items() if is_erased}
        if version >= NAME_FORMS_VERSION:
            # The German genitive has no apostrophe: "Ann Lees Vortrag".
            for (*first, last), is_erased in list(self._phrases.items()):
                self._phrases.setdefault((*first, f"{last}s"), is_erased)
        self._longest = max(map(len, self._phrases), default=0)
        self._pairs = {words[:2] for words in self._phrases}
        """The first two words of each phrase."""
        self._erased_pairs = {words[:2] for words, is_erased in self._phrases.items() if is_erased}
        self._singles = {
            fixed_unicode.casefold(word) for word in (*self._words, *filter(_WORD.fullmatch, self._usernames))
        }
        self._searched = {tuple(sorted(words, key=len, reverse=True)) for words in erased_phrases}
        self._searched |= {(fixed_unicode.casefold(name),) for name in (*self._singles, *self._unspaced)}

    def may_change(self, folded: str) -> bool:
        """A quick test that is False only if the case-folded text contains no name to erase."""
        if len(self._searched) > SEARCHED_MAX:
            return True
        for words in self._searched:  # noqa: SIM110 -- faster than a generator
            if words[0] in folded and all(word in folded for word in words):
                return True
        return False

    def __call__(self, text: str) -> str:
        if not self.may_change(fixed_unicode.casefold(text)):
            return text
        for name in sorted(self._unspaced):
            text = text.replace(name, ERASED)
        folded = list(map(fixed_unicode.casefold, _WORD.findall(text)))
        if self._singles.isdisjoint(folded) and self._erased_pairs.isdisjoint(pairwise(folded)):
            return text
        words = list(_WORD.finditer(text))
        parts: list[str] = []
        copied = place = 0
        while place < len(words):
            if folded[place] not in self._singles and tuple(folded[place : place + 2]) not in self._pairs:
                place += 1
                continue
            count, is_erased = self._name_at(words[place : place + max(1, self._longest)])
            if count == 1 and words[place][0] in self._usernames:
                start = words[place].start()
                is_erased |= text.endswith("@", 0, start) or (bool(parts) and text[copied:start] == " (")
            if is_erased:
                parts += [text[copied : words[place].start()], ERASED]
                copied = words[place + count - 1].end()
            place += count
        return "".join([*parts, text[copied:]])

    def _name_at(self, words: Sequence[re.Match[str]]) -> tuple[int, bool]:
        """The number of words of the longest name at the start, or 1, and whether that name is erased."""
        joined = 1
        while joined < len(words) and words[joined].start() - words[joined - 1].end() <= GAP_MAX:
            joined += 1
        folded = tuple(fixed_unicode.casefold(word[0]) for word in words[:joined])
        for count in range(joined, 1, -1):
            if folded[:count] in self._phrases:
                return count, self._phrases[folded[:count]]
        return 1, _as_compared(words[0][0]) in self._words


def _as_compared(word: str) -> str:
    return word if fixed_unicode.isalpha(word) else fixed_unicode.casefold(word)


def _phrases(person: Names) -> Iterator[_Words]:
    for name in (*person.usernames, *person.ids):
        words = _words_of(name)
        if len(words) > 1 and len("".join(words)) >= CHARACTERS_MIN:
            yield words
    for name in person.display_names:
        for words in map(_words_of, _spellings(" ".join(reversed(name.split(",", 1))))):
            if len(words) > 1:
                for cut in range(1, len(words)):
                    first, last = words[:cut], words[cut:]
                    yield from (first + last, last + first, first[:1] + last, last + first[:1])


def _spellings(name: str) -> list[str]:
    """The name in both normal forms of Unicode, and as it is typed without accents."""
    if name.isascii():
        return [name]
    forms = [fixed_unicode.normalize(form, name) for form in ("NFC", "NFD")]
    return [*forms, without_umlauts(name), " ".join(search_words(name))]


def _words_of(name: str) -> _Words:
    return tuple(map(fixed_unicode.casefold, _WORD.findall(name)))


def _distinctive_words(person: Names) -> Iterator[str]:
    for word in filter(_WORD.fullmatch, person.all):
        is_derived = word in person.usernames and any(
            _NAME_PART_MIN <= len(part) < len(word) and word.endswith(part)
            for name in person.display_names
            for part in search_words(name)
        )
        if fixed_unicode.isdigit(word):
            needed = DIGITS_MIN
        else:
            needed = LETTERS_MIN if fixed_unicode.isalpha(word) and not is_derived else CHARACTERS_MIN
        if len(word) >= needed:
            yield _as_compared(word)


def _unspaced_names(person: Names, version: int) -> Iterator[str]:
    """The names in scripts without spaces. Rosters often have one after the family name, and texts do not."""
    for name in person.display_names:
        joined = "".join(_WORD.findall(name)) if version >= NAME_FORMS_VERSION else name
        if len(joined) > 1 and all(map(fixed_unicode.is_wide, joined)):
            yield from (name, joined)
