"""The event feed, in log order. Clients continue it from a cursor."""

from collections.abc import Iterable, Sequence
from enum import IntEnum
from typing import NamedTuple

from peewee import Expression

from storage.state.connection import PARAMETER, CompiledSelect, CompiledStatement, insert_of
from storage.state.models.log import Event
from storage.state.sets import among, insert_rows


class Audience(IntEnum):
    PERSON = 1
    STUDENTS = 2
    INSTRUCTORS = 3
    """Instructors and assistants."""
    COURSE = 4
    """Students and instructors."""
    INSTRUCTORS_ONLY = 5
    """Without assistants."""
    MAY_EXTEND = 6
    """Instructors, and assistants who may grant extensions."""


class Cursor(NamedTuple):
    """A place in the feed: the client has received everything before it."""

    log_index: int
    place: int

    def __str__(self) -> str:
        return f"{self.log_index}.{self.place}"

    @classmethod
    def parse(cls, text: str) -> Cursor:
        """Raises ValueError."""
        index, dot, place = text.partition(".")
        if not (dot and index.isascii() and index.isdigit() and place.isascii() and place.isdigit()):
            raise ValueError(f"not a cursor: {text!r}")
        cursor = cls(int(index), int(place))
        if max(cursor) >= 1 << 63:
            raise ValueError(f"not a cursor: {text!r}")
        return cursor


_insert_event = CompiledStatement(insert_of(Event))
_events_of_entry = CompiledStatement(Event.select(Event.place).where(Event.log_index == PARAMETER))
_delete_of_entry = CompiledStatement(Event.delete().where(Event.log_index == PARAMETER))


def add_event(at: Cursor, kind: int, item_id: str, audience: Audience, username: str, time_ms: int) -> None:
    """`username` is the recipient for Audience.PERSON, and otherwise the person who caused the event and is
    not notified."""
    _insert_event.run(at.log_index, at.place, kind, item_id, int(audience), username, time_ms)


def add_personal_events(at: Cursor, kind: int, events: Sequence[tuple[str, str]], time_ms: int) -> None:
    """Adds an event for each (item id, recipient), at consecutive places from `at` on."""
    add_events_at(
        at.log_index, kind, [(place, *each) for place, each in enumerate(events, at.place)], time_ms
    )


def add_events_at(log_index: int, kind: int, events: Sequence[tuple[int, str, str]], time_ms: int) -> None:
    """Adds an event for each (place, item id, recipient)."""
    rows = (
        (log_index, place, kind, item_id, int(Audience.PERSON), recipient, time_ms)
        for place, item_id, recipient in events
    )
    insert_rows(Event._meta.sorted_fields, rows)


def entry_has_events(log_index: int) -> bool:
    return _events_of_entry.first(log_index) is not None


def drop_events_of_entry(log_index: int) -> None:
    """Chats, mails and push messages read the events when they send them, so none that waits is sent."""
    _delete_of_entry.run(log_index)


def drop_events(item_ids: Iterable[str], kinds: Sequence[int] = ()) -> None:
    """Drops the waiting notifications about these items: those of `kinds`, or else all."""
    dropped = Event.delete().where(among(Event.item_id, item_ids))
    (dropped.where(among(Event.kind, kinds)) if kinds else dropped).execute()


class EventQuery:
    """Reads the feed with a filter. It is compiled once, because an announcement wakes a whole class."""

    def __init__(self, concerns: Expression) -> None:
        """`concerns` is an expression over Event, and may have parameters."""
        # Only the first comparison can use the primary key.
        beyond = (Event.log_index >= PARAMETER) & ((Event.log_index > PARAMETER) | (Event.place >= PARAMETER))
        query = Event.select().where(beyond & concerns).order_by(Event.log_index, Event.place)
        self._select = CompiledSelect(query.limit(PARAMETER))
        is_at = (Event.log_index == PARAMETER) & (Event.place == PARAMETER)
        self._select_one = CompiledSelect(Event.select().where(is_at & concerns))

    def before(self, cursor: Cursor, *values: object) -> list[Event]:
        """Returns the event that ends at the cursor, unless it was dropped or the filter excludes it."""
        return list(self._select_one.rows(cursor.log_index, cursor.place - 1, *values))

    def since(self, cursor: Cursor, limit: int, *values: object) -> list[Event]:
        """The next events at or after the cursor. `values` are for the filter's parameters."""
        return list(self._select.rows(cursor.log_index, cursor.log_index, cursor.place, *values, limit))
