"""The words of a message: their places in it, their stems, typos, and numbers in words."""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import takewhile
from operator import eq

_WORD = re.compile(r"<[a-z]+>|\d+(?:[.,:/-]\d+)*|[^\W\d_]+(?:['’`´][^\W\d_]{1,2}\b)?|\n|\S")
_PLAIN = str.maketrans({"'": "", "’": "", "`": "", "´": "", "ä": "ae", "ö": "oe", "ü": "ue"})
_SUFFIXES = ("ations", "ation", "ings", "ing", "ions", "ion", "ies", "ed", "es", "s", "e", "y")
_QUOTES = dict.fromkeys("“”„«»", '"') | dict.fromkeys("–—", "-")


def _counted(*lists: str) -> dict[str, int]:
    return {word: count for listed in lists for count, word in enumerate(listed.split(), start=1)}


_NUMBERS = _counted(
    "one two three four five six seven eight nine ten eleven twelve",
    "eins zwei drei vier fuenf sechs sieben acht neun zehn elf zwoelf",
)
_ORDINALS = _counted("first second third fourth fifth sixth seventh eighth ninth tenth eleventh twelfth") | {
    root + ending: count
    for root, count in _counted("erst zweit dritt viert fuenft sechst siebt acht neunt zehnt").items()
    for ending in ("e", "en", "es", "er")
}
_ORDINAL_ENDINGS = frozenset({"st", "nd", "rd", "th", "."})


@dataclass(frozen=True, slots=True)
class Word:
    """A word, a number, a punctuation mark, or a placeholder such as "<date>"."""

    text: str
    """In the form that `folded` returns."""
    start: int
    end: int


def folded(word: str) -> str:
    """Returns the word as typed in a hurry: "whats" for "What's", "faellig" for "fällig", "jon" for "Jón"."""
    letters = unicodedata.normalize("NFC", word).casefold().translate(_PLAIN)
    if letters.isascii():
        return letters
    return "".join(each for each in unicodedata.normalize("NFKD", letters) if not unicodedata.combining(each))


def split(text: str) -> list[Word]:
    """Letters and digits are separate words: "hw1" is "hw" and "1"."""
    return [
        Word(_QUOTES.get(found[0]) or folded(found[0]) or found[0], found.start(), found.end())
        for found in _WORD.finditer(text)
    ]


def stem(word: str) -> str:
    """Removes the most common English suffixes, so that "elects", "elected" and "election" are equal.
    The tutor's models were trained with these stems."""
    for suffix in _SUFFIXES:
        if word.endswith(suffix) and len(word) - len(suffix) >= (3 if suffix == "s" else 4):
            return word.removesuffix(suffix)
    return word


def one_edit_away(word: str, letters: Sequence[str]) -> Iterator[str]:
    """Yields the word with one letter left out, two swapped, or one of `letters` added or substituted."""
    for at in range(len(word) + 1):
        before, after = word[:at], word[at:]
        if after:
            yield before + after[1:]
        if len(after) > 1:
            yield before + after[1] + after[0] + after[2:]
        for letter in letters:
            yield before + letter + after
            if after:
                yield before + letter + after[1:]


def is_typo(typed: str, word: str) -> bool:
    """Whether at most one edit after the first letter turns `typed` into `word`. Short words have no typos:
    too many other words are so near."""
    if len(word) < 5 or len(typed) < 4 or abs(len(typed) - len(word)) > 1 or typed[0] != word[0]:
        return False
    same = common_beginning(typed, word)
    return typed == word or word[same:] in one_edit_away(typed[same:], word[same : same + 1])


def common_beginning(first: str, second: str) -> int:
    """The number of characters with which both begin."""
    return sum(takewhile(bool, map(eq, first, second, strict=False)))


def is_slip(typed: str, word: str) -> bool:
    """Like `is_typo`, but a word of four letters may also have its last three in another order."""
    return is_typo(typed, word) or (len(word) == 4 and typed[0] == word[0] and sorted(typed) == sorted(word))


def words_of(listed: str) -> frozenset[str]:
    return frozenset(listed.split())


NEGATIONS = words_of("""
    not never dont doesnt didnt isnt arent wasnt werent hasnt havent wont shouldnt no nobody without except
    excluding unless nicht nie kein keine keinen niemand niemandem ohne ausser
""")


LINKING_WORDS = words_of(
    "the this that my our his her their of on for and about "
    "der die das dem den des mein meine meinen zu zum zur und von"
)


def content_words(text: str) -> list[str]:
    """The folded words of a name or title, without articles, prepositions, and endings such as "'s"."""
    text = re.sub(r"(?<=\d)(?:st|nd|rd|th)\b|['’]s\b", "", text)
    text = re.sub(r"(?<=\w)-(?=(?:up|in|out)s?\b)", "", text)  # "write-up" is one noun
    return [word.text for word in split(text) if word.text[0].isalnum() and word.text not in LINKING_WORDS]


def number(word: str) -> int | None:
    """Reads a count such as "3", "three" or "drei". Returns None for any other word."""
    if word.isascii() and word.isdecimal():
        return int(word) if len(word) < 7 else None
    return _NUMBERS.get(word)


def ordinal(words: Sequence[str]) -> tuple[int, int] | None:
    """The number at the end of `words`, as in "second", "2nd" and "2.", and how many words it has."""
    if len(words) > 1 and words[-1] in _ORDINAL_ENDINGS and words[-2].isdecimal():
        count = number(words[-2])
        return None if count is None else (count, 2)
    count = _ORDINALS.get(words[-1]) if words else None
    return None if count is None else (count, 1)
