"""How a command collects files and texts from several messages in a draft."""

from collections.abc import Sequence
from typing import Final

from bot.core.chat_state import Dialog
from bot.core.declarations.running_chat import AnyChat
from bot.core.messages import Reply

SENT_AT: Final = "sent_at"
"""The key of a further value that a collecting command gets: when the chat service received the last text or
file, in seconds since the epoch. It is missing if that time is unknown."""


class DraftCollector:
    """The command collects files and texts in its card until the user confirms that. The questions, the card
    and the result are one message, which the bot edits. What is not confirmed stays as a draft."""

    async def item_of(self, chat: AnyChat, caption: str, file_names: Sequence[str]) -> str:
        """Is called for files that are sent without a command. Returns the value of the command's first
        argument if the caption or the names say it, else an empty text."""
        return ""

    async def arrange(self, chat: AnyChat, draft: Dialog, line: str) -> Dialog | None:
        """Returns the draft as a typed line or an `amendment_button` changes it, such as "remove 2". Returns
        None if the line means something else. Raises BadValue."""
        return None

    async def with_controls(self, chat: AnyChat, draft: Dialog, reply: Reply) -> Reply:
        """Adds the buttons for `arrange` to the draft's card, and to the question for its first part."""
        return reply
