"""Notifications about terms."""

from bot.client import Event, Term
from bot.commands.course import router
from bot.commands.routing import Notice, menu_button
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos import lms_pb2 as lms


@router.notification(Term, lms.EVENT_KIND_TERM_ENDED, lms.EVENT_KIND_TERM_STARTED)
def term_changed(event: Event, term: Term, calendar: Calendar) -> Notice:
    """Notifies the students of a term that has ended, and the instructors of one that has started."""
    if term.ended_at is not None:
        details = _("You can still read your work, feedback and grades.")
        return Notice(_("The term has ended"), details, menu_button("grades"))
    details = _("The lists show the new term. The past one is in /term.")
    headline = _("The term {name} has started", name=term.name)
    return Notice(headline, details, menu_button("assignments"))
