"""Notices that the bot has received nothing for so long that presses of buttons may be lost.

The Bot API server keeps a message for a day, but a press for 150 seconds only.
"""

import asyncio
from collections.abc import Awaitable, Callable
from typing import NoReturn

from bot.adapters.telegram.receiver import Inbox
from bot.core.messages import Absence
from protos.shared.logs import Logger

log = Logger(__name__)

PRESS_SECONDS = 150.0
STORE_INTERVAL_SECONDS = 20.0
SETTLE_SECONDS = 2.0
SETTLE_ROUNDS_MAX = 30


class AbsenceWatch:
    def __init__(self, inbox: Inbox) -> None:
        self._inbox = inbox
        self._listened_at = 0.0
        self._stored_at = 0.0
        self._absence: Absence | None = None
        """The absence that is not reported yet."""
        self._is_back = asyncio.Event()

    def listening(self) -> None:
        """Notes that updates reach the bot now."""
        now = self._inbox.clock()
        since = self._listened_at or self._inbox.listened_at or now
        self._listened_at = now
        if now - since > PRESS_SECONDS:
            log.warning("no updates were received for a while", seconds=int(now - since))
            self._absence = Absence(self._absence.since if self._absence else since, now)
            self._is_back.set()
        # The stored time stays until the absence is reported, so that a restart does not forget it.
        if self._absence is None and abs(now - self._stored_at) >= STORE_INTERVAL_SECONDS:
            self._stored_at = now
            self._inbox.keep_listened_at(now)

    async def report(self, to: Callable[[Absence], Awaitable[None]]) -> NoReturn:
        """Reports each absence after the messages that have waited for the bot: they may answer a
        question."""
        while True:
            await self._is_back.wait()
            for _ in range(SETTLE_ROUNDS_MAX):
                await asyncio.sleep(SETTLE_SECONDS)
                if self._inbox.is_empty:
                    break
            self._is_back.clear()
            absence = self._absence
            if absence is not None:
                await to(absence)
            if self._absence is absence:
                self._absence = None
