"""New late penalties for existing grades, after the assignment or the time of submission has changed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from peewee import Expression

from lms_cluster.classroom.assignments.assignments import Extensions, LatePolicy, late_policy
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.grades import feedback_of, marks_of, release_grade, scores_of, write_draft
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission

Penalty = Callable[[GradeVersion], tuple[int, int]]
"""As `_penalty`."""


def recalculate_grades(old: Assignment, new: Assignment, context: ApplyContext) -> tuple[int, int]:
    """Writes new versions of the grades whose penalty differs between `old` and `new`, with the same points.
    Returns the number of released grades and of drafts.

    Other grades are not touched: their penalty may date from before an extension.
    """
    if _penalty_rules(old) == _penalty_rules(new):
        return 0, 0
    extensions = Extensions([new.number])
    return _recalculate(
        Submission.assignment == new.number,
        lambda version: _penalty(old, extensions, version),
        lambda version: _penalty(new, extensions, version),
        context,
    )


def recalculate_grades_since(
    assignment: Assignment, before: Extensions, context: ApplyContext
) -> tuple[int, int]:
    """As `recalculate_grades`, after the dates of some students have changed."""
    after = Extensions([assignment.number])
    return _recalculate(
        Submission.assignment == assignment.number,
        lambda version: _penalty(assignment, before, version),
        lambda version: _penalty(assignment, after, version),
        context,
    )


def recalculate_grades_of(submissions: Sequence[Submission], context: ApplyContext) -> tuple[int, int]:
    """As `recalculate_grades`, for submissions of one assignment that have another time now."""
    assignment = submissions[0].assignment
    extensions = Extensions([assignment.number])
    return _recalculate(
        Submission.number.in_([row.number for row in submissions]),
        lambda version: (version.late_percent, version.deducted_hundredths),
        lambda version: (0, 0) if version.excused else _penalty(assignment, extensions, version),
        context,
    )


def _recalculate(condition: Expression, old: Penalty, new: Penalty, context: ApplyContext) -> tuple[int, int]:
    """`condition`: on Submission."""
    drafts = 0
    released: list[tuple[Submission, GradeVersion, bool]] = []
    newest_released: dict[str, int] = {}
    for submission, versions in _graded(condition):
        visible = [version for version in versions if version.released_ms is not None]
        if visible:
            newest_released[submission.student_id] = submission.number
        # A draft stays the newest version, so it is written again after the released one.
        current = [*visible[-1:], *(version for version in versions[-1:] if version.released_ms is None)]
        while current and old(current[0]) == new(current[0]):
            current.pop(0)
        for number, version in enumerate(current, start=versions[-1].version + 1):
            percent, deducted = new(version)
            marks = replace(marks_of(version), late_percent=percent, deducted_hundredths=deducted)
            written = write_draft(submission, number, marks, scores_of(version), feedback_of(version))
            has_new_score = deducted != version.deducted_hundredths
            if version.released_ms is None:
                drafts += has_new_score
            else:
                released.append((submission, written, has_new_score))
    for submission, written, has_new_score in released:
        # One notification for each student, even if earlier attempts have grades.
        notified = has_new_score and newest_released[submission.student_id] == submission.number
        release_grade(written, submission, context, lms.EVENT_KIND_GRADE_RECALCULATED if notified else None)
    return sum(has_new_score for *_, has_new_score in released), drafts


def _penalty_rules(assignment: Assignment) -> tuple[LatePolicy, int, int] | None:
    """All that the penalties depend on. None if late work costs nothing."""
    policy = late_policy(assignment)
    return (policy, assignment.due_ms, assignment.maximum) if policy.percent else None


def _penalty(assignment: Assignment, extensions: Extensions, version: GradeVersion) -> tuple[int, int]:
    """The share of the maximum points in percent, and the deduction in hundredths of a point."""
    policy, submission = late_policy(assignment), version.submission
    due_ms = extensions.dates(assignment, submission.student_id).due_ms
    percent = policy.percent_lost(submission.submitted_ms, due_ms)
    return percent, policy.deducted_hundredths(version.earned, assignment.maximum, percent)


def _graded(condition: Expression) -> Iterable[tuple[Submission, list[GradeVersion]]]:
    """In the order of their numbers, with all versions of the grade."""
    rows = (
        GradeVersion.select(GradeVersion, Submission)
        .join(Submission)
        .where(condition)
        .order_by(GradeVersion.submission, GradeVersion.version)
    )
    graded: dict[int, tuple[Submission, list[GradeVersion]]] = {}
    for row in rows:
        graded.setdefault(row.submission_id, (row.submission, []))[1].append(row)
    return graded.values()
