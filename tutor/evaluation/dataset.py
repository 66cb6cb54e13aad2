"""Evaluation questions, and the sentences of the course that answer them."""

import json
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Any

from documents.text import clean
from tutor.errors import SetupError
from tutor.evaluation.course import Course, markdown_sections
from tutor.text import sentences
from tutor.types import Passage

UNSPECIFIED = "unspecified"
SENTENCE_CHARS_MIN = 20
"""A shorter text may be part of an answer by chance."""


class QuestionsUnreadable(SetupError):
    """The file is missing, or a line is no valid question. The message names both."""


@dataclass(frozen=True, slots=True)
class LabelledQuestion:
    """A question about a course with its answers; demo/course/README.md describes the file format."""

    id: str
    course: str
    text: str
    answerable: bool
    gold_docs: tuple[str, ...]
    """Files of the course with an answer."""
    gold_sentences: tuple[str, ...]
    """Sentences of these files, verbatim. Each of them answers the question."""
    kind: str
    """For an unanswerable question, why: "outside", "near_miss", "false_premise" or "logistics"."""
    asks_for: str = ""
    """Empty for one sentence. Otherwise "explanation", "comparison", "list", "example", "table" or "code":
    then all gold sentences together are the answer."""
    fitting_sentences: tuple[str, ...] = ()
    """Sentences that may be quoted in addition, such as the introduction of a list."""
    contradicting_sentences: tuple[str, ...] = ()
    """For a false premise: each of these sentences contradicts it."""
    spans: tuple[str, ...] = ()
    """Instead of sentences: marked text that answers."""
    gold_headings: tuple[str, ...] = ()
    """Instead of sentences: the headings of the FAQ entries that answer."""
    file: str = ""
    """The question is about this file alone; empty for the whole folder."""


def read_questions(path: Path) -> tuple[LabelledQuestion, ...]:
    """Raises QuestionsUnreadable."""
    return tuple(read_rows(path, "question", _question).values())


def read_rows[T](path: Path, noun: str, parse: Callable[[dict[str, Any], str], T]) -> dict[str, T]:
    """Reads one JSON object from each line that is not empty, and returns the results of `parse` by id.

    `parse` gets the object and its id, and may raise ValueError, KeyError and TypeError. `noun` names a row
    in messages. Raises QuestionsUnreadable.
    """
    try:
        lines = path.read_text(encoding="utf-8-sig").split("\n")
    except (OSError, UnicodeDecodeError) as error:
        raise QuestionsUnreadable(f"cannot read the {noun}s in {path}: {error}") from error
    rows: dict[str, T] = {}
    for number, line in enumerate(lines, start=1):
        if not line.strip():
            continue
        try:
            if not isinstance(row := json.loads(line), dict):
                raise TypeError("is no JSON object")
            id_ = str(row.get("id") or f"line {number}")
            parsed = parse(row, id_)
        except (ValueError, KeyError, TypeError) as error:
            reason = f"{error} is missing" if isinstance(error, KeyError) else error
            raise QuestionsUnreadable(f"{path}, line {number}: {reason}") from error
        if id_ in rows:
            raise QuestionsUnreadable(f"{path}, line {number}: the id {id_!r} is given twice")
        rows[id_] = parsed
    if not rows:
        raise QuestionsUnreadable(f"there is no {noun} in {path}")
    return rows


def questions_about(questions: Sequence[LabelledQuestion], course: str) -> tuple[LabelledQuestion, ...]:
    """The questions about `course`, or all if there are none: then the file is about a single course."""
    return tuple(question for question in questions if question.course == course) or tuple(questions)


def _question(row: dict[str, Any], id_: str) -> LabelledQuestion:
    """Raises ValueError, KeyError and TypeError."""
    spans, headings = _text_list(row, "spans"), _text_list(row, "gold_headings")
    answerable = bool(spans) if "spans" in row else row["answerable"]
    if not isinstance(answerable, bool):
        raise TypeError("'answerable' must be true or false")
    gold = _text_list(row, "gold_sentences") if answerable else ()
    if answerable and not (gold or spans or headings):
        raise ValueError("an answerable question needs 'gold_sentences', 'spans' or 'gold_headings'")
    return LabelledQuestion(
        id=_text(row, "id", id_),
        course=_text(row, "course", ""),
        text=_text(row, "question"),
        answerable=answerable,
        gold_docs=_text_list(row, "gold_docs") if answerable else (),
        gold_sentences=gold,
        kind="" if answerable else _text(row, "unanswerable_kind", UNSPECIFIED),
        asks_for=_text(row, "asks_for", ""),
        fitting_sentences=_text_list(row, "fitting_sentences"),
        contradicting_sentences=_text_list(row, "contradicting_sentences"),
        spans=spans,
        gold_headings=headings,
        file=_text(row, "file", ""),
    )


def _text(row: dict[str, Any], field: str, default: str | None = None) -> str:
    """A field with a default may be missing or null."""
    value = row[field] if default is None else row.get(field) or default
    if not isinstance(value, str) or (not value.strip() and value != default):
        raise TypeError(f"'{field}' must be a text")
    return value


def _text_list(row: dict[str, Any], field: str) -> tuple[str, ...]:
    values = row.get(field) or []
    if not isinstance(values, list) or not all(isinstance(value, str) and value.strip() for value in values):
        raise TypeError(f"'{field}' must be a list of texts")
    return tuple(values)


@dataclass(frozen=True, slots=True)
class Gold:
    """The places of a course that answer one question; all empty if nothing does."""

    sentences: tuple[str, ...]
    passages: frozenset[tuple[str, str]]
    """Passages with a gold sentence, as pairs of material id and text."""
    sections: frozenset[tuple[str, str]]
    """Sections with a gold sentence, as pairs of material id and place."""
    materials: frozenset[str]
    fitting: tuple[str, ...] = ()
    contradicting: tuple[str, ...] = ()

    def matches(self, sentence: str) -> bool:
        return matches_any(single_spaced(sentence), self.sentences)

    def in_passage(self, passage: Passage) -> bool:
        return (passage.material_id, passage.text) in self.passages

    def in_section(self, passage: Passage) -> bool:
        return (passage.material_id, passage.place) in self.sections


class GoldIndex:
    """Finds the gold of any question about one course."""

    def __init__(self, course: Course) -> None:
        self._documents = course.documents
        self._passages = [
            (passage, single_spaced(passage.text), _long_sentences(passage.text))
            for passage in course.passages
        ]

    def find(self, question: LabelledQuestion) -> Gold:
        gold = as_extracted(question.gold_sentences)
        named = frozenset(
            material for material, path in self._documents.items() if _is_named(path, question.gold_docs)
        )
        matching = [
            passage
            for passage, text, passage_sentences in self._passages
            if (not named or passage.material_id in named)
            and (
                any(sentence in text for sentence in gold)
                or any(matches_any(sentence, gold) for sentence in passage_sentences)
            )
        ]
        return Gold(
            gold,
            frozenset((passage.material_id, passage.text) for passage in matching),
            frozenset((passage.material_id, passage.place) for passage in matching),
            named or frozenset(passage.material_id for passage in matching),
            as_extracted(question.fitting_sentences),
            as_extracted(question.contradicting_sentences),
        )


@cache
def as_extracted(texts: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(single_spaced(_without_markup(text)).strip("| ") for text in texts)


def _long_sentences(text: str) -> list[str]:
    return [
        single_spaced(sentence.text)
        for sentence in sentences(text)
        if len(sentence.text) >= SENTENCE_CHARS_MIN
    ]


def matches_any(sentence: str, others: Sequence[str]) -> bool:
    """Whether one contains the other, because programs split text differently. All must be
    `single_spaced`."""
    return any(
        text in sentence or (len(sentence) >= SENTENCE_CHARS_MIN and sentence in text) for text in others
    )


def _is_named(path: str, names: Iterable[str]) -> bool:
    """Whether `names` has the path, the file's name, or its name without the suffix."""
    page = PurePosixPath(path)
    return not {path, page.name, page.stem}.isdisjoint(names)


def _without_markup(sentence: str) -> str:
    return clean(" ".join(section.text for section in markdown_sections(sentence))) or sentence


def single_spaced(text: str) -> str:
    return " ".join(text.split())
