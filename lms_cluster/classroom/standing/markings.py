"""Reads the marks of grades.

The adjustment is not stored. It is the difference between the stored points and those of the marks, so a
grade adds up whatever has changed its points, the maximum or the rubric.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from lms_cluster.classroom.points import rubric_of
from lms_cluster.classroom.quiz_content.essays import essays_of
from lms_cluster.classroom.standing.mark_lines import whole_feedback
from lms_cluster.classroom.standing.mark_points import Missed, Start, Tally, tally
from lms_cluster.classroom.standing.stored_grades import StoredGrade, grades_of, stored_marks
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.sets import rows_by_key


class Marking(NamedTuple):
    """A version of a grade with its marks."""

    grade: StoredGrade
    marks: Sequence[lms.Mark]
    start: Start
    released_before: StoredGrade | None = None
    """The last of the earlier versions that the student has got."""

    def tally(self) -> Tally:
        return tally((mark.comment for mark in self.marks), self.start)

    def message(self) -> lms.Grade:
        """Returns the fields of Grade that explain its points. The marks of an excuse have only words."""
        shown = lms.Grade(marks=self.marks, own_feedback=self.grade.feedback)
        if self.grade.excused:
            for mark in shown.marks:
                mark.comment.ClearField("deductions")
                mark.comment.ClearField("bonuses")
        else:
            total = self.tally()
            shown.missed, shown.waived = self.start.missed.amount, total.waived
            shown.rounding = total.rounding
            shown.adjustment = self.grade.earned - total.earned + total.rounding
            if self.released_before and not self.released_before.excused:
                shown.previous_score = self.released_before.score
        shown.feedback = whole_feedback(shown)
        return shown


def maximums(assignment: Assignment) -> dict[str, int]:
    """Returns the maximum of each criterion in hundredths of a point, in the order of the rubric."""
    return {line.criterion: 100 * line.points for line in rubric_of(assignment)}


def starts(assignments: Mapping[int, int]) -> dict[int, Start]:
    """`assignments` maps the numbers of submissions to those of their assignments. Tests are left out."""
    rows = rows_by_key(Assignment, set(assignments.values())).values()
    whole = {row.number: Start(row.maximum, maximums(row), rounds_once=row.rounds_once) for row in rows}
    result = {submission: whole[number] for submission, number in assignments.items()}
    for submission, (attempt, essays) in essays_of(assignments).items():
        most = result[submission].maximum
        missed = Missed(most - attempt.automatic - attempt.essays_max)
        result[submission] = Start(most, essays, missed, attempt.automatic, result[submission].rounds_once)
    return result


def markings(versions: Iterable[tuple[int, int]]) -> dict[tuple[int, int], Marking]:
    """The keys are a submission and a version. The result omits the versions that have no marks."""
    if not (stored := stored_marks(versions)):
        return {}
    grades = grades_of({submission for submission, _ in stored})
    start_of = starts({grade.submission: grade.assignment for grade in grades})
    result, released = {}, dict[int, StoredGrade]()
    for grade in grades:
        if (key := (grade.submission, grade.version)) in stored:
            rows, missed = stored[key]
            start = start_of[grade.submission]
            if start.automatic is None:
                start = start._replace(missed=missed)
            marks = [lms.Mark.FromString(content) for _, content in rows]
            result[key] = Marking(grade, marks, start, released.get(grade.submission))
        if grade.released_ms is not None:
            released[grade.submission] = grade
    return result


def marks_of(submission: int, version: int) -> list[lms.Mark]:
    stored = stored_marks([(submission, version)])
    return [lms.Mark.FromString(content) for each in stored.values() for _, content in each.rows]
