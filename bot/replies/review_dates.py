"""What a new due date does to the peer reviews of an assignment."""

from dataclasses import replace
from datetime import timedelta

from bot.client import AssignmentContent
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos.limits import REVIEW_DAYS
from protos.rules.dates import moved_cutoff


def with_time_for_reviews(
    calendar: Calendar, before: AssignmentContent, after: AssignmentContent
) -> AssignmentContent:
    """A date for the reviews stays, unless the new due date would leave no time for them."""
    until = after.rules.reviews_until
    if not after.rules.reviews or until is None or after.due < until:
        return after
    until = moved_cutoff(until, before.due, after.due, calendar.course_zone)
    return replace(after, rules=replace(after.rules, reviews_until=until))


def review_lines(
    calendar: Calendar, before: AssignmentContent, after: AssignmentContent, *, was_due: bool = False
) -> list[str]:
    """`was_due`: the nodes say that the former date has passed."""
    if before.due == after.due or not after.rules.reviews:
        return []
    until = after.rules.reviews_until
    end = until or after.due + timedelta(days=REVIEW_DAYS)
    dates = {"start": calendar.deadline(after.due), "end": calendar.deadline(end)}
    if calendar.is_past(end):
        lines = [_("The time for peer reviews has then ended: {end}.", end=dates["end"])]
    elif until and until == before.rules.reviews_until:
        lines = [_("Peer reviews then begin on {start}, and still end on {end}.", **dates)]
    else:
        lines = [_("Peer reviews then begin on {start}, and end on {end}.", **dates)]
    if before.rules.reviews and was_due and after.due > before.due:
        lines.append(_("Students who have begun to review cannot hand in again, nor can their teammates."))
    return lines
