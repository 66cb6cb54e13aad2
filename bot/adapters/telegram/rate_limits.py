"""Keeps the bot within Telegram's rate limits."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager
from typing import Any

from aiolimiter import AsyncLimiter
from telegram.error import RetryAfter
from telegram.ext import BaseRateLimiter

from bot.adapters.telegram.api_calls import retry_seconds
from bot.adapters.telegram.send_queue import SendQueue
from bot.core.context import AFTER_WAITING

# Telegram allows about thirty messages per second.
IN_A_SECOND = 30
# Notifications leave so many of them to replies.
RESERVED_FOR_REPLIES = 3
# Calls that may be left out: "typing", reactions that say that the bot is working, and the removal of spent
# buttons. They come when the bot is busiest.
SIGNS_IN_A_SECOND = 10
# Drafts are frequent, and must not delay messages.
DRAFTS_IN_A_SECOND = 15
# Uploads are slow, and must leave capacity for texts.
UPLOADS_AT_ONCE = 20
# Telegram allows one message per second in a chat, and tolerates short bursts.
CHAT_AT_ONCE = 15
CHAT_AT_ONCE_SECONDS = 15.0
# In a group: twenty per minute.
GROUP_AT_ONCE = 20
GROUP_SECONDS = 60.0
CHATS_REMEMBERED_MAX = 1024
# After so many calls, the fastest shows how far away Telegram is.
CALLS_FOR_ROUND_TRIP = 100
ROUND_TRIP_SECONDS_MAX = 0.25
FLOOD_RETRIES = 5
# A notification that has waited for longer may have been taken back meanwhile.
UNCHECKED_SECONDS = 0.5
_Answer = bool | dict[str, Any] | list[dict[str, Any]]
_Call = Callable[[], Coroutine[Any, Any, _Answer]]
_UPLOADS = frozenset({"sendDocument", "sendPhoto", "sendMediaGroup"})
_MESSAGES = _UPLOADS | {"sendMessage", "sendPoll", "editMessageText"}
# The callers handle RetryAfter for these.
_WITHOUT_RETRY = frozenset(
    {
        *("deleteMyCommands", "sendChatAction", "sendMessageDraft", "setMessageReaction", "setMyCommands"),
        *("setMyDescription", "setMyShortDescription", "getMyDescription", "getMyShortDescription"),
    }
)


class RateLimiter(BaseRateLimiter[int]):
    """Delays requests to avoid errors, and retries after the pause that Telegram demands.

    A pause applies to its chat only; the library's own limiter would stop all chats.
    """

    def __init__(self) -> None:
        self._messages = SendQueue(IN_A_SECOND, 1.0, RESERVED_FOR_REPLIES)
        self._uploads = SendQueue(UPLOADS_AT_ONCE, 0.0)
        self._drafts = SendQueue(DRAFTS_IN_A_SECOND, 1.0)
        self._chats: dict[int, _Chat] = {}
        self._calls = 0
        self._fastest = ROUND_TRIP_SECONDS_MAX
        self._signs = AsyncLimiter(SIGNS_IN_A_SECOND, 1.0)

    @contextmanager
    def answering(self, chat: int) -> Iterator[None]:
        """Meanwhile the messages to this chat go before notifications to others."""
        with self._messages.preferring(chat), self._uploads.preferring(chat):
            yield

    async def admits_sign(self) -> bool:
        """Whether the bot may make a call now that it could leave out. Does not wait."""
        if not self._signs.has_capacity():
            return False
        await self._signs.acquire()
        return True

    async def initialize(self) -> None:
        """Nothing to do."""

    async def shutdown(self) -> None:
        """Nothing to do."""

    async def process_request(
        self,
        callback: Callable[..., Coroutine[Any, Any, _Answer]],
        args: Any,
        kwargs: dict[str, Any],
        endpoint: str,
        data: dict[str, Any],
        rate_limit_args: int | None,
    ) -> _Answer:
        async def call() -> _Answer:
            began = time.monotonic()
            answer = await callback(*args, **kwargs)
            self._calls += 1
            self._fastest = min(self._fastest, time.monotonic() - began)
            if self._calls >= CALLS_FOR_ROUND_TRIP:
                self._messages.round_trip = self._fastest
            return answer

        if endpoint == "sendMessageDraft":
            async with self._drafts.occupied(1):
                return await call()
        if endpoint in _WITHOUT_RETRY:
            return await call()
        if endpoint not in _MESSAGES:
            return await _Pause().call_after(call)
        chat_id = int(data["chat_id"])
        chat = self._chat(chat_id)
        # Each file of an album counts as a message.
        messages = len(data["media"]) if endpoint == "sendMediaGroup" else 1

        queued_at = time.monotonic()

        async def send() -> _Answer:
            async with AsyncExitStack() as slots:
                if endpoint in _UPLOADS:
                    await slots.enter_async_context(self._uploads.occupied(messages, chat_id))
                await slots.enter_async_context(self._messages.occupied(messages, chat_id))
                if (check := AFTER_WAITING.get()) and time.monotonic() - queued_at > UNCHECKED_SECONDS:
                    await check()
                return await _finish_request(call)

        async with chat.slots(messages):
            return await chat.pause.call_after(send)

    def _chat(self, chat: int) -> _Chat:
        if chat not in self._chats:
            if len(self._chats) >= CHATS_REMEMBERED_MAX:
                self._chats = {known: one for known, one in self._chats.items() if not one.is_idle}
            self._chats[chat] = _Chat(is_group=chat < 0)
        return self._chats[chat]


class _Chat:
    """The limits of one chat."""

    def __init__(self, is_group: bool) -> None:
        self.pause = _Pause()
        self._group = SendQueue(GROUP_AT_ONCE, GROUP_SECONDS) if is_group else None
        self._private = AsyncLimiter(CHAT_AT_ONCE, CHAT_AT_ONCE_SECONDS)

    @property
    def is_idle(self) -> bool:
        """Whether the full rate is available, so that this object can be discarded."""
        free = self._group.all_free if self._group else self._private.has_capacity(CHAT_AT_ONCE)
        return free and self.pause.is_over

    @asynccontextmanager
    async def slots(self, messages: int) -> AsyncIterator[None]:
        if self._group:
            async with self._group.occupied(messages):
                yield
        else:
            await self._private.acquire(messages)
            yield


class _Pause:
    """The pause that Telegram demands. All calls wait for its end."""

    def __init__(self) -> None:
        self._ends = 0.0

    @property
    def is_over(self) -> bool:
        return self._ends <= asyncio.get_running_loop().time()

    async def call_after(self, call: _Call) -> _Answer:
        """Raises RetryAfter after FLOOD_RETRIES attempts."""
        for _ in range(FLOOD_RETRIES):
            await self._wait()
            try:
                return await call()
            except RetryAfter as flood:
                ends = asyncio.get_running_loop().time() + retry_seconds(flood)
                self._ends = max(self._ends, ends)
        await self._wait()
        return await call()

    async def _wait(self) -> None:
        await asyncio.sleep(self._ends - asyncio.get_running_loop().time())


async def _finish_request(call: _Call) -> _Answer:
    """Finish a request that has started, even if its caller is cancelled. So a CancelledError means that
    nothing was sent."""
    made = asyncio.ensure_future(call())
    try:
        return await asyncio.shield(made)
    except asyncio.CancelledError:
        await asyncio.wait({made})
        return made.result()
