"""Lets the chats of a process share their waits for the disk.

An ordinary commit stops the event loop until the disk has it, and with it all chats. So frequent writes are
made `without_sync`, and whoever acknowledges one first waits for `GroupCommit.sync`.
"""

import asyncio
import fcntl
import os
import sqlite3
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

SYNC_SECONDS_MAX = 60.0


@contextmanager
def without_sync(database: sqlite3.Connection) -> Iterator[None]:
    """Writes in the block do not wait for the disk. A power cut can lose them, together with all later ones.
    The block must not await anything, or be in a transaction."""
    database.execute("PRAGMA synchronous=NORMAL")
    try:
        yield
    finally:
        database.execute("PRAGMA synchronous=FULL")


class GroupCommit:
    """Flushes the write-ahead log of a database in a thread. That flush is all that `without_sync` leaves
    out of a commit: SQLite still makes those of a checkpoint."""

    def __init__(self, database: Path) -> None:
        self._log = Path(f"{database.resolve()}-wal")
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="group-commit")
        self._latest: Future[None] | None = None
        self._failure: OSError | None = None

    async def sync(self) -> None:
        """Returns when all earlier commits are on the disk. Raises OSError, which includes TimeoutError."""
        # A flush that has begun may have missed the caller's commit.
        if self._latest is None or self._latest.running() or self._latest.done():
            self._latest = self._thread.submit(self._flush_unless_failed)
        async with asyncio.timeout(SYNC_SECONDS_MAX):
            await asyncio.shield(asyncio.wrap_future(self._latest))

    def close(self) -> None:
        self._thread.shutdown(wait=False)

    def _flush_unless_failed(self) -> None:
        """Linux drops the pages of a failed flush, so the success of a later one proves nothing."""
        if self._failure is not None:
            raise OSError(f"{self._log}: {self._failure}. Check the disk, then start the bot again.")
        # Closing a file ends all locks of the process on it, but SQLite has none on its log.
        with self._log.open("rb") as log:
            try:
                _flush(log.fileno())
            except OSError as error:
                self._failure = error
                raise


def _flush(descriptor: int) -> None:
    # On macOS, fsync leaves the data in the drive's cache. Some file systems offer nothing better.
    if full_sync := getattr(fcntl, "F_FULLFSYNC", None):
        with suppress(OSError):
            fcntl.fcntl(descriptor, full_sync)
            return
    getattr(os, "fdatasync", os.fsync)(descriptor)
