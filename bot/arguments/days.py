"""Days as people name them, in the time zone of the chat: "this week", "by Friday", "today at 13:03"."""

from dataclasses import dataclass
from datetime import date, datetime

from babel.dates import format_date

from bot.core.date_reader import read_day, read_range
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.i18n import N_, _, current_language

TODAY, TOMORROW, WEEKEND = "today", "tomorrow", "this weekend"
THIS_WEEK, NEXT_WEEK, THIS_MONTH = "this week", "next week", "this month"
BY = "by "
_GERMAN = {
    "heute": TODAY,
    "morgen": TOMORROW,
    "am wochenende": WEEKEND,
    "diese woche": THIS_WEEK,
    "nächste woche": NEXT_WEEK,
    "diesen monat": THIS_MONTH,
}


@dataclass(frozen=True, slots=True)
class Days:
    first: date
    last: date
    name: str
    """For the end of a sentence: "this week", "by Fri 6 Nov"."""
    words: str
    """What `read_days` reads as these days, also later."""

    def include(self, moment: datetime, calendar: Calendar) -> bool:
        return self.first <= day_of(moment, calendar) <= self.last


def day_of(moment: datetime, calendar: Calendar) -> date:
    return date.fromisoformat(calendar.on_clock(moment).partition(" ")[0])


def read_days(calendar: Calendar, typed: str) -> Days:
    """Reads the names above, a date, "by fri" and "mon - fri". A week ends on Sunday. Raises BadValue."""
    words = " ".join(typed.lower().split())
    words = _GERMAN.get(words, words)
    today = day_of(calendar.now(), calendar)
    names = {
        TODAY: _("today"),
        TOMORROW: _("tomorrow"),
        WEEKEND: _("this weekend"),
        THIS_WEEK: _("this week"),
        NEXT_WEEK: _("next week"),
        THIS_MONTH: _("this month"),
    }
    if words in names and (days := read_range(words, today)):
        return Days(*days, names[words], words)
    if words in names and (day := read_day(words, today)):
        return Days(day, day, names[words], words)
    start, _dash, end = words.rpartition(" - ")
    last = day_of(calendar.parse_any(end), calendar)
    shown = format_date(last, _("EEE d MMM"), current_language())
    if start:
        first = day_of(calendar.parse_any(start), calendar)
        begins = format_date(first, _("EEE d MMM"), current_language())
        return Days(
            first, last, _("between {first} and {last}", first=begins, last=shown), f"{first} - {last}"
        )
    if words.startswith((BY, "until ", "bis ")):
        return Days(today, last, _("by {day}", day=shown), f"{BY}{last}")
    return Days(last, last, _("on {day}", day=shown), str(last))


def on_day(moment: datetime, calendar: Calendar) -> str:
    """ "today at 13:03", or "on Fri 6 Nov 2026 18:00 CET" if it is more than a day away."""
    time = calendar.on_clock(moment).partition(" ")[2]
    match (day_of(moment, calendar) - day_of(calendar.now(), calendar)).days:
        case -1:
            return _("yesterday at {time}", time=time)
        case 0:
            return _("today at {time}", time=time)
        case 1:
            return _("tomorrow at {time}", time=time)
    return _("on {day}", day=calendar.absolute(moment))


def since_arg(calendar: Calendar, *, named: bool = False) -> Arg:
    prompt = N_("Since when? For example 2026-11-30, fri 18:00 or -7d.")
    return DateArg("since", prompt, calendar.parse_since, calendar=calendar, required=False, named=named)
