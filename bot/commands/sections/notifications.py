"""Notifications about the own sections and permissions."""

from bot.arguments.sections import describe_place
from bot.client import Event, User
from bot.commands.routing import Notice, menu_button
from bot.commands.sections import router
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Role
from bot.core.richtext import lines
from protos import lms_pb2 as lms


@router.notification(User, lms.EVENT_KIND_ACCOUNT_CHANGED)
def account_changed(event: Event, user: User, calendar: Calendar) -> Notice:
    if user.role == Role.STUDENT.value:
        details = describe_place(user) or [_("You are in no section now.")]
        return Notice(_("Your section has changed"), lines(*details), menu_button("assignments"))
    role = _("Role: {role}", role=phrases.role_name(user.shown_role))
    return Notice(
        _("Your sections or permissions have changed"),
        lines(role, *describe_place(user)),
        menu_button("help"),
    )
