"""The invitation: one code for the class, with an expiry date and an off switch."""

import hmac
import re

from peewee import Expression

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.invitations.proofs import Student, secret_number
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.arrivals import has_arrived, is_expected, is_unused
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR, STAFF
from lms_cluster.classroom.rules_versions import OWNERS_VERSION
from lms_cluster.classroom.times import DAY_MS, timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.invitations import Invitation, JoinRequest
from storage.state.models.people import User
from storage.state.sets import tuples

ID = "invitation"
LIFETIME_MS = 14 * DAY_MS
CODE_LETTERS = "abcdefghjkmnpqrstuvwxyz23456789"
"""Leaves out characters that look alike on a slide."""
CODE_LENGTH = 10
"""49 bits."""


@command(
    "set_invitation",
    posted="invitation",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="invite the class",
    label="the invitation is changed",
    correctable=True,
    has_effects=False,
)
def set_invitation(data: lms.NewInvitation, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    expires_ms = fields.future("expires", data.expires, context.now_ms) if data.HasField("expires") else None
    fields.one_of("admission", data.admission, lms.Admission.values(), "UNKNOWN_ADMISSION")
    fields.done()
    if data.admission == lms.ADMISSION_OPEN and expects_students():
        raise lms_error("ROSTER_NEEDS_APPROVAL")
    if data.off and current_invitation() is None:
        raise lms_error("NO_INVITATION")
    row = Invitation.get_or_none() or Invitation.create(
        number=1, code="", author=context.author.username, expires_ms=0, admission=lms.ADMISSION_APPROVAL
    )
    if data.new_code or row.is_revoked or not row.code:
        row.code, row.is_revoked = _new_code(context), False
    if expires_ms is not None:
        row.expires_ms = expires_ms
    elif row.expires_ms <= context.now_ms and not data.off:
        row.expires_ms = context.now_ms + LIFETIME_MS
    row.admission = data.admission or admission_of(row)
    row.off, row.author_id = data.off, context.author.username
    row.save()
    item = _item(row)
    if context.version < OWNERS_VERSION:  # the response is stored for retries, so it is part of the state
        item.invitation.ClearField("without_number")
    return context.accepted(item)


def _new_code(context: ApplyContext) -> str:
    """Derives a code that is the same on all nodes. Nobody can compute it without the digest of the author's
    token."""
    number = int.from_bytes(hmac.digest(context.token_sha256, f"invite {context.index}".encode(), "sha256"))
    base = len(CODE_LETTERS)
    return "".join(CODE_LETTERS[number // base**place % base] for place in range(CODE_LENGTH))


def plain_code(typed: str) -> str:
    return re.sub(r"[\s-]", "", typed).lower()


def current_invitation() -> Invitation | None:
    return Invitation.get_or_none(Invitation.code != "")


def is_turned_off() -> bool:
    """False after the end of a term, which deletes the expiry."""
    return bool(Invitation.select().where(Invitation.off, Invitation.expires_ms != 0).exists())


def invitation_of_requests() -> Invitation | None:
    """Also the row without a code, while people from the OpenID provider have requests."""
    row: Invitation | None = Invitation.get_or_none()
    return row if row is not None and (row.code or JoinRequest.select().exists()) else None


def valid_invitation(code: str, now_ms: int) -> Invitation:
    """Raises LmsError INVITATION_UNKNOWN, INVITATION_CLOSED."""
    row = current_invitation()
    if row is None or row.is_revoked or not hmac.compare_digest(row.code.encode(), code.encode()):
        raise lms_error("INVITATION_UNKNOWN")
    if row.off or row.expires_ms <= now_ms:
        raise lms_error("INVITATION_CLOSED")
    return row


def admission_of(row: Invitation) -> lms.Admission.ValueType:
    """A roster also counts if it was imported after the invitation was made."""
    return lms.ADMISSION_ROSTER if expects_students() else lms.Admission.ValueType(row.admission)


def expects_students() -> bool:
    return bool(User.select().where(is_expected()).exists())


def students_with(condition: Expression) -> tuple[Student, ...]:
    rows = User.select(User.username, User.display_name, User.sourced_id, User.email).where(condition)
    return tuple(map(Student._make, tuples(rows.order_by(User.username))))


def count_waiting() -> int:
    """The requests that can still be approved."""
    return int(JoinRequest.select().where(~JoinRequest.rejected, ~JoinRequest.is_revoked).count())


def end_invitation() -> None:
    """Deletes the code and all requests at the end of a term. The next class gets another code."""
    Invitation.update(code="", expires_ms=0, admission=lms.ADMISSION_APPROVAL, notified_ms=0).execute()
    JoinRequest.delete().execute()


@collection(
    lms.KIND_INVITATION,
    noun="invitation",
    see_all=STAFF | ADMINISTRATOR,
    action="see the invitation",
)
def find_invitation(search: Search) -> list[lms.Item]:
    return _items(current_invitation(), search)


def find_waiting(search: Search) -> list[lms.Item]:
    return _items(invitation_of_requests(), search)


declare_event(
    lms.EVENT_KIND_JOIN_REQUESTED,
    of=lms.KIND_INVITATION,
    mail=MailText(en="Somebody asks to join", de="Jemand möchte beitreten"),
    find=find_waiting,
)


def _items(row: Invitation | None, search: Search) -> list[lms.Item]:
    is_wanted = search.after is None and (search.keys is None or ID in search.keys)
    return [_item(row)] if row is not None and is_wanted else []


def _item(row: Invitation) -> lms.Item:
    invitation = lms.Invitation(
        code=row.code,
        expires=timestamp(row.expires_ms),
        off=row.off,
        revoked=row.is_revoked,
        admission=admission_of(row),
        waiting=JoinRequest.select().where(~JoinRequest.rejected).count(),
        students=class_list().count(),
        not_arrived=class_list().where(~has_arrived()).count(),
        without_number=sum(not secret_number(each) for each in students_with(is_unused())),
    )
    return lms.Item(id=ID, invitation=invitation)
