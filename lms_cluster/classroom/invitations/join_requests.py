"""Requests to join, as the person who asks sees them. Nothing here compares them with the roster, so no
response can reveal who is on it."""

from __future__ import annotations

from collections.abc import Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.ids import IdKind
from lms_cluster.classroom.invitations.invitation import ID, admission_of, count_waiting, valid_invitation
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import RESERVED_USERNAMES, class_list, open_session, user_item
from lms_cluster.classroom.permissions import CLUSTER, STAFF
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import AskToJoin, WithdrawJoinRequest
from protos.limits import INTRODUCTION_CHARACTERS_MAX, JOIN_REQUESTS_MAX
from storage.state.events import Audience, Cursor
from storage.state.history import applied_index
from storage.state.models.invitations import Invitation, JoinRequest
from storage.state.models.people import FormerUsername, Session, User

JOIN_REQUEST = IdKind("J", "request")


@command("ask_to_join", roles=CLUSTER, action="ask to join", label="somebody asks to join", since=9)
def ask_to_join(data: AskToJoin, context: ApplyContext) -> lms.PostResponse:
    """A changed request gets a new number, so that nobody approves a text that they have not seen."""
    if is_repeated(data):
        return context.accepted()
    invitation = checked_invitation(data, context.now_ms)
    JoinRequest.delete().where(JoinRequest.token_sha256 == data.token_sha256).execute()
    if admission_of(invitation) == lms.ADMISSION_OPEN and class_list().count() < JOIN_REQUESTS_MAX:
        student = add_student(data.username, data.display_name, context)
        open_session(data.token_sha256, student, context.now_ms)
        return context.accepted()
    invitation.requests += 1
    JoinRequest.create(
        number=invitation.requests,
        token_sha256=data.token_sha256,
        introduction=data.introduction,
        display_name=data.display_name,
        username=data.username,
        asked_ms=context.now_ms,
    )
    if context.now_ms - invitation.notified_ms >= HOUR_MS:
        invitation.notified_ms = context.now_ms
        context.notify(lms.EVENT_KIND_JOIN_REQUESTED, ID, Audience.INSTRUCTORS, "")
        if invitation.author.role not in STAFF:
            context.notify(lms.EVENT_KIND_JOIN_REQUESTED, ID, Audience.PERSON, invitation.author_id)
    invitation.save()
    return context.accepted()


def is_repeated(data: AskToJoin) -> bool:
    """Whether the same request waits, or was approved."""
    same = (JoinRequest.token_sha256 == data.token_sha256) & (JoinRequest.introduction == data.introduction)
    session = Session.select().where(Session.token_sha256 == data.token_sha256)
    return bool(JoinRequest.select().where(same & ~JoinRequest.rejected).exists() or session.exists())


def checked_invitation(data: AskToJoin, now_ms: int) -> Invitation:
    """The invitation, if it accepts this request. Raises LmsError."""
    invitation = valid_invitation(data.code, now_ms)
    fields = Fields()
    fields.line("introduction", data.introduction, INTRODUCTION_CHARACTERS_MAX)
    fields.done()
    if not data.display_name and admission_of(invitation) != lms.ADMISSION_ROSTER:
        raise lms_error("NAME_NEEDED")
    if count_waiting() >= JOIN_REQUESTS_MAX:
        raise lms_error("TOO_MANY_WAITING")
    return invitation


def add_student(wanted: str, display_name: str, context: ApplyContext) -> str:
    """Returns the username: `wanted`, with a number if that is taken."""
    taken = {
        *RESERVED_USERNAMES,
        *(user.username for user in User.select(User.username).where(User.username.startswith(wanted))),
        *(former.name for former in FormerUsername.select().where(FormerUsername.name.startswith(wanted))),
    }
    username, number = wanted, 1
    while username in taken:
        number += 1
        username = f"{wanted}{number}"
    User.create(
        username=username,
        display_name=display_name,
        role=lms.ROLE_STUDENT,
        password_hash="",
        created_ms=context.now_ms,
        arrived=True,
    )
    return username


@command(
    "withdraw_join_request",
    roles=CLUSTER,
    action="withdraw a request to join",
    label="a request to join is withdrawn",
    since=9,
)
def withdraw_join_request(data: WithdrawJoinRequest, context: ApplyContext) -> lms.PostResponse:
    JoinRequest.delete().where(JoinRequest.token_sha256 == data.token_sha256).execute()
    return context.accepted()


def join_statuses(tokens_sha256: Sequence[bytes]) -> list[lms.JoinStatus]:
    found = {}
    for row in JoinRequest.select().where(JoinRequest.token_sha256.in_(tokens_sha256)):
        waiting = lms.JoinStatus(state=lms.JOIN_STATE_WAITING, id=JOIN_REQUEST.id(row.number))
        rejected = lms.JoinStatus(state=lms.JOIN_STATE_REJECTED)
        found[bytes(row.token_sha256)] = rejected if row.rejected else waiting
    cursor = str(Cursor(applied_index() + 1, 0))
    for session in Session.select(Session, User).join(User).where(Session.token_sha256.in_(tokens_sha256)):
        signed_in = lms.LoginResponse(user=user_item(session.user).user, cursor=cursor)
        found[bytes(session.token_sha256)] = lms.JoinStatus(state=lms.JOIN_STATE_APPROVED, session=signed_in)
    return [found.get(token, lms.JoinStatus()) for token in tokens_sha256]
