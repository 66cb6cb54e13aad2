"""The settings of the course."""

from __future__ import annotations

from bot.chat import Chat
from bot.commands.course.settings import limits_of_role, other_buttons, setting_lists
from bot.commands.places import router
from bot.commands.places.views import PlaceRequest, PlaceView, details
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.i18n import _


@router.query("course", STAFF | ADMINISTRATORS)
async def course(chat: Chat, request: PlaceRequest) -> PlaceView:
    groups = list((await setting_lists(chat)).values())
    return PlaceView(_("Settings"), details(*limits_of_role(chat)), other_buttons(chat), groups=groups)
