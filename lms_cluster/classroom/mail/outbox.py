"""The queue of owed mails. A person has at most one of each kind in it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from enum import StrEnum
from typing import Final

from peewee import Expression, Field

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordMail, SwitchMail
from storage.state.models.mail import Mailbox, Mailing, OwedMail
from storage.state.models.people import LinkCode, User
from storage.state.sets import among, insert_rows, records, values

MINUTE_MS: Final = 60_000
HOUR_MS: Final = 60 * MINUTE_MS
REFUSED_DAYS: Final = 3
"""A mail that the server still refuses after this time is given up. Even a permanent refusal is repeated,
because it can be a mistake in the server's configuration."""
PAUSE_MS_MAX: Final = 2 * HOUR_MS
REFUSALS_MAX: Final = 43
"""With the pauses of `due_mails`, they take REFUSED_DAYS. Time in which the server is down does not count."""


class MailKind(StrEnum):
    """In the order in which they are sent."""

    SIGN_IN = "sign-in"
    INVITATION = "invitation"
    NOTIFICATIONS = "notifications"


def mailed_since() -> int:
    """The log index at which mail was turned on; 0 if it is off."""
    return int(Mailing.select(Mailing.since_index).scalar() or 0)


def require_mail() -> None:
    if not mailed_since():
        raise lms_error("MAIL_OFF")


@command(
    "switch_mail", roles=CLUSTER, action="turn e-mail on or off", label="e-mail is turned on or off", since=11
)
def switch_mail(data: SwitchMail, context: ApplyContext) -> lms.PostResponse:
    """Nothing that happened while mail was off is mailed later."""
    if data.on != bool(mailed_since()):
        Mailing.insert(id=1).on_conflict_ignore().execute()
        Mailing.update(since_index=context.index if data.on else 0).execute()
        OwedMail.delete().execute()
    return context.accepted()


def add_mailboxes(usernames: Collection[str]) -> None:
    known = set(values(Mailbox.select(Mailbox.user).where(among(Mailbox.user, usernames))))
    insert_rows([Mailbox.user], [(each,) for each in usernames if each not in known])


def owe(kind: MailKind, columns: Sequence[Field], rows: Sequence[Sequence[object]], now_ms: int) -> None:
    """Each row has the username, and then the values of the columns. It replaces the person's owed mail of
    this kind."""
    usernames = [str(row[0]) for row in rows]
    OwedMail.delete().where(among(OwedMail.user, usernames), OwedMail.kind == kind.value).execute()
    first = int(Mailing.select(Mailing.last_number).scalar()) + 1
    insert_rows(
        (OwedMail.number, OwedMail.kind, OwedMail.created_ms, OwedMail.user, *columns),
        ((number, kind.value, now_ms, *row) for number, row in enumerate(rows, start=first)),
    )
    Mailing.update(last_number=Mailing.last_number + len(rows)).execute()


@command("record_mail", roles=CLUSTER, action="send e-mail", label="a mail is recorded", once=False, since=11)
def record_mail(data: RecordMail, context: ApplyContext) -> lms.PostResponse:
    mail: OwedMail | None = OwedMail.get_or_none(OwedMail.number == data.number)
    if mail is None or 0 < data.refusal <= mail.refusals:
        return context.accepted()
    if data.refusal and data.reply_code:
        LinkCode.delete().where(LinkCode.user == mail.user_id, LinkCode.mail == mail.number).execute()
    if not data.refusal or data.refusal >= REFUSALS_MAX:
        mail.delete_instance()
    else:
        mail.refusals, mail.reply_code, mail.refused_ms = data.refusal, data.reply_code, context.now_ms
        mail.save()
    return context.accepted()


def due_mails(now_ms: int) -> list[OwedMail]:
    """The mails to send now, in order. The pause after a refusal doubles from one minute."""
    due = [
        mail
        for mail in records(OwedMail.select().order_by(OwedMail.number))
        if not mail.refusals or now_ms >= mail.refused_ms + min(MINUTE_MS << mail.refusals - 1, PAUSE_MS_MAX)
    ]
    kinds = list(MailKind)
    return sorted(due, key=lambda mail: kinds.index(MailKind(mail.kind)))


def refusal_codes() -> list[str]:
    """The different replies with which the server has refused owed mails."""
    refused = OwedMail.select(OwedMail.reply_code).where(OwedMail.refusals > 0)
    return values(refused.distinct().order_by(OwedMail.reply_code))


def has_refused_mail() -> Expression:
    """A condition on User."""
    condition: Expression = User.username.in_(OwedMail.select(OwedMail.user).where(OwedMail.refusals > 0))
    return condition
