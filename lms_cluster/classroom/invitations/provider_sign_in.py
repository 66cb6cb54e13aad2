"""A sign-in that the OpenID provider has confirmed: it opens a session, or becomes a request to join."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.invitations.invitation import count_waiting, is_turned_off
from lms_cluster.classroom.invitations.join_requests import add_request
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import is_person, open_session
from lms_cluster.classroom.people.mailboxes import doubt_addresses
from lms_cluster.classroom.people.namesakes import is_named_after_foreign_address
from lms_cluster.classroom.people.provider_accounts import (
    connect,
    former_owners_of_addresses,
    matching_user,
    proved_connection,
    update_connection,
    user_of,
)
from lms_cluster.classroom.people.sign_in_links import confirm_mailbox, revoke_access
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.rules_versions import ENDED_LINKS_VERSION, PROOF_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import ProviderIdentity, SignInByProvider
from protos.limits import JOIN_REQUESTS_MAX
from storage.state.models.invitations import Invitation, JoinRequest
from storage.state.models.people import Session, User


@command(
    "sign_in_by_provider",
    roles=CLUSTER,
    action="log in",
    label="somebody signs in",
)
def sign_in_by_provider(data: SignInByProvider, context: ApplyContext) -> lms.PostResponse:
    """The request id follows from the nonce, so an ID token works once. `changed` is 1 if the account's
    password or other sessions have ended."""
    identity, response = data.identity, context.accepted()
    user = checked_user(identity, context.version, context.now_ms)
    JoinRequest.delete().where(
        (JoinRequest.token_sha256 == data.request.token_sha256)
        | (JoinRequest.subject_sha256 == identity.subject_sha256)
    ).execute()
    if context.version >= ENDED_LINKS_VERSION:
        doubt_addresses(former_owners_of_addresses(identity, user))
    if user is None:
        add_request(data.request, Invitation.get_or_none() or _without_code(), context, identity)
        return response
    if proved_connection(identity, context.now_ms) is None:
        has_session = Session.select().where(Session.user == user.username).exists()
        response.changed = int(has_session or bool(user.password_hash))
        revoke_access([user.username], context.version)
        connect([(user.username, identity.issuer, identity.subject_sha256)])
        if context.version < PROOF_VERSION or not is_named_after_foreign_address(user, identity):
            confirm_mailbox(user.username)
    update_connection(user.username, identity)
    open_session(data.request.token_sha256, user.username, context.now_ms)
    User.update(arrived=True).where(User.username == user.username, ~User.arrived).execute()
    return response


def checked_user(identity: ProviderIdentity, version: int, now_ms: int) -> User | None:
    """Who signs in; None for somebody who may ask to join. Raises LmsError."""
    if (user := user_of(identity, version, now_ms)) is not None:
        return user
    if is_turned_off() or not User.select().exists():
        raise lms_error("NOT_ON_ROSTER" if matching_user(identity) is None else "ACCOUNT_IN_USE")
    if count_waiting() >= JOIN_REQUESTS_MAX:
        raise lms_error("TOO_MANY_WAITING")
    return None


def _without_code() -> Invitation:
    """The row that numbers the requests. Its author, an administrator, is notified of them."""
    administers = (User.role == lms.ROLE_ADMINISTRATOR) | (User.teaching_since != 0)
    administrators = User.select().where(administers, is_person())
    author = administrators.order_by(User.disabled, User.created_ms, User.username).get()
    return Invitation.create(
        number=1, code="", author=author.username, expires_ms=0, admission=lms.ADMISSION_APPROVAL
    )
