"""Removes messages from a chat."""

from bot.core.chat_state import (
    Dialog,
)
from bot.core.declarations.running_chat import AnyChat
from bot.core.messages import (
    ChatGone,
    Refused,
)
from bot.core.retries import send_with_retry
from bot.core.turn.conversation import log_gone
from protos.shared.logs import Logger

log = Logger(__name__)


async def delete_incoming(chat: AnyChat) -> bool:
    """Delete the user's message. Returns False if the chat service does not allow it."""
    if not (chat.adapter.capabilities.deletes and chat.incoming.message):
        return True
    return await delete_message(chat, chat.incoming.message)


async def delete_text_of(chat: AnyChat, dialog: Dialog) -> None:
    """Delete the user's messages with the dialog's text, which can be older than the incoming one."""
    if chat.adapter.capabilities.deletes:
        messages = [part.message for part in dialog.texts if part.message] or [chat.incoming.message]
        for message in filter(None, messages):
            await delete_message(chat, message)


async def delete_message(chat: AnyChat, message: str) -> bool:
    """Delete a message of the user or of the bot. Returns False if the chat service does not allow it."""

    async def delete() -> bool:
        try:
            await chat.adapter.delete(chat.incoming.chat, message)
        except Refused as refusal:
            log.warning("a message could not be deleted", why=str(refusal))
            return False
        return True

    try:
        return await send_with_retry(delete) or False
    except ChatGone:
        log_gone(chat.incoming)
        return False
