"""An instructor accepts or turns down held work, or the time at which a client says that work was sent."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.grading.grades import existing_submission
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.quizzes.closing import end_before_acceptance
from lms_cluster.classroom.quizzes.quiz_grades import grade_accepted
from lms_cluster.classroom.rules_versions import ATTEMPTS_VERSION
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.submissions.submissions import (
    attempt_count,
    attempt_from_held,
    if_accepted,
    later_attempt,
    submissions_with_keys,
    with_same_work,
)
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.attempts import Attempt, LateAnswer
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among

declare_event(
    lms.EVENT_KIND_SENT_TIME_ACCEPTED,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="News about your work", de="Neues zu deiner Abgabe"),
)
declare_event(
    lms.EVENT_KIND_SENT_TIME_DECLINED,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="News about your work", de="Neues zu deiner Abgabe"),
)


@command(
    "accept_sent_time",
    posted="sent_time_acceptance",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="accept the time at which work was sent",
    label="the time at which work was sent is accepted",
    final=lambda data: "" if data.decline else "FINAL_CHANGE",
    # A time is accepted only for the newest attempt.
    has_effects=False,
)
def accept_sent_time(data: lms.NewSentTimeAcceptance, context: ApplyContext) -> lms.PostResponse:
    """Accepts the time for all members of the team, except those who have handed in again since."""
    named = existing_submission(data.submission_id)
    require_not_withdrawn(named.assignment)
    if named.is_held and not named.arrived_ms:
        if named.held_after and not named.sent_ms:
            raise lms_error("HELD_WORK_REPLACED", submission=data.submission_id)
        _require_acceptable_answers(named, context, declines=data.decline)
    team = [row for row in with_same_work(named) if row.sent_ms and not (row.arrived_ms or row.is_set_aside)]
    days = load_late_days(named.assignment.past_term, [row.student_id for row in team])
    if named not in team or all(
        if_accepted(row, due_dates(row.assignment, row.student_id), days) is None for row in team
    ):
        raise lms_error("NOT_SENT_EARLIER", submission=data.submission_id)
    if data.decline:
        _decline(team, context)
        return _response((named.number,), context)
    if (later := later_attempt(named, context.version)) is not None:
        newest = ids.SUBMISSION.id(later.number)
        raise lms_error("EARLIER_ATTEMPT", submission=data.submission_id, newest=newest)
    accepted = _accept([row for row in team if later_attempt(row, context.version) is None])
    for row in accepted:
        if named.is_held:
            grade_accepted(row, context)
        id_ = ids.SUBMISSION.id(row.number)
        context.notify(lms.EVENT_KIND_SENT_TIME_ACCEPTED, id_, Audience.PERSON, row.student_id)
    own = tuple(row.number for row in accepted if row.student_id == named.student_id)
    return _response(own, context)


def _decline(team: Sequence[Submission], context: ApplyContext) -> None:
    context.detail = "turned down"
    waiting = [row for row in team if not row.is_declined]
    Submission.update(is_declined=True).where(
        among(Submission.number, [row.number for row in waiting])
    ).execute()
    events = [(ids.SUBMISSION.id(row.number), row.student_id) for row in waiting]
    context.notify_each(lms.EVENT_KIND_SENT_TIME_DECLINED, events)


def _response(own: tuple[int, ...], context: ApplyContext) -> lms.PostResponse:
    (item,) = submissions_with_keys(Search(context.author, own=False, now_ms=context.now_ms, keys=own))
    return context.accepted(item)


def _require_acceptable_answers(held: Submission, context: ApplyContext, *, declines: bool) -> None:
    """Checks held work if it is an attempt at a quiz. Raises LmsError HELD_WORK_REPLACED, QUIZ_STILL_OPEN."""
    if not quizzes_of([held.assignment_id]):
        return
    id_, quiz = ids.SUBMISSION.id(held.number), held.assignment
    if not held.sent_ms:
        raise lms_error("HELD_WORK_REPLACED", submission=id_)
    if declines:
        return
    used, dates = attempt_count(quiz, held.student_id), due_dates(quiz, held.student_id)
    answers = QuizAnswer.select().where(
        QuizAnswer.assignment == quiz.number, QuizAnswer.student == held.student_id
    )
    has_begun = answers.where(without_index(QuizAnswer.submission).is_null()).exists()
    if used and (has_begun or used < dates.attempts_max) and not dates.is_closed(context.now_ms):
        raise lms_error("QUIZ_STILL_OPEN", submission=id_)
    if context.version >= ATTEMPTS_VERSION:
        end_before_acceptance(held, context)
        # If it lacks newer answers, the close lists it again.
        if not Submission.get_by_id(held.number).sent_ms:
            raise lms_error("QUIZ_STILL_OPEN", submission=id_)


def _accept(team: Sequence[Submission]) -> list[Submission]:
    """Returns the submissions that count."""
    accepted: list[Submission] = []
    for row in team:
        row.arrived_ms, row.is_declined = row.submitted_ms, False
        if row.is_held:
            accepted.append(attempt_from_held(row, next(iter(accepted), None)))
            for table in (LateAnswer, Attempt):
                table.update(submission=accepted[-1].number).where(table.submission == row.number).execute()
        else:
            row.submitted_ms = row.sent_ms
            row.late = due_dates(row.assignment, row.student_id).is_late(row.sent_ms)
            accepted.append(row)
        row.save()
    delayed = among(QuizAnswer.submission, [row.number for row in accepted]) & (QuizAnswer.sent_ms > 0)
    QuizAnswer.update(answered_ms=QuizAnswer.sent_ms, sent_ms=0).where(delayed).execute()
    return accepted
