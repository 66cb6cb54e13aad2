"""Notifications by mail: who wants them, and what a mail may say about an event. Web Push says the same."""

import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from peewee import Expression

from lms_cluster.classroom.chats.recipients import Recipient, recipients
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import is_due_within_ms
from lms_cluster.classroom.events import EVENTS
from lms_cluster.classroom.mail.outbox import MailKind, mailed_since, owe
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.accounts import existing_user
from lms_cluster.classroom.people.arrivals import has_arrived
from lms_cluster.classroom.people.mailboxes import add_mailboxes, with_doubtful_address
from lms_cluster.classroom.permissions import CLUSTER, EVERYONE, Principal, current_rights
from lms_cluster.classroom.queries import event_items_of, events_for_reader
from lms_cluster.classroom.times import REMIND_AHEAD_MS, instant_ms
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import QueueNotificationMails, Unsubscribe
from protos.rules.mail_addresses import is_mailable
from protos.rules.topics import TOPIC_OF_EVENT
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.events import Cursor
from storage.state.models.log import Event
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import User
from storage.state.sets import among, tuples, update_rows, values

EVENTS_AT_ONCE: Final = 200
_WITHDRAWALS: Final = frozenset({lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN, lms.EVENT_KIND_MATERIAL_WITHDRAWN})
_unsubscribed = CompiledStatement(
    Mailbox.select(Mailbox.user).where(Mailbox.user == PARAMETER, Mailbox.is_unsubscribed)
)


@dataclass(frozen=True, slots=True)
class Happening:
    """All that a mail learns about an event."""

    kind: lms.EventKind.ValueType
    title: str = ""
    """Of an assignment or a material."""


def wants_mail() -> Expression:
    """A condition on User. People who have never signed in get none: their course may not have begun."""
    unsubscribed = Mailbox.select(Mailbox.user).where(Mailbox.is_unsubscribed)
    condition: Expression = (
        (User.email != "") & ~User.disabled & User.username.not_in(unsubscribed) & has_arrived()
    )
    condition &= User.username.not_in(with_doubtful_address())
    return condition


def unseen_events(principal: Principal, recipient: Recipient, after_index: int) -> Iterator[Event]:
    """The person's events that no chat has shown them, and that they have not muted."""
    cursor = max(Cursor(after_index + 1, 0), recipient.seen)
    while True:
        events = events_for_reader(principal, cursor, EVENTS_AT_ONCE)
        for event in events:
            cursor, topic = Cursor(event.log_index, event.place + 1), TOPIC_OF_EVENT.get(event.kind)
            is_wanted = topic is not None and topic not in recipient.settings.muted
            if event.kind == lms.EVENT_KIND_THREAD_STARTED:
                is_wanted &= bool(recipient.settings.digest_at)
            if is_wanted and EVENTS[event.kind].mail is not None and not recipient.has_seen(cursor):
                yield event
        if len(events) < EVENTS_AT_ONCE:
            return


def happenings_in(mail: OwedMail, now_ms: int) -> list[Happening]:
    """What the mail says now. The person may have read it in the chat, or unsubscribed, since it is owed."""
    user: User | None = User.get_or_none((User.username == mail.user_id) & wants_mail())
    if user is None or not is_mailable(user.email):
        return []
    principal = current_rights(user)
    unseen = unseen_events(principal, recipient_of(user.username), mail.after_index)
    events = [event for event in unseen if event.log_index <= mail.until_index]
    return [happening_of(event, item) for event, item in with_current_items(events, principal, now_ms)]


def with_current_items(
    events: Sequence[Event], principal: Principal, now_ms: int
) -> Iterator[tuple[Event, lms.Item]]:
    """Leaves out the events that are outdated, or whose item the person no longer sees."""
    for first in range(0, len(events), EVENTS_AT_ONCE):
        part = events[first : first + EVENTS_AT_ONCE]
        items = event_items_of(part, principal, now_ms)
        for event in part:
            item = items.get((event.kind, event.item_id))
            if item is not None and not _is_outdated(event, item, now_ms):
                yield event, item


def happening_of(event: Event, item: lms.Item) -> Happening:
    """Every other kind of item stays out of mails, also one that is added later."""
    title = item.assignment.title or item.material.title or item.grade.assignment_title
    return Happening(lms.EventKind.ValueType(event.kind), title)


def _is_outdated(event: Event, item: lms.Item, now_ms: int) -> bool:
    if item.assignment.withdrawn or item.material.withdrawn:
        return event.kind not in _WITHDRAWALS
    if event.kind == lms.EVENT_KIND_THREAD_REPLIED:
        # The reply may have been hidden or deleted since.
        return all(instant_ms(post.posted_at) != event.time_ms for post in item.thread.posts[1:])
    if event.kind != lms.EVENT_KIND_DUE_SOON:
        return False
    assignment = item.assignment
    is_soon = is_due_within_ms(own_due_ms(assignment), now_ms, REMIND_AHEAD_MS)
    return bool(assignment.submissions) or not is_soon


def own_due_ms(assignment: lms.Assignment) -> int:
    own_due = assignment.extended_due if assignment.HasField("extended_due") else assignment.due
    return instant_ms(own_due) or 0


def recipient_of(username: str) -> Recipient:
    return recipients([username]).get(username, Recipient())


@command(
    "queue_notification_mails",
    roles=CLUSTER,
    action="send e-mail",
    label="notifications are to be mailed",
    once=False,
)
def queue_notification_mails(data: QueueNotificationMails, context: ApplyContext) -> lms.PostResponse:
    """Leaves out people whose events are in a mail already, so that two leaders cannot owe it twice."""
    since_index = mailed_since()
    after = {
        each.username: each.after_index for each in data.recipients if 0 < since_index <= each.after_index
    }
    usernames = values(
        User.select(User.username).where(among(User.username, after), ~is_owed_notifications())
    )
    add_mailboxes(usernames)
    mailboxes = Mailbox.select(Mailbox.user, Mailbox.mailed_index, Mailbox.unsubscribe_code)
    changed = [
        (data.until_index, context.now_ms, code or _new_code(data.seed, username), username)
        for username, mailed_index, code in sorted(tuples(mailboxes.where(among(Mailbox.user, usernames))))
        if mailed_index <= after[username] < data.until_index
    ]
    if changed:
        update_rows(
            (Mailbox.mailed_index, Mailbox.mailed_ms, Mailbox.unsubscribe_code), [Mailbox.user], changed
        )
        rows = [(username, after[username], data.until_index) for *_, username in changed]
        owe(MailKind.NOTIFICATIONS, (OwedMail.after_index, OwedMail.until_index), rows, context.now_ms)
    return context.accepted()


def is_owed_notifications() -> Expression:
    """A condition on User."""
    owed = OwedMail.select(OwedMail.user).where(OwedMail.kind == MailKind.NOTIFICATIONS.value)
    return User.username.in_(owed)


def _new_code(seed: bytes, username: str) -> str:
    return hashlib.sha256(seed + username.encode()).hexdigest()[:32]


def unsubscribe_code_of(username: str) -> str:
    return str(Mailbox.get_by_id(username).unsubscribe_code)


def owner_of_unsubscribe_code(code: str) -> str:
    """Raises LmsError UNSUBSCRIBE_CODE_UNKNOWN."""
    mailbox: Mailbox | None = Mailbox.get_or_none(Mailbox.unsubscribe_code == code) if code else None
    if mailbox is None:
        raise lms_error("UNSUBSCRIBE_CODE_UNKNOWN")
    return mailbox.user_id


def is_unsubscribed(username: str) -> bool:
    return _unsubscribed.first(username) is not None


@command("unsubscribe", roles=CLUSTER, action="turn off their e-mail", label="somebody unsubscribes")
def unsubscribe(data: Unsubscribe, context: ApplyContext) -> lms.PostResponse:
    """The node has checked the code."""
    _subscribe(existing_user(data.username).username, on=False)
    return context.accepted()


@command(
    "set_mail",
    posted="mail_setting",
    roles=EVERYONE,
    action="turn their e-mail on or off",
    label="somebody turns e-mail on or off",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def set_mail(data: lms.NewMailSetting, context: ApplyContext) -> lms.PostResponse:
    if data.on and is_unsubscribed(context.author.username):
        # What happened meanwhile is not mailed.
        Mailbox.update(mailed_index=context.index).where(Mailbox.user == context.author.username).execute()
    _subscribe(context.author.username, on=data.on)
    return context.accepted()


def _subscribe(username: str, *, on: bool) -> None:
    add_mailboxes([username])
    Mailbox.update(is_unsubscribed=not on).where(Mailbox.user == username).execute()
    if not on:
        OwedMail.delete().where(
            OwedMail.user == username, OwedMail.kind == MailKind.NOTIFICATIONS.value
        ).execute()
