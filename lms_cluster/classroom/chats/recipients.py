"""What a person's chats say about notifying them in another way. For reads only: the result depends on this
machine's time zones."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace

from lms_cluster.classroom.chats.records import record_of
from protos.rules.chat_settings import Settings
from protos.rules.settings_messages import known_zone, settings_of
from storage.state.events import Cursor
from storage.state.models.chats import Chat
from storage.state.sets import among, records


@dataclass(frozen=True, slots=True)
class Recipient:
    settings: Settings = field(default_factory=Settings)
    """Those that the person changed last, in any chat. Without a chosen language, it has that of their
    app."""
    seen: Cursor = Cursor(0, 0)  # noqa: RUF009 -- immutable
    """One of their chats has shown them all events before it."""
    ahead: frozenset[Cursor] = frozenset()

    def has_seen(self, cursor: Cursor) -> bool:
        """`cursor` is the one after the event, as in a WatchResponse."""
        return cursor <= self.seen or cursor in self.ahead


def recipients(usernames: Iterable[str]) -> dict[str, Recipient]:
    """Leaves out people who have no chat."""
    found: dict[str, Recipient] = {}
    rows = Chat.select().where(among(Chat.user, usernames)).order_by(Chat.changed_ms, Chat.number)
    for row in records(rows):
        earlier = found.get(str(row.user_id), Recipient())
        settings = settings_of(record_of(row).settings)
        found[str(row.user_id)] = Recipient(
            replace(
                settings,
                language=settings.language or row.app_language or earlier.settings.language,
                time_zone=settings.time_zone or known_zone(row.browser_zone),
            ),
            max(earlier.seen, Cursor(row.seen_index, row.seen_place)),
            earlier.ahead | {Cursor.parse(each) for each in row.ahead.split()},
        )
    return found
