"""The grade of an attempt as a value that an undo can compare and restore."""

import hashlib
import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from peewee import fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.stored_grades import (
    StoredGrade,
    grades_of,
    stored_marks,
)
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FeedbackFile, MissingWorkZero, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import grouped

Place = tuple[int, str, int]
"""The number of an assignment, a username, and the attempt. Attempt 0 need not exist yet."""

_attempts_of = CompiledSelect(
    Submission.select(Submission.assignment, Submission.student, Submission.attempt, Submission.number).where(
        Submission.assignment.in_(LIST_PARAMETER),
        Submission.student.in_(LIST_PARAMETER),
        without_index(Submission.attempt) >= 0,
    )
)
_maximums_and_zeros = CompiledSelect(
    Submission.select(
        Submission.number,
        100 * Assignment.points + Assignment.hundredths,
        fn.EXISTS(MissingWorkZero.select().where(MissingWorkZero.submission == Submission.number)),
    )
    .join(Assignment)
    .where(Submission.number.in_(LIST_PARAMETER))
)


class Decision(NamedTuple):
    """What a grader has decided. The late penalty follows from it."""

    earned: int
    excused: bool
    for_student: bool
    by_tests: bool
    grader: str
    details: str
    """A digest of the feedback, comments, scores and files. Empty if there are none."""


class GradeValue(NamedTuple):
    newest: Decision
    is_released: bool
    shown: Decision | None
    """The grade that the student sees."""
    maximum: int
    is_missing_work: bool

    @classmethod
    def of(cls, stored: GradeValue) -> GradeValue:
        """A stored value comes back as plain tuples."""
        value = cls(*stored)
        return value._replace(newest=Decision(*value.newest), shown=value.shown and Decision(*value.shown))


def _submissions_at(places: Collection[Place]) -> dict[Place, int]:
    rows = _attempts({place[0] for place in places}, {place[1] for place in places})
    wanted = set(places)
    return {place: number for place, number in rows.items() if place in wanted}


def places_of(work: Iterable[tuple[int, str]]) -> dict[Place, int | None]:
    """Takes assignment numbers with usernames. Returns all places at which these can get a grade, with the
    numbers of their submissions."""
    wanted = set(work)
    attempts = _attempts({number for number, _ in wanted}, {student for _, student in wanted})
    places: dict[Place, int | None] = {(*each, 0): None for each in wanted}
    return places | {place: number for place, number in attempts.items() if place[:2] in wanted}


def _attempts(assignments: Collection[int], students: Collection[str]) -> dict[Place, int]:
    names = [student for student in students if "\0" not in student]  # SQLite would end a text there
    return {row[:3]: row[3] for row in _attempts_of.tuples(list(assignments), names)}


_scores_of = CompiledSelect(
    RubricScore.select(RubricScore.submission, RubricScore.version, RubricScore.place, LINE_SCORE).where(
        RubricScore.submission.in_(LIST_PARAMETER)
    )
)
_files_of = CompiledSelect(
    FeedbackFile.select(
        FeedbackFile.submission,
        FeedbackFile.version,
        FeedbackFile.place,
        FeedbackFile.file,
        FeedbackFile.name,
    ).where(FeedbackFile.submission.in_(LIST_PARAMETER))
)


def _by_version(parts: CompiledSelect[Any], submissions: list[int]) -> Mapping[tuple[int, int], list[Any]]:
    """As `parts_by_version`, with a compiled statement, because every grade runs it."""
    rows = parts.tuples(submissions) if submissions else ()
    return grouped((row[:2], row[2:]) for row in sorted(rows))


class Histories:
    """All versions of the grades at some places."""

    def __init__(self, places: Collection[Place]) -> None:
        self.submissions = _submissions_at(places)
        grades = grades_of(self.submissions.values())
        self._versions = grouped((each.submission, each) for each in grades)
        graded = sorted(self._versions)
        self._scores, self._files = _by_version(_scores_of, graded), _by_version(_files_of, graded)
        self._marks = stored_marks((each.submission, each.version) for each in grades)

    def versions(self, place: Place) -> list[StoredGrade]:
        """The oldest first."""
        return self._versions.get(self.submissions.get(place, 0), [])

    def released(self, place: Place) -> list[StoredGrade]:
        return [each for each in self.versions(place) if each.released_ms is not None]

    def decision(self, grade: StoredGrade) -> Decision:
        key = grade.submission, grade.version
        marks = [content.hex() for _, content in self._marks[key].rows] if key in self._marks else []
        parts = [
            [(grade.feedback,)] if grade.feedback else [],
            self._scores[key],
            self._files[key],
            [*zip(marks)],
        ]
        details = hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:16] if any(parts) else ""
        flags = bool(grade.excused), bool(grade.for_student), bool(grade.by_tests)
        return Decision(grade.earned, *flags, grade.grader, details)


def grade_values(places: Sequence[Place]) -> dict[Place, GradeValue]:
    histories = Histories(places)
    graded = {number: place for place, number in histories.submissions.items() if histories.versions(place)}
    found = {}
    for number, maximum, is_missing_work in _maximums_and_zeros.tuples(list(graded)) if graded else ():
        place = graded[number]
        newest, released = histories.versions(place)[-1], histories.released(place)
        found[place] = GradeValue(
            histories.decision(newest),
            newest.released_ms is not None,
            histories.decision(released[-1]) if released else None,
            maximum,
            bool(is_missing_work),
        )
    return found
