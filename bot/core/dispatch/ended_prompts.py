"""Finds out whether the item of a prompt has ended, as a quiz does when it closes."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from bot.core.chat_state import NEXT_MESSAGE
from bot.core.command import Command
from bot.core.dispatch.prompts import words_of_call
from bot.core.errors import LmsError
from bot.core.turn.conversation import ChatConversation

END_CHECK_SECONDS = 5.0
"""In an outage, a message waits so long to learn whether its prompt has ended, or what its files are for."""


async def leave_ended_prompts(chat: ChatConversation) -> None:
    if reason := await _why_call_ended(chat, chat.expected):
        chat.expected = chat.outcome.on_reply[NEXT_MESSAGE] = ""
        chat.state = replace(chat.state, open_question=())
        chat.line_below = chat.line_below or reason
    if reason := await _why_call_ended(chat, chat.invited):
        chat.note_invitation("")
        chat.line_below = chat.line_below or reason


async def _why_call_ended(chat: ChatConversation, call: str) -> str:
    command = chat.registry.command_of(call)
    return await why_ended(chat, command, words_of_call(command, call)) if command else ""


async def why_ended(chat: ChatConversation, command: Command, words: Mapping[str, str]) -> str:
    """Returns "" if the nodes do not answer, so that work is still kept in an outage."""
    if command.listener:
        with suppress(LmsError, TimeoutError):
            return await asyncio.wait_for(command.listener.why_ended(chat, words), END_CHECK_SECONDS)
    return ""
