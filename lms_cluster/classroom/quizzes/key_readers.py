"""Who gets the right answers of a graded quiz that has closed.

A student who has missed the quiz may still get an extension. So their key waits until staff have decided.
"""

from lms_cluster.classroom.standing.stored_grades import newest_grades
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission


def has_grade_from_staff(assignment: Assignment, student: str) -> bool:
    """Whether staff have entered and released points, a zero or an excuse without an attempt. The zeros that
    a close or a release gives to everybody who is missing do not count."""
    is_recorded = (
        (Submission.assignment == assignment.number)
        & (Submission.student == student)
        & (Submission.attempt == 0)
    )
    grades = newest_grades(is_recorded, released=True).values()
    return any(grade.earned or grade.excused or not grade.automatic_zero for grade in grades)
