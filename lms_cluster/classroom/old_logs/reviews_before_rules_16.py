"""Grades from peer reviews before rules 16: copies, which only a repeated request changed."""

from collections.abc import Iterator
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment
from lms_cluster.classroom.assignments.review_settings import reviews_end_ms
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import EARLIER_EFFECTS, Effect
from lms_cluster.classroom.gradebook.grade_import import import_rows
from lms_cluster.classroom.peer_review.grades import checked_request
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.peer_review.report import (
    median,
    points_by_piece,
    reviewer_record,
    rounded,
)
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION, EXPECTATIONS_VERSION
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.standing.stored_grades import StoredGrade, newest_grades
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.peer_review import ReviewGrading
from storage.state.models.submissions import Submission
from storage.state.sets import values


class Plan(NamedTuple):
    reviewed: Assignment
    target: Assignment | None
    """None if the column does not exist yet."""
    grades: list[lms.ImportedGrade]
    """Those that change, without the assignment's id."""
    kept: list[str]
    """The students whose grade staff have entered."""


def plan_grades(data: lms.NewReviewGrades, context: ApplyContext) -> Plan:
    """Only reads. Raises LmsError."""
    pool, target = checked_request(data, context)
    stored = _grades_of(target) if target else {}
    own_times = set(values(ReviewGrading.select(ReviewGrading.graded_ms)))
    plan = Plan(pool.assignment, target, [], [])
    results = _for_reviewing(pool, 100 * data.points, context.version) if data.points else _medians(pool)
    for grade, earned in results:
        old = stored.get(grade.student)
        replaced = old if old and grade.submission_id in {"", ids.SUBMISSION.id(old.submission)} else None
        if replaced and (replaced.earned, replaced.excused) == (earned, grade.excused):
            continue
        if old and old.graded_ms not in own_times:
            plan.kept.append(grade.student)
            continue
        grade.points, grade.hundredths = divmod(earned, 100)
        grade.version = replaced.version if replaced else 0
        grade.recorded = not (old or grade.submission_id)
        plan.grades.append(grade)
    return plan


def _grades_of(assignment: Assignment) -> dict[str, StoredGrade]:
    """Returns the grade of each student's last graded attempt."""
    grades = newest_grades((Submission.assignment == assignment.number) & (Submission.attempt >= 0))
    return {grade.student: grade for _, grade in sorted(grades.items())}


def _medians(pool: Pool) -> Iterator[tuple[lms.ImportedGrade, int]]:
    points = points_by_piece(pool)
    for student, work in sorted(pool.newest.items()):
        if earned := points[work.piece]:
            id_ = ids.SUBMISSION.id(work.submission)
            yield lms.ImportedGrade(student=student, submission_id=id_), median(earned)


def _for_reviewing(pool: Pool, maximum: int, version: int) -> Iterator[tuple[lms.ImportedGrade, int]]:
    """Students are excused if there was nothing to review, or if the work itself is not expected of them."""
    if version >= EXPECTATIONS_VERSION:
        excused = exempt_from(pool.assignment)
    else:
        excused = {student for student, grade in _grades_of(pool.assignment).items() if grade.excused}
    for student in sorted(values(class_list())):
        record = reviewer_record(pool, student)
        if not record.expected or (student in excused and record.written < record.expected):
            yield lms.ImportedGrade(student=student, excused=True), 0
        elif record.written or not pool.is_before_due(student):
            earned = rounded(maximum * min(record.written, record.expected), record.expected)
            yield lms.ImportedGrade(student=student), earned


def grade_reviews(data: lms.NewReviewGrades, context: ApplyContext) -> lms.PostResponse:
    reviewed, target, grades, _ = plan_grades(data, context)
    if target is None:
        due = timestamp(min(context.now_ms, reviews_end_ms(reviewed, reviewed.due_ms)))
        new = lms.NewAssignment(title=data.title, points=data.points, due=due, on_paper=True)
        target = add_assignment(new, (), context)
    id_ = ids.ASSIGNMENT.id(target.number)
    for grade in grades:
        grade.assignment_id = id_
    ReviewGrading.create(assignment=reviewed, target=target, graded_ms=context.now_ms)
    import_rows(grades, lms.NewGradeImport(), context)
    return context.accepted(lms.Item(id=id_), changed=len(grades))


def _grade_reviews_effects(data: lms.NewReviewGrades, context: ApplyContext) -> Iterator[Effect]:
    """The sentences for attendance fit all calculated grades."""
    plan = plan_grades(data, context)
    yield Effect("GRADES_ATTENDANCE", plan.grades, count=len(plan.grades))
    if plan.kept:
        yield Effect("KEEPS_ATTENDANCE_GRADES", students=plan.kept)


EARLIER_EFFECTS["grade_reviews"] = CALCULATIONS_VERSION, _grade_reviews_effects
