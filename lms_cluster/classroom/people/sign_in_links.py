"""One-time sign-in links, and the rule that an account has one owner."""

from collections.abc import Collection, Sequence

from peewee import Expression, ModelSelect, fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.people.calendar_feeds import revoke_feeds
from lms_cluster.classroom.rules_versions import (
    ENDED_LINKS_VERSION,
    OWNERS_VERSION,
    PROOF_VERSION,
    RIGHTS_VERSION,
)
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import LinkCodeDigest
from storage.state.events import Audience
from storage.state.models.lti import LtiAccount
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import LinkCode, ProviderAccount, Session, User
from storage.state.sets import among, delete_rows, insert_rows, tuples, values

LINK_DAYS = 7
LINK_MS = LINK_DAYS * 24 * 3_600 * 1000
PAUSE_MS = 2 * LINK_MS
"""Leaves a week to return after the last day on which a disabling can be undone."""

declare_event(
    lms.EVENT_KIND_DEVICE_ADDED,
    of=lms.KIND_ACCOUNT,
    mail=MailText(
        en="A new device has signed in to your account",
        de="Ein neues Gerät hat sich bei deinem Konto angemeldet",
    ),
)


def users_without_access(now_ms: int) -> list[str]:
    """Enabled users without a password, a session and a valid sign-in link, by username. Without students of
    past terms."""
    left = User.select(User.username).where(cannot_sign_in() & User.username.not_in(with_valid_link(now_ms)))
    return values(left.order_by(User.username))


def has_unused_link(now_ms: int) -> Expression:
    """A condition on User: a valid link is their only way to sign in."""
    return cannot_sign_in() & User.username.in_(with_valid_link(now_ms))


def is_settled_connection() -> Expression:
    """A condition on ProviderAccount: no restore and no change of the subjects since its last sign-in."""
    condition: Expression = ~ProviderAccount.outdated_ms & ~ProviderAccount.is_restored
    return condition


def cannot_sign_in() -> Expression:
    """A condition on User: an enabled person of the current term without a password, a session and an
    account at the provider. One that is restored or outdated counts only if it is being reconnected."""
    condition: Expression = (User.password_hash == "") & User.username.not_in(Session.select(Session.user))
    may_work = is_settled_connection() | (
        (ProviderAccount.outdated_ms != 0) & (ProviderAccount.profile_sha256 != b"")
    )
    condition &= User.username.not_in(ProviderAccount.select(ProviderAccount.user).where(may_work))
    condition &= User.username.not_in(LtiAccount.select(LtiAccount.user).where(~LtiAccount.is_revoked))
    condition &= ~User.disabled & (User.left_term == 0) & (User.role != lms.ROLE_GROUP)
    return condition


def with_valid_link(now_ms: int) -> ModelSelect[LinkCode]:
    """Selects the users with a valid link: it has not expired, its session has not ended, and its author is
    not disabled or erased."""
    author = User.alias()
    disabled_author = author.select().where(author.username == LinkCode.author, author.disabled)
    session = Session.select().where(Session.token_sha256 == LinkCode.token_sha256)
    return LinkCode.select(LinkCode.user).where(
        LinkCode.expires_ms > now_ms,
        (LinkCode.token_sha256 == b"") | fn.EXISTS(session),
        ~fn.EXISTS(disabled_author),
    )


def revoke_access(usernames: Collection[str], version: int) -> None:
    """Ends every way into these accounts: sessions, passwords, links and the account at the provider. Call it
    before an account is given to somebody who has not proved that they already own it.

    The earlier holder may have made links to other accounts, so those end too."""
    if version >= ENDED_LINKS_VERSION:
        LinkCode.delete().where(among(LinkCode.author, usernames), LinkCode.mail == 0).execute()
    ProviderAccount.delete().where(among(ProviderAccount.user, usernames)).execute()
    LtiAccount.update(is_revoked=True).where(among(LtiAccount.user, usernames)).execute()
    User.update(password_hash="").where(among(User.username, usernames)).execute()
    Session.delete().where(among(Session.user, usernames)).execute()
    LinkCode.delete().where(among(LinkCode.user, usernames)).execute()
    revoke_feeds(usernames)
    Mailbox.update(is_confirmed=False).where(among(Mailbox.user, usernames)).execute()


def confirm_mailbox(username: str) -> None:
    """From now on, a link that is requested for the user's address ends no other way into the account."""
    Mailbox.insert(user=username).on_conflict_ignore().execute()
    Mailbox.update(is_confirmed=True, is_unproved=False).where(Mailbox.user == username).execute()


def store_links(
    codes: Sequence[LinkCodeDigest], lifetime_ms: int, context: ApplyContext, ends_with: bytes = b""
) -> list[lms.LinkCode]:
    """Stores and returns one link for each user. It replaces the user's earlier link, and any link with the
    same code. `ends_with` is the token digest of the session with which the links end."""
    expires_ms = context.now_ms + lifetime_ms
    users = {code.code_sha256: code.username for code in codes}
    LinkCode.delete().where(among(LinkCode.user, (code.username for code in codes))).execute()
    delete_rows([LinkCode.code_sha256], [(code,) for code in users])
    author = context.author.username if context.signed_in and context.version >= RIGHTS_VERSION else None
    columns = LinkCode.code_sha256, LinkCode.user, LinkCode.expires_ms, LinkCode.author, LinkCode.token_sha256
    insert_rows(columns, ((code, user, expires_ms, author, ends_with) for code, user in users.items()))
    return [lms.LinkCode(username=code.username, expires=timestamp(expires_ms)) for code in codes]


def pausable_sessions(usernames: Collection[str]) -> list[tuple[bytes, str]]:
    """Returns the token digest and the username of each session that is a student's only way to sign in."""
    sessions = Session.select(Session.token_sha256, Session.user).join(User)
    only_way = sessions.where(
        among(Session.user, usernames),
        Session.parent_sha256 == b"",
        User.role == lms.ROLE_STUDENT,
        User.password_hash == "",
        User.username.not_in(ProviderAccount.select(ProviderAccount.user)),
    )
    return list(tuples(only_way.order_by(Session.token_sha256)))


def store_as_links(sessions: Sequence[tuple[bytes, str]], now_ms: int) -> None:
    """The token of each session becomes a sign-in link, which works once its user is no longer disabled."""
    columns = LinkCode.code_sha256, LinkCode.user, LinkCode.author, LinkCode.expires_ms
    insert_rows(columns, ((token, user, user, now_ms + PAUSE_MS) for token, user in sessions))


def redeem_link(code_sha256: bytes, token_sha256: bytes, context: ApplyContext) -> User:
    """Returns the user and uses up the link. Whoever had the account loses it, unless they made the link. A
    repeated sign-in, known by its token, succeeds again. Raises LmsError LINK_USED, LINK_EXPIRED,
    ACCOUNT_DISABLED."""
    link: LinkCode | None = LinkCode.get_or_none(LinkCode.code_sha256 == code_sha256)
    if link is None:
        session: Session | None = Session.get_or_none(Session.token_sha256 == token_sha256)
        if session is None:
            raise lms_error("LINK_USED")
        return session.user
    if context.version >= OWNERS_VERSION and User.get_by_id(link.user_id).disabled:
        raise lms_error("ACCOUNT_DISABLED")
    if not with_valid_link(context.now_ms).where(LinkCode.code_sha256 == code_sha256).exists():
        raise lms_error("LINK_EXPIRED")
    LinkCode.delete().where(LinkCode.code_sha256 == code_sha256).execute()
    if context.version >= RIGHTS_VERSION and link.author_id != link.user_id:
        revoke_access([link.user_id], context.version)
    if link.token_sha256 and context.version >= PROOF_VERSION:
        context.notify(lms.EVENT_KIND_DEVICE_ADDED, link.user_id, Audience.PERSON, link.user_id)
    if link.mail:
        # A mail that was sent twice has two links.
        LinkCode.delete().where(LinkCode.user == link.user_id, LinkCode.mail != 0).execute()
        OwedMail.delete().where(OwedMail.number == link.mail).execute()
        confirm_mailbox(link.user_id)
    return link.user


def may_sign_in_by_link(code_sha256: bytes, token_sha256: bytes) -> bool:
    """Whether the link exists, or a session that an earlier attempt opened with it. Apply checks the rest."""
    link = LinkCode.select().where(LinkCode.code_sha256 == code_sha256).exists()
    return bool(link or Session.select().where(Session.token_sha256 == token_sha256).exists())


def links_in_force(codes_sha256: list[bytes]) -> set[bytes]:
    """The codes that are neither used nor replaced."""
    rows = LinkCode.select(LinkCode.code_sha256).where(LinkCode.code_sha256.in_(codes_sha256))
    return {bytes(row.code_sha256) for row in rows}
