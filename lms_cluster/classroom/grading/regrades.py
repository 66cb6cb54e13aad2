"""Regrade requests: a thread of messages between a student and the instructors."""

from collections.abc import Sequence

from peewee import Expression, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.standing.former_releases import regrade_starts
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.stored_grades import StoredGrade, counting_grades, newest_grades
from lms_cluster.classroom.standing.stored_rules import course_rules, regrade_deadline_ms
from lms_cluster.classroom.submissions.submissions import of_students
from lms_cluster.classroom.times import timestamp, utc
from lms_cluster.classroom.validation import require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import REGRADE_REASON_CHARACTERS_MAX, TEXT_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion, Regrade, RegradeMark, RegradeMessage
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples

MESSAGES_MAX = 20
"""Per request, so that a thread fits into one message."""

declare_event(
    lms.EVENT_KIND_REGRADE_REPLIED,
    of=lms.KIND_REGRADE,
    mail=MailText(en="A reply to your regrade request", de="Eine Antwort auf deine Bitte um Durchsicht"),
)
declare_event(
    lms.EVENT_KIND_REGRADE_REQUESTED,
    of=lms.KIND_REGRADE,
    mail=MailText(en="A regrade was requested", de="Eine Bitte um Durchsicht"),
)


@command(
    "request_regrade",
    posted="regrade",
    roles=STUDENT,
    action="ask for a regrade",
    label="a student asks for a regrade",
    has_effects=False,
)
def request_regrade(data: lms.NewRegrade, context: ApplyContext) -> lms.PostResponse:
    """Refers to the attempt whose released grade counts. A further message joins an open request."""
    assignment = existing_assignment(data.assignment_id)
    if assignment.past_term:
        raise lms_error("PAST_TERM", item=data.assignment_id)
    require_text("reason", data.reason, REGRADE_REASON_CHARACTERS_MAX)
    own = (Submission.assignment == assignment.number) & (Submission.student == context.author.username)
    regrade = Regrade.select().join(Submission).where(own, Regrade.resolved == 0).get_or_none()
    grades = counting_grades(newest_grades(own, released=True), best=assignment.best_attempt)
    if regrade is None:
        if not grades:
            raise lms_error("NO_RELEASED_GRADE", assignment=ids.ASSIGNMENT.id(assignment.number))
        (start_ms,) = regrade_starts([(grades[0].submission, grades[0].released_ms)]).values()
        until_ms = regrade_deadline_ms(course_rules(0), start_ms)
        if until_ms and has_passed_ms(until_ms, context.now_ms):
            raise lms_error("REGRADES_CLOSED", assignment=data.assignment_id, cutoff=utc(until_ms))
        regrade = Regrade.create(submission=grades[0].submission, resolved=False, requested_ms=context.now_ms)
    place = _add_message(regrade, data.reason, context)
    if data.mark_id:
        content = _released_mark(grades, data.mark_id).SerializeToString(deterministic=True)
        RegradeMark.create(regrade=regrade.number, place=place, content=content)
    id_ = ids.REGRADE.id(regrade.number)
    context.notify(lms.EVENT_KIND_REGRADE_REQUESTED, id_, Audience.INSTRUCTORS, context.author.username)
    return context.accepted(_regrade_items([regrade], for_student=not context.author.is_staff)[0])


@command(
    "reply_regrade",
    posted="regrade_reply",
    roles=STAFF,
    action="answer regrade requests",
    label="a regrade request is answered",
    final="FINAL_MESSAGE",
)
def reply_regrade(data: lms.NewRegradeReply, context: ApplyContext) -> lms.PostResponse:
    """Adds a message, resolves the request, or both."""
    regrade = ids.REGRADE.existing(Regrade, data.regrade_id)
    require_text("text", data.text, TEXT_CHARACTERS_MAX, optional=data.resolve)
    id_ = ids.REGRADE.id(regrade.number)
    _require_open(regrade)
    if data.text:
        _add_message(regrade, data.text, context)
    if data.resolve:
        regrade.resolved = True
        regrade.save()
    context.notify(lms.EVENT_KIND_REGRADE_REPLIED, id_, Audience.PERSON, regrade.submission.student_id)
    return context.accepted(_regrade_items([regrade], for_student=not context.author.is_staff)[0])


@command(
    "withdraw_regrade",
    posted="regrade_withdrawal",
    roles=STUDENT,
    action="withdraw a regrade request",
    label="a student withdraws a regrade request",
    has_effects=False,
)
def withdraw_regrade(data: lms.NewRegradeWithdrawal, context: ApplyContext) -> lms.PostResponse:
    """Only their own, while it is open. They can ask again."""
    own = Regrade.select().join(Submission).where(Submission.student == context.author.username)
    regrade = own.where(Regrade.number == ids.REGRADE.number(data.regrade_id)).get_or_none()
    if regrade is None:
        raise lms_error("NO_SUCH_ITEM", kind=ids.REGRADE.noun, id=data.regrade_id)
    _require_open(regrade)
    regrade.resolved = regrade.withdrawn = True
    regrade.save()
    return context.accepted(_regrade_items([regrade], for_student=not context.author.is_staff)[0])


def _require_open(regrade: Regrade) -> None:
    if regrade.withdrawn:
        raise lms_error("REGRADE_WITHDRAWN")
    if regrade.resolved:
        raise lms_error("ALREADY_RESOLVED", item=ids.REGRADE.id(regrade.number))


def open_request(submissions: Sequence[int]) -> str:
    """Returns the id of an unresolved request, preferring the first submission. It is empty without one."""
    rows = Regrade.select(Regrade.submission, Regrade.number).where(among(Regrade.submission, submissions))
    numbers = dict(tuples(rows.where(Regrade.resolved == 0)))
    return next((ids.REGRADE.id(numbers[each]) for each in submissions if each in numbers), "")


def _released_mark(grades: Sequence[StoredGrade], mark_id: str) -> lms.Mark:
    """A mark of a draft is refused like one that does not exist. Raises LmsError INVALID_FIELD."""
    for marking in markings((each.submission, each.version) for each in grades).values():
        for mark in marking.message().marks:
            if mark.id == mark_id:
                return mark
    raise invalid_field("mark_id", "NOT_IN_GRADE")


def _add_message(regrade: Regrade, text: str, context: ApplyContext) -> int:
    """Returns the message's place in the thread."""
    place = int(RegradeMessage.select().where(RegradeMessage.regrade == regrade.number).count())
    if place >= MESSAGES_MAX:
        raise lms_error("TOO_MANY_MESSAGES", regrade=ids.REGRADE.id(regrade.number), max=MESSAGES_MAX)
    RegradeMessage.create(
        regrade=regrade.number,
        place=place,
        author=context.author.username,
        text=text,
        written_ms=context.now_ms,
    )
    return place


@collection(
    lms.KIND_REGRADE,
    ids=ids.REGRADE,
    see_all=STAFF,
    see_own=STUDENT,
    action="see regrade requests",
    filters=["assignment_id", "pending", "sections", "since", "student"],
    windows=True,
)
def find_regrades(search: Search) -> list[lms.Item]:
    """`pending`: unresolved requests."""
    query = (
        Regrade.select(Regrade, Submission, Assignment, User)
        .join(Submission)
        .join(User)
        .switch(Submission)
        .join(Assignment)
    )
    query = of_students(query, search)
    query = search.since(query, Regrade.requested_ms)
    if search.filter.pending:
        query = query.where(Regrade.resolved == 0)
    rows = list(search.page(query, Regrade.number))
    items = _regrade_items(rows, for_student=search.own)
    for row, item in zip(rows, items, strict=True):
        item.regrade.student_disabled = row.submission.student.disabled
    return items


def is_mark_of_shown_grade() -> Expression:
    """A condition on RegradeMark. The comment that a request quotes is hidden together with its grade."""
    released = GradeVersion.select().join(Regrade, on=Regrade.submission == GradeVersion.submission)
    released = released.where(Regrade.number == RegradeMark.regrade, GradeVersion.released_ms.is_null(False))
    condition: Expression = fn.EXISTS(released) == 1
    return condition


def _regrade_items(rows: Sequence[Regrade], *, for_student: bool) -> list[lms.Item]:
    regrades = {
        row.number: lms.Regrade(
            assignment_id=ids.ASSIGNMENT.id(row.submission.assignment_id),
            assignment_title=row.submission.assignment.title,
            submission_id=ids.SUBMISSION.id(row.submission_id),
            student=row.submission.student_id,
            student_name=shown_name(row.submission.student),
            resolved=row.resolved,
            withdrawn=row.withdrawn,
            requested_at=timestamp(row.requested_ms),
        )
        for row in rows
    }
    messages = RegradeMessage.select(RegradeMessage, User).join(User)
    for message in messages.where(RegradeMessage.regrade.in_(list(regrades))).order_by(RegradeMessage.place):
        regrade = regrades[message.regrade_id]
        regrade.messages.add(
            text=message.text,
            author=shown_name(message.author),
            by_student=message.author_id == regrade.student,
            written_at=timestamp(message.written_ms),
        )
    marks = RegradeMark.select().where(among(RegradeMark.regrade, regrades))
    for number, place, mark in tuples(marks.where(is_mark_of_shown_grade()) if for_student else marks):
        regrades[number].messages[place].mark.ParseFromString(mark)
    return [lms.Item(id=ids.REGRADE.id(number), regrade=regrade) for number, regrade in regrades.items()]
