"""Conversations about lecture notes and books, with the paragraphs that answer each message.

Each file in lecture_questions/ is about one repository. Its first line names the source and the licence, and
the second the pages. Empty lines separate the conversations. A message's line has the `digest` of a sentence
of each paragraph that answers, a tab, and the message.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import Final, NamedTuple

from training.courses import book_courses
from training.data import DataMissing, check
from training.reranker_data import digest
from tutor.evaluation.course import markdown_passages
from tutor.keywords import Bm25, terms
from tutor.paragraphs import Paragraph, paragraphs_in
from tutor.types import Passage

FOLDER: Final = Path(__file__).with_suffix("")
HELD_OUT: Final = ("labs", "too-many-lists")
"""The reranker is not trained on these, so that they can measure it."""
FOLLOW_UP_PARAGRAPHS_MAX = 3
"""Two questions about a book can be a conversation if their answers are at most so far apart."""

_GAP = re.compile(r"(?:\b(?:the|an?) )?\0(?: \0)*")


class Message(NamedTuple):
    text: str
    answers: frozenset[int]
    """The numbers of the paragraphs that answer."""


@dataclass(frozen=True)
class Notes:
    passages: Sequence[Passage]
    paragraphs: Sequence[Paragraph]
    conversations: Sequence[Sequence[Message]]

    @cached_property
    def texts(self) -> list[str]:
        """The paragraphs as the reranker reads them."""
        return [each.with_heading for each in self.paragraphs]

    @cached_property
    def words(self) -> Bm25:
        return Bm25([terms(each) for each in self.texts])


def lecture_notes(folder: Path, *, held_out: bool) -> list[Notes]:
    """`folder` has a clone of each repository. Raises DataMissing."""
    files = (each for each in sorted(FOLDER.glob("*.tsv")) if (each.stem in HELD_OUT) == held_out)
    return [read_notes(each.read_text(encoding="utf-8"), folder / each.stem) for each in files]


def read_notes(questions: str, clone: Path) -> Notes:
    """Raises DataMissing if the clone lacks a page or an answer."""
    (source, pages), *conversations = (each.splitlines() for each in questions.strip().split("\n\n"))
    if not clone.is_dir():
        raise DataMissing(f"no lecture notes at {clone}: clone {source}")
    check(clone, pages.split())
    read = markdown_passages([(clone / each).read_text(encoding="utf-8") for each in pages.split()])
    passages = [replace(each, material_title=clone.name) for each in read]
    paragraphs = paragraphs_in(passages)
    numbers = {digest(unit.text): at for at, each in enumerate(paragraphs) for _, unit in each.units}

    def message(line: str) -> Message:
        keys, _, text = line.partition("\t")
        if not numbers.keys() >= set(keys.split(",")):
            raise DataMissing(f"{clone} lacks the answer to {text!r}: check out {source}")
        return Message(text, frozenset(numbers[each] for each in keys.split(",")))

    return Notes(passages, paragraphs, [[*map(message, lines)] for lines in conversations])


def book_notes(folder: Path) -> Iterator[Notes]:
    """The books' courses for training. A question follows the one before it if they share their subject."""
    for course in book_courses(folder, held_out=False):
        paragraphs = paragraphs_in(course.passages)
        texts = [" ".join(each.text.split()) for each in paragraphs]
        messages = [
            Message(query.text, frozenset(found))
            for query in course.queries
            if (found := [at for at, text in enumerate(texts) if any(each in text for each in query.answers)])
        ]
        conversations = [[one, *_as_follow_up(one, other)] for one, other in pairwise(messages)]
        yield Notes(course.passages, paragraphs, conversations)


def _as_follow_up(earlier: Message, message: Message) -> list[Message]:
    """The message with "it" in place of the words that it shares with the earlier one, if they adjoin."""
    known = set(terms(earlier.text))
    gapped = " ".join("\0" if known.intersection(terms(each)) else each for each in message.text.split())
    text, gaps = _GAP.subn("it", gapped)
    is_near = abs(min(earlier.answers) - min(message.answers)) <= FOLLOW_UP_PARAGRAPHS_MAX
    return [Message(text, message.answers)] if gaps == 1 and is_near and terms(text) else []
