"""The words with which the examples ask for a command, as opposed to its values.

They are those of the last training, so that editing an example changes no reading before the next one.
"""

import json
import lzma
import re
from collections import Counter
from dataclasses import asdict, dataclass
from functools import cache
from pathlib import Path
from string import ascii_lowercase

from bot.understanding.intents import family, intents
from documents.language.languages import english_words
from documents.language.words import folded, one_edit_away

FILE = Path(__file__).with_name("tagger") / "model.wording.xz"
FREQUENT_WORDS = 200
LETTERS_MAX = 30
WORD = re.compile(r"[^\W_]+")


@dataclass(frozen=True, slots=True)
class Wording:
    sentences: dict[str, list[list[str]]]
    """By intent, the words of each example that are outside its marks and placeholders."""
    before_tags: dict[str, dict[str, list[str]]]
    """By intent and tag, the words that stand right before that mark."""
    words: list[str]
    """All words of the examples, also those within marks."""
    courtesies: list[str]
    orders: list[tuple[str, str]]
    """A command, and the words that lead to its text."""
    text_openings: list[str]
    """The words that begin more texts than clauses of orders: "I", "the", "sorry"."""
    recipients: list[str]
    """What students call the staff."""
    after_recipient: list[str]
    """The words with which their orders go on: "know", "privately"."""
    closing_words: list[str]
    """The words of orders that follow a text: "and keep me anonymous"."""

    def save(self, path: Path) -> None:
        path.write_bytes(lzma.compress(json.dumps(asdict(self), sort_keys=True).encode()))


@cache
def trained_wording() -> Wording:
    return Wording(**json.loads(lzma.decompress(FILE.read_bytes())))


@cache
def wording_of(intent: str) -> tuple[frozenset[str], ...]:
    """The words of each example that are outside its marks and placeholders."""
    return tuple(map(frozenset, trained_wording().sentences.get(intent, ())))


def is_order_of(command: str, text: str) -> bool:
    """Whether one example of the command has all of these words outside its values, politeness aside."""
    words = set(WORD.findall(folded(text))).difference(trained_wording().courtesies)
    return any(words <= example for name in _intents_of(command) for example in wording_of(name))


def _intents_of(command: str) -> list[str]:
    return [
        name for name, each in intents().items() if each.templates and each.templates[0].command == command
    ]


def words_before_arg(command: str, arg: str) -> set[str]:
    return {word for name in _intents_of(command) for word in words_before(name, arg)}


def words_before(intent: str, tag: str) -> list[str]:
    return trained_wording().before_tags.get(intent, {}).get(tag, [])


@cache
def everyday_words() -> Counter[str]:
    """Counts the intents whose wording has each word. It includes hardly any terms of a subject."""
    names = (name for name in trained_wording().sentences if family(name) != "secret")
    return Counter(word for name in names for word in sorted(frozenset().union(*wording_of(name))))


@cache
def example_words() -> frozenset[str]:
    return frozenset(trained_wording().words)


@cache
def frequent_words() -> frozenset[str]:
    return frozenset(word for word, _count in everyday_words().most_common(FREQUENT_WORDS))


@cache
def polite_words() -> frozenset[str]:
    """The words that can stand around any request."""
    return frequent_words().union(trained_wording().courtesies)


def resembles_wording(word: str) -> bool:
    """Whether it is an everyday word, with one typing mistake at most."""
    return not everyday_words().keys().isdisjoint(one_edit_away(word[:LETTERS_MAX], ascii_lowercase))


def resembles_example(word: str) -> bool:
    """Whether an example has it, with one typing mistake at most."""
    if word in example_words():
        return not word.isdecimal() or len(word) < 4  # a long number is no wording
    return word.isalpha() and not example_words().isdisjoint(
        one_edit_away(word[:LETTERS_MAX], ascii_lowercase)
    )


def respelled(word: str) -> str:
    """The everyday word that an unknown one misses by a typing mistake, or else the word itself."""
    if not (word.isalpha() and 3 < len(word) <= LETTERS_MAX) or is_known(word):
        return word
    counts = everyday_words()
    similar = (each for each in one_edit_away(word, ascii_lowercase) if each in counts and each[0] == word[0])
    return max(sorted(each for each in similar if len(each) > 4), key=counts.__getitem__, default=word)


def is_known(word: str) -> bool:
    return word in everyday_words() or word in english_words()
