"""Finds the subscriptions whose unseen notifications are to be pushed now."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Final
from zoneinfo import ZoneInfo

from lms_cluster.classroom.chats.recipients import Recipient, recipients
from lms_cluster.classroom.course.details import course_title, course_zone
from lms_cluster.classroom.mail.notifications import own_due_ms, unseen_events, with_current_items
from lms_cluster.classroom.permissions import Principal, current_rights
from lms_cluster.classroom.times import instant_ms
from lms_cluster.errors import LmsError
from lms_cluster.push.message import message_of
from protos import lms_pb2 as lms
from protos.command_pb2 import PushPosition
from protos.rules.chat_settings import Settings
from storage.state.history import applied_index
from storage.state.models.log import Event
from storage.state.models.people import Session, User
from storage.state.models.push import PushSubscription
from storage.state.sets import among, records, tuples

UNSEEN_MS = 10_000
"""In this time, an open chat shows a notification and tells the nodes so."""
PAUSE_MS = 60_000
"""Between two messages to one device."""
DAY_MS: Final = 86_400_000
PUSHES_AT_ONCE: Final = 20
_URGENT: Final = frozenset({lms.EVENT_KIND_DUE_SOON, lms.EVENT_KIND_TIME_ADDED, lms.EVENT_KIND_TIME_LOST})


@dataclass(frozen=True, slots=True, repr=False)
class Push:
    subscription: PushSubscription
    message: bytes
    kept_seconds: int
    """How long the service keeps it for a device that is offline."""
    is_urgent: bool
    """A phone that saves its battery gets other messages only when it next wakes up."""
    position: PushPosition
    """That of the subscription when the message is sent."""


class DuePushes:
    """Remembers how far it has looked. That only saves time: a new leader finds the same."""

    def __init__(self, configured_title: str, configured_zone: ZoneInfo) -> None:
        self._configured_title = configured_title
        self._configured_zone = self._zone = configured_zone
        self._settled: dict[int, PushPosition] = {}
        """By the subscription's number, the position up to which there was nothing to push."""
        self._looked_at_index, self._look_again_ms = 0, 0

    def find(self, now_ms: int, may_send_to: Callable[[str], bool]) -> list[Push]:
        """Call it within a read. `may_send_to` takes an endpoint."""
        index = applied_index()
        if index == self._looked_at_index and now_ms < self._look_again_ms:
            return []
        self._look_again_ms = now_ms + DAY_MS
        self._zone = course_zone(self._configured_zone)
        with_users = PushSubscription.select(PushSubscription.number, Session.user).join(Session)
        usernames: dict[int, str] = dict(tuples(with_users))
        enabled = User.select().where(among(User.username, usernames.values()), ~User.disabled)
        users = {user.username: user for user in records(enabled)}
        chats = recipients(users)
        self._settled = {number: self._settled.get(number, PushPosition()) for number in usernames}
        pushes: list[Push] = []
        for subscription in records(PushSubscription.select().order_by(PushSubscription.pushed_ms)):
            if len(pushes) == PUSHES_AT_ONCE or not may_send_to(subscription.endpoint):
                self._look_again_ms = now_ms
            elif user := users.get(usernames[subscription.number]):
                recipient = chats.get(user.username, Recipient())
                if push := self._push_for(subscription, current_rights(user), recipient, index, now_ms):
                    pushes.append(push)
                    self._look_again_ms = now_ms
        self._looked_at_index = index
        return pushes

    def _push_for(
        self, subscription: PushSubscription, reader: Principal, recipient: Recipient, index: int, now_ms: int
    ) -> Push | None:
        settings, settled = recipient.settings, self._settled[subscription.number]
        after_pause_ms = max(now_ms, subscription.pushed_ms + PAUSE_MS)
        if self._waits_until(self._shown_ms(after_pause_ms, settings, in_digest=False), now_ms):
            return None
        after_index = max(subscription.pushed_index, settled.pushed_index)
        urgent_index = max(subscription.urgent_index, settled.urgent_index)
        position = PushPosition(number=subscription.number, pushed_index=index, urgent_index=index)
        candidates: list[Event] = []
        times_ms: list[int] = []
        for event in unseen_events(reader, recipient, after_index):
            shown_ms = self._shown_ms(min(event.time_ms, now_ms), settings, in_digest=True)
            if self._waits_until(shown_ms, now_ms):
                position.pushed_index = min(position.pushed_index, event.log_index - 1)
                if event.log_index > urgent_index:  # only its item tells whether it is urgent
                    candidates.append(event)
                    times_ms.append(self._shown_ms(event.time_ms, settings, in_digest=False))
            elif now_ms - shown_ms < DAY_MS:
                candidates.append(event)
                times_ms.append(shown_ms)
        if candidates and self._waits_until(min(times_ms) + UNSEEN_MS, now_ms):
            return None
        news = []
        for event, item in _readable(candidates, reader, now_ms):
            if _is_urgent(event, item):
                is_due = event.log_index > urgent_index
            else:
                is_due = event.log_index <= position.pushed_index
            if is_due:
                news.append((event, item))
        if not news:
            self._settled[subscription.number] = position
            return None
        message = message_of(news, course_title(self._configured_title), settings.language)
        is_urgent = any(_is_urgent(event, item) for event, item in news)
        return Push(subscription, message, self._kept_seconds(settings, now_ms), is_urgent, position)

    def _waits_until(self, at_ms: int, now_ms: int) -> bool:
        """Whether the time is still to come. If so, it is noted for the next look."""
        if at_ms > now_ms:
            self._look_again_ms = min(self._look_again_ms, at_ms)
        return at_ms > now_ms

    def _shown_ms(self, happened_ms: int, settings: Settings, *, in_digest: bool) -> int:
        """When a chat shows an event at the earliest."""
        at = datetime.fromtimestamp(happened_ms / 1000, UTC)
        shown = settings.notify_at(at, self._zone, waits_for_digest=in_digest, happened_at=at)
        return round(shown.timestamp() * 1000)

    def _kept_seconds(self, settings: Settings, now_ms: int) -> int:
        """A phone that comes online in the quiet hours must not ring."""
        quiet_at = settings.next_quiet_hours(datetime.fromtimestamp(now_ms / 1000, UTC), self._zone)
        return max(0, int(quiet_at.timestamp() - now_ms / 1000)) if quiet_at else DAY_MS // 1000


def _readable(events: list[Event], reader: Principal, now_ms: int) -> list[tuple[Event, lms.Item]]:
    """A person who has lost a permission since an event must not hold up the others."""
    try:
        return list(with_current_items(events, reader, now_ms))
    except LmsError:
        return []


def _is_urgent(event: Event, item: lms.Item) -> bool:
    """Whether something is due within a day, so that a digest may be too late."""
    due_ms = own_due_ms(item.assignment) or instant_ms(item.extension.due) or 0
    return event.kind in _URGENT or 0 < due_ms <= event.time_ms + DAY_MS
