"""The recipient that the message box names."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from bot.core.chat_state import NEXT_MESSAGE, ChatState, using_locale
from bot.core.dialogs.recipient_names import name_of
from bot.core.dispatch.recipients import Recipient, open_recipient
from bot.core.i18n import current_language
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Incoming, Reply
from bot.core.references import with_titles
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.state.history import Json
from bot.state.store import BotStore

NAME_SECONDS = 2.0
"""In an outage, the chat's changes wait so long for a title."""


class Recipients:
    def __init__(self, registry: Registry, store: BotStore, clock: Callable[[], float]) -> None:
        self._registry = registry
        self._store = store
        self._clock = clock
        self._names = RecentValues[str](clock)
        self._titles = RecentValues[dict[str, str]](clock)
        """By the session's token: the titles that its last message has shown, which need no further read."""

    def note_message(self, conversation: ChatConversation) -> None:
        self._titles[conversation.state.token] = conversation.outcome.draft_titles

    def forget_titles(self) -> None:
        self._titles.clear()
        self._names.clear()

    def _open(self, chat: str, state: ChatState, now: float) -> Recipient | None:
        return open_recipient(self._registry, state, self._store.on_reply(chat, NEXT_MESSAGE), now)

    def addressed(self, incoming: Incoming, state: ChatState, left: str) -> Incoming:
        """Makes it a new message, if its tab has left the open recipient. That may have expired since."""
        recipient = self._open(incoming.chat, state, now=0) if left else None
        return replace(incoming, chosen_prompt="") if recipient and recipient.showing == left else incoming

    async def shown(self, chat: ChatConversation) -> Json | None:
        if (recipient := self._open(chat.incoming.chat, chat.state, self._clock())) is None:
            return None
        with using_locale(chat.state):
            name = await self._name(chat, recipient)
        return {"key": recipient.key, "showing": recipient.showing, "name": name, "press": recipient.press}

    async def _name(self, chat: ChatConversation, recipient: Recipient) -> str:
        key = f"{chat.token} {recipient.key} {current_language()} {chat.hides_names}"
        if key not in self._names:
            with suppress(TimeoutError):
                async with asyncio.timeout(NAME_SECONDS):
                    name = await name_of(chat, recipient.command, recipient.words)
                    reply = with_titles(Reply(plain(name)), self._titles.get(chat.token, {}))
                    self._names[key] = (await chat.registry.with_titles(chat, reply)).text.plain
        return self._names.get(key) or recipient.command.page_title
