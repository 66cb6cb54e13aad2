"""Loads NumPy and the model for the first plain message, so that the bot starts without them."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from functools import cache

from bot.commands.routing import Chat
from bot.core.chat_state import Dialog
from bot.core.messages import Reply
from bot.core.understanding import Reading, Understanding


class LazyReader:
    async def read(self, conversation: Chat, line: str, dialog: Dialog | None = None) -> Sequence[Reading]:
        return await (await asyncio.to_thread(_reader)).read(conversation, line, dialog)

    async def card(self, conversation: Chat, dialog: Dialog) -> Reply | None:
        return await (await asyncio.to_thread(_reader)).card(conversation, dialog)


@cache
def _reader() -> Understanding:
    from bot.understanding.reader import Reader  # noqa: PLC0415

    return Reader()
