"""Rewrites the dates of sentences, such as "5pm on the 20th", into the forms of `core/date_reader`.

A typed command does not take these forms, because they would change where its date ends and its text begins.
Unknown words stay, so that the parser refuses them.
"""

import re
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta

from bot.core.date_reader import (
    ANY_PART_OF_DAY,
    ANY_WEEKDAY,
    END_OF_DAY,
    LAST,
    NEXT,
    PARTS_OF_DAY,
    ZONE_NAME,
    days_like,
    is_date,
    read_date,
    read_day,
    read_month,
    read_range,
)
from bot.understanding.values.number_words import read_period
from documents.language.words import folded, number

_DAY = timedelta(days=1)
_NO_MARKS = str.maketrans(",()", "   ")
_SAME_TIME = re.compile(r"\b(?:at |zur )?(?:the )?(?:same|usual|gleichen?|selben?) (?:time|uhrzeit|zeit)\b")
_SPELLINGS = {
    r"([ap])\.m\b\.?": r"\1m",
    r"(?:(?<=[a-z])|(?<=:\d\d)|(?<=at \d|um \d)|(?<=at \d\d|um \d\d)|(?<=\d{4}))\.$": "",
    r"\b(?:at the latest|no later than|sharp|spätestens|einschließlich|instead|please)\b": "",
    r"@ ?": " at ",
    r"\b(\d\d?)(?!uhr|ten|hrs|noon)([a-z]{3,})\b": r"\1 \2",
    r"\b([a-z]{3,})(\d\d?)\b": r"\1 \2",
    r"\b(\d\d?)(?:h| uhr )([0-5]\d)$": r"\1:\2 uhr",
    r"\b(?!20[2-9]\d)([01]\d|2[0-3])([0-5]\d)(?: ?h| ?hrs)?$": r"\1:\2",
    r"(?<=\d) ?h$": " uhr",
    rf"\b({ANY_WEEKDAY}) (\d\d?)\.(00|15|30|45|59)$": r"\1 \2:\3",
    r"\bhalf past (\d\d?)": r"\1:30",
    r"\b(?:12 ?noon|lunch ?time)\b": "noon",
    r"\b(?:cob|(?:close|end) of (?:business|play))\b": "17:00",
    r"\bfirst thing\b(?!.*morning)": "morning",
    r"\beow\b": "end of week",
    r"\btonite\b": "tonight",
    r"\bafter the weekend\b": "monday",
    r"\bthe (\d\d?)$": r"\1th",
    r"\bof (?=next week$)(?<!end of )": "",
    rf"\b({ANY_WEEKDAY}) (?:of )?(?:this week|dieser? woche)": r"this \1",
    rf"(?:this week|diese woche) ({ANY_WEEKDAY})\b": r"this \1",
    r"\b(?:tmrw?|tmw|tomo|tomoz)\b": "tomorrow",
    r"['’]s\b|\bcoming ": "",
    r"\b(?:eod|end of (?:the )?day)\b": "23:59",
    r"\b(?:last night|overnight|über nacht)\b": "yesterday night",
    r"\bwk\b": "week",
    r"\bnxt\b": "next",
    r"^(?:within|innerhalb von)\b": "in",
    r"^(\D*)\btonight\b(?!.*\d)": r"\1today night",
    r"\btonight\b": "today evening",
    rf"\bthis (?={ANY_PART_OF_DAY})": "today ",
    r"(?:(?<=tag)|(?<=woch)|(?<=heute)|(?<=gestern)) ?morgen\b": " früh",
    rf"(?:(?<=tag)|(?<=woch))(?={ANY_PART_OF_DAY}|mittag)": " ",
}
_LEADING = re.compile(
    r"^(?:(?:on|by|until|'?till?|through|thru|to|for|from|since|before|the|of|due|is"
    r"|am|ab|auf|bis|seit|vom|zum|das|de[mnr]) )+"
)
_TRAILING = re.compile(
    r"(?: (?:at|on|of|by|to|for|and|um|bis|für|und|-|lecture|class|session|deadline|vorlesung))+$"
)
_HOURS = {
    "morning": 9,
    "früh": 9,
    "morgen": 9,
    "vormittag": 9,
    "afternoon": 15,
    "nachmittag": 15,
    "evening": 18,
    "abend": 18,
}
_FIRST_HOUR = 8
"""Without "am", an earlier hour is in the second half of the day."""
_NEAR = 120 * _DAY
_TIME = re.compile(
    r"(?<![^ ])(?:(?:at|um|by|@) )?(\d\d?(?:[:.]\d\d)? ?(?:[ap]\.?m\.?|uhr|o'?clock)|\d\d?:\d\d"
    r"|noon|midday|midnight|mittags?|mitternacht|(?<=at |um )\d\d?(?:\.\d\d)?)(?![^ ])"
)
_HOUR_IN_WORDS = re.compile(
    r"(?:(?<=\bat |\bum )|(?<=half past ))[^\W\d]+|\b[^\W\d]+(?= (?:[ap]m|uhr|o'?clock)\b)"
)
_PART = re.compile(rf"\b(?:in the |at |am )?({ANY_PART_OF_DAY})\b")
_DAYS_AGO = {"yesterday": 1, "gestern": 1, "vorgestern": 2, "day before yesterday": 2}


@dataclass(frozen=True, slots=True)
class LooseDate:
    """Each field can be empty."""

    day: str
    time: str
    part_of_day: str
    zone: str
    keeps_time: bool = False

    @classmethod
    def of(cls, words: str) -> LooseDate:
        zone = re.search(rf"\b(?:{ZONE_NAME})\b", words, re.IGNORECASE)
        text = " ".join(map(_corrected, _without(zone, words).lower().translate(_NO_MARKS).split()))
        same_time = _SAME_TIME.search(text)
        text = _HOUR_IN_WORDS.sub(
            lambda hour: str(number(folded(hour[0])) or hour[0]), _without(same_time, text)
        )
        for pattern, plain in _SPELLINGS.items():
            text = " ".join(re.sub(pattern, plain, text).split())
        at = _TIME.search(text)
        text = _without(at, text)
        part = _PART.search(text)
        day = _TRAILING.sub("", _LEADING.sub("", f"{_without(part, text)} ").strip())
        return cls(
            day,
            at[1] if at else "",
            part[1] if part else "",
            zone[0].upper() if zone else "",
            bool(same_time),
        )

    @property
    def is_weekday(self) -> bool:
        return re.fullmatch(rf"(?:(?:{NEXT}) )?(?:{ANY_WEEKDAY})\.?", self.day) is not None

    def plain_day(self, today: date, *, back: bool, start: date | None = None) -> str:
        """ "The 20th" is the first one from `start` on, or with `back` the last one."""
        if self.day in _DAYS_AGO:
            return str(today - _DAYS_AGO[self.day] * _DAY)
        if last := re.fullmatch(rf"(?:{LAST}) ({ANY_WEEKDAY})", self.day):
            return str(read_day(last[1], today, back=True))
        if nth := re.fullmatch(
            rf"((?:{ANY_WEEKDAY}) )?(?:the |den )?(\d\d?)(?:st|nd|rd|th|\.|ten)", self.day
        ):
            days = ((start or today) + (-count if back else count) * _DAY for count in range(63))
            return next((f"{nth[1] or ''}{day}" for day in days if day.day == int(nth[2])), self.day)
        day = (
            _counted_from_day(self.day, today)
            or _near_day(self.day, today, back=back)
            or _end_of_month(self.day, today)
            or _day_of_stretch(self.day, today, back=back)
        )
        if day is None and (shift := read_shift(self.day)) is not None:
            day = today + shift
        return str(day or self.day)

    def with_likely_time(self, morning: str = "", earliest: str = "") -> LooseDate:
        """Chooses a time for "at 5" and "in the evening", which the card then shows."""
        part = self.part_of_day.removesuffix("s")
        if not self.time and part in _HOURS:
            usual = morning if _HOURS[part] < 12 else ""
            return replace(self, time=usual or f"{_HOURS[part]:02}:00", part_of_day="")
        found = re.fullmatch(r"([1-9]|1[012])(?:[:.]([0-5]\d))?(?: ?o'?clock)?", self.time)
        if found is None or part in _HOURS:
            return self
        hour, minute = int(found[1]), int(found[2] or 0)
        if part:  # the small hours of a night are on the next day
            return replace(self, part_of_day="evening") if hour > 5 else self
        is_late = hour < _FIRST_HOUR or (hour, minute) == (11, 59) or f"{hour:02}:{minute:02}" < earliest
        return replace(self, time=f"{hour % 12 + 12 if is_late else hour:02}:{minute:02}")

    def is_valid(self, today: date) -> bool:
        day = self.plain_day(today, back=False) or "today"
        return read_period(day) is None and is_date(f"{day} {self.with_likely_time().plain_time()}".strip())

    def plain_time(self, default: str = "") -> str:
        """The night is the end of its day. For another part of the day, the parser asks for the time."""
        is_night = self.part_of_day in {"night", "nacht"}
        if not self.time:
            return f"{END_OF_DAY:%H:%M}" if is_night else self.part_of_day or default
        is_clear_hour = self.time.isdecimal() and int(self.time) >= 12
        return f"{self.part_of_day} at {self.time}{':00' * is_clear_hour}".strip()


def _counted_from_day(words: str, today: date) -> date | None:
    """Reads "a week from Friday" and "Freitag in zwei Wochen"."""
    day = rf"(?P<day>{ANY_WEEKDAY}|today|tomorrow|heute|morgen)"
    found = re.fullmatch(rf"(?P<period>.+?) (?:from |on )?{day}", words) or re.fullmatch(
        rf"{day} (?:in |(?=week$))(?P<period>.+)", words
    )
    if found is None:
        return None
    start, period = read_day(found["day"], today), read_period(found["period"])
    return start + period if start and period and not period % (7 * _DAY) else None


def _near_day(words: str, today: date, *, back: bool) -> date | None:
    """Reads "3/12" if only one order of day and month gives a day of these months."""
    found = re.fullmatch(r"(\d\d?)/(\d\d?)", words)
    if found is None:
        return None
    first = today - (_NEAR if back else 7 * _DAY)
    days = {read_day(found.expand(form), first) for form in (r"\1.\2.", r"\2.\1.")}
    near = [day for day in days if day and day <= first + _NEAR]
    return near[0] if len(near) == 1 else None


def _day_of_stretch(words: str, today: date, *, back: bool) -> date | None:
    stretch, is_end = re.subn("^(?:end of|ende) ", "", words)
    ends = read_stretch(stretch, today)
    if ends and ends[1] - ends[0] == _DAY:  # a weekend
        return ends[0] - 7 * _DAY * (ends[0] > today) if back else ends[1]
    return ends[is_end] if ends and (is_end or back) else None


def _end_of_month(words: str, today: date) -> date | None:
    found = re.fullmatch(r"(?:end of|ende) (\w+)", words)
    month = read_month(found[1], today) if found else None
    return month[1] if month else None


def _without(found: re.Match[str] | None, text: str) -> str:
    return " ".join((f"{text[: found.start()]} {text[found.end() :]}" if found else text).split())


def _corrected(word: str) -> str:
    """ "Thuesday" stays, because it can mean two days."""
    days = days_like(word) if word.isalpha() and word not in {*PARTS_OF_DAY, "monat"} else []
    return days[0] if len(days) == 1 else word


def read_shift(words: str) -> timedelta | None:
    """Reads a period that counts from now: "in two days", "3 hours ago"."""
    found = re.fullmatch(r"in (.+)|(.+) from (?:now|today)|(.+) ago|vor (.+)", words.lower())
    if found is None or (period := read_period("".join(found.groups("")))) is None:
        return None
    return period if found[1] or found[2] else -period


def read_stretch(words: str, today: date) -> tuple[date, date] | None:
    """Returns the first and the last day of "last week", "this month" or "the next 3 days"."""
    text = _LEADING.sub("", words.lower())
    if days := read_range(text, today):
        return days
    found = re.fullmatch(rf"(?:({NEXT})|{LAST}) (.+)", text)
    if found is None or (period := read_period(found[2])) is None:
        return None
    return (today, today + period) if found[1] else (today - period, today)


def read_time(words: str) -> time | None:
    """Reads "8", "8:30pm" and "6 in the evening"."""
    said = LooseDate.of(f"at {words.removeprefix('at ').removeprefix('um ')}")
    at = re.sub(r"(?<= )(\d\d?)(?: ?o'?clock)?$", r"\1:00", said.plain_time())
    try:
        found = read_date(f"today {at}", datetime.min, END_OF_DAY).time()
    except ValueError:
        return None
    if said.day or said.zone or not said.time:
        return None
    return time() if found == END_OF_DAY and "59" not in words else found
