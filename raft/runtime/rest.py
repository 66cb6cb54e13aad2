"""The clock of a node, which runs slower while the cluster has no work.

The core knows nothing of this. It is safe with clocks of any speed, so a mistake here can cause a needless or
a late election, but no wrong result.
"""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Final

from raft import AppendEntries, AppendEntriesReply, Message, NodeId, Role, Status

QUIET_TICKS: Final = 2
"""After so many ticks without work, a leader offers to rest."""


class Ticker:
    """Calls `on_timer` at least once per tick, also while nobody takes the ticks."""

    def __init__(self, tick_seconds: float) -> None:
        self._loop = asyncio.get_running_loop()
        self._tick_seconds = tick_seconds
        self._next_tick = self._loop.time() + tick_seconds
        self._timer: asyncio.TimerHandle | None = None
        self._on_timer: Callable[[], None] = lambda: None
        self.is_awake = asyncio.Event()
        """Cleared while ticks are left out."""
        self.is_awake.set()

    def start(self, on_timer: Callable[[], None]) -> None:
        self._next_tick = self._loop.time() + self._tick_seconds
        self._on_timer = on_timer
        self._ring()

    def stop(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def take(self) -> int:
        """The number of ticks since the last call."""
        late = self._loop.time() - self._next_tick
        if late < 0:
            return 0
        due = 1 + int(late / self._tick_seconds)
        self._next_tick += due * self._tick_seconds
        return due

    def skip(self, ticks: int) -> None:
        """Leave out the next ticks."""
        self.is_awake.clear()
        self._move_next_tick(ticks)

    def resume(self) -> None:
        """Leave out no more ticks. They keep their phase, because followers that all wake up at the crash of
        their leader would otherwise campaign at the same moment more often."""
        if not self.is_awake.is_set():
            self.is_awake.set()
            self._move_next_tick(-max(0, int((self._next_tick - self._loop.time()) / self._tick_seconds)))

    def _move_next_tick(self, ticks: int) -> None:
        self._next_tick += ticks * self._tick_seconds
        if self._timer is not None:
            self._timer.cancel()
            # A little later, because the event loop may round the time down.
            self._timer = self._loop.call_at(self._next_tick + self._tick_seconds / 25, self._ring)

    def _ring(self) -> None:
        self._timer = self._loop.call_later(self._tick_seconds, self._ring)
        self._on_timer()


class Rest:
    """Decides when a tick lasts `factor` times as long. It sees every message of the node.

    A leader without work marks its heartbeats as `resting`. A follower without work then slows down, and
    marks its reply. The leader slows down last, and only while every peer has so replied to its latest
    heartbeat. Any other message ends the rest of its sender and its receiver.
    """

    def __init__(self, ticker: Ticker, factor: int, has_work: Callable[[], bool]) -> None:
        self._ticker = ticker
        self._factor = factor
        self._has_work = has_work
        self._quiet_ticks = 0
        self._resting_peers: set[NodeId] = set()
        self._follows_resting_leader = False

    def end(self) -> None:
        self._quiet_ticks = 0
        self._resting_peers.clear()
        self._follows_resting_leader = False
        self._ticker.resume()

    def received(self, message: Message) -> None:
        """Call it after the core has handled the message."""
        match message:
            case AppendEntries(resting=True) if self._factor > 1 and not self._has_work():
                self._follows_resting_leader = True
            case AppendEntriesReply(resting=True):
                self._resting_peers.add(message.from_)
            case AppendEntriesReply(entry_appended=True):
                self._resting_peers.discard(message.from_)
                self._ticker.resume()
            case _:
                self.end()

    def to_send(self, message: Message) -> Message:
        """Returns the message, with the mark if it is due."""
        match message:
            case AppendEntries(entries=()):
                self._resting_peers.discard(message.to)
                return replace(message, resting=True) if self._quiet_ticks >= QUIET_TICKS else message
            case AppendEntriesReply(entry_appended=True):
                return replace(message, resting=True) if self._follows_resting_leader else message
            case _:
                self.end()
                return message

    def tick(self, status: Status) -> None:
        """Decides how long it is until the next tick."""
        if self._factor == 1:
            return
        if status.role is Role.LEADER:
            self._quiet_ticks = 0 if self._has_work() or status.transferee else self._quiet_ticks + 1
            rests = self._quiet_ticks >= QUIET_TICKS and all(
                peer.node_id in self._resting_peers for peer in status.peers
            )
        else:
            rests = self._follows_resting_leader and status.leader_id is not None
        if rests:
            self._ticker.skip(self._factor - 1)
        else:
            self._ticker.resume()

    async def sleep(self, seconds: float) -> None:
        """See `RaftNode.sleep`."""
        with suppress(TimeoutError):
            async with asyncio.timeout(self._factor * seconds):
                await self._ticker.is_awake.wait()
            # Also after a rest, so that the loops do not all compete with the request that has ended it.
            await asyncio.sleep(seconds)
