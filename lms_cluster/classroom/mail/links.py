"""Sign-in links by mail: an administrator's invitations, and links that people request for themselves.

The leader creates the code when it sends the mail. Only the code's hash is stored, and no client sees it.
"""

from collections.abc import Iterator
from typing import Final

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.mail.addresses import (
    accept_restored_addresses,
    has_own_address,
    owners_of_addresses,
)
from lms_cluster.classroom.mail.outbox import (
    MINUTE_MS,
    MailKind,
    mailed_since,
    owe,
    require_mail,
)
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import people_among, user_items
from lms_cluster.classroom.people.effects import people_named, person_effect
from lms_cluster.classroom.people.mailboxes import add_mailboxes, is_address_doubtful, with_doubtful_address
from lms_cluster.classroom.people.passwords import enabled_users
from lms_cluster.classroom.people.sign_in_links import LINK_MS, cannot_sign_in, with_valid_link
from lms_cluster.classroom.permissions import ADMINISTRATOR, CLUSTER, roles_of
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import IssueMailLink, RequestMailLink
from protos.limits import MAILED_LINK_MINUTES, MAILED_LINKS_MAX
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import LinkCode, User
from storage.state.sets import among, values

REQUESTED_LINK_MS: Final = MAILED_LINK_MINUTES * MINUTE_MS
SKIPPED_SHOWN_MAX: Final = 10
EARLIER_LINKS_MAX: Final = 5


@command(
    "mail_invitations",
    posted="mail_invitations",
    roles=ADMINISTRATOR,
    action="mail sign-in links",
    label="invitations are mailed",
    final="FINAL_MAIL",
)
def mail_invitations(data: lms.NewMailInvitations, context: ApplyContext) -> lms.PostResponse:
    """An invitation replaces the links that were mailed to the person before. A doubtful address gets one
    only by name, which is a decision about that account."""
    require_mail()
    if data.newcomers:
        usernames = uninvited(context.now_ms)
    else:
        usernames = [user.username for user in enabled_users(data.usernames)]
    reachable = set(owners_of_addresses().values())
    if data.newcomers:
        reachable -= set(values(with_doubtful_address()))
    invited = [each for each in usernames if each in reachable]
    skipped = [each for each in usernames if each not in reachable]
    LinkCode.delete().where(among(LinkCode.user, invited), LinkCode.mail != 0).execute()
    accept_restored_addresses(invited)
    rows = [(username, context.author.username, data.language) for username in invited]
    owe(MailKind.INVITATION, (OwedMail.author, OwedMail.language), rows, context.now_ms)
    context.detail = ", ".join(invited)
    people = people_among(skipped[:SKIPPED_SHOWN_MAX])
    shown = user_items([people[each] for each in skipped[:SKIPPED_SHOWN_MAX]])
    return context.accepted(added=len(invited), unchanged=len(skipped), items=shown)


@effects_of("mail_invitations")
def _mail_invitations_effects(data: lms.NewMailInvitations, context: ApplyContext) -> Iterator[Effect]:
    for user in people_named(uninvited(context.now_ms) if data.newcomers else data.usernames):
        yield person_effect(user, user.email)


def uninvited(now_ms: int) -> list[str]:
    owed = OwedMail.select(OwedMail.user).where(
        OwedMail.kind == MailKind.INVITATION.value, ~OwedMail.is_given_up
    )
    # A link that somebody has requested has no author or its own user, and is no invitation.
    sent = with_valid_link(now_ms).where(LinkCode.mail != 0, LinkCode.author != LinkCode.user)
    left = cannot_sign_in() & User.username.not_in(owed) & User.username.not_in(sent)
    return values(User.select(User.username).where(left).order_by(User.username))


@command(
    "request_mail_link",
    roles=CLUSTER,
    action="request a sign-in link",
    label="somebody requests a sign-in link",
    once=False,
)
def request_mail_link(data: RequestMailLink, context: ApplyContext) -> lms.PostResponse:
    """Anybody can request one for any address. So the response is always the same, and earlier links stay
    valid."""
    require_mail()
    if number := number_of_request(data.username, context.now_ms):
        add_mailboxes([data.username])
        counted = Mailbox.update(links_asked=number, link_asked_ms=context.now_ms)
        counted.where(Mailbox.user == data.username).execute()
        owe(MailKind.SIGN_IN, [OwedMail.language], [(data.username, data.language)], context.now_ms)
    return context.accepted()


def _may_request_link(username: str) -> bool:
    """A mailbox alone does not open an administrator's account, nor one of a past term: schools give
    addresses again."""
    user: User | None = User.get_or_none(User.username == username, ~User.disabled, User.left_term == 0)
    if user is None or roles_of(user.role, user.teaching_since) & ADMINISTRATOR:
        return False
    return not is_address_doubtful(username)


def _is_confirmed(username: str) -> bool:
    return bool(Mailbox.select().where(Mailbox.user == username, Mailbox.is_confirmed).exists())


def signs_in_by_mail(username: str) -> bool:
    """Whether the user has proved their address, and can request another link for it."""
    is_open = bool(mailed_since()) and _is_confirmed(username) and _may_request_link(username)
    return is_open and has_own_address(User.get_by_id(username))


def number_of_request(username: str, now_ms: int) -> int:
    """Which of the user's recent requests for a link this one would be; 0 if it gets none."""
    if not _may_request_link(username):
        return 0
    mailbox: Mailbox = Mailbox.get_or_none(Mailbox.user == username) or Mailbox()
    pause_ms = now_ms - mailbox.link_asked_ms
    asked = mailbox.links_asked if pause_ms < REQUESTED_LINK_MS else 0
    return asked + 1 if not asked or (asked < MAILED_LINKS_MAX and pause_ms >= MINUTE_MS) else 0


def link_author(mail: OwedMail) -> str | None:
    """Whose link it is. Unless that is its user, opening it ends the account's other sessions."""
    if mail.kind == MailKind.INVITATION:
        return mail.author_id
    return mail.user_id if _is_confirmed(mail.user_id) else None


def ends_access(mail: OwedMail) -> bool:
    """Whether opening the link takes a password or a session from its user."""
    has_access = User.select().where(User.username == mail.user_id, ~cannot_sign_in()).exists()
    return has_access and link_author(mail) != mail.user_id


def link_lifetime_ms(mail: OwedMail) -> int:
    return LINK_MS if mail.kind == MailKind.INVITATION else REQUESTED_LINK_MS


def may_get_link(mail: OwedMail, now_ms: int) -> bool:
    """Nobody waits for a requested link after it would have expired."""
    if mail.kind == MailKind.SIGN_IN and now_ms - mail.created_ms >= REQUESTED_LINK_MS:
        return False
    disabled = User.select().where(User.username.in_([mail.user_id, mail.author_id]), User.disabled)
    return not disabled.exists() and has_own_address(User.get_by_id(mail.user_id))


@command(
    "issue_mail_link",
    roles=CLUSTER,
    action="mail sign-in links",
    label="a sign-in link is mailed",
    once=False,
)
def issue_mail_link(data: IssueMailLink, context: ApplyContext) -> lms.PostResponse:
    """The links of the latest attempts stay valid: those mails may have arrived."""
    mail: OwedMail | None = OwedMail.get_or_none(OwedMail.number == data.number)
    if mail is None or mail.kind == MailKind.NOTIFICATIONS or not may_get_link(mail, context.now_ms):
        raise lms_error("MAIL_NOT_OWED")
    own = LinkCode.user == mail.user_id
    LinkCode.delete().where(own, LinkCode.mail != 0, LinkCode.expires_ms <= context.now_ms).execute()
    attempts = LinkCode.select(LinkCode.code_sha256).where(own, LinkCode.mail == mail.number)
    older = (
        attempts.order_by(LinkCode.expires_ms.desc(), LinkCode.code_sha256)
        .limit(-1)
        .offset(EARLIER_LINKS_MAX)
    )
    LinkCode.delete().where(LinkCode.code_sha256.in_(older)).execute()
    LinkCode.insert(
        code_sha256=data.code_sha256,
        user=mail.user_id,
        expires_ms=context.now_ms + link_lifetime_ms(mail),
        author=link_author(mail),
        mail=mail.number,
    ).on_conflict_ignore().execute()
    return context.accepted()
