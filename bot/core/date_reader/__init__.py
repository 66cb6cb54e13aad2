"""The reader of dates, in English and German. Commands, forms, sentences and course files all use it.

A command calls `chat.calendar.parse` or one of its variants, which add the present time and the chat's zone.

- `read_moment` reads a date with its time and zone: "fri 18:00 UTC", "+2h".
- `read_date` and `read_day` read the same without a zone, from any starting point such as a week of the term.
- `read_range` and `read_month` read several days: "next week", "december".
- `is_date` and `continues_date` find where a date ends in a line.
- `read_iso_day` and `read_clock_time` are for values that have one fixed form.

Plain messages have more forms, which `understanding/values/loose_dates.py` rewrites into these.
A command does not take them, because they would change where its date ends and its text begins.
"""

from bot.core.date_reader.day_ranges import read_month, read_range, week_around
from bot.core.date_reader.fixed_forms import read_clock_time, read_iso_day
from bot.core.date_reader.moments import ZONE_NAME, continues_date, read_moment, zone_name
from bot.core.date_reader.phrases import BEGINNING_OF_DAY, END_OF_DAY, MORNING, is_date, read_date, read_day
from bot.core.date_reader.words import (
    ANY_PART_OF_DAY,
    ANY_WEEKDAY,
    FOLDED_DAY_WORDS,
    LAST,
    NEXT,
    PARTS_OF_DAY,
    WEEKDAYS,
    days_like,
)

__all__ = [
    "ANY_PART_OF_DAY",
    "ANY_WEEKDAY",
    "BEGINNING_OF_DAY",
    "END_OF_DAY",
    "FOLDED_DAY_WORDS",
    "LAST",
    "MORNING",
    "NEXT",
    "PARTS_OF_DAY",
    "WEEKDAYS",
    "ZONE_NAME",
    "continues_date",
    "days_like",
    "is_date",
    "read_clock_time",
    "read_date",
    "read_day",
    "read_iso_day",
    "read_moment",
    "read_month",
    "read_range",
    "week_around",
    "zone_name",
]
