"""Reads a date and time in a time zone, and says what is wrong with one that cannot be read."""

import re
from datetime import UTC, datetime, time, timedelta, tzinfo
from zoneinfo import ZoneInfo

from bot.core.bad_values import BadValue
from bot.core.date_reader.phrases import corrected, is_date, read_date, read_span
from bot.core.i18n import _
from bot.core.phrases import shorten

ZONE_NAME = r"(?:UTC|GMT)(?: ?[+-]\d[\d:]*)?|[ECMP][SD]?T|[CE]ES?T|MES?Z|[BJ]ST|AE[SD]T|A[Oo]E|(?-i:IST)"
"""A pattern for the common abbreviations of time zones. "Ist" is also a German word."""
_ZONE = re.compile(r"[A-Z]{3,5}")
_HAS_TIME = re.compile(r"\d(?::\d\d| ?[ap]m| ?uhr)$", re.IGNORECASE)
_ENDS_WITH_TIME = re.compile(r"\d{4},? \d\d:\d\d")
_IN_UTC = re.compile(r" ?(?:UTC|GMT)$|(?<=\d)Z$")


def read_moment(
    words: str, now: datetime, zone: ZoneInfo, default_time: time, examples: str, *, back: bool
) -> datetime:
    """Returns the moment in UTC. `words` are in `zone`, and may end with its abbreviation or with "UTC".
    `back` is as for `read_date`. Raises BadValue, whose message can end with `examples`."""
    try:
        return _read(words, now, zone, default_time, back=back)
    except BadValue:
        raise
    except OverflowError:
        raise BadValue(
            _("“{words}” is too far from today. {examples}", words=shorten(words), examples=examples)
        ) from None
    except ValueError:
        raise BadValue(_no_date(words, examples)) from None


def _read(words: str, now: datetime, zone: ZoneInfo, default_time: time, *, back: bool) -> datetime:
    """Raises BadValue, ValueError and OverflowError."""
    span = read_span(words)
    if span is not None:
        # Rounded up, because dialogs store only minutes.
        moment = now.astimezone(UTC) + span + timedelta(seconds=59)
        return moment.replace(second=0, microsecond=0)
    typed = words.strip()
    for month in (1, 7):  # with and without summer time
        name = zone_name(datetime(now.astimezone(zone).year, month, 1, tzinfo=zone), zone)
        words = words.strip().removesuffix(name)
    zone_typed: tzinfo = zone
    if in_utc := _IN_UTC.search(words):
        words, zone_typed = words[: in_utc.start()], UTC
    local_now = now.astimezone(zone_typed).replace(tzinfo=None)
    first = read_date(words, local_now, default_time, back=back).replace(tzinfo=zone_typed)
    second = first.replace(fold=1)  # differs in the hour in which the clocks change
    moment = (second if typed.endswith(zone_name(second, zone)) else first).astimezone(UTC)
    # Some time zones cannot represent the first and the last day.
    _ = moment - timedelta(days=1), moment + timedelta(days=1)
    return moment


def _no_date(words: str, examples: str) -> str:
    if meant := corrected(words):
        return _("“{words}” is not a date. Did you mean {meant}?", words=shorten(words), meant=shorten(meant))
    return _("“{words}” is not a date. {examples}", words=shorten(words), examples=examples)


def continues_date(so_far: str, words: str) -> bool:
    """Whether `words` continue a date: "18:00", "dec 2026", or the time zone of its time."""
    if re.fullmatch(ZONE_NAME, words) and _HAS_TIME.search(so_far):
        return True
    if so_far.lower().endswith("uhr") and re.fullmatch(r"[0-5]\d[,;]?", words):
        return True  # The 20 of "13 Uhr 20" can be minutes or begin a text, so the date is asked for again.
    if _ZONE.fullmatch(words):
        return bool(_ENDS_WITH_TIME.search(so_far[-11:]))
    return is_date(f"{so_far} {words}", back=True)


def zone_name(local: datetime, zone: ZoneInfo) -> str:
    """ "CET". Zones without an abbreviation are shown with their full name."""
    name = local.tzname() or ""
    return f"{zone.key} ({name})" if name[:1] in {"+", "-"} else name
