"""Fits the linear models of `tutor.reading` to the conversations about lecture notes.

A follow-up comes after the paragraph that words and meaning chose for the first message, right or wrong.
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from tutor.backends.base import Reranker
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.index import Index
from tutor.reading import (
    EXPLAINS,
    FIRST_FEATURES,
    FIRST_ROUNDS,
    LATER_FEATURES,
    LATER_ROUNDS,
    WEIGHTS_FILE,
    Features,
    Models,
    Reading,
    score,
)
from tutor.study.paragraphs import place_of
from tutor.training.calibrate import fit_choice
from tutor.training.courses import LabelledCourse
from tutor.training.lecture_questions import Message, Notes, lecture_notes
from tutor.types import Place, Turn

NEAR_CHARS = 2_500
UNREAD = "unread"
"""The score of the first model. The second has so few questions that it only weighs this against EXPLAINS."""


class Case(NamedTuple):
    reading: Reading
    answers: frozenset[int]
    is_held_out: bool

    def quoted(self, models: Models) -> Place:
        best = self.reading.paragraphs[self.reading.worth_reading(models.unread)[0]]
        return place_of(self.reading.passages, best.spans(self.reading.passages))


class Course:
    def __init__(self, notes: Notes, is_held_out: bool, index: Index) -> None:
        self.notes, self._is_held_out, self._index = notes, is_held_out, index
        self._searched = LabelledCourse("book", tuple(notes.passages), ())

    def case(self, message: Message, turn: Turn | None = None) -> Case:
        """With about the passages that a node would send: the best matches, and those near the last quote."""
        earlier = turn.query if turn else ""
        matches = self._searched.search(f"{earlier} {message.text}".strip(), self._index)
        found = {(each.material_id, each.offset) for each in matches}
        quoted = turn.quoted if turn else ()
        passages = [
            each
            for each in self.notes.passages
            if (each.material_id, each.offset) in found
            or any(
                at.material_id == each.material_id and abs(at.start - each.offset) < NEAR_CHARS
                for at in quoted
            )
        ]
        conversation = Conversation([turn], passages) if turn else None
        reading = Reading(message.text, passages, self._index, earlier, conversation)
        right = {
            max((unit.text for _, unit in self.notes.paragraphs[at].units), key=len) for at in message.answers
        }
        answers = (
            at for at, each in enumerate(reading.paragraphs) if any(u.text in right for _, u in each.units)
        )
        return Case(reading, frozenset(answers), self._is_held_out)


def fit_paragraphs(folder: Path, reranker: Reranker, index: Index, out: Path) -> None:
    """Writes WEIGHTS_FILE into `out`. `folder` has the lecture notes. Raises DataMissing."""
    courses = [
        Course(each, held, index) for held in (False, True) for each in lecture_notes(folder, held_out=held)
    ]
    questions = [
        (course, messages, course.case(messages[0]))
        for course in courses
        for messages in course.notes.conversations
    ]
    first = _fit([case for *_, case in questions], [*FIRST_FEATURES], reranker, FIRST_ROUNDS[-1])
    follow_ups = [
        course.case(each, Turn(asked.text, (case.quoted(first),), is_sure=True))
        for course, (asked, *rest), case in questions
        for each in rest
    ]
    later = _fit(follow_ups, [*LATER_FEATURES], reranker, LATER_ROUNDS[-1])
    stored = {"first": first._asdict(), "later": later._asdict()}
    (out / WEIGHTS_FILE).write_text(json.dumps(stored, indent=2) + "\n", encoding="utf-8")


def _fit(cases: Sequence[Case], names: Sequence[str], reranker: Reranker, count: int) -> Models:
    unread = _choice([(dict(enumerate(each.reading.features)), each.answers) for each in cases], names)
    held_out = [
        (reading.read(reading.worth_reading(unread)[:count], reranker, Stop()), answers)
        for reading, answers, is_held_out in cases
        if is_held_out
    ]
    scored = [
        ({at: {**each, UNREAD: score(unread, each)} for at, each in rows.items()}, answers)
        for rows, answers in held_out
    ]
    both = _choice(scored, [UNREAD, EXPLAINS])
    read = {name: round(both[UNREAD] * each, 4) for name, each in unread.items()} | {EXPLAINS: both[EXPLAINS]}
    for name, weights in {"unread": unread, "reranker alone": {EXPLAINS: 1.0}, "read": read}.items():
        one, three = (sum(_is_among(best, weights, *each) for each in held_out) for best in (1, 3))
        print(f"{name}: of {len(held_out)} answers, {one} are first and {three} among three", flush=True)
    return Models(unread, read)


def _is_among(count: int, weights: Features, rows: Mapping[int, Features], answers: frozenset[int]) -> bool:
    return not answers.isdisjoint(sorted(rows, key=lambda at: -score(weights, rows[at]))[:count])


def _choice(cases: Sequence[tuple[Mapping[int, Features], frozenset[int]]], names: Sequence[str]) -> Features:
    labelled = [([*rows.values()], [at in answers for at in rows]) for rows, answers in cases]
    return {name: round(each, 4) for name, each in zip(names, fit_choice(labelled, names), strict=True)}
