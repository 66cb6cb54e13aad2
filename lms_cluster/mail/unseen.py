"""Finds the people whose unseen notifications are to be mailed now."""

from datetime import UTC, datetime, timedelta
from typing import Final
from zoneinfo import ZoneInfo

from lms_cluster.classroom.chats.recipients import Recipient, recipients
from lms_cluster.classroom.course.details import course_zone
from lms_cluster.classroom.mail.notifications import is_owed_notifications, unseen_events, wants_mail
from lms_cluster.classroom.mail.outbox import mailed_since
from lms_cluster.classroom.permissions import current_rights
from protos.command_pb2 import QueueNotificationMails
from protos.lms_pb2 import EVENT_KIND_DUE_SOON
from protos.rules.chat_settings import Settings
from protos.rules.mail_addresses import is_mailable
from storage.state.history import applied_index
from storage.state.models.log import Event
from storage.state.models.mail import Mailbox
from storage.state.models.people import User
from storage.state.sets import records, tuples

PAUSE: Final = timedelta(hours=1)
"""Between two mails with notifications to one person."""
_NEVER: Final = datetime.max.replace(tzinfo=UTC)


class UnseenEvents:
    """Remembers how far it has looked. That only saves time: a new leader finds the same."""

    def __init__(self, configured_zone: ZoneInfo) -> None:
        self._configured_zone = self._zone = configured_zone
        self._settled: dict[str, int] = {}
        """By username, the log index up to which nothing is left to mail."""
        self._looked_at_index, self._next_due = 0, _NEVER

    def due(self, now_ms: int, after_minutes: int) -> QueueNotificationMails:
        """Call it within a read."""
        now, wait, since_index = _time(now_ms), timedelta(minutes=after_minutes), mailed_since()
        queue = QueueNotificationMails(until_index=applied_index())
        if not since_index or (queue.until_index == self._looked_at_index and now < self._next_due):
            return queue
        self._zone = course_zone(self._configured_zone)
        wanted = records(User.select().where(wants_mail(), ~is_owed_notifications()).order_by(User.username))
        users = [user for user in wanted if is_mailable(user.email)]
        chats = recipients(user.username for user in users)
        mailboxes = Mailbox.select(Mailbox.user, Mailbox.mailed_index, Mailbox.mailed_ms)
        mailed = {username: (index, at_ms) for username, index, at_ms in tuples(mailboxes)}
        settled, next_due = {}, _NEVER
        for user in users:
            recipient = chats.get(user.username, Recipient())
            mailed_index, mailed_ms = mailed.get(user.username, (0, 0))
            after_index = max(since_index, mailed_index, self._settled.get(user.username, 0))
            events = list(unseen_events(current_rights(user), recipient, after_index))
            settled[user.username] = events[0].log_index - 1 if events else queue.until_index
            if events:
                first = min(self._shown_at(event, recipient.settings) for event in events) + wait
                due = self._after_quiet_hours(max(first, _time(mailed_ms) + PAUSE, now), recipient.settings)
                next_due = min(next_due, due)
                if due <= now:
                    queue.recipients.add(username=user.username, after_index=settled[user.username])
        self._settled, self._looked_at_index, self._next_due = settled, queue.until_index, next_due
        return queue

    def _shown_at(self, event: Event, settings: Settings) -> datetime:
        """When a chat shows the event at the earliest."""
        at, waits = _time(event.time_ms), event.kind != EVENT_KIND_DUE_SOON
        return settings.notify_at(at, self._zone, waits_for_digest=waits, happened_at=at).astimezone(UTC)

    def _after_quiet_hours(self, at: datetime, settings: Settings) -> datetime:
        return settings.notify_at(at, self._zone, waits_for_digest=False, happened_at=at).astimezone(UTC)


def _time(ms: int) -> datetime:
    return datetime.fromtimestamp(ms / 1000, UTC)
