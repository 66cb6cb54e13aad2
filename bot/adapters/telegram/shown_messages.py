"""What the bot's latest messages show, so that no edit is sent that would change nothing: Telegram refuses
these. Also changes their buttons, and closes polls."""

import asyncio
import time
from collections import ChainMap
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf

from cachetools import LRUCache
from telegram import Bot
from telegram.error import TelegramError

from bot.adapters.telegram.api_calls import ChatCalls
from bot.adapters.telegram.background import BackgroundTasks
from bot.adapters.telegram.keyboards import NO_BUTTONS, Keyboard
from bot.core.messages import ChatGone
from bot.core.richtext import Text
from protos.shared.logs import Logger

log = Logger(__name__)

MESSAGES_MAX = 4_000


@dataclass(frozen=True, slots=True)
class _Shown:
    text_hash: int = 0
    buttons: Keyboard = NO_BUTTONS
    appeared_at: Mapping[str, float] = field(default_factory=dict, compare=False)
    """When the bot has put each button there, by its data."""


class ShownMessages:
    """Remembers the latest messages that the bot has sent since it started."""

    def __init__(self, bot: Bot, calls: ChatCalls, background: BackgroundTasks) -> None:
        self._bot = bot
        self._calls = calls
        self._unfolded = LRUCache[tuple[str, str], _Shown](MESSAGES_MAX)
        self._folded = LRUCache[tuple[str, str], _Shown](MESSAGES_MAX)
        """Those with *More*. They are apart, so that a class's notifications do not push them out."""
        self._shown = ChainMap(self._unfolded, self._folded)
        self._background = background

    def keep(self, chat: str, message: str, text: Text, buttons: Keyboard) -> None:
        self._note_buttons(chat, message, hash(text), buttons)

    def _note_buttons(self, chat: str, message: str, text_hash: int, buttons: Keyboard) -> None:
        before, now = self.buttons(chat, message).visible, time.monotonic()
        times = {
            data: self.appeared_at(chat, message, data) if data in before else now for data in buttons.visible
        }
        self._note(chat, message, _Shown(text_hash, buttons, times))

    def appeared_at(self, chat: str, message: str, data: str) -> float:
        """When the button became visible, by the monotonic clock. An unknown one counts as old."""
        return self._shown.get((chat, message), _Shown()).appeared_at.get(data, -inf)

    def _note(self, chat: str, message: str, shown: _Shown) -> None:
        for cache in (self._unfolded, self._folded):
            cache.pop((chat, message), None)
        (self._folded if shown.buttons.hidden else self._unfolded)[chat, message] = shown

    def knows(self, chat: str, message: str) -> bool:
        return (chat, message) in self._shown

    def shows(self, chat: str, message: str, text: Text, buttons: Keyboard) -> bool:
        """Whether the message is known to look like this."""
        return self._shown.get((chat, message)) == _Shown(hash(text), buttons)

    def buttons(self, chat: str, message: str) -> Keyboard:
        return self._shown.get((chat, message), _Shown()).buttons

    def keep_buttons(self, chat: str, message: str, buttons: Keyboard) -> None:
        """Notes the buttons of an otherwise unknown message."""
        if not self.knows(chat, message):
            self._note(chat, message, _Shown(0, buttons))

    def deleted(self, chat: str, message: str) -> None:
        self._note(chat, message, _Shown())

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        """Removes the buttons whose data starts with one of `data`, or all if they are unknown."""
        left = self.buttons(chat, message).without(lambda each: each.startswith(tuple(data)))
        self.change_buttons(chat, message, left)

    def change_buttons(self, chat: str, message: str, buttons: Keyboard) -> None:
        shown = self._shown.get((chat, message))
        self._note_buttons(chat, message, shown.text_hash if shown else 0, buttons)
        if shown is None or shown.buttons.markup != buttons.markup:
            key = ("buttons", chat, message)
            earlier = self._background.latest.get(key)
            self._background.start(self._show_buttons(chat, message, buttons, earlier), key)

    async def settled(self, chat: str, message: str) -> None:
        """Waits for changes of the buttons, which would overwrite those of an edit that overtakes them."""
        if changing := self._background.latest.get(("buttons", chat, message)):
            await asyncio.wait([changing])

    async def _show_buttons(
        self, chat: str, message: str, buttons: Keyboard, after: asyncio.Task[None] | None
    ) -> None:
        if after is not None:
            await asyncio.wait([after])
        await self._edit(
            chat,
            lambda to: self._bot.edit_message_reply_markup(to, int(message), reply_markup=buttons.markup),
        )

    def close_poll(self, chat: str, message: str) -> None:
        self._background.start(self._edit(chat, lambda to: self._bot.stop_poll(to, int(message))))

    async def _edit(self, chat: str, edit: Callable[[int], Awaitable[object]]) -> None:
        try:
            await self._calls.with_retry(chat, edit)
        except (TelegramError, ChatGone) as refusal:
            log.info("a message keeps its old buttons", why=str(refusal))
