"""/submit for scripts."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.commands.for_scripts import scripts
from bot.commands.submissions import arranging
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.messages import Reply


@scripts.command("submit")
def _file_names_choose_no_assignment(command: Command) -> Command:
    return replace(command, item_of_files=None)


@scripts.command("submit")
def _no_buttons_to_arrange_files(command: Command) -> Command:
    async def with_controls(chat: Chat, draft: Dialog, reply: Reply) -> Reply:
        is_reopened = not chat.incoming.request_id  # no message has asked for it, so its reader is unknown
        return await arranging.with_controls(chat, draft, reply) if is_reopened else reply

    return replace(command, with_controls=with_controls)


@scripts.instead_of(arranging.has_preview)
def _no_preview_of_photos(chat: Chat, draft: Dialog) -> bool:
    return False
