"""/upload and /materials for scripts."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.commands.for_scripts import scripts
from bot.commands.materials.replacement import REPLACES
from bot.content.reading.display import published_materials
from bot.core.chat_state import Dialog
from bot.core.dialogs.dialog import values
from bot.core.dialogs.questions import choice_data
from bot.core.messages import ForScripts, Reply


@scripts.reply
async def _new_material_by_default(chat: Chat, dialog: Dialog, reply: Reply) -> Reply:
    """Earlier releases did not ask whether an upload replaces a material, and published a new one. A script
    that ends at the question means that only if it has given an unused title."""
    if dialog.command != "upload" or reply.refused:
        return reply
    command = chat.registry.commands[dialog.command]
    as_new = choice_data(command, dialog, REPLACES, "no")
    if all(button.data != as_new for row in reply.buttons for button in row):
        return reply
    title = values(command, dialog, {})["title"]
    titles = {each.title.casefold() for each in await published_materials(chat)}
    is_unused = title is not None and title.casefold() not in titles
    return replace(reply, for_scripts=ForScripts(if_unanswered=as_new, is_answer_clear=is_unused))
