"""Moves dates by the time on the clock, so that 18:00 stays 18:00 when summer time begins or ends."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo


def moved(moment: datetime, by: timedelta, zone: ZoneInfo) -> datetime:
    """Raises OverflowError after the year 9999."""
    return (moment.astimezone(zone) + by).astimezone(UTC)


def moved_cutoff(cutoff: datetime, due: datetime, new_due: datetime, zone: ZoneInfo) -> datetime:
    """The cut-off that is as long after `new_due` as `cutoff` is after `due`."""
    # Python subtracts two times of the same zone by the clock.
    return max(new_due, moved(cutoff, new_due.astimezone(zone) - due.astimezone(zone), zone))
