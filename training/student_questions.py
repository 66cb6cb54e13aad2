"""Questions as students type them, written for Homeroom about courses made of the corpus's books.

Each file in student_questions/ is about one book. A line "course ..." lists the documents of a course. The
lines below are questions about it: the places of the answers (document:start-end, in characters, separated by
commas), a tab, and the question.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from training import data
from training.data import Document
from tutor.evaluation.dataset import single_spaced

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
    blocks = list(_course_blocks(held_out=held_out))
    wanted = {(book, key) for book, keys, _ in blocks for key in keys}
    texts = {(each.source, each.key): each for each in data.documents_of(folder, wanted)}
    return [
        StudentCourse({key: texts[book, key] for key in keys}, tuple(map(parse_line, lines)))
        for book, keys, lines in blocks
        if all((book, key) in texts for key in keys)
    ]


def _course_blocks(*, held_out: bool) -> Iterator[tuple[str, list[str], list[str]]]:
    """For each course: its book, the keys of its documents, and the lines of its questions."""
    for path in sorted(FOLDER.glob("*.tsv")):
        for number, block in enumerate(path.read_text(encoding="utf-8").strip().split("\n\n"), start=1):
            if (number % HELD_OUT_EVERY == 0) == held_out:
                first, *lines = block.splitlines()
                yield path.stem, first.removeprefix("course ").split(), lines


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
