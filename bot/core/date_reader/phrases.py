"""Reads dates as people type them, in English and German: "next friday 5pm", "24. Dez. um 18 Uhr", "+7d"."""

import re
from calendar import isleap, monthrange
from collections.abc import Callable, Iterable
from contextlib import suppress
from datetime import date, datetime, time, timedelta

from babel.dates import get_day_names, get_month_names

from bot.core.bad_values import BadValue
from bot.core.date_reader.words import (
    AFTERNOON,
    ANY_PART_OF_DAY,
    ANY_WEEKDAY,
    EVENING,
    MONTHS,
    NAMED_DAYS,
    NIGHT,
    WEEKDAYS,
    any_of,
    days_like,
)
from bot.core.i18n import _, current_language

BEGINNING_OF_DAY, MORNING, END_OF_DAY = time(0, 0), time(8), time(23, 59)

_DAY_AFTER_TOMORROW = re.compile(r"\b(?:day after tomorrow|uebermorgen)\b")
_NUMBERS = {
    **dict.fromkeys(("a", "an", "one", "ein", "eine", "einem", "einer"), 1),
    **{
        word: number
        for words in (
            ("two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"),
            ("zwei", "drei", "vier", "fünf", "sechs", "sieben", "acht", "neun", "zehn"),
        )
        for number, word in enumerate(words, start=2)
    },
}
_NAMED_TIMES = {
    **dict.fromkeys(("noon", "midday", "mittag", "mittags"), time(12)),
    **dict.fromkeys(("midnight", "mitternacht"), END_OF_DAY),
}
_TIME = re.compile(
    r"(?:(?<=\d)t|(?:^| )(?:at |um |bis )?)"
    r"(?:(?P<hour>\d{1,2})(?:(?P<mark>[:.])(?P<minute>\d\d)(?::00)?)?"
    r"(?: ?(?P<half>[ap])\.?m\.?| ?(?P<uhr>uhr|h)| ?(?P<oclock>o'?clock))?"
    rf"|(?P<named>{any_of(_NAMED_TIMES)}))$"
)
_PREPOSITION = re.compile(
    r"^(?:(?:on|by|until|this|next|coming|am|bis|(?:diese|nächste|naechste|kommende)[nrm]?|zum) )+",
    re.IGNORECASE,
)
_ARTICLE = re.compile(r"\b(?:of|the|den|dem) ")
_PART_OF_DAY = re.compile(
    r"(?:(?<=tag)|(?<=woch)| (?:in |at |am )?)"
    rf"(?P<word>{ANY_PART_OF_DAY}|(?:(?<=tag)|(?<=woch|tag )|(?<=woch ))morgen)(?= |$)"
)
""" "tomorrow evening", "freitagabend", "at 6 in the evening". "morgen" is one only after a weekday."""
_NEXT_WEEK = re.compile(r"\b(?:next week|n(?:ä|ae)chste[rn]? woche) ?")
_THIS = re.compile(r"\b(?:this|diese[nrm]?) ")
_NEXT = re.compile(r"\b(?:next|coming|(?:nächste|naechste|kommende)[nrm]?) ")
_WEEKDAY = re.compile(rf"({ANY_WEEKDAY})(?:\. ?| |$)")
_LAST_WEEKDAY = re.compile(rf"(?:last|letzte[nrm]?) ({ANY_WEEKDAY})\.?")
_MONTH = rf"(?P<month_name>{any_of(MONTHS)})\.?"
_DATES = [
    re.compile(form)
    for form in (
        r"(?P<year>\d{4})[-/](?P<month>\d\d)[-/](?P<day>\d\d)",
        r"(?P<day>\d\d)-(?P<month>\d\d)-(?P<year>\d{4})",
        r"(?P<day>\d{1,2})\.(?P<month>\d{1,2})\.?(?P<year>(?<=\.)\d{4}|(?<=\.)\d\d)?",
        r"(?P<first>\d{1,2})/(?P<second>\d{1,2})(?:/(?P<year>\d{4}|\d\d))?",
        rf"(?P<day>\d{{1,2}})(?:st|nd|rd|th|\.)? {_MONTH}(?: (?P<year>\d{{4}}|\d\d))?",
        rf"{_MONTH} (?P<day>\d{{1,2}})(?:st|nd|rd|th|\.)?(?: (?P<year>\d{{4}}))?",
    )
]
_FRACTION = re.compile(r"\d{1,2}\.(?!59)\d[1-46-9]")
"""18.30 is a time, 3.14 is not."""
_SOME_TIME = datetime(2000, 1, 1)
_PERIOD = re.compile(
    rf"(?P<sign>[+-]|in )?(?P<count>\d{{1,3}}|{any_of(_NUMBERS)}) ?"
    r"(?P<unit>d|w|days?|weeks?|months?|tag(?:en?)?|wochen?|monat(?:en?)?)(?: from now)?"
)
_SPAN = re.compile(
    rf"(?P<sign>[+-]|in )(?P<count>\d{{1,3}}|{any_of(_NUMBERS)}) ?"
    r"(?P<unit>h|hours?|stunden?|min|minutes?|minuten?)"
)


def read_span(words: str) -> timedelta | None:
    """Reads "+2h", "+15min" and "in 15 minutes", which count from now."""
    span = _SPAN.fullmatch(" ".join(words.lower().split()))
    if span is None:
        return None
    count = _NUMBERS.get(span["count"]) or int(span["count"])
    minutes = count * (1 if span["unit"][0] == "m" else 60)
    return timedelta(minutes=-minutes if span["sign"] == "-" else minutes)


def read_date(words: str, now: datetime, alone: time, *, back: bool = False) -> datetime:
    """The local date and time that `words` mean at the local time `now`. `alone` is the default time.

    `back`: a weekday or a date without a year is the last one, not the next one. Only then are "yesterday"
    and "last monday" dates. "Next monday" is always to come, and "this monday" is then in this week.

    Raises BadValue if there are two meanings or the weekday is wrong, otherwise ValueError or OverflowError.
    """
    words = " ".join(words.lower().split())
    in_words, is_next_week = _NEXT_WEEK.subn("", words)
    day_words, at, lacks_time = _split(in_words)
    if at and not day_words:
        raise BadValue(_("On which day? For example: {example}", example=_("tomorrow {time}", time=words)))
    at, back = at or alone, back and not _NEXT.search(words)

    def nearest(days: Iterable[date]) -> date:
        """The first one after now, or the last one before."""
        return next(day for day in sorted(days, reverse=back) if (datetime.combine(day, at) <= now) == back)

    if back and (days_ago := _days_ago(day_words, now.date())):
        day = now.date() - timedelta(days=days_ago)
    elif back and day_words in WEEKDAYS and _THIS.search(words):
        day = now.date() + timedelta(days=WEEKDAYS[day_words] - now.weekday())
    elif not is_next_week:
        day = _day(day_words, now.date(), nearest)
        if day == now.date() and day_words.rstrip(".") in WEEKDAYS and _NEXT.search(words):
            day += timedelta(days=7)
    elif day_words in WEEKDAYS:
        day = now.date() + timedelta(days=7 - now.weekday() + WEEKDAYS[day_words])
    else:
        raise ValueError(words)
    if lacks_time:
        raise BadValue(_("At what time? For example: {example}", example=f"{day_words} 18:00"))
    return datetime.combine(day, at)


def read_day(words: str, today: date, *, back: bool = False) -> date | None:
    """The day that `read_date` finds at the beginning of `today`, or None if it refuses the words."""
    with suppress(BadValue, ValueError, OverflowError):
        return read_date(words, datetime.combine(today, time()), END_OF_DAY, back=back).date()
    return None


def _days_ago(words: str, today: date) -> int:
    """Reads "yesterday" and "last monday", which is never today. Returns 0 for other words."""
    if last := _LAST_WEEKDAY.fullmatch(words):
        return (today.weekday() - WEEKDAYS[last[1]]) % 7 or 7
    return 1 if words in {"yesterday", "gestern"} else 0


def corrected(words: str) -> str:
    """The date that mistyped words mean, such as "tommorow 5pm". Empty if they mean none."""
    typed = words.lower().split()
    meant = " ".join((days_like(word) or [word])[0] for word in typed)
    return meant if meant != " ".join(typed) and is_date(meant) else ""


def is_date(words: str, *, back: bool = False) -> bool:
    """Whether `words` have the form of a date, with or without a time."""
    if read_span(words) is not None:
        return True
    last_word = words.rpartition(" ")[2]
    if _FRACTION.fullmatch(last_word):
        return False
    try:
        read_date(words, _SOME_TIME, END_OF_DAY, back=back)
    except BadValue:
        return True
    except ValueError, OverflowError:
        return False
    return True


def _split(words: str) -> tuple[str, time | None, bool]:
    """The words for the day, the time if there is one, and whether there is only a part of the day instead.
    Raises ValueError."""
    # A comma after the time ends the date.
    words = " ".join(re.sub(r"(?<!:\d\d),", " ", words.rstrip(",; ")).split())
    words = _ARTICLE.sub("", re.sub(r"^tonight (?=.)", "today evening ", words))
    words = _DAY_AFTER_TOMORROW.sub("übermorgen", words)
    part = _PART_OF_DAY.search(words)
    if part:
        words = (words[: part.start()] + words[part.end() :]).strip()
    found = _TIME.search(words)
    # In "24 12" and "freitag 18", the last number is no time, and 6.11 alone is a day.
    if found is None or not _is_time(found, part) or (found["mark"] == "." and found[0] == words):
        return _PREPOSITION.sub("", words, count=1), None, part is not None
    return _PREPOSITION.sub("", words[: found.start()], count=1), _time(found, part), False


def _is_time(found: re.Match[str], part: re.Match[str] | None) -> bool:
    if any(found[name] for name in ("named", "mark", "half", "uhr")):
        return True
    return part is not None and (bool(found["oclock"]) or found[0].startswith((" at ", " um ")))


def _time(found: re.Match[str], part: re.Match[str] | None) -> time:
    """`part`: the part of the day."""
    if found["named"]:
        return _NAMED_TIMES[found["named"]]
    hour, minute = int(found["hour"]), int(found["minute"] or 0)
    if found["half"]:
        if not 1 <= hour <= 12:
            raise ValueError(found[0])
        hour = hour % 12 + (12 if found["half"] == "p" else 0)
    elif part and hour == 12 and part["word"] in EVENING + NIGHT:
        hour = 24  # 12:30 is refused below, because it is on the next day
    elif part and hour < 12:
        if part["word"] in NIGHT or (hour == 0 and part["word"] in EVENING):
            raise ValueError(found[0])  # it could be on this day or the next
        hour += 12 if part["word"] in AFTERNOON + EVENING else 0
    return END_OF_DAY if (hour, minute) == (24, 0) else time(hour, minute)


def _day(words: str, today: date, nearest: Callable[[Iterable[date]], date]) -> date:
    if words in NAMED_DAYS:
        return today + timedelta(days=NAMED_DAYS[words])
    if period := _PERIOD.fullmatch(words):
        count = _NUMBERS.get(period["count"]) or int(period["count"])
        if period["unit"].startswith("mon"):
            return _months_later(today, -count if period["sign"] == "-" else count)
        days = count * (7 if period["unit"][0] == "w" else 1)
        return today + timedelta(days=-days if period["sign"] == "-" else days)
    weekday = _WEEKDAY.match(words)
    rest = words[weekday.end() :] if weekday else words
    if weekday and not rest:
        days_around = (today + timedelta(days=days) for days in range(-7, 8))
        return nearest(day for day in days_around if day.weekday() == WEEKDAYS[weekday[1]])
    found = next((found for form in _DATES if (found := form.fullmatch(rest))), None)
    if found is None:
        raise ValueError(words)
    parts = found.groupdict()
    if parts.get("first"):
        month, day = _month_and_day(int(parts["first"]), int(parts["second"]), rest)
    else:
        month, day = MONTHS.get(parts.get("month_name", "")) or int(parts["month"]), int(parts["day"])
    if parts["year"]:
        chosen = date(int(parts["year"]) + (2000 if len(parts["year"]) == 2 else 0), month, day)
    else:
        date(2000, month, day)  # raises ValueError for 31 April
        years = range(today.year - 8, today.year + 9)
        chosen = nearest(date(year, month, day) for year in years if (month, day) != (2, 29) or isleap(year))
    if weekday and chosen.weekday() != WEEKDAYS[weekday[1]]:
        raise BadValue(_("{date} is a {weekday}.", date=_in_words(chosen), weekday=_weekday_name(chosen)))
    return chosen


def _months_later(day: date, months: int) -> date:
    """The same day of the month, or the last one."""
    years, month = divmod(day.month - 1 + months, 12)
    last = monthrange(day.year + years, month + 1)[1]
    return date(day.year + years, month + 1, min(day.day, last))


def _month_and_day(first: int, second: int, words: str) -> tuple[int, int]:
    """Reads 12/24 and 24/12. Raises BadValue if both orders are possible, except in German."""
    if second > 12 >= first:
        return first, second
    if first > 12 or first == second or current_language() == "de":
        return second, first
    raise BadValue(
        _(
            "Is {words} {either} or {other}? Please type the month as a word.",
            words=words,
            either=_in_words(date(2000, second, first), year=False),
            other=_in_words(date(2000, first, second), year=False),
        )
    )


def _in_words(day: date, *, year: bool = True) -> str:
    """ "24 Dec 2026"."""
    month = get_month_names("abbreviated", locale=current_language())[day.month]
    number = f"{day.day}." if current_language() == "de" else str(day.day)
    return f"{number} {month} {day.year}" if year else f"{number} {month}"


def _weekday_name(day: date) -> str:
    return str(get_day_names("wide", locale=current_language())[day.weekday()])
