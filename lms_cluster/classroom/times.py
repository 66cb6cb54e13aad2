"""Times: Unix milliseconds in the database, Timestamps in messages, UTC in English sentences."""

from bisect import bisect_left
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from datetime import UTC, datetime
from functools import lru_cache
from zoneinfo import ZoneInfo

from google.protobuf.timestamp_pb2 import Timestamp

from protos.command_pb2 import UtcOffsetChange
from protos.shared.context_values import ContextValue

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS
REMIND_AHEAD_MS = DAY_MS
_DAY_S = 24 * 3_600
_YEARS_S = 3 * 366 * _DAY_S
_YEAR_9999_ENDS_S = 253_402_300_799

FindChanges = Callable[[], Sequence[UtcOffsetChange]]
_changes: ContextVar[FindChanges] = ContextVar("utc_offset_changes", default=tuple)


def timestamp(ms: int) -> Timestamp:
    return Timestamp(seconds=ms // 1000, nanos=ms % 1000 * 1_000_000)


def instant_ms(value: Timestamp) -> int | None:
    """Unix milliseconds, or None for times before 1970, after 9999, or with invalid nanoseconds."""
    if not (0 <= value.seconds <= _YEAR_9999_ENDS_S and 0 <= value.nanos < 1_000_000_000):
        return None
    return value.seconds * 1000 + value.nanos // 1_000_000


def utc(ms: int) -> datetime:
    return datetime.fromtimestamp(ms // 1000, UTC)


def written(ms: int) -> str:
    return f"{utc(ms):%Y-%m-%d %H:%M UTC}"


def utc_offset_changes(changes: FindChanges) -> ContextValue[FindChanges]:
    """Inside, `days_between_ms` takes these changes into account. Most reads never need them."""
    return ContextValue(_changes, changes)


def days_between_ms(start_ms: int, end_ms: int) -> int:
    """The time from start to end, for counting days. When summer time ends, a day has 25 hours and counts as
    24. When it begins, nobody loses an hour."""
    changes = _changes.get()()
    changed_ms = sum(change.difference_ms for change in changes if start_ms < change.time_ms <= end_ms)
    return end_ms - start_ms + min(0, changed_ms)


def changes_in(zone: ZoneInfo, now_ms: int) -> tuple[UtcOffsetChange, ...]:
    """The changes of the zone's UTC offset in the last three years."""
    return _changes_until(zone, now_ms // DAY_MS + 1)


@lru_cache(maxsize=8)
def _changes_until(zone: ZoneInfo, day: int) -> tuple[UtcOffsetChange, ...]:
    def offset_s(at_s: int) -> float:
        offset = datetime.fromtimestamp(at_s, zone).utcoffset()
        return 0.0 if offset is None else offset.total_seconds()

    end_s = day * _DAY_S
    found = []
    for start_s in range(end_s - _YEARS_S, end_s, _DAY_S):
        before, after = offset_s(start_s), offset_s(start_s + _DAY_S)
        if before != after:
            seconds = range(start_s, start_s + _DAY_S)
            at_s = start_s + bisect_left(seconds, True, key=lambda at_s: offset_s(at_s) == after)
            found.append(UtcOffsetChange(time_ms=at_s * 1000, difference_ms=round(after - before) * 1000))
    return tuple(found)
