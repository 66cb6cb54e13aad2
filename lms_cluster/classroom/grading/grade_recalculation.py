"""New late penalties for existing grades, after the assignment or the time of submission has changed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from peewee import Expression

from lms_cluster.classroom.assignments.due_dates import Extensions, LatePolicy, late_policy
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.grade_versions import is_newest
from lms_cluster.classroom.grading.grades import feedback_of, marks_of, release_grade, scores_of, write_draft
from lms_cluster.classroom.syllabus.late_days import LateDays
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission


class Penalty(NamedTuple):
    percent: int = 0
    """The share of the maximum points."""
    deducted_hundredths: int = 0
    late_days: int = 0


PenaltyOf = Callable[[GradeVersion], Penalty]


def recalculate_grades(old: Assignment, new: Assignment, context: ApplyContext) -> tuple[int, int]:
    """Writes new versions of the grades whose penalty differs between `old` and `new`, with the same points.
    Returns the number of released grades and of drafts.

    Other grades are not touched: their penalty may date from before an extension.
    """
    if _penalty_rules(old) == _penalty_rules(new):
        return 0, 0
    extensions, days = Extensions([new.number]), LateDays(new.past_term)
    return _recalculate(
        Submission.assignment == new.number,
        lambda version: _earlier_penalty(old, extensions, version),
        lambda version: _penalty(new, extensions, days, version),
        context,
    )


def recalculate_grades_since(
    assignment: Assignment, before: Extensions, context: ApplyContext
) -> tuple[int, int]:
    """As `recalculate_grades`, after the dates of some students have changed."""
    after, days = Extensions([assignment.number]), LateDays(assignment.past_term)
    return _recalculate(
        Submission.assignment == assignment.number,
        lambda version: _earlier_penalty(assignment, before, version),
        lambda version: _penalty(assignment, after, days, version),
        context,
    )


def recalculate_grades_of(submissions: Sequence[Submission], context: ApplyContext) -> tuple[int, int]:
    """As `recalculate_grades`, for submissions of one assignment that have another time now."""
    assignment = submissions[0].assignment
    extensions = Extensions([assignment.number])
    days = LateDays(assignment.past_term, {row.student_id for row in submissions})
    return _recalculate(
        Submission.number.in_([row.number for row in submissions]),
        _stored_penalty,
        lambda version: Penalty() if version.excused else _penalty(assignment, extensions, days, version),
        context,
    )


def follow_late_days(response: lms.PostResponse, context: ApplyContext, *, had_budget: bool = False) -> None:
    """Recalculates the grades of the current term whose work takes another number of late days by now, and
    adds them to the effects of the response."""
    days = LateDays(0)
    if not days.budget.days and not had_budget:
        return
    given = (Assignment.past_term == 0) & Assignment.withdrawn_ms.is_null()
    assignments = {row.number: row for row in Assignment.select().where(given)}
    extensions = Extensions(assignments)

    def days_now(number: int, student: str, submitted_ms: int) -> int:
        dates = extensions.dates(assignments[number], student)
        return days.lateness(assignments[number], student, dates, submitted_ms).late_days

    def new(version: GradeVersion) -> Penalty:
        row = version.submission
        if version.excused or version.late_days == days_now(
            row.assignment_id, row.student_id, row.submitted_ms
        ):
            return _stored_penalty(version)
        return _penalty(assignments[row.assignment_id], extensions, days, version)

    work = (Submission.assignment, Submission.student, Submission.submitted_ms)
    current = (
        GradeVersion.select(Submission.number, GradeVersion.late_days, *work)
        .join(Submission)
        .join(Assignment)
        .where(given & ((Submission.submitted_ms > Assignment.due_ms) | (GradeVersion.late_days > 0)))
        .where(~GradeVersion.excused & (is_newest() | is_newest(released=True)))
    )
    outdated = {number for number, taken, *of in current.tuples().iterator() if taken != days_now(*of)}
    if outdated:
        released, drafts = _recalculate(
            Submission.number.in_(sorted(outdated)), _stored_penalty, new, context
        )
        response.effects.released_grades += released
        response.effects.draft_grades += drafts


def _recalculate(
    condition: Expression, old: PenaltyOf, new: PenaltyOf, context: ApplyContext
) -> tuple[int, int]:
    """`condition`: on Submission."""
    drafts = 0
    released: list[tuple[Submission, GradeVersion, bool]] = []
    newest_released: dict[tuple[int, str], int] = {}
    for submission, versions in _graded(condition):
        visible = [version for version in versions if version.released_ms is not None]
        if visible:
            newest_released[submission.assignment_id, submission.student_id] = submission.number
        # A draft stays the newest version, so it is written again after the released one.
        current = [*visible[-1:], *(version for version in versions[-1:] if version.released_ms is None)]
        while current and old(current[0]) == new(current[0]):
            current.pop(0)
        for number, version in enumerate(current, start=versions[-1].version + 1):
            percent, deducted, days = new(version)
            marks = replace(
                marks_of(version), late_percent=percent, deducted_hundredths=deducted, late_days=days
            )
            written = write_draft(submission, number, marks, scores_of(version), feedback_of(version))
            has_new_score = deducted != version.deducted_hundredths
            if version.released_ms is None:
                drafts += has_new_score
            else:
                released.append((submission, written, has_new_score))
    for submission, written, has_new_score in released:
        # One notification for each student, even if earlier attempts have grades that cannot count.
        newest = newest_released[submission.assignment_id, submission.student_id]
        notified = has_new_score and (newest == submission.number or submission.assignment.best_attempt)
        release_grade(written, submission, context, lms.EVENT_KIND_GRADE_RECALCULATED if notified else None)
    return sum(has_new_score for *_, has_new_score in released), drafts


def _penalty_rules(assignment: Assignment) -> tuple[LatePolicy, int, int] | None:
    """All that the penalties depend on. None if late work costs nothing."""
    policy = late_policy(assignment)
    return (policy, assignment.due_ms, assignment.maximum) if policy.percent else None


def _stored_penalty(version: GradeVersion) -> Penalty:
    return Penalty(version.late_percent, version.deducted_hundredths, version.late_days)


def _penalty(
    assignment: Assignment, extensions: Extensions, days: LateDays, version: GradeVersion
) -> Penalty:
    student = version.submission.student_id
    dates = extensions.dates(assignment, student)
    lateness = days.lateness(assignment, student, dates, version.submission.submitted_ms)
    deducted = late_policy(assignment).deducted_hundredths(
        version.earned, assignment.maximum, lateness.percent
    )
    return Penalty(lateness.percent, deducted, lateness.late_days)


def _earlier_penalty(assignment: Assignment, extensions: Extensions, version: GradeVersion) -> Penalty:
    """With the late days that the grade has."""
    policy, submission = late_policy(assignment), version.submission
    due_ms = extensions.dates(assignment, submission.student_id).due_ms
    percent = policy.percent_lost(submission.submitted_ms, due_ms, version.late_days)
    deducted = policy.deducted_hundredths(version.earned, assignment.maximum, percent)
    return Penalty(percent, deducted, version.late_days)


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
