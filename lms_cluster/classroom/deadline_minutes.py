"""A deadline is a whole minute: people read "23:59", so 23:59:59 is in time.

The nodes compare a time with a due date or a cut-off only through this module.
`tests/test_deadlines.py` finds code that compares them itself.
"""

from contextvars import ContextVar
from typing import Final

from protos.shared.context_values import ContextValue

_MINUTE_MS: Final = 60_000
_exact_until_ms: ContextVar[int] = ContextVar("end of exact deadlines", default=0)
FOREVER_MS: Final = 2**62


def exact_until(time_ms: int) -> ContextValue[int]:
    """Up to this time, a deadline ended after its millisecond, as it did in releases up to 0.4.0."""
    return ContextValue(_exact_until_ms, time_ms)


def move_exact_until(time_ms: int) -> None:
    """For the rest of the `exact_until` block."""
    _exact_until_ms.set(time_ms)


def first_ms(time_ms: int) -> int:
    """The start of the minute. A deadline has passed at `time_ms` if it is before this."""
    return time_ms if time_ms <= _exact_until_ms.get() else time_ms - time_ms % _MINUTE_MS


def last_ms(deadline_ms: int) -> int:
    """The last moment that is in time."""
    end_ms = deadline_ms - deadline_ms % _MINUTE_MS + _MINUTE_MS - 1
    return deadline_ms if end_ms <= _exact_until_ms.get() else end_ms


def late_period_ms(deadline_ms: int, time_ms: int) -> tuple[int, int]:
    """The start and the end of the period by which the time is late."""
    if time_ms <= _exact_until_ms.get():
        return deadline_ms, time_ms
    return deadline_ms - deadline_ms % _MINUTE_MS, first_ms(time_ms)


def has_passed_ms(deadline_ms: int, time_ms: int) -> bool:
    return deadline_ms < first_ms(time_ms)


def is_due_within_ms(deadline_ms: int, time_ms: int, period_ms: int) -> bool:
    return not has_passed_ms(deadline_ms, time_ms) and first_ms(deadline_ms) <= time_ms + period_ms
