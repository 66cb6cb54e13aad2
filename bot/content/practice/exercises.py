"""A practice question with its origin."""

import re
import zlib
from dataclasses import dataclass
from enum import IntEnum

from bot.client import PracticeSet, QuizQuestion
from bot.content.practice.statements import Statement
from bot.content.practice.terms import singular
from bot.content.quiz_formats.display import right_answer
from bot.content.study.requests import subject_words
from documents.language.words import stem

STEM_LETTERS = 7


class Quality(IntEnum):
    """For a sentence, it depends on what the gap is."""

    DIRECTION = 1
    SUBJECT = 2
    DEFINITION = 3
    BY_INSTRUCTOR = 10


@dataclass(frozen=True, slots=True)
class Exercise:
    source_id: str
    """A material, a quiz or a poll."""
    source_title: str
    question: QuizQuestion
    quality: Quality
    statement: Statement | None = None
    """The sentence of the material that it was made from."""
    term: str = ""
    """The term that it asks about."""

    @property
    def fact(self) -> str:
        """The same for all questions from one sentence, and for a poll and the quiz that it is from."""
        question = self.question
        return _digest(self.statement.text if self.statement else (question.text, sorted(question.choices)))

    @property
    def key(self) -> str:
        """Changes with the choices, so that no letter is checked against other choices than were shown."""
        return (
            f"{self.source_id}/{self.fact}/{_digest((self.term, self.question.choices, self.question.items))}"
        )

    @property
    def answer(self) -> str:
        return right_answer(self.question).plain


def source_of(key: str) -> str:
    return key.partition("/")[0]


def fact_of(key: str) -> str:
    return key.split("/")[1]


def exercises_in(written: PracticeSet) -> list[Exercise]:
    return [Exercise(written.id, written.title, each, Quality.BY_INSTRUCTOR) for each in written.questions]


def stems(text: str) -> set[str]:
    """Makes "stationary" and "stationarity" equal, and also "lazy" and "laziness"."""
    words = (re.sub(r"iness$", "y", singular(word)) for word in subject_words(text))
    return {stem(word)[:STEM_LETTERS] for word in words}


def _digest(value: object) -> str:
    return f"{zlib.crc32(ascii(value).encode()):08x}"
