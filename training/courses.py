"""Courses with labelled questions, for training: books, and documents written for Homeroom.

Each file in written_courses/ has a syllabus, slides, a handout or an FAQ in Markdown, the line
"=== questions", and a line for each question: its text, " ==> ", and a few words of each place that answers
it, separated by " && ". A "-" stands for no answer, and "\\\\n" for a line break.
"""

import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Final

from training import student_questions
from tutor.evaluation.course import markdown_passages
from tutor.evaluation.dataset import matches_any, single_spaced
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.types import Passage
from tutor.units import Unit, Window, under_heading, windows

FOLDER: Final = Path(__file__).with_name("written_courses")
HELD_OUT_EVERY: Final = 5
PASSAGES_BY_WORDS = 20
PASSAGES_BY_MEANING = 12
"""As many as a node sends."""
MEANING_WEIGHT = 20


@dataclass(frozen=True, slots=True)
class LabelledQuery:
    text: str
    answers: tuple[str, ...]
    """Texts of the course; none if it has no answer."""

    def is_answered_by(self, unit: Unit) -> bool:
        """An answer in a question or an introduction counts for what follows it."""
        text = single_spaced(unit.text)
        introduction = single_spaced(unit.lead.text) if unit.lead and unit.lead.text[-1] in ":?" else ""
        return any(matches_any(text, [answer]) or answer in introduction for answer in self.answers)


@dataclass(frozen=True, slots=True)
class Candidate:
    """A unit that may answer. `closeness` is how well its words and its window's meaning fit the question."""

    heading: str
    window: Window
    unit: Unit
    closeness: float

    @property
    def window_text(self) -> str:
        return under_heading(self.heading, self.window.text)

    @property
    def unit_text(self) -> str:
        return under_heading(self.heading, self.unit.in_context)


@dataclass(frozen=True)
class LabelledCourse:
    kind: str
    """ "book", "syllabus", "slides", "handout" or "faq"."""
    passages: tuple[Passage, ...]
    queries: tuple[LabelledQuery, ...]

    def search(self, query: str, index: Index | None) -> tuple[Passage, ...]:
        """The passages that a node would send."""
        scores = self._words.scores(terms(query))
        best = sorted((at for at, score in enumerate(scores) if score), key=lambda at: -scores[at])
        found = {at: scores[at] for at in best[:PASSAGES_BY_WORDS]}
        if index is not None:
            keys = [index.add(each.heading, each.text) for each in self.passages]
            found |= {at: found.get(at, 0.0) for at, _ in index.search(query, keys, PASSAGES_BY_MEANING)}
        return tuple(replace(self.passages[at], score=score) for at, score in found.items())

    def candidates(self, query: str, index: Index | None) -> Iterator[Candidate]:
        passages, asked = self.search(query, index), terms(query)
        similar = index.similarities(query, passages).windows if index else {}
        for number, passage in enumerate(passages):
            for place, window in enumerate(windows(passage.text)):
                meaning = MEANING_WEIGHT * similar.get((number, place), 0.0)
                for unit in window.answers:
                    words = sum(self._words.share(asked, terms(each)) for each in (window.text, unit.text))
                    yield Candidate(passage.heading, window, unit, meaning + words)

    @cached_property
    def _words(self) -> Bm25:
        return Bm25([terms(f"{each.heading} {each.heading} {each.text}") for each in self.passages])


def written_courses(*, held_out: bool) -> list[LabelledCourse]:
    """Every fifth is held out from training, by a draw that depends only on its name."""
    return [
        parse_course(path.stem.partition("-")[0], path.read_text(encoding="utf-8"))
        for path in sorted(FOLDER.glob("*.md"))
        if (random.Random(path.stem).randrange(HELD_OUT_EVERY) == 0) == held_out  # noqa: S311
    ]


def parse_course(kind: str, text: str) -> LabelledCourse:
    document, _, questions = text.partition("\n=== questions\n")
    passages, queries = markdown_passages([document]), []
    for line in filter(str.strip, questions.splitlines()):
        question, _, places = line.rpartition(" ==> ")
        answers = () if places.strip() == "-" else tuple(map(single_spaced, places.split(" && ")))
        if kind == "faq":  # the whole entry answers
            texts = (single_spaced(each.text) for each in passages)
            answers = tuple(text for text in texts if any(answer in text for answer in answers)) or answers
        queries.append(LabelledQuery(question.replace("\\n", "\n"), answers))
    return LabelledCourse(kind, passages, tuple(queries))


def book_courses(folder: Path, *, held_out: bool) -> list[LabelledCourse]:
    """`folder` has the corpus. All questions have an answer."""
    return [
        LabelledCourse(
            "book",
            markdown_passages([student_questions.as_markdown(each) for each in course.documents.values()]),
            tuple(
                LabelledQuery(each.text, tuple(map(single_spaced, course.sentences(each))))
                for each in course.questions
            ),
        )
        for course in student_questions.courses(folder, held_out=held_out)
    ]
