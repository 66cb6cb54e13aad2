"""Loads NumPy and each model for the first message that needs it, so that the bot starts without them."""

from __future__ import annotations

import asyncio
from functools import cache
from typing import TYPE_CHECKING

from bot.chat import Chat
from bot.core.chat_state import Dialog
from bot.core.messages import Reply
from bot.core.understanding import Reading, Signs, StudyReading
from bot.understanding.intents import intents, value_names

if TYPE_CHECKING:
    from bot.understanding.reader import Reader


class LazyReader:
    def __init__(self) -> None:
        self._reader: Reader | None = None
        self._loading = asyncio.Lock()
        self._encoding = asyncio.Lock()

    async def read(self, conversation: Chat, line: str, dialog: Dialog | None = None) -> Reading | None:
        return await (await self._loaded()).read(conversation, line, dialog)

    async def card(self, conversation: Chat, dialog: Dialog) -> Reply | None:
        return await (await self._loaded()).card(conversation, dialog)

    def wanted_arg(self, intent: str) -> str:
        known = intents().get(intent)
        words = known.templates[0].words if known and known.saves else {}
        return next((arg for arg, word in words.items() if value_names(word)), "")

    async def study_in(self, text: str) -> StudyReading:
        async with self._encoding:
            return await asyncio.to_thread(_study_in, text)

    async def distress_in(self, text: str, *, after_distress: bool) -> Signs | None:
        """Reads one text at a time, so that the model is loaded once and uses one core."""
        async with self._encoding:
            return await asyncio.to_thread(_signs_in, text, after_distress)

    async def _loaded(self) -> Reader:
        """Loads the reader only once, even if the first messages arrive together."""
        async with self._loading:
            if self._reader is None:
                self._reader = await asyncio.to_thread(_load)
            return self._reader


@cache
def _load() -> Reader:
    from bot.understanding.reader import Reader  # noqa: PLC0415

    return Reader()


def _study_in(text: str) -> StudyReading:
    from bot.understanding.study_kinds.model import load_kind_model  # noqa: PLC0415

    return load_kind_model().read(text)


def _signs_in(text: str, after_distress: bool) -> Signs | None:
    from bot.understanding.distress.model import load_distress_model  # noqa: PLC0415

    return load_distress_model().signs_in(text, after_distress=after_distress)
