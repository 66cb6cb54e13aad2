"""Rewrites the dates of sentences, such as "5pm on the 20th", into the forms of `core/date_phrases`.

A typed command does not take these forms, because they would change where its date ends and its text begins.
Unknown words stay, so that the parser refuses them.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta

from bot.core.date_phrases import END_OF_DAY, PARTS_OF_DAY, WEEKDAY_WORDS, days_like, read_date
from bot.core.dates import ZONE_NAME
from bot.understanding.values.number_words import read_period
from protos.shared.words import folded, number

_DAY = timedelta(days=1)
_WEEKDAY = "|".join(WEEKDAY_WORDS)
_PARTS = "|".join(PARTS_OF_DAY)
_SPELLINGS = {
    r"\b(?:tmrw?|tomoz)\b": "tomorrow",
    r"['’]s\b|\bcoming |,? (?:at )?(?:the )?same time": "",
    r"\b(?:eod|end of (?:the )?day)\b": "23:59",
    r"\b(?:last night|overnight|über nacht)\b": "yesterday night",
    r"\bwk\b": "week",
    r"\bnxt\b": "next",
    r"^(?:within|innerhalb von)\b": "in",
    r"^tonight$": "today night",
    r"\btonight\b": "today evening",
    rf"\bthis (?={_PARTS})": "today ",
    r"(?:(?<=tag)|(?<=woch)|(?<=heute)|(?<=gestern)) ?morgen\b": " früh",
    rf"(?:(?<=tag)|(?<=woch))(?={_PARTS}|mittag)": " ",
}
_LEADING = re.compile(
    r"^(?:(?:on|by|until|till?|to|for|from|since|before|the|am|ab|bis|seit|vom|zum|de[mnr]) )+"
)
_TIME = re.compile(
    r"(?<![^ ])(?:(?:at|um|by|@) )?(\d\d?(?:[:.]\d\d)? ?(?:[ap]\.?m\.?|uhr|o'?clock)|\d\d?:\d\d"
    r"|noon|midday|midnight|mittags?|mitternacht|(?<=at |um )\d\d?(?:\.\d\d)?)(?![^ ])"
)
_PART = re.compile(rf"\b(?:in the |at |am )?({_PARTS})\b")
_DAYS_AGO = {"yesterday": 1, "gestern": 1, "vorgestern": 2, "day before yesterday": 2}
_THIS, _NEXT, _LAST = (
    r"this|the|all|current|diese\w?|der|des",
    r"next|n(?:ä|ae)chste\w?|kommende\w?",
    r"last|past|previous|letzte\w?|vorige\w?",
)
_STRETCH = re.compile(
    rf"(?:(?:{_THIS}) |({_NEXT}) |({_LAST}) )?(?:(weekend|wochenende)|(week|woche)|month|monats?)"
)


@dataclass(frozen=True, slots=True)
class LooseDate:
    """Each field can be empty."""

    day: str
    time: str
    part_of_day: str
    zone: str

    @classmethod
    def of(cls, words: str) -> LooseDate:
        zone = re.search(rf"\b(?:{ZONE_NAME})\b", words, re.IGNORECASE)
        text = " ".join(map(_corrected, _without(zone, words).lower().replace(",", " ").split()))
        for pattern, plain in _SPELLINGS.items():
            text = re.sub(pattern, plain, text)
        text = re.sub(r"(?<=\bat |\bum )\w+", lambda hour: str(number(folded(hour[0])) or hour[0]), text)
        at = _TIME.search(text)
        text = _without(at, text)
        part = _PART.search(text)
        day = _LEADING.sub("", f"{_without(part, text)} ").strip()
        return cls(day, at[1] if at else "", part[1] if part else "", zone[0].upper() if zone else "")

    @property
    def is_weekday(self) -> bool:
        return re.fullmatch(rf"(?:(?:{_NEXT}) )?(?:{_WEEKDAY})\.?", self.day) is not None

    def plain_day(self, today: date, *, back: bool, start: date | None = None) -> str:
        """ "The 20th" is the first one from `start` on, or with `back` the last one."""
        if self.day in _DAYS_AGO:
            return str(today - _DAYS_AGO[self.day] * _DAY)
        if last := re.fullmatch(rf"(?:{_LAST}) ({_WEEKDAY})", self.day):
            return str(read_date(last[1], datetime.combine(today, time()), END_OF_DAY, back=True).date())
        if nth := re.fullmatch(rf"((?:{_WEEKDAY}) )?(?:the |den )?(\d\d?)(?:st|nd|rd|th|\.|ten)", self.day):
            days = ((start or today) + (-count if back else count) * _DAY for count in range(63))
            return next((f"{nth[1] or ''}{day}" for day in days if day.day == int(nth[2])), self.day)
        stretch, is_end = re.subn("^(?:end of|ende) ", "", self.day)
        ends = read_stretch(stretch, today)
        if ends and ends[1] - ends[0] == _DAY:  # a weekend
            return str(ends[0] - 7 * _DAY * (ends[0] > today) if back else ends[1])
        if ends and (is_end or back):
            return str(ends[is_end])
        return self.day if (shift := read_shift(self.day)) is None else str(today + shift)

    def plain_time(self, default: str = "") -> str:
        """The night is the end of its day. For another part of the day, the parser asks for the time."""
        is_night = self.part_of_day in {"night", "nacht"}
        if not self.time:
            return f"{END_OF_DAY:%H:%M}" if is_night else self.part_of_day or default
        is_clear_hour = self.time.isdecimal() and int(self.time) >= 12
        return f"{self.part_of_day} at {self.time}{':00' * is_clear_hour}".strip()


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
    if found := _STRETCH.fullmatch(text):
        step = bool(found[1]) - bool(found[2])
        if found[3] or found[4]:
            sunday = today + (6 - today.weekday() + 7 * step) * _DAY
            return sunday - (1 if found[3] else 6) * _DAY, sunday
        first = (today.replace(day=15) + 30 * step * _DAY).replace(day=1)
        return first, (first + 31 * _DAY).replace(day=1) - _DAY
    found = re.fullmatch(rf"(?:({_NEXT})|{_LAST}) (.+)", text)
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
