"""Tells the reply to a question that its answer is there, and keeps that from also being a notification."""

import asyncio
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime

from bot.core.waiting import wait_at_most

EVENT_SECONDS = 600.0
"""How long after the reply the event of the answer may arrive."""
ASKING_SECONDS = 60.0
"""How long an event waits for the id of a question that is being sent."""


def explanation_key(query_id: str) -> str:
    """Stands for the question's id while a reply waits for the explanation of its answer."""
    return f"{query_id}/explanation"


@dataclass(slots=True)
class _Wait:
    expires_at: float
    has_event: asyncio.Event = field(default_factory=asyncio.Event)
    is_over: asyncio.Event = field(default_factory=asyncio.Event)
    shown: frozenset[datetime] = frozenset()


class ShownAnswers:
    """The answers that a reply to /ask shows, so that the notifier skips their events.

    An event can arrive before the reply is complete, so the notifier waits for the reply. Answers are
    identified by their time. Entries expire, so that no question stays muted.
    """

    def __init__(self) -> None:
        self._waits: dict[tuple[str, str], _Wait] = {}
        self._asking: dict[asyncio.Event, str] = {}
        self.told_of_loading: set[str] = set()
        """The chats in which a reply has said that the tutor's models are still loading."""

    @contextmanager
    def asking(self, chat: str) -> Iterator[None]:
        """Covers the time until `begin`: an answer can arrive before the response with the question's id."""
        is_sent = asyncio.Event()
        self._asking[is_sent] = chat
        try:
            yield
        finally:
            del self._asking[is_sent]
            is_sent.set()

    def begin(self, chat: str, query_id: str, seconds: float) -> None:
        now = time.monotonic()
        self._waits = {waited: wait for waited, wait in self._waits.items() if wait.expires_at > now}
        self._waits[chat, query_id] = _Wait(now + seconds)

    async def pause(self, chat: str, query_id: str, seconds: float) -> None:
        """Returns early when the event of an answer arrives."""
        has_event = self._waits.get((chat, query_id), _Wait(0.0)).has_event
        await wait_at_most(seconds, has_event.wait())
        has_event.clear()

    def end(self, chat: str, query_id: str, shown: Iterable[datetime]) -> None:
        """`shown`: the times of the answers in the reply."""
        wait = self._waits.get((chat, query_id))
        if wait is not None:
            wait.shown = frozenset(shown)
            wait.expires_at = time.monotonic() + EVENT_SECONDS
            wait.is_over.set()

    async def is_shown(self, chat: str, query_id: str, answered_at: datetime) -> bool:
        """Whether the reply contains this answer. Waits until the reply is complete."""
        if (wait := self._waits.get((chat, query_id))) is None or (
            wait.is_over.is_set() and answered_at not in wait.shown
        ):
            for is_sent in [each for each, asker in self._asking.items() if asker == chat]:
                await wait_at_most(ASKING_SECONDS, is_sent.wait())
        wait = self._waits.get((chat, query_id))
        if wait is None:
            return False
        wait.has_event.set()
        is_over = await wait_at_most(wait.expires_at - time.monotonic(), wait.is_over.wait())
        return is_over and answered_at in wait.shown
