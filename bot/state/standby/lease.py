"""Decides which of the bots with one secret acts.

The holder may act for HOLD_SECONDS after it has sent a call that the nodes confirm. Another bot takes over
when its challenge has stayed open for WAIT_SECONDS, so the holder has stopped before. Each uses only its own
clocks. A bot that knows of no other also acts while the nodes do not answer, to say what is wrong.
"""

import asyncio
import secrets
import time
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from typing import Any

from bot.client import LmsClient, LmsError
from bot.state.store import BotStore
from protos.limits import CHAT_KEY_BYTES
from protos.lms_pb2 import HoldLeaseRequest, HoldLeaseResponse
from protos.shared.logs import Logger

log = Logger(__name__)

RENEW_SECONDS = 2.0
HOLD_SECONDS = 15.0
WAIT_SECONDS = 22.0
"""Longer than HOLD_SECONDS by the time that a request may need to reach Telegram."""

Work = Coroutine[Any, Any, None]


def own_clocks() -> tuple[float, ...]:
    """The monotonic clock stands still while the machine sleeps, and the other one can be set back."""
    return time.monotonic(), time.time()


@dataclass(frozen=True, slots=True)
class Grant:
    is_confirmed: bool
    """False if the nodes have not answered."""
    after_another: bool = False
    """Another bot has held the lease since this store was last used."""


class Lease:
    """For one `run`."""

    def __init__(
        self,
        client: LmsClient,
        store: BotStore,
        key: bytes,
        place: bytes,
        *,
        is_standby: bool,
    ) -> None:
        """`place` is equal only for processes that cannot run at the same time."""
        self._client = client
        self._store = store
        self._request = HoldLeaseRequest(key=key, holder=secrets.token_bytes(CHAT_KEY_BYTES), place=place)
        self._is_standby = is_standby
        self._last_holder, self._knows_another = store.lease()
        self._asked_at: tuple[float, ...] = ()
        """When the call was sent by which it may act; empty if it may not."""
        self._has_ended = self._has_failed = False
        self._changed = asyncio.Event()

    @property
    def is_held(self) -> bool:
        passed = [now - then for now, then in zip(own_clocks(), self._asked_at, strict=False)]
        return bool(passed) and max(passed) < HOLD_SECONDS

    async def until_held(self) -> bool:
        """Waits while the lease is in doubt. Returns False if it is lost."""
        while not (self.is_held or self._has_ended):
            self._changed.clear()
            await self._changed.wait()
        return self.is_held

    async def run(self, act: Callable[[Grant], Work], meanwhile: Callable[[], Work]) -> None:
        """Runs `meanwhile` until this bot may act, and then `act` until it has to begin again. After another
        bot, `act` calls `note_store_is_current` when the store has caught up. Raises what `act` raises."""
        waiting = asyncio.create_task(meanwhile())
        try:
            while (grant := await self._ask()) is None:
                pass
            log.info("this bot acts" if grant.is_confirmed else "this bot acts alone, without the nodes")
        finally:
            waiting.cancel()
            await asyncio.wait({waiting})
        acting, keeping = asyncio.create_task(act(grant)), asyncio.create_task(self._keep(grant))
        try:
            done, _running = await asyncio.wait({acting, keeping}, return_when=asyncio.FIRST_COMPLETED)
        finally:
            acting.cancel()
            keeping.cancel()
            await asyncio.wait({acting, keeping})
        for task in done:
            task.result()

    def report_name(self, name: str) -> None:
        """The next renewal tells the nodes the bot's user name."""
        self._request.name = name

    def note_store_is_current(self) -> None:
        self._last_holder = self._request.holder
        self._store.save_lease(self._last_holder, self._knows_another)

    async def _keep(self, grant: Grant) -> None:
        """Returns when another bot holds the lease, or the nodes answer for the first time."""
        while True:
            await asyncio.sleep(RENEW_SECONDS)
            asked_at = own_clocks()
            if (response := await self._call()) is None:
                if self._is_alone:
                    self._hold(asked_at)
                continue
            if response.is_held and grant.is_confirmed:
                self._hold(asked_at)
                continue
            if not response.is_held:
                log.warning("another bot has taken over")
            elif response.previous_holder in {b"", self._last_holder}:
                self.note_store_is_current()
                self._hold(asked_at)  # for the answers that it still has to finish
                return
            self._asked_at, self._has_ended = (), True
            self._changed.set()
            return

    async def _ask(self) -> Grant | None:
        """Without the lease, it waits until the next call is due."""
        asked_at = own_clocks()
        if (response := await self._call()) is None:
            if self._is_alone:
                self._hold(asked_at)
                return Grant(is_confirmed=False)
            await asyncio.sleep(RENEW_SECONDS)
            return None
        if response.is_held:
            self._hold(asked_at)
            after_another = response.previous_holder not in {b"", self._last_holder}
            if not after_another:
                self.note_store_is_current()
            return Grant(True, after_another)
        if not self._request.expired_challenge:
            log.info("this bot stands by")
        await asyncio.sleep(WAIT_SECONDS)
        self._request.expired_challenge = response.challenge
        return None

    @property
    def _is_alone(self) -> bool:
        return not (self._is_standby or self._knows_another)

    def _hold(self, asked_at: tuple[float, ...]) -> None:
        self._asked_at = asked_at
        self._changed.set()

    async def _call(self) -> HoldLeaseResponse | None:
        """None if the nodes do not answer."""
        try:
            response = await self._client.hold_lease(self._request)
        except LmsError as error:
            if not (self._has_failed or self._is_alone):
                log.warning("without the nodes, this bot cannot hold the lease", reason=error.reason)
            self._has_failed = True
            return None
        self._has_failed = False
        if (knows_another := response.has_standby or not response.is_held) != self._knows_another:
            self._knows_another = knows_another
            self._store.save_lease(self._last_holder, knows_another)
        return response
