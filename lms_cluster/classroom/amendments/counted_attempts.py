"""Staff let an earlier attempt count. The later ones are set aside with their grades, so it is the newest
attempt again for every rule: grading, late penalties, late days and totals."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import current_version
from lms_cluster.classroom.assignments.assignments import require_not_withdrawn
from lms_cluster.classroom.autograding.points import withdraw_drafts
from lms_cluster.classroom.autograding.queue import follow_assignment
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.grading.grades import existing_submission
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.rules_versions import COUNTED_ATTEMPT_VERSION
from lms_cluster.classroom.standing.stored_grades import grades_of
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.classroom.submissions.submissions import (
    newest_submission,
    next_held_attempt,
    submissions_with_keys,
    with_same_work,
)
from lms_cluster.classroom.teams.team_submissions import joined_members, team_of
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission

Work = tuple[int, str]
"""The number of an assignment, and a username."""
Numbers = tuple[int, ...]
"""Of submissions."""

declare_event(
    lms.EVENT_KIND_ATTEMPT_COUNTED,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="News about your work", de="Neues zu deiner Abgabe"),
)


@command(
    "count_attempt",
    posted="counted_attempt",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="choose the attempt that counts",
    label="another attempt counts",
    since=COUNTED_ATTEMPT_VERSION,
)
def count_attempt(data: lms.NewCountedAttempt, context: ApplyContext) -> lms.PostResponse:
    _keep_only(
        {(row.assignment_id, row.student_id): _ending_with(row) for row in _attempts_to_count(data)}, context
    )
    number = existing_submission(data.submission_id).number
    (item,) = submissions_with_keys(Search(context.author, own=False, now_ms=context.now_ms, keys=(number,)))
    return context.accepted(item)


def _attempts_to_count(data: lms.NewCountedAttempt) -> list[Submission]:
    """Returns the attempt and the teammates' copies of it, unless they count already. Somebody who has left
    the team and handed in other work keeps that. Raises LmsError."""
    named = existing_submission(data.submission_id)
    assignment = named.assignment
    require_not_withdrawn(assignment)
    if named.is_held:
        raise lms_error("SUBMISSION_HELD", submission=data.submission_id)
    if not named.submitted_ms or assignment.on_paper:
        raise lms_error("NO_ATTEMPT_TO_COUNT", submission=data.submission_id)
    if assignment.best_attempt and not named.is_set_aside:
        raise lms_error("BEST_ATTEMPT_COUNTS", assignment=ids.ASSIGNMENT.id(assignment.number))
    team = team_of(assignment, named.student_id)
    members = joined_members(team) if team else []
    replaced = piece_of(_newest(named))
    return [
        row
        for row in with_same_work(named)
        if _newest(row) != row and (row.student_id in members or piece_of(_newest(row)) == replaced)
    ]


def _newest(attempt: Submission) -> Submission:
    return newest_submission(attempt.assignment, attempt.student_id) or attempt


def _attempts_of(assignment: int, student: str) -> list[Submission]:
    """Also returns those that are set aside."""
    rows = Submission.select().where(
        Submission.assignment == assignment,
        Submission.student == student,
        (Submission.attempt > 0) | (Submission.set_aside_attempt > 0),
    )
    return list(rows.order_by(Submission.number))


def _ending_with(attempt: Submission) -> Numbers:
    """The attempt, after the earlier ones that are not set aside."""
    rows = _attempts_of(attempt.assignment_id, attempt.student_id)
    return *(row.number for row in rows if 0 < row.attempt < attempt.ordinal), attempt.number


def _keep_only(kept: Mapping[Work, Numbers], context: ApplyContext) -> None:
    """Sets the other attempts of these students aside. They are all at one assignment. Raises LmsError
    ATTEMPT_OUTDATED."""
    if not kept:
        return
    for work, numbers in kept.items():
        for row in _attempts_of(*work):
            if row.number in numbers and row.is_set_aside:
                _bring_back(row)
            elif row.number not in numbers and not row.is_set_aside:
                _set_aside(row, context.now_ms)
    follow_assignment(Assignment.get_by_id(min(kept)[0]), context)
    events = [(ids.SUBMISSION.id(numbers[-1]), student) for (_, student), numbers in kept.items()]
    context.notify_each(lms.EVENT_KIND_ATTEMPT_COUNTED, events)


def _set_aside(row: Submission, now_ms: int) -> None:
    withdraw_drafts([row.number])
    row.set_aside_attempt, row.set_aside_ms = row.attempt, now_ms
    row.attempt = next_held_attempt(row.assignment, row.student_id)
    row.save()


def _bring_back(row: Submission) -> None:
    """A change of the assignment leaves out the grades that are set aside. Raises LmsError
    ATTEMPT_OUTDATED."""
    has_grade = GradeVersion.select().where(GradeVersion.submission == row.number).exists()
    if has_grade and _has_new_scoring(row.assignment, row.set_aside_ms):
        raise lms_error("ATTEMPT_OUTDATED", submission=ids.SUBMISSION.id(row.number))
    row.attempt, row.set_aside_attempt, row.set_aside_ms = row.set_aside_attempt, 0, 0
    row.save()


def _has_new_scoring(assignment: Assignment, since_ms: int) -> bool:
    """Whether its points, its rubric or its questions have changed."""
    replaced = AssignmentVersion.select(AssignmentVersion.content).where(
        AssignmentVersion.assignment == assignment.number, AssignmentVersion.replaced_ms >= since_ms
    )
    now = current_version(assignment)
    return any(
        (then.points, then.hundredths, then.rubric, then.quiz.questions)
        != (now.points, now.hundredths, now.rubric, now.quiz.questions)
        for then in (lms.NewAssignment.FromString(each.content) for each in replaced)
    )


@effects_of("count_attempt")
def _count_attempt_effects(data: lms.NewCountedAttempt, context: ApplyContext) -> Iterator[Effect]:
    for attempt in _attempts_to_count(data):
        for row in _attempts_of(attempt.assignment_id, attempt.student_id):
            if row.attempt > attempt.ordinal:
                is_graded = any(each.released_ms for each in grades_of([row.number]))
                reason = "SETS_ASIDE_GRADE" if is_graded else "SETS_ASIDE_ATTEMPT"
                yield Effect(reason, student=row.student_id, attempt=row.attempt)


def _read(keys: Sequence[Work]) -> Mapping[Work, Numbers]:
    """The numbers of each student's attempts that are not set aside, the oldest first."""
    return {key: tuple(row.number for row in _attempts_of(*key) if not row.is_set_aside) for key in keys}


def _restore(earlier: Mapping[Work, Numbers], context: ApplyContext) -> None:
    require_not_withdrawn(Assignment.get_by_id(min(earlier)[0]))
    _keep_only(earlier, context)


def _describe(earlier: Mapping[Work, Numbers]) -> Iterator[Effect]:
    for (assignment, student), numbers in earlier.items():
        yield Effect(
            "RESTORES_COUNTED_ATTEMPT",
            student=student,
            assignment=ids.ASSIGNMENT.id(assignment),
            attempt=Submission.get_by_id(numbers[-1]).ordinal,
        )


COUNTED_ATTEMPTS = Restorable("counted_attempt", _read, _restore, _describe)


@reverse_of("count_attempt")
def _count_attempt_values(data: lms.NewCountedAttempt, context: ApplyContext) -> Iterator[Keys]:
    yield COUNTED_ATTEMPTS.at((row.assignment_id, row.student_id) for row in _attempts_to_count(data))
