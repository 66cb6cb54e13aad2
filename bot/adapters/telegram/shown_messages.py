"""What the bot's latest messages show, so that no edit is sent that would change nothing: Telegram refuses
these. Also removes buttons that no longer work, and closes polls."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass

from cachetools import LRUCache
from telegram import Bot, InlineKeyboardMarkup
from telegram.error import TelegramError

from bot.adapters.telegram.api_calls import ChatCalls
from bot.adapters.telegram.background import BackgroundTasks
from bot.core.messages import ChatGone
from bot.core.richtext import Text
from protos.shared.logs import Logger

log = Logger(__name__)

MESSAGES_MAX = 4_000


@dataclass(frozen=True, slots=True)
class _Shown:
    text_hash: int
    markup: InlineKeyboardMarkup | None


class ShownMessages:
    """Remembers the latest messages that the bot has sent since it started."""

    def __init__(self, bot: Bot, calls: ChatCalls, background: BackgroundTasks) -> None:
        self._bot = bot
        self._calls = calls
        self._shown = LRUCache[tuple[str, str], _Shown](MESSAGES_MAX)
        self._background = background

    def keep(self, chat: str, message: str, text: Text, markup: InlineKeyboardMarkup | None) -> None:
        self._shown[chat, message] = _Shown(hash(text), markup)

    def shows(self, chat: str, message: str, text: Text, markup: InlineKeyboardMarkup | None) -> bool:
        """Whether the message is known to look like this."""
        return self._shown.get((chat, message)) == _Shown(hash(text), markup)

    def keep_buttons(self, chat: str, message: str, markup: InlineKeyboardMarkup | None) -> None:
        """Telegram says which buttons an otherwise unknown message has."""
        if (chat, message) not in self._shown:
            self._shown[chat, message] = _Shown(0, markup)

    def deleted(self, chat: str, message: str) -> None:
        self._shown[chat, message] = _Shown(0, None)

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        """Removes the buttons whose data starts with one of `data`, or all if they are unknown."""
        shown = self._shown.get((chat, message))
        rows = shown.markup.inline_keyboard if shown is not None and shown.markup is not None else ()
        kept = [[each for each in row if not str(each.callback_data).startswith(tuple(data))] for row in rows]
        if shown is not None and sum(map(len, kept)) == sum(map(len, rows)):
            return
        left = InlineKeyboardMarkup(list(filter(None, kept))) if any(kept) else None
        self._shown[chat, message] = _Shown(shown.text_hash if shown else 0, left)
        self._background.start(
            self._edit(
                chat, lambda to: self._bot.edit_message_reply_markup(to, int(message), reply_markup=left)
            )
        )

    def close_poll(self, chat: str, message: str) -> None:
        self._background.start(self._edit(chat, lambda to: self._bot.stop_poll(to, int(message))))

    async def _edit(self, chat: str, edit: Callable[[int], Awaitable[object]]) -> None:
        try:
            await self._calls.with_retry(chat, edit)
        except (TelegramError, ChatGone) as refusal:
            log.info("an old question still looks open", why=str(refusal))
