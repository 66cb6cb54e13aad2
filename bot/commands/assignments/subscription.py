"""The private address with which a calendar app follows the user's due dates."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import NewCalendarFeed
from bot.commands.assignments import router
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import SIGNED_IN
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import code, link
from bot.replies import button, card
from bot.replies.due_date_calendar import feed_path


@dataclass(frozen=True, slots=True)
class CalendarLink:
    app: str
    label: str
    url: str


@dataclass(frozen=True, slots=True)
class CalendarLinks:
    links: Sequence[CalendarLink]


@router.action("subscribe_calendar", SIGNED_IN)
async def subscribe_calendar(chat: Chat, request: Nothing) -> CalendarLinks:
    """An existing address stays the same."""
    await chat.lms.post(chat.request_id, NewCalendarFeed(on=True))
    if not (secret := await chat.lms.calendar_code()):
        raise BadValue(_("Your calendar's address is revoked"))
    return CalendarLinks(_links(chat, secret))


def _links(chat: Chat, secret: str) -> list[CalendarLink]:
    labels = {"device": _("This device's calendar"), "google": _("Google Calendar"), "outlook": "Outlook"}
    address = _web_url(chat) + feed_path(secret)
    return [CalendarLink(app, label, f"{address}?app={app}") for app, label in labels.items()]


def subscribe_buttons(chat: Chat) -> list[Button]:
    offered = _web_url(chat) and _is_private(chat)
    return [button(_("Subscribe, and follow changes"), "assignments", "subscribe=yes")] if offered else []


async def set_subscription(chat: Chat, *, on: bool) -> Reply:
    if not _is_private(chat):
        raise BadValue(_("A calendar's address is private. Ask me for it in a private chat."))
    if on and not _web_url(chat):
        raise BadValue(_("I know no web address of this course. For a file, send /assignments calendar=yes."))
    await chat.lms.post(chat.request_id, NewCalendarFeed(on=on))
    if not (secret := on and await chat.lms.calendar_code()):
        return card(
            _("Your calendar's address is revoked"),
            _("Remove the calendar from your apps: they get no more changes."),
            buttons=subscribe_buttons(chat),
        )
    return card(
        _("Your calendar's address"),
        # Telegram copies code at a tap, and fetches no preview of it.
        code(_web_url(chat) + feed_path(secret)),
        _("Copy it into your calendar app, under “Subscribe” or “From URL”."),
        _("Or subscribe with one tap:"),
        *(link(app.label, app.url) for app in _links(chat, secret)),
        _("Some apps need a day to show a change."),
        _("Anybody who has the address can read your due dates."),
        buttons=[button(_("Revoke the address"), "assignments", "subscribe=no")],
    )


def _is_private(chat: Chat) -> bool:
    return chat.incoming.private and chat.role is not Role.GROUP


def _web_url(chat: Chat) -> str:
    return chat.registry.services.web_url if chat.registry.services else ""
