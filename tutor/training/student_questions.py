"""Questions as students type them, written for Homeroom about courses made of the corpus's books.

Each file in student_questions/ is about one book. A line "course ..." lists the documents of a course. The
lines below are questions about it: the places of the answers (document:start-end, in characters, separated by
commas), a tab, and the question.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from tutor.evaluation.dataset import single_spaced
from tutor.training import data
from tutor.training.data import Document

FOLDER: Final = Path(__file__).with_suffix("")
HELD_OUT_EVERY: Final = 4
"""Every fourth course of a book is held out from training."""
_HEADING = re.compile(r"[A-Z][^.!?:;,]{2,80}")
"""In the corpus, headings are paragraphs without punctuation."""


@dataclass(frozen=True, slots=True)
class Answer:
    """Characters `start` to `end` of a document."""

    document: str
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class StudentQuestion:
    text: str
    answers: tuple[Answer, ...]


@dataclass(frozen=True, slots=True)
class StudentCourse:
    """Documents of one book by their keys, and students' questions about them."""

    documents: dict[str, Document]
    questions: tuple[StudentQuestion, ...]

    def sentences(self, question: StudentQuestion) -> tuple[str, ...]:
        """Sentences that answer the question."""
        return tuple(self.documents[each.document].text[each.start : each.end] for each in question.answers)


def courses(folder: Path, *, held_out: bool) -> list[StudentCourse]:
    """The courses for training, or those held out. `folder` has the corpus. Skips courses with missing
    documents."""
    blocks = _course_blocks(held_out=held_out)
    wanted = frozenset((book, key) for book, lines in blocks for key in _documents(lines))
    texts = {(each.source, each.key): each for each in data.documents_of(folder, wanted)}
    return [
        StudentCourse(
            {key: texts[book, key] for key in _documents(lines)},
            tuple(parse_line(line) for line in lines[1:]),
        )
        for book, lines in blocks
        if all((book, key) in texts for key in _documents(lines))
    ]


def _course_blocks(*, held_out: bool) -> list[tuple[str, list[str]]]:
    """The book and the lines of each course."""
    return [
        (path.stem, block.splitlines())
        for path in sorted(FOLDER.glob("*.tsv"))
        for number, block in enumerate(path.read_text(encoding="utf-8").strip().split("\n\n"), start=1)
        if (number % HELD_OUT_EVERY == 0) == held_out
    ]


def _documents(lines: list[str]) -> list[str]:
    return lines[0].removeprefix("course ").split()


def parse_line(line: str) -> StudentQuestion:
    """Raises ValueError if the format is wrong."""
    places, _, text = line.partition("\t")
    return StudentQuestion(text, tuple(_parse_answer(place) for place in places.split(",")))


def _parse_answer(place: str) -> Answer:
    document, _, span = place.rpartition(":")
    start, _, end = span.partition("-")
    return Answer(document, int(start), int(end))


def as_markdown(document: Document) -> str:
    page = [f"# {document.title}"]
    for paragraph in document.text.split("\n\n"):
        line = single_spaced(paragraph)
        page.append(f"## {line}" if _HEADING.fullmatch(line) else line)
    return "\n\n".join(page)
