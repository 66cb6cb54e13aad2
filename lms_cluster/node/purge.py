"""Removes the data of erased people from a node's files.

An erasure only changes rows. Their old content is still in the folder of files, in the log, in the free pages
and write-ahead logs of both databases, in snapshots, in quarantined files and in the copies of /backup.
"""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import KW_ONLY, dataclass
from pathlib import Path
from typing import Final, Protocol

from lms_cluster.classroom.people.erased_users import last_erasure
from lms_cluster.node.file_upkeep import FileUpkeep
from lms_cluster.node.replication import Reader
from protos.shared.logs import Logger
from raft import Index
from raft.runtime.raft_node import RaftNode
from storage.files import exists
from storage.log.store import SqliteLogStore
from storage.recovery import delete_quarantines
from storage.state.classroom import Classroom

PURGED_FILE: Final = "purged"
"""Has the log index of the last erasure whose purge is complete."""
POLL_SECONDS = 1.0
SETTLE_SECONDS = 1.0
"""The time for followers to get the entries that are dropped, so that they need no snapshot."""
STRAGGLER_SECONDS = 65.0
"""Longer than the deadline of a post. One that was under way can enter the log after the erasure."""
RETRY_SECONDS_MAX = 60.0
COPY_RETRY_SECONDS = 600.0
"""A failed attempt may have copied all files."""

_log = Logger(__name__)


class KeptCopies(Protocol):
    """The copies of the classroom that the node keeps in its folder."""

    def outdated(self) -> list[Path]:
        """Those from before the last erasure."""

    async def replace_outdated(self) -> bool:
        """Returns False if it must be repeated."""


def purged_index(folder: Path) -> Index:
    """The log index of the last erasure whose purge is complete. Raises OSError."""
    file = folder / PURGED_FILE
    text = file.read_bytes() if exists(file) else b""
    return int(text) if text.isdigit() else 0


@dataclass(eq=False, repr=False)
class Purger:
    """Every node purges its own folder when its state has a new erasure, from the log or from a snapshot. An
    interrupted purge starts again.

    `forget` clears what is cached outside the databases.
    """

    folder: Path
    raft_node: RaftNode
    store: SqliteLogStore
    classroom: Classroom
    reader: Reader
    upkeep: FileUpkeep
    copies: KeptCopies
    _: KW_ONLY
    forget: Callable[[], Awaitable[None]]

    async def run(self) -> None:
        # Releases up to 0.9.0 have left the copies.
        purged = 0 if await asyncio.to_thread(self.copies.outdated) else purged_index(self.folder)
        while True:
            erasure = self._last_erasure()
            if erasure == purged:
                await asyncio.sleep(POLL_SECONDS)
            elif await self._purge(erasure):
                purged = erasure
                (self.folder / PURGED_FILE).write_bytes(b"%d" % erasure)

    async def _purge(self, erasure: Index) -> bool:
        """Returns False if another erasure has interrupted the purge."""
        await self.forget()
        await self._purge_files()
        await self._until_done(
            self.upkeep.rewrite_database,
            "classroom.db is being converted or copied, or the data or the temporary folder is too full",
        )
        await asyncio.to_thread(delete_quarantines, self.folder)
        await self._purge_log()
        is_purged = await self._replace_copies(erasure)
        if not await self._stays_last(erasure, STRAGGLER_SECONDS):
            return False
        await self.forget()
        await self._purge_files()
        await self._purge_log()
        # The copies can wait for days, so they hold up neither the steps above nor the next erasure.
        while not (is_purged or await self._replace_copies(erasure)):
            if not await self._stays_last(erasure, COPY_RETRY_SECONDS):
                return False
        return True

    async def _replace_copies(self, erasure: Index) -> bool:
        """The last step of the purge. Returns False if it must be repeated."""
        if await self.copies.replace_outdated():
            _log.info("erased data is purged from this node's files", erasure=erasure)
            return True
        _log.warning(
            "erased data is not purged yet", why="a backup is under way, or backups/ needs a new copy"
        )
        return False

    async def _stays_last(self, erasure: Index, seconds: float) -> bool:
        """Waits. Returns False as soon as there is another erasure."""
        for _ in range(round(seconds / POLL_SECONDS)):
            await asyncio.sleep(POLL_SECONDS)
            if self._last_erasure() != erasure:
                return False
        return True

    async def _purge_files(self) -> None:
        await self._until_done(self.upkeep.delete_unneeded, "this node is behind, or classroom.db is busy")

    async def _purge_log(self) -> None:
        index = self.classroom.applied().index

        async def is_durable() -> bool:
            return await asyncio.to_thread(self.classroom.checkpoint) >= index

        async def rewrite_log() -> bool:
            async with self.upkeep.turns.alone():
                return await self.raft_node.purge(index, self.store.purge)

        await asyncio.sleep(SETTLE_SECONDS)
        await self._until_done(is_durable, "classroom.db is busy")
        await self._until_done(rewrite_log, "raft.db is busy, or its disk is full")

    async def _until_done(self, step: Callable[[], Awaitable[bool]], obstacle: str) -> None:
        pause = POLL_SECONDS
        while not await step():
            _log.warning("erased data is not purged yet", why=obstacle)
            await asyncio.sleep(pause)
            pause = min(2 * pause, RETRY_SECONDS_MAX)

    def _last_erasure(self) -> Index:
        return self.reader.read_now(last_erasure).log_index
