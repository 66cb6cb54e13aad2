"""/undo: takes back the last change that the user has made in this chat."""

from __future__ import annotations

from bot.chat import Chat
from bot.commands.chat import router
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Reply


@router.command("undo", N_("take back your last change"), "/undo", STAFF | ADMINISTRATORS, label=N_("Undo"))
async def undo(chat: Chat, values: object) -> Reply:
    raise BadValue(_("There is nothing to undo in this chat."))
