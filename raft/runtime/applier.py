"""Applies committed entries, in a separate thread, so that a long replay delays neither heartbeats nor log
writes."""

import asyncio
from asyncio import Future
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from raft import Entry, Ready, StateMachine
from raft.runtime.disk import DaemonThread

TRANSACTION_BYTES_MAX: Final = 4 << 20
DEFERRED_ENTRIES_MAX: Final = 16
"""So many small entries cost much more than their transaction, so that waiting for more gains little."""
STANDSTILL_SECONDS: Final = 0.02
"""The event loop stands still for so long while a batch is applied, much less than between two heartbeats.
Two threads that run Python by turns wake each other at every SQL statement, which costs more than a usual
batch."""

AfterApply = Callable[[Sequence[Ready], Sequence[Entry], Sequence[bytes], int], None]


@dataclass(frozen=True, slots=True)
class _Install:
    path: Path
    done: Future[None]


class Applier:
    """Applies the entries of several Readies in one transaction, and installs snapshots in between, all in
    order. `after_apply` is called on the event loop with the Readies, their entries, the responses and the
    size of the data."""

    def __init__(self, state_machine: StateMachine, after_apply: AfterApply) -> None:
        self._state_machine = state_machine
        self._after_apply = after_apply
        self._queue: deque[Ready | _Install] = deque()
        self._wake = asyncio.Event()
        self._is_stopping = False
        self._deferred = 0
        self.backlog_bytes = 0
        """Committed entries that are not applied yet."""

    def add(self, ready: Ready) -> None:
        """`ready` contains committed entries that are durable here. They wait for `flush`, or until there
        are enough for a transaction."""
        self._queue.append(ready)
        self.backlog_bytes += _size(ready)
        self._deferred += len(ready.committed)
        if self._deferred >= DEFERRED_ENTRIES_MAX:
            self.flush()

    def flush(self) -> None:
        """Apply everything that was added."""
        if self._deferred:
            self._deferred = 0
            self._wake.set()

    async def install(self, path: Path) -> None:
        """Replace the state with the verified snapshot in `path`, after everything that was added before."""
        install = _Install(path, asyncio.get_running_loop().create_future())
        self._queue.append(install)
        self._wake.set()
        await install.done

    def stop(self) -> None:
        """Let `run` return after the current transaction."""
        self._is_stopping = True
        self._wake.set()

    async def run(self) -> None:
        """Runs until stopped. Raises the errors of the state machine, and applies nothing after one."""
        thread = DaemonThread("raft-apply", STANDSTILL_SECONDS)
        try:
            while not self._is_stopping:
                if not self._queue:
                    self._wake.clear()
                    await self._wake.wait()
                    continue
                if isinstance(install := self._queue[0], _Install):
                    await thread.run(self._state_machine.install, install.path)
                    self._queue.popleft()
                    install.done.set_result(None)
                    continue
                readies = self._next_transaction()
                entries = [entry for ready in readies for entry in ready.committed]
                responses = await thread.run(self._state_machine.apply, entries)
                size = sum(map(_size, readies))
                self.backlog_bytes -= size
                self._after_apply(readies, entries, responses, size)
                if self._queue:
                    await asyncio.sleep(0)  # a short transaction did not let other tasks run
        finally:
            thread.shutdown()
            for left in self._queue:
                if isinstance(left, _Install) and not left.done.done():
                    left.done.cancel()

    def _next_transaction(self) -> list[Ready]:
        readies: list[Ready] = []
        size = 0
        while self._queue and isinstance(ready := self._queue[0], Ready):
            size += _size(ready)
            if readies and size > TRANSACTION_BYTES_MAX:
                break
            readies.append(ready)
            self._queue.popleft()
        return readies


def _size(ready: Ready) -> int:
    return sum([len(entry.data) for entry in ready.committed])
