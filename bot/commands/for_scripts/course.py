"""/teach for scripts."""

from __future__ import annotations

from bot.chat import Chat
from bot.commands.course.teaching import MAY_REVEAL
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.core.command import Command
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import card


@scripts.command("teach")
def _confirm_the_first_time(command: Command) -> Command:
    async def confirm(chat: Chat, values: object) -> Reply | None:
        if (await chat.lms.account()).administers:
            return None
        return card(_("Teach this course, too?"), MAY_REVEAL)

    return with_card(command, confirm)
