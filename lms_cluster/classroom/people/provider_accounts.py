"""Which user an account at the OpenID provider belongs to. Issuer and subject decide. A claim that matches
the roster is no proof, so it opens only an account that nobody has used."""

from collections.abc import Iterable

from peewee import Expression, fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import is_connected, is_person
from lms_cluster.classroom.people.arrivals import has_arrived
from lms_cluster.classroom.people.authentications import (
    note_sign_in,
    require_new_authentication,
    require_own_authentication,
    require_recent_sign_in,
)
from lms_cluster.classroom.people.identities import plain_number
from lms_cluster.classroom.people.mailboxes import is_address_doubtful
from lms_cluster.classroom.people.namesakes import (
    has_other_address_in_domain,
    may_be_namesake,
    vouches_for_address,
)
from lms_cluster.classroom.people.reconnection import earlier_connection, is_reconnecting
from lms_cluster.classroom.people.sign_in_links import is_settled_connection, store_links
from lms_cluster.classroom.permissions import ADMINISTRATOR, EVERYONE, STAFF, roles_of
from lms_cluster.classroom.rules_versions import PROOF_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import ConnectProvider, CreateOwnLink, LinkCodeDigest, ProviderIdentity
from storage.state.events import Audience
from storage.state.models.invitations import JoinRequest
from storage.state.models.mail import Mailbox
from storage.state.models.people import ProviderAccount, Session, User
from storage.state.sets import among, insert_rows, values

declare_event(
    lms.EVENT_KIND_PROVIDER_CONNECTED,
    of=lms.KIND_ACCOUNT,
    mail=MailText(
        en="A university account was connected to your account",
        de="Ein Hochschulkonto wurde mit deinem Konto verbunden",
    ),
)


def _connection(identity: ProviderIdentity) -> ProviderAccount | None:
    return ProviderAccount.get_or_none(subject_sha256=identity.subject_sha256)


def connected_user(identity: ProviderIdentity) -> User | None:
    return None if (account := _connection(identity)) is None else account.user


def proved_connection(identity: ProviderIdentity, now_ms: int) -> ProviderAccount | None:
    """Raises LmsError."""
    if account := _connection(identity) or earlier_connection(identity, now_ms):
        require_new_authentication(account, identity, now_ms)
        if account.is_restored and not (
            _has_current_address(identity, account.user) or is_reconnecting(account, now_ms)
        ):
            raise lms_error("CONNECTION_RESTORED")
    return account


def _has_current_address(identity: ProviderIdentity, user: User) -> bool:
    """A backup cannot tell who has got or lost the account later, but a roster that is imported again can."""
    return vouches_for_address(identity, user) and not is_address_doubtful(user.username)


def matching_user(identity: ProviderIdentity) -> User | None:
    """The one user whom the claim names. Schools give usernames and addresses again, so only a student number
    finds a student of a past term."""
    condition: Expression
    match identity.WhichOneof("claim"):
        case "username":
            is_on_roster = ~User.self_named | (User.email != "") | (User.sourced_id != "")
            condition = (User.username == identity.username) & is_on_roster & (User.left_term == 0)
        case "email":
            condition = (User.email.collate("NOCASE") == identity.email) & (User.left_term == 0)
        case "sourced_id" if number := plain_number(identity.sourced_id):
            condition = fn.LTRIM(User.sourced_id, "0") == number
        case _:
            return None
    users = list(User.select().where(condition, is_person()).order_by(User.username).limit(2))
    return users[0] if len(users) == 1 else None


def user_of(identity: ProviderIdentity, version: int, now_ms: int) -> User | None:
    """Who signs in with this identity; None if it opens no account. Raises LmsError."""
    account = proved_connection(identity, now_ms)
    user = account.user if account else _claimed_user(identity, version)
    if user is not None and account is None:
        require_own_authentication(identity, now_ms)
    if user is not None and user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    return user


def _claimed_user(identity: ProviderIdentity, version: int) -> User | None:
    """Staff are refused, because a request to join would make them a student."""
    if identity.has_unverified_email:
        raise lms_error("EMAIL_NOT_VERIFIED")
    if (user := matching_user(identity)) is None:
        return None
    if version >= PROOF_VERSION:
        is_free = _is_prepared(user, identity)
    else:
        _require_not_connected(user.username, identity)
        is_free = user.role not in STAFF or bool(identity.email) or not _signs_in_without_provider(user)
    if roles_of(user.role, user.teaching_since) & ADMINISTRATOR:
        raise lms_error("ADMINISTRATOR_NOT_CONNECTED")
    if user.role in STAFF and not is_free:
        raise lms_error("STAFF_NOT_CONNECTED")
    return user if is_free else None


def _is_prepared(user: User, identity: ProviderIdentity) -> bool:
    """Whether the account is meant for this person, and nobody has used it. Staff hand in no work that would
    show a sign-in from before `User.arrived`, so their password counts as use."""
    if may_be_namesake(identity, user) or (user.is_restored and not _has_current_address(identity, user)):
        return False
    is_used = has_arrived() | User.username.in_(ProviderAccount.select(ProviderAccount.user))
    is_used |= (User.role != lms.ROLE_STUDENT) & (User.password_hash != "")
    return not User.select().where(User.username == user.username, is_used).exists()


def _signs_in_without_provider(user: User) -> bool:
    has_access = bool(user.password_hash) or Session.select().where(Session.user == user.username).exists()
    return has_access and not is_connected(user.username)


def _require_not_connected(username: str, identity: ProviderIdentity) -> None:
    """An outdated or restored subject does not count, nor one of an earlier issuer."""
    is_valid = (ProviderAccount.issuer == identity.issuer) & is_settled_connection()
    if ProviderAccount.select().where(ProviderAccount.user == username, is_valid).exists():
        raise lms_error("OTHER_SUBJECT")


def connect(
    accounts: Iterable[tuple[str, str, bytes]], *, by_session: bool = False, signed_out_ms: int = 0
) -> None:
    """Stores (username, issuer, digest of the subject), in the place of earlier rows with that user or that
    subject."""
    rows = [(*account, by_session, signed_out_ms) for account in accounts]
    ProviderAccount.delete().where(among(ProviderAccount.user, (row[0] for row in rows))).execute()
    ProviderAccount.delete().where(ProviderAccount.subject_sha256.in_([row[2] for row in rows])).execute()
    columns = ProviderAccount.user, ProviderAccount.issuer, ProviderAccount.subject_sha256
    insert_rows((*columns, ProviderAccount.by_session, ProviderAccount.signed_out_ms), rows)


def former_owners_of_addresses(identity: ProviderIdentity, user: User | None) -> list[str]:
    """Returns the connected users whose address in the roster may no longer be theirs. The provider has
    verified it for somebody else, or `user`, who signs in, now has another one in the same domain."""
    known = ProviderAccount.get_or_none(ProviderAccount.subject_sha256 == identity.subject_sha256)
    if not identity.addresses or (known and known.profile_sha256 == identity.profile_sha256):
        return []
    connected = ProviderAccount.select(ProviderAccount.user).where(is_settled_connection())
    others = User.select(User.username).where(
        User.email.collate("NOCASE").in_(list(identity.addresses)),
        User.username.in_(connected),
        User.username != (user.username if user else ""),
    )
    usernames: list[str] = values(others.order_by(User.username))
    if user and known and known.profile_sha256 and has_other_address_in_domain(identity, user):
        usernames.append(user.username)
    return usernames


def update_connection(username: str, identity: ProviderIdentity) -> None:
    """Stores what the provider has just said about a connected user."""
    note_sign_in(username, identity)
    if vouches_for_address(identity, User.get_by_id(username)):
        Mailbox.update(is_unproved=False).where(Mailbox.user == username).execute()
    ProviderAccount.update(
        issuer=identity.issuer,
        subject_sha256=identity.subject_sha256,
        profile_sha256=identity.profile_sha256 or ProviderAccount.profile_sha256,
        authenticated_ms=identity.authenticated_ms,
        outdated_ms=0,
    ).where(ProviderAccount.user == username).execute()


@command(
    "connect_provider",
    roles=EVERYONE,
    action="connect their university account",
    label="somebody connects a university account",
)
def connect_provider(data: ConnectProvider, context: ApplyContext) -> lms.PostResponse:
    """The author has shown both accounts, so no claim has to match, and no session ends. Any session will do
    only for the person whom the roster describes."""
    identity, username = data.identity, context.author.username
    require_own_authentication(identity, context.now_ms)
    connected, matching = connected_user(identity), matching_user(identity)
    if (
        matching is not None
        and context.version >= PROOF_VERSION
        and not _describes(matching, identity, username)
    ):
        matching = None
    if (owner := connected or matching) is not None and owner.username != username:
        raise lms_error("SUBJECT_OF_ANOTHER")
    if connected is None:
        _require_not_connected(username, identity)
        connect([(username, identity.issuer, identity.subject_sha256)], by_session=matching is None)
        JoinRequest.delete().where(JoinRequest.subject_sha256 == identity.subject_sha256).execute()
    if context.version >= PROOF_VERSION:
        if matching is None or matching.username != username:
            require_recent_sign_in(context.token_sha256, context.now_ms)
        context.notify(lms.EVENT_KIND_PROVIDER_CONNECTED, username, Audience.PERSON, username)
    update_connection(username, identity)
    return context.accepted()


def _describes(matching: User, identity: ProviderIdentity, author: str) -> bool:
    """Whether the account that the claim names is that of this person, and not of a namesake."""
    if matching.username != author:
        return _is_prepared(matching, identity)
    return not (may_be_namesake(identity, matching) or is_address_doubtful(author))


@command(
    "create_own_link",
    posted="own_link",
    roles=EVERYONE,
    action="make a sign-in link for another chat of their own",
    label="somebody links another chat",
    correctable=True,
    has_effects=False,
    fingerprint=lambda data: lms.NewOwnLink(),
)
def create_own_link(data: CreateOwnLink, context: ApplyContext) -> lms.PostResponse:
    """For those who sign in with the provider, which only a browser can do, and those without a password. The
    link ends with the session, because it stays in the history of a shared computer."""
    user = User.get_by_id(context.author.username)
    lacks_password = context.version >= PROOF_VERSION and (data.passwords_off or not user.password_hash)
    if not (lacks_password or is_connected(user.username)):
        raise lms_error("NOT_CONNECTED")
    code = LinkCodeDigest(username=context.author.username, code_sha256=data.code_sha256)
    links = store_links([code], data.lifetime_ms, context, ends_with=context.token_sha256)
    return context.accepted(link_codes=links)
