"""Decides which message is sent next when a rate limit is reached: replies go before notifications."""

import asyncio
import time
from bisect import insort
from collections import Counter, deque
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass

from telegram.error import BadRequest, ChatMigrated, Forbidden, RetryAfter


@dataclass(slots=True, eq=False)
class _Waiting:
    chat: int | None
    messages: int
    turn: asyncio.Future[None]
    asked_at: float = 0.0


class SendQueue:
    """Allows `messages_max` messages to arrive at Telegram within any `seconds`, whatever their latency.

    Each message occupies a slot from before the request until `seconds` after the response, less
    `round_trip`: the response and the next request were on their way for at least that long. A rejected one
    frees its slot at once. Notifications leave `reserved` slots free. If many wait, they are sent at even
    intervals: after a burst, no slot would become free for a reply until `seconds` are over.

    Replies are sent in the order of the messages that they answer. So a reply that took long to make, such as
    the receipt for a file, does not wait for a whole queue afterwards.

    The length of the queue is limited by its callers: each chat sends one reply and one notification at a
    time.
    """

    def __init__(self, messages_max: int, seconds: float, reserved: int = 0) -> None:
        self._messages_max = self._free = messages_max
        self._seconds = seconds
        self._reserved = reserved
        self.round_trip = 0.0
        """The duration of the fastest call, in seconds."""
        self._preferred: Counter[int | None] = Counter()
        self._asked_at: dict[int | None, float] = {}
        """Since when each of these chats has waited."""
        self._replies: deque[_Waiting] = deque()
        self._notifications: deque[_Waiting] = deque()
        self._interval: asyncio.TimerHandle | None = None
        """Until it ends, no notification is sent."""

    @property
    def all_free(self) -> bool:
        return self._free == self._messages_max

    @contextmanager
    def preferring(self, chat: int) -> Iterator[None]:
        """Meanwhile the chat's messages count as replies. So do its waiting notifications, because the reply
        may have to wait for one of them."""
        self._preferred[chat] += 1
        self._asked_at.setdefault(chat, time.monotonic())
        for waiting in [each for each in self._notifications if each.chat == chat]:
            self._notifications.remove(waiting)
            self._add_reply(waiting)
        self._admit()
        try:
            yield
        finally:
            self._preferred[chat] -= 1
            if not self._preferred[chat]:
                del self._preferred[chat], self._asked_at[chat]

    @asynccontextmanager
    async def occupied(self, messages: int, chat: int | None = None) -> AsyncIterator[None]:
        """Without a `chat`, the messages count as a reply."""
        await self._wait(_Waiting(chat, messages, asyncio.get_running_loop().create_future()))
        is_sent = True
        try:
            yield
        except BadRequest, ChatMigrated, Forbidden, RetryAfter:
            is_sent = False
            raise
        finally:
            seconds = self._seconds - self.round_trip if is_sent else 0.0
            asyncio.get_running_loop().call_later(seconds, self._release, messages)

    async def _wait(self, waiting: _Waiting) -> None:
        if waiting.chat is None or waiting.chat in self._preferred:
            self._add_reply(waiting)
        else:
            self._notifications.append(waiting)
        self._admit()
        try:
            await asyncio.shield(waiting.turn)
        except asyncio.CancelledError:
            if waiting.turn.done():
                self._release(waiting.messages)
            else:
                (self._replies if waiting in self._replies else self._notifications).remove(waiting)
                self._admit()
            raise

    def _add_reply(self, waiting: _Waiting) -> None:
        waiting.asked_at = self._asked_at.get(waiting.chat, time.monotonic())
        insort(self._replies, waiting, key=lambda each: each.asked_at)

    def _release(self, messages: int) -> None:
        self._free += messages
        self._admit()

    def _admit(self) -> None:
        while self._replies and self._replies[0].messages <= self._free:
            self._start(self._replies.popleft())
        while self._notifications and not self._replies and self._interval is None:
            available = self._free - self._reserved
            if self._notifications[0].messages > available:
                break
            if len(self._notifications) > available:
                seconds = self._seconds / self._messages_max
                self._interval = asyncio.get_running_loop().call_later(seconds, self._end_interval)
            self._start(self._notifications.popleft())

    def _start(self, waiting: _Waiting) -> None:
        self._free -= waiting.messages
        waiting.turn.set_result(None)

    def _end_interval(self) -> None:
        self._interval = None
        self._admit()
