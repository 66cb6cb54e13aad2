"""Finds the training examples that a message copies, exactly or nearly."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import product

import numpy as np

from bot.understanding.examples.expansion import CHOICE

SHARE = 0.8
"""Two sentences are copies if this share of the longer one's words is in both, in the same order."""
LONG_WORDS, LONG_SHARE = 7, 0.7
"""So many common words are seldom chance, so a lower share is enough."""
_NAME = re.compile(
    r"(?:\b(?:the|my|die|der) )?(?:\{(?!\w*text|term|topic|instructor|dozent)[\w-]+\}s?|\b(?:"
    r"clocks on paper|five logs|replication check|raft basics|a counter that counts once"
    r"|(?:clocks|counter|logs) (?:one|thing|homework|assignment)"
    r"|(?:hw|homework|assignment|quiz|week|aufgabe|blatt) ?\d+|[amqs]\d+"
    r"|(?:amara|bilal|carmen|dmitri|emeka|freya|mei|tavita)s?"
    r"|(?:mon|tues|wednes|thurs|fri|satur|sun|to)day|tomorrow|(?:mon|diens|donners|frei|sams|sonn)tag"
    r"|(?:\d+|a|two|three) (?:day|week)s?|\d+(?:\.\d+)?)\b)"
)
"""The placeholders of the examples, and what stands for them in the demo course."""
_MARK = re.compile(r"\[[a-z_.]+(?:=\S+)?: |\]")
_WORD = re.compile(r"\w+")


def words(text: str) -> list[str]:
    """Without case and punctuation. A name, date or number is "_"."""
    return _WORD.findall(_NAME.sub(" _ ", _plain(text)))


class Examples:
    def __init__(self, lines: Iterable[str]) -> None:
        self._lines = [_MARK.sub("", line) for line in lines]
        places = defaultdict(list)
        for at, line in enumerate(self._lines):
            # An alternative can be part of a word: "what('s| is)".
            is_joined = re.search(r"\w\(|\)['\w]", line)
            for word in {"_", *_WORD.findall(_plain(" ".join(_sentences(line)) if is_joined else line))}:
                places[word].append(at)
        self._places = {word: np.array(each) for word, each in places.items()}
        self._expanded: dict[str, list[list[str]]] = {}

    def copied_by(self, message: str) -> Iterator[str]:
        """The examples that give a copy of the message with some choice of their alternatives."""
        typed = words(message)
        common = np.zeros(len(self._lines), int)
        for word in typed:
            common[self._places.get(word, [])] += 1
        needed = next((count for count in range(1, len(typed)) if _is_most(count, len(typed))), len(typed))
        for at in np.flatnonzero(common >= max(1, needed)):
            line = self._lines[at]
            if line not in self._expanded:
                self._expanded[line] = [words(each) for each in _sentences(line)]
            if any(_are_copies(typed, each) for each in self._expanded[line]):
                yield line


def _plain(text: str) -> str:
    return text.casefold().replace("'", "").replace("’", "")


def _sentences(example: str) -> Iterator[str]:
    parts = [part.split("|") if at % 2 else [part] for at, part in enumerate(CHOICE.split(example))]
    for sentence in dict.fromkeys(map("".join, product(*parts))):
        yield from _sentences(sentence) if CHOICE.search(sentence) else [" ".join(sentence.split())]


def _is_most(common: int, length: int) -> bool:
    return common / length >= (LONG_SHARE if common >= LONG_WORDS else SHARE)


def _are_copies(first: Sequence[str], second: Sequence[str]) -> bool:
    length = max(len(first), len(second))
    if not _is_most(sum(map(second.__contains__, first)), length):
        return False
    row = [0] * (len(second) + 1)  # the longest common subsequence
    for word in first:
        above, row = row, [0]
        for at, other in enumerate(second):
            row.append(above[at] + 1 if word == other else max(above[at + 1], row[at]))
    return _is_most(row[-1], length)
