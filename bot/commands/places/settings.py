"""The settings of the course."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.course.settings import limits_of_role, other_buttons, setting_lists
from bot.commands.places import router
from bot.commands.places.views import PlaceRequest, PlaceView, details
from bot.core.blocks import SEPARATOR, Cell, Column, Listing
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.i18n import _


@router.query("course", STAFF | ADMINISTRATORS)
async def course(chat: Chat, request: PlaceRequest) -> PlaceView:
    groups = [*map(_as_table, (await setting_lists(chat)).values())]
    return PlaceView(_("Settings"), details(*limits_of_role(chat)), other_buttons(chat), groups=groups)


def _as_table(settings: Listing) -> Listing:
    rows = [replace(row, cells=[Cell(SEPARATOR.join(filter(None, row.details)))]) for row in settings.rows]
    return replace(settings, rows=rows, columns=[Column(_("Setting")), Column(_("Value"))])
