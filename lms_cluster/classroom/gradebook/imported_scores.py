"""The rubric's scores in the rows of a grade import."""

from collections.abc import Collection, Mapping
from functools import cache, cached_property

from lms_cluster.classroom.points import Scores, checked_scores, hundredths_of, rubric_of
from lms_cluster.classroom.rules_versions import KEPT_CRITERIA_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.stored_grades import StoredGrade, parts_by_version
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import RubricScore


class ImportedScores:
    """`graded` has the numbers of submissions. Their scores are loaded once, and only if a row has any."""

    def __init__(self, graded: Collection[int], fields: Fields, version: int) -> None:
        self._takes_adjustments = version >= KEPT_CRITERIA_VERSION
        self._graded = graded
        self._fields = fields
        self._rubric_of = cache(rubric_of)

    def reconciled(self, grade: lms.ImportedGrade, exported: StoredGrade | None) -> lms.ImportedGrade:
        """An exported row has both the scores and their sum. If only one of them was edited, that counts."""
        if not grade.rubric:
            return grade
        row = lms.ImportedGrade()
        row.CopyFrom(grade)
        total = sum(map(hundredths_of, grade.rubric))
        if grade.excused or grade.HasField("score_hundredths"):
            row.ClearField("rubric")
        elif exported is not None and total != hundredths_of(grade):
            stored = [score for _, score in self._stored_scores(exported)]
            if list(map(hundredths_of, grade.rubric)) == stored:
                row.ClearField("rubric")
            elif hundredths_of(grade) == exported.earned:
                row.points, row.hundredths = divmod(
                    min(total + self._adjustment(grade, exported), 2**31), 100
                )
        return row

    def checked(
        self, place: int, grade: lms.ImportedGrade, assignment: Assignment, exported: StoredGrade | None
    ) -> Scores:
        if not grade.rubric:
            return []
        rubric, adjustment = self._rubric_of(assignment), self._adjustment(grade, exported)
        if self._takes_adjustments:
            adjustment = hundredths_of(grade) - sum(map(hundredths_of, grade.rubric))
        return checked_scores(grade, rubric, self._fields, f"grades[{place}].", adjustment)

    def _adjustment(self, grade: lms.ImportedGrade, exported: StoredGrade | None) -> int:
        """Returns what a typed total has added to the scores. It stays, unless the row adds up without it."""
        total = sum(map(hundredths_of, grade.rubric))
        if exported is None or total == hundredths_of(grade) or not (stored := self._stored_scores(exported)):
            return 0
        return max(-total, exported.earned - sum(score for _, score in stored))

    def are_unchanged(self, scores: Scores, version: StoredGrade) -> bool:
        """Whether a row with these scores leaves those of the grade as they are."""
        return not scores or scores == self._stored_scores(version)

    def are_equal(self, one: StoredGrade, other: StoredGrade) -> bool:
        return self._stored_scores(one) == self._stored_scores(other)

    def _stored_scores(self, version: StoredGrade) -> Scores:
        return self._stored[version.submission, version.version]

    @cached_property
    def _stored(self) -> Mapping[tuple[int, int], Scores]:
        """The stored scores, by submission number and version."""
        return parts_by_version(self._graded, RubricScore.place, LINE_SCORE)
