"""Reads a late penalty as the rows of its form.

A penalty is one rate or a list of steps. So a rate with a grace period, a cap or an end is written as steps.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta

from bot.arguments import late_penalties
from bot.core.declarations.inputs import Cells
from bot.core.turn import form_rows
from bot.understanding.tags import Span
from bot.understanding.values.late_rules import is_limit, is_whole_rule
from bot.understanding.values.number_words import POINTS, in_figures, plain_number, read_number, read_period
from bot.understanding.values.slot import Slot
from protos.limits import LATE_STEPS_MAX

_ALL = 100
_IN_POINTS = re.compile(rf"\w+ {POINTS}", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class _Step:
    """Times are in minutes after the deadline. None is what the sentence does not say."""

    percent: int | None
    start: int | None = 0
    every: int = 0
    """Of a rate."""


async def read_penalty(slot: Slot) -> list[str]:
    """What is not said of a rate stays as it is. A new penalty without a period is deducted at once."""
    if not any(span.part for span in slot.spans):
        return [in_figures(slot.one())]
    source = slot.job.source
    is_new = not slot.earlier and is_whole_rule(source, slot.job.spans)
    rows = [] if is_new else form_rows.cells_in(late_penalties.ROWS, await slot.current())
    steps, ends = _steps(slot, [*map(_step_in, rows)]), slot.take("until")
    limits = slot.take("within")
    if limits and len(limits) >= len(steps):
        if is_limit(source, limits[-1], slot.job.spans):
            ends = ends or limits[-1:]
        elif len(steps) == 1:
            slot.give_up(limits)
    plain = [*map(_row, steps)]
    if graces := slot.take("grace"):
        steps[:1] = [replace(step, start=_minutes(slot, graces[-1])) for step in steps[:1]]
    if ends and not (steps and steps[-1].percent == _ALL and not steps[-1].every):
        steps.append(_Step(_ALL))
    if ends:
        steps[-1] = _Step(_ALL, _minutes(slot, ends[-1]))
    cap = _percent(slot.one("cap"))
    rows = [*map(_row, _without_rates(steps, cap or _ALL))]
    if len(rows) > LATE_STEPS_MAX or not rows:
        slot.give_up([*graces, *ends, *slot.take("cap")])
        rows = plain
    return [form_rows.word_for(late_penalties.ROWS, rows)]


def _steps(slot: Slot, stored: Sequence[_Step]) -> list[_Step]:
    """Pairs the percentages with the periods, in their order."""
    said, periods = slot.take("percent", "credit"), slot.take("after", "within")
    rates = [span for span in slot.take("per") if span.fixed != "once"]
    only = stored[0] if len(stored) == 1 else _Step(None)
    if not (said or slot.has("per", "after")):
        return list(stored) or [_Step(None)] * (not slot.has("until"))
    percents = [_deduction(slot, span, is_credit=span.part == "credit" and not rates) for span in said]
    percents = percents or [only.percent]
    starts = [_minutes(slot, span) for span in periods]
    if len(starts) < len(percents) or periods[-1].part == "within":
        starts.insert(0, 0)
    starts += [None] * len(percents)
    steps = [_Step(*pair) for pair in zip(percents, starts, strict=False)]
    if len(steps) == 1 and not slot.has("per", "after", "within", "credit"):
        return [replace(only, percent=percents[0])] if percents[0] != _ALL else steps
    for rate in rates:
        at = min(range(len(said)), key=lambda at: abs(said[at].start - rate.start), default=0)
        steps[at] = replace(steps[at], every=_in_minutes(read_period(rate.fixed)) or 0)
    return steps


def _without_rates(steps: Sequence[_Step], cap: int) -> list[_Step]:
    """A rate stays only if it says all."""
    found: list[_Step] = []
    for step, following in zip(steps, [*steps[1:], None], strict=False):
        total = (found[-1].percent or 0) if found else 0
        if step.every and step.percent and step.start is not None and total < cap:
            end = following and following.start
            starts = range(step.start, end or step.start + _ALL * step.every, step.every)
            totals = [*range(total + step.percent, cap, step.percent), cap]
            found += map(_Step, totals, starts, strict=False)
            if found[-1].percent == _ALL and step is steps[0] and not step.start:
                return [step]
        elif step.percent != 0 and total < _ALL:
            found.append(step)
    return found


def _step_in(row: Cells) -> _Step:
    when, number, unit, percent = row
    minutes = 0 if when == "once" else _in_minutes(read_period(f"{number} {unit}"))
    return _Step(_percent(percent), 0, minutes or 0) if when == "every" else _Step(_percent(percent), minutes)


def _row(step: _Step) -> Cells:
    percent = "" if step.percent is None else str(step.percent)
    if step.start is None:
        return "after", "", "day", percent
    return late_penalties.row("every" if step.every else "after", step.every or step.start, percent)


def _deduction(slot: Slot, span: Span, *, is_credit: bool) -> int | None:
    """Points are a percentage only of one assignment, and only if that is a whole number."""
    percent = _percent(slot.word(span))
    if percent is None or not _IN_POINTS.match(slot.job.source.text, span.start):
        return _ALL - percent if is_credit and percent is not None and percent <= _ALL else percent
    share = divmod(_ALL * percent, slot.assignment.maximum) if slot.assignment else None
    if share is None or share[1]:
        slot.give_up([span])
        return None
    return share[0]


def _percent(words: str) -> int | None:
    number = read_number(plain_number(words))
    return None if number is None or number != int(number) else int(number)


def _minutes(slot: Slot, span: Span) -> int | None:
    """Reads also "the second day" and "a 15-minute grace period"."""
    number, _space, unit = slot.typed(span).rpartition(" ")
    return _in_minutes(read_period(slot.typed(span)) or read_period(f"{read_number(number)} {unit}"))


def _in_minutes(period: timedelta | None) -> int | None:
    return None if period is None else period // timedelta(minutes=1)
