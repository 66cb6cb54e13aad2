"""Reads a day or a time that is written in figures, and means the same whenever it is read."""

import re
from contextlib import suppress
from datetime import MAXYEAR, MINYEAR, date, time

from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.phrases import shorten

_CLOCK_TIME = re.compile(r"([01]?\d|2[0-3])(?:[:.]?([0-5]\d))?")


def read_iso_day(words: str, years: range = range(MINYEAR, MAXYEAR + 1)) -> date:
    """Reads "2027-02-01". Raises BadValue, also for a day outside `years`."""
    with suppress(ValueError):
        if (day := date.fromisoformat(words)).year in years:
            return day
    raise BadValue(_("“{words}” is not a day such as 2027-02-01.", words=shorten(words)))


def read_clock_time(word: str) -> time | None:
    """Reads "7", "7:30", "7.30" and "0730"."""
    found = _CLOCK_TIME.fullmatch(word.strip())
    return time(int(found[1]), int(found[2] or 0)) if found else None
