"""The queue of owed mails. A person has at most one of each kind in it."""

from collections import defaultdict
from collections.abc import Sequence
from enum import StrEnum
from typing import Final

from peewee import Expression, Field

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.rules_versions import MAIL_CAUSES_VERSION
from lms_cluster.errors import lms_error
from lms_cluster.mail_causes import SHARED_CAUSES, Cause
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordMail, SwitchMail
from storage.state.models.mail import Mailing, OwedMail
from storage.state.models.people import LinkCode, User
from storage.state.sets import among, grouped, insert_rows, records, tuples

MINUTE_MS: Final = 60_000
HOUR_MS: Final = 60 * MINUTE_MS
REFUSED_DAYS: Final = 3
"""A mail that the server still refuses after this time is given up. Even a permanent refusal is repeated,
because it can be a mistake in the server's configuration."""
PAUSE_MS_MAX: Final = 2 * HOUR_MS
REFUSALS_MAX: Final = 43
"""With the pauses of `due_mails`, they take REFUSED_DAYS. Time in which the server is down does not count."""
SHARED_MS_MAX: Final = 14 * 24 * HOUR_MS
"""A mail of this age is given up after a refusal with a shared cause."""
GIVEN_UP_MS: Final = 7 * 24 * HOUR_MS
"""How long an invitation that was given up is reported. Then it is due, and recorded without being sent."""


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


@command("switch_mail", roles=CLUSTER, action="turn e-mail on or off", label="e-mail is turned on or off")
def switch_mail(data: SwitchMail, context: ApplyContext) -> lms.PostResponse:
    """Nothing that happened while mail was off is mailed later."""
    if data.on != bool(mailed_since()):
        Mailing.insert(id=1).on_conflict_ignore().execute()
        Mailing.update(since_index=context.index if data.on else 0).execute()
        OwedMail.delete().execute()
    return context.accepted()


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


@command(
    "record_mail",
    roles=CLUSTER,
    action="send e-mail",
    label="a mail is recorded",
    once=False,
)
def record_mail(data: RecordMail, context: ApplyContext) -> lms.PostResponse:
    mail: OwedMail | None = OwedMail.get_or_none(OwedMail.number == data.number)
    if mail is None or 0 < data.refusal <= mail.refusals:
        return context.accepted()
    if data.refusal and data.reply_code:
        LinkCode.delete().where(LinkCode.user == mail.user_id, LinkCode.mail == mail.number).execute()
    if data.cause in SHARED_CAUSES:
        mail.shared_refusals += 1
        is_given_up = context.now_ms - mail.created_ms >= SHARED_MS_MAX
    else:
        is_given_up = data.refusal - mail.shared_refusals >= REFUSALS_MAX
    # Notifications are also in the chat, but an invitation can be a person's only way in.
    is_reported = mail.kind == MailKind.INVITATION and context.version >= MAIL_CAUSES_VERSION
    if not data.refusal or (is_given_up and not is_reported):
        mail.delete_instance()
    else:
        mail.refusals, mail.reply_code, mail.refused_ms = data.refusal, data.reply_code, context.now_ms
        mail.cause, mail.is_given_up = data.cause, is_given_up
        mail.save()
    return context.accepted()


def due_mails(now_ms: int) -> list[OwedMail]:
    """The mails to send now, in order; ask again after a refusal. A mail that was never refused is always
    due. Those of a kind that were refused for the same shared cause take turns: each minute, one finds out
    for all whether the cause has ended."""
    due: list[OwedMail] = []
    groups: defaultdict[tuple[str, str], list[OwedMail]] = defaultdict(list)
    for mail in records(OwedMail.select().order_by(OwedMail.refused_ms, OwedMail.number)):
        own_refusals = mail.refusals - mail.shared_refusals
        if mail.is_given_up:
            if now_ms >= mail.refused_ms + GIVEN_UP_MS:
                due.append(mail)
        elif mail.cause in SHARED_CAUSES:
            groups[mail.kind, mail.cause].append(mail)
        elif not own_refusals or now_ms >= mail.refused_ms + _pause_ms(own_refusals):
            due.append(mail)
    for group in groups.values():
        if now_ms >= group[-1].refused_ms + MINUTE_MS:
            due += group
    return sorted(due, key=_rank)


def _pause_ms(refusals: int) -> int:
    """It doubles from one minute."""
    return min(MINUTE_MS << refusals - 1, PAUSE_MS_MAX)


def _rank(mail: OwedMail) -> tuple[bool, bool, int]:
    """Somebody waits for a sign-in link. Otherwise first attempts go before repetitions."""
    return mail.kind != MailKind.SIGN_IN, mail.refusals > 0, list(MailKind).index(MailKind(mail.kind))


def refusal_codes() -> dict[Cause, list[str]]:
    """The different replies with which the server has refused owed mails."""
    refused = OwedMail.select(OwedMail.cause, OwedMail.reply_code).where(
        OwedMail.refusals > 0, ~OwedMail.is_given_up
    )
    rows = tuples(refused.distinct().order_by(OwedMail.reply_code))
    return grouped((Cause(cause), code) for cause, code in rows)


def has_given_up() -> bool:
    return bool(OwedMail.select().where(OwedMail.is_given_up).exists())


def has_refused_mail() -> Expression:
    """A condition on User. A refusal with a shared cause names nobody until the mail is given up."""
    is_own = OwedMail.cause.not_in([each.value for each in SHARED_CAUSES])
    refused = OwedMail.select(OwedMail.user).where(OwedMail.refusals > 0, is_own | OwedMail.is_given_up)
    return User.username.in_(refused)
