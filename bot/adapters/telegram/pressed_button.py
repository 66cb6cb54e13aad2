"""A pressed button: the notice that Telegram shows for it, and the removal of buttons that no longer work."""

import asyncio
import time
from collections.abc import Sequence
from contextvars import ContextVar

from telegram import CallbackQuery, Message
from telegram.error import TelegramError

from bot.adapters.telegram.api_calls import is_error, with_retry
from bot.adapters.telegram.button_tokens import ButtonTokens
from bot.adapters.telegram.keyboards import MORE, Keyboard
from bot.adapters.telegram.shown_messages import ShownMessages
from bot.core.dispatch.progress import ONCE_BUTTONS, works_once
from bot.core.messages import ChatGone
from bot.core.waiting import wait_at_most
from protos.shared.logs import Logger

log = Logger(__name__)

NOTICE_CHARACTERS_MAX = 200
# Telegram shows the button as loading until the press is answered, and only that answer can have a notice.
NOTICE_SECONDS = 1.0


class PressedButton:
    def __init__(self, query: CallbackQuery, shown: ShownMessages, tokens: ButtonTokens) -> None:
        self._query = query
        self._shown = shown
        self._began = time.monotonic()
        self._answered = False
        self._replied = asyncio.Event()
        self.user = query.from_user.id
        self.chat = str(query.message.chat.id) if query.message else ""
        self.message = str(query.message.message_id) if query.message else ""
        self.data = tokens.expanded(self.chat, query.data or "")
        text = query.message.text if isinstance(query.message, Message) else None
        self.key = (self.user, self.chat, self.message, text, query.data)
        """Equal if the same person presses the same button again, and the message has not changed."""
        if isinstance(query.message, Message):
            buttons = Keyboard.showing(query.message.reply_markup, self.chat, tokens)
            shown.keep_buttons(self.chat, self.message, buttons)
        self.is_kept = not works_once(self.data)
        """Whether the message keeps its buttons after the press."""

    @property
    def seconds(self) -> float:
        """How long the user has waited."""
        return time.monotonic() - self._began

    def unfold(self) -> bool:
        """Shows the buttons behind *More*. Returns False for another button, or if they are forgotten."""
        if self.data != MORE:
            return False
        buttons = self._shown.buttons(self.chat, self.message)
        if buttons.has(MORE):  # only a keyboard that Telegram has reported has it among its rows
            self._shown.remove_buttons(self.chat, self.message, [MORE])
            return False
        if buttons.hidden:
            self._shown.change_buttons(self.chat, self.message, buttons.unfolded())
        return self._shown.knows(self.chat, self.message)

    def replied(self, messages: Sequence[str] = ()) -> None:
        """There was a reply, so there will be no notice. Its `messages` have new buttons now."""
        self._replied.set()
        self.is_kept = self.is_kept or self.message in messages

    async def stop_loading(self) -> None:
        """Answer the press without a notice, after a reply or NOTICE_SECONDS."""
        await wait_at_most(NOTICE_SECONDS, self._replied.wait())
        await self._answer()

    async def notify(self, text: str) -> bool:
        """Returns whether Telegram shows the text at the button."""
        return len(text) <= NOTICE_CHARACTERS_MAX and await self._answer(text)

    def remove_used_buttons(self) -> None:
        """Other buttons of the message, for example those that open something, stay. So do those of the next
        step, if an app still showed the pressed button when that had replaced it."""
        if not self.is_kept and self._shown.buttons(self.chat, self.message).has(self.data):
            self._shown.remove_buttons(self.chat, self.message, ONCE_BUTTONS)

    async def _answer(self, text: str | None = None) -> bool:
        if self._answered:
            return False
        self._answered = True
        try:
            await with_retry(lambda: self._query.answer(text))
        except (TelegramError, ChatGone) as failure:
            if not is_error(failure, "query is too old"):
                log.warning("a button press could not be answered", why=str(failure))
            return False
        return True


PRESSED: ContextVar[PressedButton | None] = ContextVar("pressed", default=None)
"""The button that the current task answers."""
