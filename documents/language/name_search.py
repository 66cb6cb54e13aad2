"""Compares typed words with the names of people and the titles of items, in any script.

Case, accents, punctuation and spaces do not matter. Arguments, sentences, lists and completion all use `fit`,
and differ only in how good a fit they need. Apply must not use these rules, so that they can change.
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from itertools import accumulate, groupby, islice, product

from protos.shared.text_caches import text_cache

CHARACTERS_MAX = 600
"""A longer text is no name, even if its accents are separate characters."""
_MIXED_SPELLINGS_MAX = 4

_ACCENTS = re.compile(
    "[\u0300-\u036f"  # Latin, Greek and Cyrillic
    "\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7"  # Hebrew points
    "\u0610-\u061a\u0640\u064b-\u065f\u0670"  # Arabic vowels, hamza and tatweel
    "\u3099\u309a"  # the voicing marks of kana
    "\u093c\u094d]"  # Devanagari nukta and virama. Its vowel signs stay, because Kamal is not Kamala.
)
_INVISIBLE = re.compile(
    "[\xad\u061c\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufe00-\ufe0f\U000e0100-\U000e01ef]"
)
_PLAIN_LETTERS = str.maketrans(
    {
        **dict(zip("øłđðħıæœþ", [*"olddhi", "ae", "oe", "th"], strict=True)),
        **dict.fromkeys("\u02b9\u02bb\u02bc\u02be\u02bf", "'"),  # apostrophes that Unicode counts as letters
        **dict(
            zip("\u05da\u05dd\u05df\u05e3\u05e5", "\u05db\u05de\u05e0\u05e4\u05e6", strict=True)
        ),  # finals
        **dict(zip("\u0649\u06cc\u06a9\u0629", "\u064a\u064a\u0643\u0647", strict=True)),  # yeh, kaf, teh
        **{chr(katakana): chr(katakana - 0x60) for katakana in range(0x30A1, 0x30F7)},  # as hiragana
    }
)
_WRITTEN_OUT = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue", "ø": "oe", "å": "aa", "đ": "dj"})


class Fit(IntEnum):
    """The examples are for "Zoë van Dijk"."""

    NONE = 0
    INSIDE = 1
    """ "ijk"."""
    BEGINNING = 2
    """ "zo", "Zoe D."."""
    WORDS = 3
    """ "zoe dijk"."""
    PHRASE = 4
    """Consecutive words: "zoe", "vandijk"."""
    ALL_WORDS = 5
    """ "van Dijk, Zoë"."""
    WHOLE = 6
    """ "zoe vandijk"."""
    EXACT = 7
    """Only the case differs."""


@dataclass(frozen=True, slots=True)
class _Spelling:
    words: tuple[str, ...]
    joined: str
    edges: tuple[int, ...]
    """The places in `joined` at which words begin or end."""

    def rotations(self) -> list[str]:
        """The family name can come first or last."""
        return [self.joined[edge:] + self.joined[:edge] for edge in self.edges]


def fit(typed: str, name: str) -> Fit:
    if len(typed) > CHARACTERS_MAX or not typed.strip():
        return Fit.NONE
    if _lower(typed) == _lower(name):
        return Fit.EXACT
    if not plain_words(typed):  # only symbols
        return Fit.INSIDE if typed.strip() in name else Fit.NONE
    return max(_fit(one, other) for one in _spellings(typed) for other in _spellings(name))


def best[Key](fits: Mapping[Key, Fit], least: Fit = Fit.INSIDE) -> list[Key]:
    """The keys with the best fit. A part of a word is as good as another, and so is a choice of words."""
    top = max(fits.values(), default=Fit.NONE)
    needed = max(least, {Fit.BEGINNING: Fit.INSIDE, Fit.PHRASE: Fit.WORDS}.get(top, top))
    return [key for key, each in fits.items() if each >= needed]


def called[Key](typed: str, names: Mapping[Key, str], least: Fit = Fit.INSIDE) -> list[Key]:
    """The keys of the names that fit best."""
    return best({key: fit(typed, name) for key, name in names.items()}, least)


def plain_words(name: str) -> tuple[str, ...]:
    """The words as they are compared."""
    return _spellings(name)[0].words


def word_spellings(name: str) -> list[frozenset[str]]:
    """The spellings of each word, such as "muller" and "mueller". Digits stay in their words, and Korean
    syllables become letters."""
    forms = (unicodedata.normalize("NFD", each) for each in _plain_forms(name))
    spaced = (
        "".join(each if is_letter(each) or each.isdecimal() else " " for each in form) for form in forms
    )
    return [*map(frozenset, zip(*map(str.split, spaced), strict=False))]


def whole_forms(name: str) -> set[str]:
    """Keys for an index of many names. Two names share one if they fit each other with ALL_WORDS."""
    spellings = [each for each in _spellings(name) if each.words]
    return {form for each in spellings for form in (*each.rotations(), " ".join(sorted(each.words)))}


@text_cache(32_768)
def searched_text(name: str) -> str:
    """If typed words fit the name, this text contains one of their `last_words`. That is faster to test."""
    return " ".join(2 * each.joined for each in _spellings(name))  # twice, for the rotations


def last_words(typed: str) -> set[str]:
    """The spellings of the last word; an empty text if there are only symbols."""
    return {"".join(each.words[-1:]) for each in _spellings(typed[:CHARACTERS_MAX])}


def has_accents(text: str) -> bool:
    return _ACCENTS.search(unicodedata.normalize("NFD", text)) is not None


def is_letter(character: str) -> bool:
    """Unlike for `str.isalpha`, accents and vowel signs count."""
    return unicodedata.category(character)[0] in "LM"


@text_cache(32_768)
def _lower(text: str) -> str:
    return " ".join(unicodedata.normalize("NFC", _INVISIBLE.sub("", text)).casefold().split())


@text_cache(32_768)
def _spellings(name: str) -> tuple[_Spelling, ...]:
    forms = [tuple(_words(each)) for each in _plain_forms(name)]
    mixed = product(*map(dict.fromkeys, zip(*forms, strict=False)))  # "Bjorn Mueller"
    forms += [each for each in islice(mixed, _MIXED_SPELLINGS_MAX) if each not in forms]
    return tuple(_Spelling(words, "".join(words), (0, *accumulate(map(len, words)))) for words in forms)


def _plain_forms(name: str) -> Iterable[str]:
    lower = _lower(name)
    for form in dict.fromkeys((lower, lower.translate(_WRITTEN_OUT))):
        bare = _ACCENTS.sub("", unicodedata.normalize("NFKD", form)).casefold()
        yield unicodedata.normalize("NFC", bare).translate(_PLAIN_LETTERS)


def _words(plain: str) -> Iterable[str]:
    for (are_letters, are_digits), run in groupby(plain, lambda each: (is_letter(each), each.isdecimal())):
        if are_letters:
            yield "".join(run)
        elif are_digits:
            # With the brackets, neither "Lab 1" nor "Lab 1.2" is found in "Lab 12".
            yield f"<{''.join(str(int(digit)) for digit in run).lstrip('0')}>"


def _fit(typed: _Spelling, name: _Spelling) -> Fit:
    if len(typed.joined) == len(name.joined):
        if typed.joined == name.joined:
            return Fit.WHOLE
        is_rotated = typed.joined in name.rotations() or name.joined in typed.rotations()
        if is_rotated or sorted(typed.words) == sorted(name.words):
            return Fit.ALL_WORDS
    if typed.words[0] not in name.joined:
        return Fit.NONE
    together = _place([typed.joined], name)
    return Fit.PHRASE if together is Fit.WORDS else max(together, _place(typed.words, name))


def _place(words: Sequence[str], name: _Spelling) -> Fit:
    """The fit of the worst word. Each needs its own place in the name: Yang Yang is not Yang Li."""
    free, worst = name.joined, Fit.WORDS
    for word in sorted(words, key=len, reverse=True):
        starts = (at for at in range(len(free)) if free.startswith(word, at))
        found, at = max(((_fit_at(at, at + len(word), name), at) for at in starts), default=(Fit.NONE, 0))
        if not found:
            return found
        free, worst = free[:at] + " " * len(word) + free[at + len(word) :], min(worst, found)
    return worst


def _fit_at(start: int, end: int, name: _Spelling) -> Fit:
    if start in name.edges:
        return Fit.WORDS if end in name.edges else Fit.BEGINNING
    return Fit.NONE if any(start < edge < end for edge in name.edges) else Fit.INSIDE
