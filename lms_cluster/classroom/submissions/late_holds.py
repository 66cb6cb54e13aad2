"""Late work is held if its student may have read the solution, or feedback on the assignment."""

from collections.abc import Collection

from peewee import fn

from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, due_ms_for
from lms_cluster.classroom.rules_versions import LATE_HOLD_VERSION
from lms_cluster.classroom.standing.grade_versions import EARNED
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, ExtraAttempt
from storage.state.models.grading import IS_HIDING, FormerRelease, GradeVersion
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among

_allowed_attempt = CompiledSelect(
    ExtraAttempt.select(ExtraAttempt.number).where(
        ExtraAttempt.assignment == PARAMETER,
        ExtraAttempt.student == PARAMETER,
        ExtraAttempt.attempts_max >= PARAMETER,
    )
)
_teammate = TeamMember.alias()
_teammates = CompiledSelect(
    TeamMember.select(_teammate.student)
    .join(Team)
    .join(_teammate, on=_teammate.team == Team.number)
    .where(TeamMember.student == PARAMETER, without_index(Team.assignment) == PARAMETER)
    .where(TeamMember.joined, _teammate.joined)
)
_may_have_been_read = FormerRelease.select().where(
    FormerRelease.submission == GradeVersion.submission,
    FormerRelease.version == GradeVersion.version,
    IS_HIDING | FormerRelease.was_seen,
)
_shown_grades = CompiledSelect(
    GradeVersion.select(GradeVersion.submission)
    .join(Submission)
    .where(Submission.assignment == PARAMETER, Submission.student.in_(LIST_PARAMETER))
    .where(GradeVersion.released_ms.is_null(False) | fn.EXISTS(_may_have_been_read))
    # Neither an excuse nor a zero for missing work says anything about the task.
    .where(~GradeVersion.excused, Submission.was_handed_in() | (EARNED > 0))
)


def reason_to_hold(
    assignment: Assignment, dates: DueDates, attempt: int, time_ms: int, context: ApplyContext
) -> lms.HeldAfter.ValueType:
    """Returns why the author's attempt at this time waits for staff, or HELD_AFTER_UNSPECIFIED."""
    student = context.author.username
    if context.version < LATE_HOLD_VERSION or not dates.is_late(time_ms):
        return lms.HELD_AFTER_UNSPECIFIED
    if _allowed_attempt.first(assignment.number, student, attempt):
        return lms.HELD_AFTER_UNSPECIFIED
    if context.follows_solution:
        return lms.HELD_AFTER_SOLUTION
    team = {student, *(name for (name,) in _teammates.tuples(student, assignment.number))}
    if _shown_grades.tuples(assignment.number, sorted(team)).fetchall():
        return lms.HELD_AFTER_GRADE
    return lms.HELD_AFTER_UNSPECIFIED


def replace_held_work(newer: Submission, students: Collection[str]) -> None:
    """Takes these students' earlier held work off the staff's list, unless it was sent in time."""
    due_ms = due_ms_for(newer.assignment, newer.student_id)
    Submission.update(sent_ms=0).where(
        Submission.assignment == newer.assignment_id,
        among(Submission.student, students),
        without_index(Submission.number) < newer.number,
        Submission.attempt < 0,
        Submission.held_after > 0,
        Submission.sent_ms > last_ms(due_ms),
        Submission.arrived_ms == 0,
        ~Submission.is_declined,
    ).execute()
