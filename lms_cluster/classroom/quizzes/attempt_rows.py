"""The row of an attempt at a quiz, and until when its answers count. An attempt from before rules 13 gets its
row when it is next used."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    existing_assignment,
    require_current,
    require_published,
)
from lms_cluster.classroom.attempts import new_attempt
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.deadlines.time_limits import end_with
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quiz_content.stored_draws import fresh_draw, stored_draw
from lms_cluster.classroom.submissions.submissions import attempt_count
from lms_cluster.errors import invalid_field, lms_error
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment, is_published
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import records, rows_by_key

_by_ordinal = CompiledSelect(
    Attempt.select()
    .where(
        without_index(Attempt.assignment) == PARAMETER,
        Attempt.student == PARAMETER,
        OUTSIDE_LECTURES,
        Attempt.ordinal == PARAMETER,
    )
    .order_by(Attempt.number.desc())
)
_begun = CompiledSelect(
    QuizAnswer.select()
    .where((QuizAnswer.assignment == PARAMETER) & (QuizAnswer.student == PARAMETER))
    .where(without_index(QuizAnswer.submission).is_null())
    .order_by(QuizAnswer.number)
)
_timed = (
    Attempt.select(Attempt, Assignment)
    .join(Assignment)
    .where(Attempt.deadline_ms > 0, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
    .order_by(Attempt.number)
)
_timed_of_student = CompiledSelect(
    _timed.where(Attempt.student == PARAMETER, OUTSIDE_LECTURES, without_index(Attempt.ended_ms) == 0)
)
_open = CompiledSelect(
    Attempt.select()
    .where(without_index(Attempt.assignment) == PARAMETER, Attempt.student.in_(LIST_PARAMETER))
    .where(OUTSIDE_LECTURES, Attempt.ordinal > 0, without_index(Attempt.ended_ms) == 0)
    .order_by(Attempt.number)
)


class Deadline(NamedTuple):
    dates: DueDates
    end_ms: int = 0
    """The last moment of a time limit, or 0."""

    def has_passed(self, time_ms: int) -> bool:
        return time_ms > self.end_ms if self.end_ms else self.dates.is_closed(time_ms)

    def overtime_ms(self, time_ms: int) -> int:
        return max(0, time_ms - self.end_ms) if self.end_ms else 0

    def missed(self, time_ms: int) -> int:
        """0 in time, and one more each for the due date and for the end."""
        return self.dates.is_late(time_ms) + self.has_passed(time_ms)


def end_if_started(assignment: Assignment, student: str, start_ms: int, extensions: Extensions) -> int:
    limit_ms = extensions.limits.limit_ms(assignment, student)
    return end_with(start_ms, limit_ms, extensions.dates(assignment, student).cutoff_ms)


def end_of(assignment: Assignment, attempt: Attempt, extensions: Extensions) -> int:
    """An open attempt gains from a longer limit, extra time or a later close, and never loses time."""
    if attempt.ended_ms or not attempt.deadline_ms:
        return attempt.deadline_ms
    limit_ms = extensions.limits.limit_ms(assignment, attempt.student_id)
    close_ms = extensions.planned_cutoff_ms(assignment, attempt.student_id)
    return max(attempt.deadline_ms, end_with(attempt.started_ms, limit_ms, close_ms, attempt.added_time_ms))


def deadline_of(assignment: Assignment, student: str, attempt: Attempt | None) -> Deadline:
    extensions = Extensions([assignment.number], student)
    return Deadline(
        extensions.dates(assignment, student), end_of(assignment, attempt, extensions) if attempt else 0
    )


def past_end_ms(
    assignment: Assignment, student: str, attempt: Attempt | None, extensions: Extensions, now_ms: int
) -> int:
    """When the attempt's time ran out, or the quiz closed or was withdrawn. 0 while it takes answers."""
    end_ms = end_of(assignment, attempt, extensions) if attempt else 0
    if not end_ms and (cutoff_ms := extensions.dates(assignment, student).cutoff_ms):
        end_ms = last_ms(cutoff_ms)
    return end_ms if 0 < end_ms < now_ms else assignment.withdrawn_ms or 0


def find_attempt(assignment: Assignment, student: str, ordinal: int) -> Attempt | None:
    """The newest: an attempt that the close has set aside leaves its ordinal to the next one."""
    return _by_ordinal.row(assignment.number, student, ordinal)


def open_attempts(assignment: Assignment, students: Iterable[str]) -> list[Attempt]:
    return list(_open.rows(assignment.number, list(students)))


def assignment_to_answer(assignment_id: str, student: str) -> Assignment:
    """Somebody who is writing a quiz when it is unpublished can still save and hand in their answers. Raises
    LmsError as `changeable_assignment`."""
    assignment = existing_assignment(assignment_id)
    if not (is_published(assignment) or open_attempts(assignment, [student])):
        require_published(assignment)
    require_current(assignment)
    return assignment


def needs_start(assignment: Assignment, attempt: Attempt | None, answers: Sequence[QuizAnswer]) -> bool:
    """Who had saved answers before the quiz got its limit goes on without one."""
    return bool(assignment.limit_minutes) and not (answers or (attempt and attempt.deadline_ms))


def begin_attempt(
    assignment: Assignment, student: str, ordinal: int, context: ApplyContext, *, draws_again: bool = False
) -> Attempt:
    draw = (fresh_draw if draws_again else stored_draw)(assignment, quiz_of(assignment), student, ordinal)
    return new_attempt(student, context.now_ms, assignment=assignment.number, ordinal=ordinal, draw=draw)


def timed_attempts(only: Assignment | None = None) -> list[tuple[Attempt, int]]:
    """The open attempts with a time limit, read-only, each with its end. Those at an unpublished quiz stand
    still, and are left out."""
    query = _timed.select(Attempt).where(Attempt.ended_ms == 0)
    rows = records(query.where(Attempt.assignment == only.number) if only else query)
    if not rows:
        return []
    assignments = rows_by_key(Assignment, {row.assignment_id for row in rows})
    extensions = Extensions(assignments)
    return [(row, end_of(assignments[row.assignment_id], row, extensions)) for row in rows]


def running_attempts(student: str, now_ms: int) -> list[Attempt]:
    """The student's attempts whose time limit runs."""
    rows = list(_timed_of_student.rows(student))
    return [row for row in rows if not deadline_of(row.assignment, student, row).has_passed(now_ms)]


def quiz_without_help(student: str, now_ms: int) -> str:
    """The id of the quiz for which the student's tutor and practice are off now, if there is one."""
    running = (row.assignment for row in running_attempts(student, now_ms))
    return next(
        (ids.ASSIGNMENT.id(each.number) for each in running if not quiz_of(each).settings.tutor_allowed), ""
    )


def attempt_for_late_answer(
    assignment: Assignment, student: str, ordinal: int, context: ApplyContext
) -> Attempt:
    """Creates the row if no answer has arrived in time, or if the attempt is from before rules 13."""
    if attempt := find_attempt(assignment, student, ordinal):
        return attempt
    attempt = begin_attempt(assignment, student, ordinal, context)
    own = Submission.select().where(Submission.assignment == assignment.number, Submission.student == student)
    is_set_aside = (Submission.attempt < 0) & (Submission.received_ms < Submission.submitted_ms)
    ended = own.where(Submission.attempt >= ordinal).order_by(Submission.number.desc()).first()
    if ended is None and not unfinished_rows(assignment, student)[0]:
        last = own.where((Submission.attempt > 0) | is_set_aside).order_by(Submission.number.desc()).first()
        ended = last if last and last.is_held else None
    if ended is not None:
        attempt.ended_ms, attempt.submission_id = context.now_ms, ended.number
        attempt.save()
    return attempt


def current_ordinal(assignment: Assignment, student: str, sent: int) -> int:
    """Raises LmsError ATTEMPT_FINISHED, INVALID_FIELD if the request names another attempt."""
    ordinal = 1 + attempt_count(assignment, student)
    if sent < ordinal:
        raise lms_error("ATTEMPT_FINISHED", assignment=ids.ASSIGNMENT.id(assignment.number))
    if sent != ordinal:
        raise invalid_field("attempt", "WRONG_VALUE", expected=ordinal, sent=sent)
    return ordinal


def unfinished_rows(assignment: Assignment, student: str) -> tuple[list[QuizAnswer], list[QuizAnswer]]:
    """Returns the answers of the student's unfinished attempt and its undecided messages, oldest first."""
    rows = list(_begun.rows(assignment.number, student))
    return [row for row in rows if not row.undecided_sha256], [row for row in rows if row.undecided_sha256]
