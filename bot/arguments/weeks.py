"""Dates that count from the start of the term, such as "week 3 fri 18:00", and weeks in names of files."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from pathlib import PurePosixPath
from zoneinfo import ZoneInfo

from bot.client import Assignment, Material
from bot.client.weeks import week_id
from bot.core.bad_values import BadValue
from bot.core.date_reader import END_OF_DAY, MORNING, read_date
from bot.core.i18n import _
from bot.core.phrases import shorten
from protos.limits import WEEKS_MAX
from protos.rules.dates import moved

WEEK = timedelta(weeks=1)
NOW = "now"

_IN_NAME = re.compile(r"(?:(?<![^\W\d_])(week|woche|wk)[ _.-]*|^w)(\d{1,2})(?![^\W_])", re.IGNORECASE)
_NUMBER = r"(?<!\d)(\d{1,2})(?!\d|\.\d{3})"
_NUMBERED = re.compile(
    rf"(?:^|lec(?:ture)?|ch(?:ap|apter)?|hw|set|lab|sheet|blatt|session|unit|slides?)[ _.-]*+{_NUMBER}",
    re.IGNORECASE,
)
_TASK_NUMBER = re.compile(
    r"(?<![^\W\d_])(?:hw|homework|assignment|pset|ps|lab|sheet|blatt|task|exercise|project|quiz)"
    rf"[ _.-]*+{_NUMBER}|(?:^|/){_NUMBER}[^/]*+/",
    re.IGNORECASE,
)
_DATE = re.compile(
    r"(?:(?:week|woche) ?(?P<week>\d{1,2})\b[ ,]*)?(?P<day>.*?)"
    r" ?(?:\+ ?(?P<count>\d{1,3}) ?(?P<unit>[hdw])[a-z]*)?"
)
_YEAR = re.compile(r"\d{4}")
_WEEKDAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")


def week_in(path: PurePosixPath) -> int | None:
    """The week in a path such as "week03/slides.pdf", "Woche 3 - Schleifen/a.py" or "labs/week-3.md"."""
    found = next(filter(None, map(_IN_NAME.search, path.parts)), None)
    return None if found is None else int(found[2])


def week_of(item: Material | Assignment) -> int | None:
    """The week that staff or the folder give it, or else the one in its topic or title."""
    if item.placement.week is not None:
        return item.placement.week
    return week_in(PurePosixPath(item.topic if isinstance(item, Material) else "", item.title))


def task_number(path: PurePosixPath) -> int | None:
    """The week in a path, or else the number in one such as "homework3/README.md" or "03_loops/quiz.txt"."""
    week, found = week_in(path), _TASK_NUMBER.search(str(path))
    return int(found[1] or found[2]) if found and week is None else week


def needs_week(words: str) -> bool:
    """Whether a date such as "fri 18:00" means nothing without a week. Raises BadValue."""
    parts = _parts(words)
    day = parts["day"]
    return bool(day) and not (parts["week"] or _YEAR.search(day) or any(map(str.isdigit, day.split()[0])))


def numbered_week(path: PurePosixPath) -> int:
    """The number in a path such as "slides/cs1-lecture03.pdf" or "03_loops/a.py", or else 1."""
    parts = [*path.parent.parts, path.stem]
    found = [*map(_NUMBERED.search, parts), *(re.search(f"{_NUMBER}$", part) for part in parts)]
    return next((max(int(each[1]), 1) for each in found if each), 1)


def week_named(words: str) -> int | None:
    """The week if the words are only its name, such as "Week 3"."""
    found = _IN_NAME.fullmatch(words.strip(" .?!"))
    return None if found is None else int(found[2])


def week_word(words: str) -> str:
    """Parses "3", "week 3" or the id "W3", and returns the number or the id. Raises BadValue."""
    if re.fullmatch("W?[0-9]{1,2}", words.strip()):
        return words.strip()
    if (number := week_named(words)) is None:
        raise BadValue(_("“{words}” is not a week. Enter its number, such as 3.", words=shorten(words)))
    return str(number)


def parse_week_id(words: str) -> str:
    """Raises BadValue."""
    return week_id(week_meant(week_word(words), {}))


def week_meant(word: str, titles: Mapping[int, str]) -> int:
    """The number of the week that a `week_word` means. A week that was renamed to "Week 5" is week 5 for
    people. `titles` has the title of each week by its number."""
    number = int(word.removeprefix("W"))
    called_so = [week for week, title in titles.items() if week_in(PurePosixPath(title)) == number]
    if word.startswith("W") or number in called_so or not called_so:
        return number
    return called_so[0]


def week_name(number: int, title: str) -> str:
    return title or _("Week {number}", number=number)


def readable(name: str) -> str:
    """Turns "week03-while_loops" into "Week 3: while loops"."""
    found = _IN_NAME.match(name)
    rest = re.sub(r"[\s_-]+", " ", name[found.end() if found else 0 :]).strip(" :.–")
    if found is None:
        return rest
    word = "Woche" if (found[1] or "").lower() == "woche" else "Week"
    return f"{word} {int(found[2])}: {rest}".removesuffix(": ")


@dataclass(frozen=True, slots=True)
class Weeks:
    """A week is seven days, from the weekday of `start`. Times are those of the course's clock."""

    zone: ZoneInfo
    start: date | None = None
    breaks: tuple[date, ...] = ()
    """The weeks with these days are not counted."""
    opens: str = ""
    """When a week opens, such as "mon 9:00". Empty: in the morning of its first day."""

    def opening(self, words: str, week: int | None) -> datetime:
        """Reads an opening time. `week` applies if the words name no week. Raises BadValue."""
        return self._read(words, week, MORNING, self.opens)

    def beginning(self, week: int | None) -> datetime | None:
        """The midnight at which the week begins, or None without a week or a start. Raises BadValue."""
        return None if week is None or self.start is None else self._read("", week, time(), "")

    def due(self, words: str, week: int | None) -> datetime:
        """Reads a due date. The defaults are the end of the day and the last day of the week."""
        return self._read(words, week, END_OF_DAY, "")

    def cutoff(self, words: str, week: int | None, due: datetime) -> datetime:
        """Reads a cut-off like a due date, except that "+2d" counts from the due date."""
        found = _parts(words)
        if found["week"] or found["day"]:
            return self.due(words, week)
        return moved(due, _span(found), self.zone)

    def written(self, moment: datetime) -> str:
        """The moment as a date for a course file without breaks."""
        local = moment.astimezone(self.zone)
        week = (local.date() - self._first_day(1)) // WEEK + 1
        day = f"week {week} {_WEEKDAYS[local.weekday()]}" if 0 <= week <= WEEKS_MAX else f"{local:%Y-%m-%d}"
        return f"{day} {local:%H:%M}"

    def _read(self, words: str, week: int | None, default_time: time, default_day: str) -> datetime:
        parts = _parts(words)
        day, span = parts["day"], _span(parts)
        week = int(parts["week"]) if parts["week"] else week
        try:
            if _YEAR.search(day):
                return self._in_utc(read_date(day, datetime.min, default_time) + span)
            if week is None and needs_week(words):
                raise BadValue(_("“{words}” needs a week, as in week 3 fri 18:00.", words=shorten(words)))
            week = 1 if week is None else week
            if parts["unit"] == "w":
                week, span = week + int(parts["count"]), timedelta()
            first = datetime.combine(self._first_day(week), time())
            if not (day := day or default_day):
                is_last_day = default_time == END_OF_DAY and parts["unit"] != "d"
                return self._in_utc(datetime.combine(first + timedelta(6 * is_last_day), default_time) + span)
            moment = read_date(day, first - timedelta(seconds=1), default_time)
            if moment < first or (parts["week"] and moment >= first + WEEK):
                raise ValueError(words)
            return self._in_utc(moment + span)
        except BadValue:
            raise
        except ValueError, OverflowError:
            raise _no_date(words) from None

    def _in_utc(self, local: datetime) -> datetime:
        return local.replace(tzinfo=self.zone).astimezone(UTC)

    def _first_day(self, week: int) -> date:
        """Raises BadValue without a start."""
        if self.start is None:
            raise BadValue(_("Weeks need their first day. Begin course.toml with a line: start = 2027-02-01"))
        passed = week - 1
        for skipped in sorted({(day - self.start) // WEEK for day in self.breaks}):
            passed += 0 <= skipped <= passed
        return self.start + passed * WEEK


def _parts(words: str) -> re.Match[str]:
    """Raises BadValue."""
    found = _DATE.fullmatch(" ".join(words.lower().split())[:100])
    if found is None or found["day"].startswith(("+", "-")):
        raise _no_date(words)
    return found


def _span(found: re.Match[str]) -> timedelta:
    hours = {"h": 1, "d": 24, "w": 7 * 24}.get(found["unit"], 0)
    return timedelta(hours=hours * int(found["count"] or 0))


def _no_date(words: str) -> BadValue:
    examples = _("Use week 3 fri 18:00, fri +1w or 2027-02-19 18:00.")
    return BadValue(_("“{words}” is not a date. {examples}", words=shorten(words), examples=examples))
