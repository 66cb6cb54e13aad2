"""Reads the names of weeks, weekends and months: "next week", "dieses wochenende", "december"."""

import re
from datetime import date, timedelta

from bot.core.date_reader.phrases import read_day
from bot.core.date_reader.words import LAST, MONTHS, NEXT, THIS

DayRange = tuple[date, date]
"""The first and the last day."""

_DAY = timedelta(days=1)
_RANGE = re.compile(
    rf"(?:(?:{THIS}) |(?P<next>{NEXT}) |(?P<last>{LAST}) )?"
    r"(?:(?P<weekend>weekend|wochenende)|(?P<week>week|woche)|month|monats?)"
)


def read_range(words: str, today: date) -> DayRange | None:
    """Reads this, the next or the last week, weekend or month. `words` must be in lower case."""
    found = _RANGE.fullmatch(words)
    if found is None:
        return None
    step = bool(found["next"]) - bool(found["last"])
    if found["week"] or found["weekend"]:
        monday, sunday = week_around(today + 7 * step * _DAY)
        return monday if found["week"] else sunday - _DAY, sunday
    return _month_of(today.replace(day=15) + 30 * step * _DAY)


def read_month(name: str, today: date) -> DayRange | None:
    """Reads the name of the present month or of a coming one. `name` must be in lower case."""
    first = read_day(f"1 {name}", today.replace(day=1)) if name in MONTHS else None
    return _month_of(first) if first else None


def week_around(day: date) -> DayRange:
    """The Monday and the Sunday of the day's week."""
    monday = day - day.weekday() * _DAY
    return monday, monday + 6 * _DAY


def _month_of(day: date) -> DayRange:
    first = day.replace(day=1)
    return first, (first + 31 * _DAY).replace(day=1) - _DAY
