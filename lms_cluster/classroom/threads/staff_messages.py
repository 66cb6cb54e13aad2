"""A message of the staff, which begins a private thread with each of its students.

No row links the threads of one message, and their ids are shuffled. A student can still estimate the number
of recipients from gaps in the ids.
"""

from collections.abc import Sequence
from hashlib import sha256
from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.chosen_students import chosen_students
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF, Principal
from lms_cluster.classroom.questions.posts import start_private_threads
from lms_cluster.classroom.section_members import members, sections_of
from lms_cluster.classroom.validation import require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import POST_CHARACTERS_MAX
from storage.state.sets import values

ALL_COPIES_CHARACTERS_MAX: Final = 2_000_000
"""Each thread stores and indexes the text, and other writes wait meanwhile."""

declare_event(
    lms.EVENT_KIND_MESSAGE_RECEIVED,
    of=lms.KIND_QUERY,
    mail=MailText(en="A message for you", de="Eine Nachricht für dich"),
)


@command(
    "message_students",
    posted="staff_message",
    roles=STAFF,
    action="write to students",
    label="a message is sent",
    final="FINAL_MESSAGE",
    has_effects=False,
)
def message_students(data: lms.NewStaffMessage, context: ApplyContext) -> lms.PostResponse:
    students = _shuffled(chosen_students(data.usernames), context)
    _require_own_students(students, context.author)
    require_text("text", data.text, min(POST_CHARACTERS_MAX, ALL_COPIES_CHARACTERS_MAX // len(students)))
    is_instructor = context.author.role in INSTRUCTOR
    audience = lms.THREAD_AUDIENCE_INSTRUCTORS if is_instructor else lms.THREAD_AUDIENCE_STAFF
    thread_ids = [
        ids.QUERY.id(number) for number in start_private_threads(students, data.text, audience, context)
    ]
    context.notify_each(lms.EVENT_KIND_MESSAGE_RECEIVED, list(zip(thread_ids, students, strict=True)))
    return context.accepted(lms.Item(id=thread_ids[0]) if len(students) == 1 else None, added=len(students))


def _shuffled(students: Sequence[str], context: ApplyContext) -> list[str]:
    """In alphabetical order, a thread's id would tell its student who else has got the message."""
    secret = context.token_sha256 + context.index.to_bytes(8)
    return sorted(students, key=lambda student: sha256(secret + student.encode()).digest())


def _require_own_students(students: Sequence[str], author: Principal) -> None:
    """Assistants write to the same people as with an announcement. Raises LmsError NOT_OWN_SECTIONS."""
    if author.may(lms.PERMISSION_ANNOUNCEMENTS):
        return
    if not set(students) <= set(values(members(sections_of(author.username)))):
        raise lms_error("NOT_OWN_SECTIONS")
