"""The kinds of values that settings have. Each says how a value is typed, shown, edited and exported."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from bot import arguments
from bot.arguments import assignment_rules, late_penalties
from bot.arguments.weeks import NOW, Weeks
from bot.core import phrases
from bot.core.date_reader import MORNING
from bot.core.dates import Calendar
from bot.core.declarations.inputs import Input, Kind, Parser
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.i18n import N_, LazyText, _, ngettext

EXCERPT_CHARACTERS_MAX = 80
CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f\u2028\u2029]")
OPENING_TIME = f"{MORNING:%H:%M}"
"""What a form or a sentence adds to the day of an opening."""


@dataclass(frozen=True, slots=True)
class ValueKind[T]:
    """No function gets None, which stands for a missing value."""

    parse: Callable[[str], T]
    """Reads a typed value. Raises BadValue."""
    input: Input
    """The field in a form."""
    typed: Callable[[T], str] = str
    """Writes what `parse` reads."""
    shown: Callable[[T], str] | None = None
    """The value on a card. Default: as it is typed."""
    from_file: Callable[[str], T] | None = None
    """Reads a value of course.toml, where true is "yes". Default: as it is typed."""
    to_file: Callable[[T], object] | None = None
    """The value for course.toml. Default: as it is typed."""
    compared: Callable[[T], object] | None = None
    """The part of a value that a sync compares. Courses store its digest, so it must never change."""


@dataclass(frozen=True, slots=True)
class FileDates:
    """What the dates in an entry of course.toml count from."""

    weeks: Weeks
    week: int | None = None
    due: datetime | None = None


@dataclass(frozen=True, slots=True)
class DateKind:
    """A date depends on the chat's calendar, and in course.toml on the weeks of the term."""

    from_file: Callable[[str, FileDates], datetime | None]
    is_opening: bool = False
    """Something becomes visible at this time. A day means its morning, and all past times mean the same."""
    counts_from: str = ""
    """The setting from which a period in a sentence counts, while this one has no value."""

    def in_chat(self, calendar: Calendar, *, allows_past: bool) -> ValueKind[datetime]:
        field = Input(Kind.DATE, meaning=Meaning(Sort.DATE, counts_from=self.counts_from))
        if self.is_opening:
            parse = calendar.parse_any_opening if allows_past else calendar.parse_opening
            return ValueKind(parse, replace(field, time=OPENING_TIME), calendar.canonical, calendar.absolute)
        parse = calendar.parse_any if allows_past else calendar.parse
        return ValueKind(parse, field, calendar.canonical, calendar.deadline)

    def to_file(self, moment: datetime | None, weeks: Weeks) -> str | None:
        if moment is None:
            return NOW if self.is_opening else None
        return weeks.written(moment)


def line(characters_max: int, *, may_be_empty: bool = False) -> ValueKind[str]:
    """With `may_be_empty`, course.toml can have "" for it."""
    parse = arguments.bounded(characters_max)

    def from_file(words: str) -> str:
        return "" if may_be_empty and not words else parse(CONTROL_CHARACTER.sub(" ", words))

    return ValueKind(parse, Input(Kind.LINE), from_file=from_file, compared=str.strip)


def text(characters_max: int) -> ValueKind[str]:
    """A text of several lines. A card shows its beginning."""
    return ValueKind(
        arguments.bounded(characters_max),
        Input(Kind.TEXT),
        shown=lambda words: f"“{phrases.excerpt(' '.join(words.split()), EXCERPT_CHARACTERS_MAX)}”",
        compared=lambda words: words.strip().splitlines(),
    )


def number(least: int, most: int, unit: Unit | None = None) -> ValueKind[int]:
    field = Input(Kind.NUMBER, meaning=Meaning(Sort.NUMBER, unit))
    return ValueKind(arguments.whole_number(least, most), field, to_file=int)


def minutes(most: int) -> ValueKind[int]:
    return replace(
        number(0, most, Unit.MINUTES),
        shown=lambda count: ngettext("{count} minute", "{count} minutes", count),
    )


def days(most: int) -> ValueKind[int]:
    return replace(
        number(0, most, Unit.DAYS), shown=lambda count: ngettext("{count} day", "{count} days", count)
    )


def choice(choices: Mapping[str, tuple[Any, LazyText]]) -> ValueKind[Any]:
    """`choices` has the value and the label for each word that can be typed."""
    words = {value: word for word, (value, _label) in choices.items()}
    labels = dict(choices.values())
    read_word = arguments.one_of(*choices)
    field = Input(Kind.CHOICE, tuple((word, labels[value]) for value, word in words.items()))
    parse = Parser(lambda word: choices[read_word(word)][0], field)
    return ValueKind(parse, field, lambda value: words[value], lambda value: str(labels[value]))


def _opening(words: str, dates: FileDates) -> datetime | None:
    return None if words.lower() == NOW else dates.weeks.opening(words, dates.week)


def _deadline(words: str, dates: FileDates) -> datetime:
    return dates.weeks.due(words, dates.week)


def _later_deadline(words: str, dates: FileDates) -> datetime:
    return dates.weeks.cutoff(words, dates.week, dates.due) if dates.due else _deadline(words, dates)


SWITCH: ValueKind[bool] = ValueKind(
    arguments.yes_or_no,
    Input(Kind.SWITCH),
    typed=lambda is_on: "yes" if is_on else "no",
    shown=lambda is_on: _("yes") if is_on else _("no"),
    to_file=bool,
)
"""A check box, for a setting that is off by default."""
YES_OR_NO = replace(SWITCH, input=Input(Kind.CHOICE, (("yes", N_("yes")), ("no", N_("no")))))
"""For a setting whose default is yes, or depends on something else."""
PERCENT = ValueKind(assignment_rules.percent, Input(Kind.LINE), lambda percent: f"{percent}%")
OPENING = DateKind(_opening, is_opening=True)
DEADLINE = DateKind(_deadline, counts_from="opens")
LATER_DEADLINE = DateKind(_later_deadline, counts_from="due")
"""In course.toml, "+2d" counts from the due date."""
RUBRIC = ValueKind(
    assignment_rules.rubric,
    Input(Kind.LINE, rows=assignment_rules.RUBRIC_ROWS, meaning=Meaning(Sort.NAMED_NUMBERS)),
    typed=assignment_rules.rubric_text,
    shown=lambda rubric: ", ".join(f"{part.criterion} {part.points}" for part in rubric),
    to_file=lambda rubric: assignment_rules.rubric_text(rubric, ", "),
)
LATE_PENALTY = ValueKind(
    late_penalties.parse,
    Input(Kind.LINE, rows=late_penalties.ROWS, meaning=Meaning(Sort.PENALTY)),
    typed=late_penalties.typed,
    shown=late_penalties.describe,
)
"""Its minimum is a setting of its own."""
