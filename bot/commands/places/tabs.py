"""The tabs that join several addresses into one entry of the navigation."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.places.views import PlaceView, ViewOption
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.i18n import _


def _links(labels: dict[str, str], current: str) -> list[ViewOption]:
    return [ViewOption(name, label, name == current, link=name) for name, label in labels.items()]


def class_tabs(chat: Chat, current: str) -> list[ViewOption]:
    labels = {"students": _("Class list"), "progress": _("Progress"), "teams": _("Teams")}
    accounts = {"users": _("Staff and accounts")} if chat.roles & ADMINISTRATORS else {}
    return _links(labels | accounts, current)


def in_students(chat: Chat, current: str, view: PlaceView) -> PlaceView:
    """Those who do not teach have only one of the tabs, which keeps its own title."""
    if not chat.roles & STAFF:
        return view
    return replace(view, title=_("Students"), tabs=class_tabs(chat, current))


def in_lectures(current: str, view: PlaceView) -> PlaceView:
    tabs = _links({"polls": _("Polls"), "attendance": _("Attendance")}, current)
    return replace(view, title=_("Polls and attendance"), tabs=tabs)
