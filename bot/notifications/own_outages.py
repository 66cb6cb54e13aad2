"""Tells the nodes for how long this bot was down during attempts with a time limit, which they cannot see."""

import asyncio
from secrets import token_hex
from time import time

from bot.client import LmsClient, LmsError, NewOutage
from bot.core.engine import Engine
from bot.state.store import BotStore
from protos.limits import OUTAGE_MIN_MS
from protos.shared.logs import Logger

log = Logger(__name__)

MARK_SECONDS = 5.0
ADDED_SECONDS = 3600.0
"""A chat is followed for so long after the end that it has shown, because staff can add time."""
REPORTS_AT_ONCE = 16


class OwnOutages:
    def __init__(self, client: LmsClient, store: BotStore, engine: Engine) -> None:
        self._client = client
        self._store = store
        self._new: dict[str, float] = {}
        self._unreported: dict[str, tuple[float, float]] = {}
        """The beginning and the end of each chat's outage."""
        self._reporting = asyncio.Semaphore(REPORTS_AT_ONCE)
        engine.on_writing = self._follow

    def _follow(self, chat: str, left_ms: int) -> None:
        self._new[chat] = time() + left_ms / 1000 + ADDED_SECONDS

    async def run(self) -> None:
        async with asyncio.TaskGroup() as reports:
            while True:
                try:
                    for chat, served_at in self._store.writing_chats():
                        if time() - served_at >= OUTAGE_MIN_MS / 1000 and chat not in self._unreported:
                            self._unreported[chat] = served_at, time()
                            reports.create_task(self._report(chat))
                    self._store.mark_writing_chats(self._new, time())
                    self._new.clear()
                except OSError:
                    log.warning("the chats with a time limit could not be stored")
                await asyncio.sleep(MARK_SECONDS)

    async def _report(self, chat: str) -> None:
        """Repeats it while the nodes are down too. They count no time twice."""
        since, until = self._unreported[chat]
        while time() < until + ADDED_SECONDS and (token := self._store.load(chat).token):
            try:
                async with self._reporting:
                    lms = self._client.as_user(token)
                    outage = NewOutage(
                        seconds=round(until - since), seconds_ago=round(max(0.0, time() - until))
                    )
                    await lms.post(token_hex(16), outage)
                break
            except LmsError as error:
                if error.code not in {"UNAVAILABLE", "UNKNOWN", "RESOURCE_EXHAUSTED"}:
                    break
            await asyncio.sleep(MARK_SECONDS)
        del self._unreported[chat]
