"""Nodes up to 0.5.0 do not send the state of an assignment. Without it, a student would get no warning that
work is late, and no reminder before a cut-off. So these are the rules of 0.5.0, and they never change."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from bot.client.derived import Assignment
from bot.client.values import Access


def with_estimated_state(assignment: Assignment, now: datetime) -> Assignment:
    rules = assignment.rules
    closes = rules.cutoff and max(rules.cutoff, assignment.due)
    opens_later = rules.opens if rules.opens and now < rules.opens else None
    used = assignment.submissions if assignment.duty else 0  # staff read the number for the class
    attempts_left = max(0, rules.attempts_max - used) if rules.attempts_max else None
    refusals = {
        Access.WITHDRAWN: assignment.withdrawn,
        Access.PAST_TERM: assignment.past_term,
        Access.ON_PAPER: rules.on_paper,
        Access.NOT_OPEN: opens_later,
        Access.CLOSED: closes and _end(closes) <= now,
        Access.ATTEMPTS_USED: attempts_left == 0,
    }
    access = next(filter(refusals.get, refusals), Access.OPEN)
    return replace(
        assignment,
        is_estimated=True,
        access=access,
        past_due=_end(assignment.due) <= now,
        past_due_for_class=_end(assignment.everybodys_due) <= now,
        late_from=_end(assignment.due),
        opens_later=opens_later,
        closes=closes,
        closed_since=_end(closes) if closes and access is Access.CLOSED else None,
        attempts_left=attempts_left,
    )


def _end(deadline: datetime) -> datetime:
    return deadline.replace(second=0, microsecond=0) + timedelta(minutes=1)
