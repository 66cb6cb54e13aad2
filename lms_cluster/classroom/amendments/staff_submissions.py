"""Staff hand in for a student, for example work that came by mail. They say when it reached them, and neither
the cut-off nor the limit of attempts stops them."""

from collections.abc import Iterator
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import assignment_for_work, existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.due_dates import DueDates, due_dates, due_ms_for
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import all_attached
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.classroom.submissions.submissions import (
    attempt_count,
    copy_for_members,
    newest_submission,
    store_content,
    submissions_with_keys,
)
from lms_cluster.classroom.teams.effects import replaced_attempt_effects
from lms_cluster.classroom.teams.team_submissions import gets_new_work, joined_members, team_of
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission

declare_event(
    lms.EVENT_KIND_SUBMITTED_BY_STAFF,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="News about your work", de="Neues zu deiner Abgabe"),
)


class PlannedWork(NamedTuple):
    assignment: Assignment
    student: str
    dates: DueDates
    time_ms: int
    teammates: list[str]
    """They get the work too."""


def plan_work(data: lms.NewStaffSubmission, context: ApplyContext) -> PlannedWork:
    """Changes nothing. Raises LmsError."""
    assignment, student = assignment_for_work(data.assignment_id), existing_student(data.student).username
    id_ = ids.ASSIGNMENT.id(assignment.number)
    if assignment.on_paper:
        raise lms_error("ON_PAPER", assignment=id_)
    if not has_opened(assignment, context.now_ms):
        raise lms_error("NOT_OPEN", assignment=id_, opens=utc(assignment.opens_ms or 0))
    given_ms = instant_ms(data.received_at) or context.now_ms
    time_ms = min(context.now_ms, max(given_ms, assignment.created_ms, assignment.opens_ms or 0))
    dates, team = due_dates(assignment, student), team_of(assignment, student)
    teammates = [
        each
        for each in (joined_members(team) if team else ())
        if each != student
        and (
            due_ms_for(assignment, each) >= dates.due_ms or gets_new_work(assignment, each, student, time_ms)
        )
    ]
    return PlannedWork(assignment, student, dates, time_ms, teammates)


@command(
    "submit_for_student",
    posted="staff_submission",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="hand in for a student",
    label="work is handed in for a student",
    final="FINAL_WORK",
)
def submit_for_student(data: lms.NewStaffSubmission, context: ApplyContext) -> lms.PostResponse:
    assignment, student, dates, time_ms, teammates = plan_work(data, context)
    fields = Fields()
    fields.text("text", data.text, TEXT_CHARACTERS_MAX, optional=bool(data.files))
    files = all_attached(data.files, context, fields)
    submission = Submission.create(
        assignment=assignment,
        student=student,
        attempt=1 + attempt_count(assignment, student),
        text=data.text,
        late=dates.is_late(time_ms),
        submitted_ms=time_ms,
        received_ms=time_ms,
    )
    store_content(submission, files, (), context)
    copies = copy_for_members(assignment, [(submission, each, time_ms) for each in teammates])
    events = zip(map(ids.SUBMISSION.id, (submission.number, *copies)), (student, *teammates), strict=True)
    context.notify_each(lms.EVENT_KIND_SUBMITTED_BY_STAFF, list(events))
    search = Search(context.author, own=False, now_ms=context.now_ms, keys=(submission.number,))
    return context.accepted(submissions_with_keys(search)[0])


@effects_of("submit_for_student")
def _submit_for_student_effects(data: lms.NewStaffSubmission, context: ApplyContext) -> Iterator[Effect]:
    assignment, student, dates, time_ms, teammates = plan_work(data, context)
    newest = filter(None, (newest_submission(assignment, each) for each in (*teammates, student)))
    for earlier in {piece_of(each): each for each in newest}.values():
        yield from replaced_attempt_effects(earlier)
    lateness = load_late_days(assignment.past_term, [student]).lateness(assignment, student, dates, time_ms)
    if lateness.late:
        yield Effect("HANDS_IN_LATE", percent=lateness.percent, late_days=lateness.late_days)
    if teammates:
        yield Effect("FOR_TEAM", students=[student, *teammates])
