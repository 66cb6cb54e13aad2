"""Notifies staff of people who wait for approval."""

from bot.client import Event, Invitation
from bot.commands.invitations import router
from bot.commands.routing import Notice, menu_button
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos import lms_pb2 as lms


@router.notification(Invitation, lms.EVENT_KIND_JOIN_REQUESTED)
def join_requested(event: Event, invitation: Invitation, calendar: Calendar) -> Notice | None:
    """The notice has no count, which would be out of date in seconds while a class arrives."""
    if not invitation.waiting:
        return None
    return Notice(_("People are asking to join the class"), buttons=menu_button("approve"))
