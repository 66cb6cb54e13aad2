"""Notifications about the own account."""

from bot.client import Event, User
from bot.commands.people import router
from bot.commands.routing import Notice
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos import lms_pb2 as lms


@router.notification(User, lms.EVENT_KIND_USER_RENAMED)
def renamed(event: Event, user: User, calendar: Calendar) -> Notice:
    headline = _("Your account has been renamed")
    details = _(
        "You are {name}, and your user name is {username}. Use it when you sign in.",
        name=str(user.display_name),  # as stored
        username=user.username,
    )
    return Notice(headline, details)


@router.notification(User, lms.EVENT_KIND_DEVICE_ADDED)
def device_added(event: Event, user: User, calendar: Calendar) -> Notice:
    return Notice(
        _("A new device has signed in to your account"),
        _(
            "It used a link from one of your chats. "
            "If that was not you, type /whoami unlink to sign out everywhere else."
        ),
    )


@router.notification(User, lms.EVENT_KIND_PROVIDER_CONNECTED)
def provider_connected(event: Event, user: User, calendar: Calendar) -> Notice:
    return Notice(
        _("A university account was connected to your account"),
        _("If that was not you, type /whoami unlink, and tell an administrator."),
    )
