"""Keeps the passwords in a user's lines away from commands and out of the chat."""

from bot.core.declarations.running_chat import AnyChat
from bot.core.memory.last_message import Distress
from bot.core.messages import (
    Reply,
)
from bot.core.parsing.stated_passwords import without_stated_passwords
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_incoming


def may_get_unseen_password(chat: AnyChat) -> bool:
    """Whether a sign-in was begun shortly before, and the core has no password to compare with."""
    return bool(chat.state.sign_in_until) and not chat.host.passwords.has_any(chat.incoming.chat)


def without_passwords(chat: AnyChat, line: str) -> str:
    return without_stated_passwords(chat.host.passwords.masked(chat.incoming.chat, line), chat.state.username)


async def hide_passwords(chat: ChatConversation, line: str) -> str:
    """Returns the line without them. The chat gets that in the place of the user's message."""
    masked = without_passwords(chat, line)
    is_in_chat = not (chat.was_held or chat.incoming.pressed_on)
    if masked != line and chat.adapter.capabilities.deletes and is_in_chat:
        await chat.send(Reply(plain(masked), transient=isinstance(chat.to_remember, Distress)))
        await delete_incoming(chat)
    return masked
