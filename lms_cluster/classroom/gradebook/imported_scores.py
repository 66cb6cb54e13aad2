"""The rubric's scores in the rows of a grade import."""

from __future__ import annotations

from functools import cached_property

from peewee import Expression

from lms_cluster.classroom.points import Scores, checked_scores, hundredths_of, rubric_of
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, RubricLine
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.submissions import Submission


class ImportedScores:
    """`is_named` is a condition on Submission. Stored scores are loaded once, and only if a row has any."""

    def __init__(self, is_named: Expression, fields: Fields) -> None:
        self._is_named = is_named
        self._fields = fields
        self._rubrics: dict[int, list[RubricLine]] = {}

    def settled(self, grade: lms.ImportedGrade, exported: GradeVersion | None) -> lms.ImportedGrade:
        """An exported row has both the scores and their sum. If only one of them was edited, that counts."""
        if not grade.rubric:
            return grade
        row = lms.ImportedGrade()
        row.CopyFrom(grade)
        total = sum(map(hundredths_of, grade.rubric))
        if grade.excused or grade.HasField("score_hundredths"):
            row.ClearField("rubric")
        elif exported is not None and total != hundredths_of(grade):
            if hundredths_of(grade) == exported.earned:
                row.points, row.hundredths = divmod(min(total, 2**31), 100)
            elif list(map(hundredths_of, grade.rubric)) == [score for _, score in self._of(exported)]:
                row.ClearField("rubric")
        return row

    def checked(self, place: int, grade: lms.ImportedGrade, assignment: Assignment) -> Scores:
        if not grade.rubric:
            return []
        if assignment.number not in self._rubrics:
            self._rubrics[assignment.number] = rubric_of(assignment)
        return checked_scores(grade, self._rubrics[assignment.number], self._fields, f"grades[{place}].")

    def keep(self, scores: Scores, version: GradeVersion) -> bool:
        """Whether a row with these scores leaves those of the grade as they are."""
        return not scores or scores == self._of(version)

    def _of(self, version: GradeVersion) -> Scores:
        return self._stored.get((version.submission_id, version.version), [])

    @cached_property
    def _stored(self) -> dict[tuple[int, int], list[tuple[int, int]]]:
        """By submission number and version."""
        found: dict[tuple[int, int], list[tuple[int, int]]] = {}
        for row in RubricScore.select().join(Submission).where(self._is_named).order_by(RubricScore.place):
            score = 100 * row.points + row.hundredths
            found.setdefault((row.submission_id, row.version), []).append((row.place, score))
        return found
