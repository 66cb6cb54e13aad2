"""Requests for more time in personal messages, and the decisions on them."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.extensions import grant_extension
from lms_cluster.classroom.assignments.assignments import existing_assignment, require_changeable
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import due_ms_for
from lms_cluster.classroom.deadlines.time_requests import WAITING, close_request, waiting_request
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.questions.query_items import question_item
from lms_cluster.classroom.questions.visibility import readable_question
from lms_cluster.classroom.times import timestamp, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.threads import Thread

GRANTED, DECLINED = lms.TIME_REQUEST_STATE_GRANTED, lms.TIME_REQUEST_STATE_DECLINED

declare_event(
    lms.EVENT_KIND_TIME_REQUEST_DECIDED,
    of=lms.KIND_QUERY,
    mail=MailText(en="A reply for you", de="Eine Antwort für dich"),
)


def add_time_request(
    thread: Thread, data: lms.NewTimeRequest | lms.NewPersonalMessage, context: ApplyContext
) -> None:
    """A request never changes, so that staff decide on the date that they have read. A new one replaces the
    one that waits."""
    assignment = existing_assignment(data.assignment_id)
    require_changeable(assignment)
    fields = Fields()
    due_ms = fields.future("due", data.due, context.now_ms)
    fields.done()
    _require_later(due_ms or 0, due_ms_for(assignment, thread.asker_id))
    earlier = waiting_request(assignment.number, thread.asker_id)
    if earlier is not None:
        close_request(earlier.thread_id, lms.TIME_REQUEST_STATE_REPLACED)
    TimeRequest.create(
        thread=thread,
        assignment=assignment,
        requested_due_ms=due_ms,
        state=WAITING,
        replaces=0 if earlier is None else earlier.thread_id,
    )


@command(
    "decide_time_request",
    posted="time_decision",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="decide requests for more time",
    label="a request for more time is decided",
    final="FINAL_MESSAGE",
)
def decide_time_request(data: lms.NewTimeDecision, context: ApplyContext) -> lms.PostResponse:
    """Granting makes an ordinary extension, and never takes time away: a student who has got the requested
    date or a later one in the meantime keeps it."""
    thread = readable_question(data.query_id, context.author)
    request = undecided_request(thread)
    require_changeable(request.assignment)
    own_ms = due_ms_for(request.assignment, thread.asker_id)
    due_ms = _other_date(data, own_ms) if data.HasField("due") else request.requested_due_ms
    if data.grant:
        close_request(thread.number, GRANTED, context.author.username, max(due_ms, own_ms))
    else:
        close_request(thread.number, DECLINED, context.author.username)
    extensions, teammates = [], []
    if data.grant and due_ms > own_ms:
        assignment_id = ids.ASSIGNMENT.id(request.assignment_id)
        new = lms.NewExtension(assignment_id=assignment_id, student=thread.asker_id, due=timestamp(due_ms))
        granted = grant_extension(new, context)
        extensions, teammates = [granted.item], list(granted.teammates)
    else:
        id_ = ids.QUERY.id(thread.number)
        context.notify(lms.EVENT_KIND_TIME_REQUEST_DECIDED, id_, Audience.PERSON, thread.asker_id)
    # Administrators read the audit log, and must not learn from it what was decided.
    context.detail = ""
    item = question_item(Thread.get_by_id(thread.number))
    return context.accepted(item, items=extensions, teammates=teammates)


def undecided_request(thread: Thread) -> TimeRequest:
    """Raises LmsError NO_TIME_REQUEST, or what has closed the request."""
    request: TimeRequest | None = TimeRequest.get_or_none(TimeRequest.thread == thread)
    if request is None:
        raise lms_error("NO_TIME_REQUEST")
    decided_by = "" if request.decided_by is None else shown_name(request.decided_by)
    match request.state:
        case lms.TIME_REQUEST_STATE_GRANTED:
            raise lms_error("TIME_REQUEST_GRANTED", instructor=decided_by)
        case lms.TIME_REQUEST_STATE_DECLINED:
            raise lms_error("TIME_REQUEST_DECLINED", instructor=decided_by)
        case lms.TIME_REQUEST_STATE_WITHDRAWN:
            raise lms_error("TIME_REQUEST_WITHDRAWN")
        case lms.TIME_REQUEST_STATE_REPLACED:
            raise lms_error("TIME_REQUEST_REPLACED")
    return request


def _other_date(data: lms.NewTimeDecision, own_ms: int) -> int:
    """The date that is granted instead of the requested one. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    due_ms = fields.moment("due", data.due) or 0
    if not data.grant:
        fields.wrong("due", "NOT_WITH_DECLINED")
    fields.done()
    _require_later(due_ms, own_ms)
    return due_ms


def _require_later(due_ms: int, own_ms: int) -> None:
    """Raises LmsError INVALID_FIELD unless the date is after the student's own due date."""
    if due_ms <= own_ms:
        raise invalid_field("due", "NOT_AFTER_OWN_DUE", due=utc(own_ms), sent=utc(due_ms))
