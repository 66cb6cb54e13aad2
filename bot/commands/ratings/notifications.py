"""Notifications about the ratings of teammates."""

from bot.client import Assignment, Event
from bot.commands.ratings import router
from bot.commands.routing import Notice, menu_button
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos import lms_pb2 as lms


@router.notification(Assignment, lms.EVENT_KIND_RATINGS_REQUESTED)
def ratings_requested(event: Event, assignment: Assignment, calendar: Calendar) -> Notice | None:
    if assignment.rules.ratings_due is None or assignment.withdrawn:
        return None
    return Notice(
        _("Rate your team for {assignment}", assignment=assignment.label),
        _(
            "The ratings are due {when}. Only the staff see them.",
            when=calendar.deadline(assignment.rules.ratings_due),
        ),
        menu_button("rateteam", assignment.id),
    )
