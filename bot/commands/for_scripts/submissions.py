"""/submit for scripts."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.commands.for_scripts import scripts
from bot.commands.submissions import arranging
from bot.commands.submissions.submit import WorkCollector
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.messages import Reply


class _ScriptCollector(WorkCollector):
    async def item_of(self, chat: Chat, caption: str, file_names: Sequence[str]) -> str:
        """The names of a script's files choose no assignment."""
        return ""

    async def with_controls(self, chat: Chat, draft: Dialog, reply: Reply) -> Reply:
        """A script gets no buttons that arrange the files."""
        is_reopened = not chat.incoming.request_id  # no message has asked for it, so its reader is unknown
        return await super().with_controls(chat, draft, reply) if is_reopened else reply


@scripts.command("submit")
def _collect_as_released(command: Command) -> Command:
    return replace(command, collector=_ScriptCollector())


@scripts.instead_of(arranging.has_preview)
def _no_preview_of_photos(chat: Chat, draft: Dialog) -> bool:
    return False
