"""Loads NumPy and each model for the first message that needs it, so that the bot starts without them."""

import asyncio

from bot.chat import Chat
from bot.core.chat_state import Dialog
from bot.core.declarations.understanding import PracticeWish, Reading, Signs, StudyReading
from bot.core.messages import Reply
from bot.understanding.intents import intents
from protos.shared.text_caches import text_cache
lazy from bot.understanding.distress.model import load_distress_model
lazy from bot.understanding.practice_wishes.model import load_wish_model
lazy from bot.understanding.reader import Reader
lazy from bot.understanding.study_kinds.model import load_kind_model


class LazyReader:
    def __init__(self) -> None:
        self._reader: Reader | None = None
        self._loading = asyncio.Lock()
        self._encoding = asyncio.Lock()

    async def read(self, conversation: Chat, line: str, dialog: Dialog | None = None) -> Reading | None:
        return await (await self._loaded()).read(conversation, line, dialog)

    async def is_request(self, conversation: Chat, line: str, dialog: Dialog) -> bool:
        return line.count(" ") > 1 and await (await self._loaded()).is_request(conversation, line, dialog)

    async def card(self, conversation: Chat, dialog: Dialog) -> Reply | None:
        return await (await self._loaded()).card(conversation, dialog)

    async def with_dates(self, conversation: Chat, dialog: Dialog) -> Dialog:
        return await (await self._loaded()).with_dates(conversation, dialog)

    def wanted_arg(self, dialog: Dialog) -> str:
        intent = intents().get(dialog.intent)
        groups = intent.asks if intent else ()
        return next((group[0] for group in groups if {*dialog.words, *dialog.rejected}.isdisjoint(group)), "")

    async def study_in(self, text: str) -> StudyReading:
        async with self._encoding:
            return await asyncio.to_thread(_study_in, text)

    async def practice_wish_in(self, text: str) -> PracticeWish | None:
        async with self._encoding:
            return await asyncio.to_thread(_practice_wish_in, text)

    async def distress_in(self, text: str, *, after_distress: bool) -> Signs | None:
        """Reads one text at a time, so that the model is loaded once and uses one core."""
        async with self._encoding:
            return await asyncio.to_thread(_signs_in, text, after_distress)

    async def _loaded(self) -> Reader:
        """Loads the reader only once, even if the first messages arrive together."""
        async with self._loading:
            if self._reader is None:
                self._reader = await asyncio.to_thread(_load, self._encoding)
            return self._reader


def _load(encoding: asyncio.Lock) -> Reader:
    return Reader(encoding)


@text_cache(64)  # the reader and the tutor's command ask about the same message
def _study_in(text: str) -> StudyReading:
    return load_kind_model().read(text)


def _practice_wish_in(text: str) -> PracticeWish | None:
    return load_wish_model().read(text)


def _signs_in(text: str, after_distress: bool) -> Signs | None:
    return load_distress_model().signs_in(text, after_distress=after_distress)
