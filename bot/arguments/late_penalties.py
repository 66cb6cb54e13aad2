"""A late penalty as it is typed, edited in a form, and explained. It is a rate or a list of steps."""

import re
from collections.abc import Sequence
from datetime import timedelta
from itertools import pairwise

from bot import arguments
from bot.client import LatePolicy, LateStep
from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Cells, Column, Kind, Rows
from bot.core.i18n import N_, _, ngettext, percentage
from protos.limits import LATE_INTERVAL_SECONDS_MAX, LATE_STEPS_MAX

_NOT_UNDERSTOOD = N_(
    "Enter the late penalty as 10%/day, 5%/hour, 20%/week or 10%/12h, "
    'or in steps as "10% at once, 30% after 1 day".'
)
_MINUTE = timedelta(minutes=1)
_MINUTES = {"minute": 1, "hour": 60, "day": 24 * 60, "week": 7 * 24 * 60}
_UNIT_WORDS = {
    **dict.fromkeys(("min", "minute", "minutes", "minuten"), "minute"),
    **dict.fromkeys(("h", "hour", "hours", "stunde", "stunden"), "hour"),
    **dict.fromkeys(("d", "day", "days", "tag", "tage", "tagen"), "day"),
    **dict.fromkeys(("w", "week", "weeks", "woche", "wochen"), "week"),
}
_PERCENT = r"(?P<percent>\d{1,3}) ?%? ?"
_COUNT = r"(?:(?P<count>\d{1,6}) ?|an? )?"
_UNIT = f"(?P<unit>{'|'.join(_UNIT_WORDS)})"
_RATE = re.compile(rf"{_PERCENT}(?:/ ?|(?:per|an?|(?:for )?(?:each|every)|pro) ){_COUNT}{_UNIT}?", re.ASCII)
_STEP = re.compile(rf"{_PERCENT}(?:(?:at )?once|sofort|(?:after|nach) {_COUNT}{_UNIT})", re.ASCII)


def parse(words: str) -> LatePolicy:
    """Reads `10%/day`, `10%/12h`, `10% at once, 30% after 1 day` or `none`. Raises BadValue."""
    words = " ".join(words.lower().split()).strip('"“”')
    if words in arguments.NONE_WORDS:
        return LatePolicy()
    rate = _RATE.fullmatch(words)
    if rate and (minutes := _minutes_in(rate)):
        return LatePolicy(_percent_in(rate), minutes * _MINUTE)
    steps = sorted(map(_step, re.split("[,;]", words)), key=lambda step: step.after_minutes)
    if len(steps) > LATE_STEPS_MAX:
        raise BadValue(_("A late penalty can have at most {count} steps.", count=LATE_STEPS_MAX))
    for earlier, later in pairwise(steps):
        if later.after_minutes == earlier.after_minutes:
            raise BadValue(_("Two steps begin at the same time. Change or remove one."))
        if later.percent <= earlier.percent:
            raise BadValue(_("A later step must cost more. Steps are not added up, so give each its total."))
    return LatePolicy(steps=tuple(steps))


def _step(words: str) -> LateStep:
    match = _STEP.fullmatch(words.strip())
    if match is None:
        raise BadValue(_NOT_UNDERSTOOD)
    return LateStep(_minutes_in(match), _percent_in(match))


def _percent_in(match: re.Match[str]) -> int:
    if not 1 <= int(match["percent"]) <= 100:
        raise BadValue(_NOT_UNDERSTOOD)
    return int(match["percent"])


def _minutes_in(match: re.Match[str]) -> int:
    """Returns 0 if there is no period. A number without a unit means hours."""
    if not (match["count"] or match["unit"]):
        return 0
    minutes = int(match["count"] or 1) * _MINUTES[_UNIT_WORDS[match["unit"] or "hour"]]
    if 60 * minutes > LATE_INTERVAL_SECONDS_MAX:
        raise BadValue(_("The period can be at most a year."))
    return minutes


def typed(policy: LatePolicy) -> str:
    """Writes what `parse` reads, which is all but the minimum."""
    if not policy:
        return "none"
    if policy.steps:
        return ", ".join(map(_typed_step, policy.steps))
    minutes = policy.interval // _MINUTE
    count, unit = _in_largest_unit(minutes)
    if count == 1:
        return f"{policy.percent}%/{unit}"
    return f"{policy.percent}%/{minutes}min" if minutes % 60 else f"{policy.percent}%/{minutes // 60}h"


def _typed_step(step: LateStep) -> str:
    if not step.after_minutes:
        return f"{step.percent}% at once"
    count, unit = _in_largest_unit(step.after_minutes)
    return f"{step.percent}% after {count} {unit}{'' if count == 1 else 's'}"


def _in_largest_unit(minutes: int) -> tuple[int, str]:
    unit = next(name for name in reversed(_MINUTES) if minutes % _MINUTES[name] == 0)
    return minutes // _MINUTES[unit], unit


# --- in a form ---


def _rows_of(words: str) -> list[Cells]:
    policy = parse(words)
    if policy.percent:
        return [row("every", policy.interval // _MINUTE, str(policy.percent))]
    return [row("after", step.after_minutes, str(step.percent)) for step in policy.steps]


def row(when: str, minutes: int, percent: str) -> Cells:
    if not minutes:
        return "once", "1", "day", percent
    count, unit = _in_largest_unit(minutes)
    return when, str(count), unit, percent


def _words_of(rows: Sequence[Cells]) -> str:
    parts = []
    for when, count, unit, percent in rows:
        if when == "every" and len(rows) > 1:
            raise BadValue(
                _("A rate must be the only row. For steps, choose “At once” or “After more than”.")
            )
        period = "" if when == "once" else f"{count} {unit}"
        parts.append(f"{_percent_cell(percent)}% {when} {period}")
    return typed(parse(",".join(parts)))


def _percent_cell(word: str) -> int:
    return arguments.whole_number(1, 100)(word.removesuffix("%"))


_WHEN = {"every": N_("For every"), "once": N_("At once"), "after": N_("After more than")}
_UNITS = (("minute", N_("Minutes")), ("hour", N_("Hours")), ("day", N_("Days")), ("week", N_("Weeks")))
_TIMED = ("every", "after")
ROWS = Rows(
    (
        Column(
            N_("When"),
            Kind.CHOICE,
            arguments.one_of(*_WHEN),
            tuple(_WHEN.items()),
            preset="every",
            later_preset="after",
        ),
        Column(N_("Number"), Kind.NUMBER, arguments.whole_number(1, 999_999), preset="1", only_for=_TIMED),
        Column(N_("Unit"), Kind.CHOICE, arguments.one_of(*_MINUTES), _UNITS, preset="day", only_for=_TIMED),
        Column(N_("Percent off"), Kind.NUMBER, _percent_cell),
    ),
    _rows_of,
    _words_of,
    N_("Add a penalty"),
    LATE_STEPS_MAX,
    hint=N_("Deduct per day or hour, or in steps. Example: 10% after one day, 25% after three."),
)


# --- in sentences ---


def describe(policy: LatePolicy) -> str:
    """ "10% of the points for every day started, but the score stays at 40% or more"."""
    if not policy:
        return _("none")
    (percent, when), *later = _parts(policy)
    first = _("{percent} of the points", percent=percent), when
    penalty = ", ".join(map(" ".join, [first, *later]))
    if not policy.minimum_percent:
        return penalty
    minimum = percentage(policy.minimum_percent)
    return _("{penalty}, but the score stays at {minimum} or more", penalty=penalty, minimum=minimum)


def explain(policy: LatePolicy, late_by: timedelta, late_days: int) -> str:
    """ "27 hours late, 10% for every day started"."""
    rule = ", ".join(map(" ".join, _parts(policy)))
    if policy.steps:
        rule = _("{steps}, not counting the free late days", steps=rule) if late_days else rule
        return f"{_late_by(late_by)} ({rule})"
    penalty = f"{_late_by(late_by)}, {rule}"
    return _("{penalty} after the free late days", penalty=penalty) if late_days else penalty


def _parts(policy: LatePolicy) -> list[tuple[str, str]]:
    """The percentage of the rate or of each step, and when it is deducted."""
    if not policy.steps:
        return [(percentage(policy.percent), _for_every(policy.interval))]
    first, *later = [(percentage(step.percent), _after(step.after_minutes)) for step in policy.steps]
    return [first, *((_("{percent} in all", percent=percent), when) for percent, when in later)]


def _after(minutes: int) -> str:
    if not minutes:
        return _("at once")
    if minutes % 60:
        return ngettext("after {count} minute", "after {count} minutes", minutes)
    if minutes % _MINUTES["day"]:
        return ngettext("after {count} hour", "after {count} hours", minutes // 60)
    return ngettext("after {count} day", "after {count} days", minutes // _MINUTES["day"])


def _for_every(interval: timedelta) -> str:
    minutes = interval // timedelta(minutes=1)
    match minutes:
        case 1:
            return _("for every minute started")
        case 60:
            return _("for every hour started")
        case 1440:
            return _("for every day started")
        case 10080:
            return _("for every week started")
    if minutes % 60:
        return _("for every {minutes} minutes started", minutes=minutes)
    return _("for every {hours} hours started", hours=minutes // 60)


def _late_by(span: timedelta) -> str:
    minutes = span // timedelta(minutes=1)
    if minutes < 120:
        return ngettext("{count} minute late", "{count} minutes late", minutes)
    if minutes < 48 * 60:
        return ngettext("{count} hour late", "{count} hours late", minutes // 60)
    return ngettext("{count} day late", "{count} days late", minutes // (24 * 60))
