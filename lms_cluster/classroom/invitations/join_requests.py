"""Requests to join, as the person who asks sees them. Nothing here compares them with the current class,
so no response can reveal who is on the roster."""

from collections.abc import Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.ids import IdKind
from lms_cluster.classroom.invitations.invitation import (
    ID,
    admission_of,
    count_waiting,
    expects_students,
    valid_invitation,
)
from lms_cluster.classroom.invitations.proofs import confirmation_code
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import (
    RESERVED_USERNAMES,
    class_list,
    open_session,
    unseen_cursor,
    user_item,
)
from lms_cluster.classroom.people.arrivals import is_former_student
from lms_cluster.classroom.people.enrolment_changes import note_new_students
from lms_cluster.classroom.permissions import CLUSTER, STAFF
from lms_cluster.classroom.queries import latest_cursor
from lms_cluster.classroom.rules_versions import OWNERS_VERSION, RIGHTS_VERSION, SELF_NAMED_VERSION
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import AskToJoin, ProviderIdentity, WithdrawJoinRequest
from protos.limits import INTRODUCTION_CHARACTERS_MAX, JOIN_REQUESTS_MAX
from storage.state.events import Audience
from storage.state.models.invitations import Invitation, JoinRequest
from storage.state.models.people import FormerUsername, Session, User
from storage.state.sets import insert_rows, values

JOIN_REQUEST = IdKind("J", "request")


@command("ask_to_join", roles=CLUSTER, action="ask to join", label="somebody asks to join")
def ask_to_join(data: AskToJoin, context: ApplyContext) -> lms.PostResponse:
    """A changed request gets a new number, so that nobody approves a text that they have not seen."""
    if is_repeated(data):
        return context.accepted()
    invitation = checked_invitation(data, context.now_ms, context.version)
    JoinRequest.delete().where(JoinRequest.token_sha256 == data.token_sha256).execute()
    if _needs_approval(data, invitation, context):
        add_request(data, invitation, context, ProviderIdentity())
    else:
        new = NewStudents()
        student = new.add(data.username, data.display_name)
        new.store(context)
        open_session(data.token_sha256, student, context.now_ms)
    return context.accepted()


def add_request(
    data: AskToJoin, invitation: Invitation, context: ApplyContext, identity: ProviderIdentity
) -> None:
    """Stores the request, and notifies staff."""
    invitation.requests += 1
    JoinRequest.create(
        number=invitation.requests,
        token_sha256=data.token_sha256,
        introduction=data.introduction,
        display_name=data.display_name,
        username=data.username,
        asked_ms=context.now_ms,
        issuer=identity.issuer,
        subject_sha256=identity.subject_sha256,
    )
    if context.now_ms - invitation.notified_ms >= HOUR_MS:
        invitation.notified_ms = context.now_ms
        context.notify(lms.EVENT_KIND_JOIN_REQUESTED, ID, Audience.INSTRUCTORS, "")
        if invitation.author.role not in STAFF:
            context.notify(lms.EVENT_KIND_JOIN_REQUESTED, ID, Audience.PERSON, invitation.author_id)
    invitation.save()


def _needs_approval(data: AskToJoin, invitation: Invitation, context: ApplyContext) -> bool:
    """With an open invitation, a former student still waits: they would get a second account."""
    if admission_of(invitation) != lms.ADMISSION_OPEN or class_list().count() >= JOIN_REQUESTS_MAX:
        return True
    same_name = (User.username == data.username) | (User.display_name.collate("NOCASE") == data.display_name)
    return context.version >= RIGHTS_VERSION and User.select().where(is_former_student(), same_name).exists()


def is_repeated(data: AskToJoin) -> bool:
    """Whether the same request waits, or was approved."""
    same = (JoinRequest.token_sha256 == data.token_sha256) & (JoinRequest.introduction == data.introduction)
    session = Session.select().where(Session.token_sha256 == data.token_sha256)
    return bool(
        JoinRequest.select().where(same, ~JoinRequest.rejected, ~JoinRequest.is_revoked).exists()
        or session.exists()
    )


def checked_invitation(data: AskToJoin, now_ms: int, version: int) -> Invitation:
    """The invitation, if it accepts this request. Raises LmsError."""
    invitation = valid_invitation(data.code, now_ms)
    fields = Fields()
    fields.line("introduction", data.introduction, INTRODUCTION_CHARACTERS_MAX)
    fields.done()
    if not data.display_name and (
        version >= OWNERS_VERSION or admission_of(invitation) != lms.ADMISSION_ROSTER
    ):
        raise lms_error("NAME_NEEDED")
    if count_waiting() >= JOIN_REQUESTS_MAX:
        raise lms_error("TOO_MANY_WAITING")
    return invitation


class NewStudents:
    """Collects new accounts, and gives each a username that nobody has or once had."""

    def __init__(self) -> None:
        self.names: dict[str, str] = {}
        """The display name for each new username."""
        used = User.select(User.username) + FormerUsername.select(FormerUsername.name)
        self._taken = {*RESERVED_USERNAMES, *values(used)}
        self._numbers: dict[str, int] = {}
        """The last number that was appended to each username."""

    def add(self, wanted: str, display_name: str) -> str:
        """Returns the username: `wanted`, with a number if that is taken."""
        username = wanted
        while username in self._taken:
            self._numbers[wanted] = self._numbers.get(wanted, 1) + 1
            username = f"{wanted}{self._numbers[wanted]}"
        self._taken.add(username)
        self.names[username] = display_name
        return username

    def store(self, context: ApplyContext) -> None:
        account = User.username, User.display_name, User.role, User.password_hash, User.created_ms
        self_named = context.version >= SELF_NAMED_VERSION
        insert_rows(
            (*account, User.arrived, User.self_named),
            (
                (*names, lms.ROLE_STUDENT, "", context.now_ms, True, self_named)
                for names in self.names.items()
            ),
        )
        note_new_students(self.names, context)


@command(
    "withdraw_join_request",
    roles=CLUSTER,
    action="withdraw a request to join",
    label="a request to join is withdrawn",
)
def withdraw_join_request(data: WithdrawJoinRequest, context: ApplyContext) -> lms.PostResponse:
    JoinRequest.delete().where(JoinRequest.token_sha256 == data.token_sha256).execute()
    return context.accepted()


def join_statuses(tokens_sha256: Sequence[bytes]) -> list[lms.JoinStatus]:
    statuses, has_roster = {}, expects_students()
    for row in JoinRequest.select().where(
        JoinRequest.token_sha256.in_(tokens_sha256), ~JoinRequest.is_revoked
    ):
        waiting = lms.JoinStatus(
            state=lms.JOIN_STATE_WAITING,
            id=JOIN_REQUEST.id(row.number),
            confirmation_code=confirmation_code(bytes(row.token_sha256)),
            has_roster=has_roster,
        )
        rejected = lms.JoinStatus(state=lms.JOIN_STATE_REJECTED)
        statuses[bytes(row.token_sha256)] = rejected if row.rejected else waiting
    cursor = latest_cursor()
    for session in Session.select(Session, User).join(User).where(Session.token_sha256.in_(tokens_sha256)):
        user, unseen = user_item(session.user).user, unseen_cursor(session.user.username)
        signed_in = lms.LoginResponse(user=user, cursor=cursor, unseen_cursor=unseen)
        statuses[bytes(session.token_sha256)] = lms.JoinStatus(
            state=lms.JOIN_STATE_APPROVED, session=signed_in
        )
    return [statuses.get(token, lms.JoinStatus()) for token in tokens_sha256]
