"""A node's background work on its folder of files: the conversion, deleting, and the slow check."""

import asyncio
import secrets
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from lms_cluster.api.limits import Deadline
from lms_cluster.errors import LmsError, translatable
from lms_cluster.node.contents import READ_AT_ONCE
from lms_cluster.node.health import RESUME_BYTES, Alarm, Alarms
from lms_cluster.node.replication import Reader
from lms_cluster.node.turns import Turns
from protos.shared.logs import Logger
from storage.chunk_folder import SHARDS
from storage.state import blobs
from storage.state.classroom import Classroom

POLL_SECONDS = 1.0
NO_ROOM_SECONDS = 10.0
BARRIER_SECONDS = 5.0
TIDY_SECONDS = 300.0
CHECK_DELAY_SECONDS = 60.0
CHECK_PAUSE_SECONDS = 0.25
"""After each MiB. A check of 50 GB takes four hours."""
CHECK_REST_SECONDS = 24 * 3600.0
UNUSED_BYTES_MAX = 8 << 20
"""classroom.db is rewritten if more than this, and more than half of it, is unused."""

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class FileUpkeep:
    """`free` returns the free bytes on the disk. `convert`, `tidy` and `check` run until cancelled."""

    classroom: Classroom
    reader: Reader
    alarms: Alarms
    turns: Turns
    free: Callable[[], int]

    async def convert(self) -> None:
        """Moves contents out of classroom.db, where releases up to 0.6.0 and single-file backups have them.
        They can be read at every step."""
        while True:
            while self.classroom.may_have_contents:
                if not await self._move_contents():
                    await asyncio.sleep(NO_ROOM_SECONDS)
            used, unused = await asyncio.to_thread(self.classroom.used_and_unused_bytes)
            if unused > max(used, UNUSED_BYTES_MAX) and not (
                self._has_room(_room_to_rewrite(used)) and await self.rewrite_database()
            ):
                await asyncio.sleep(NO_ROOM_SECONDS)
                continue
            self.alarms.end(Alarm.CONVERTING)
            while not self.classroom.may_have_contents:  # noqa: ASYNC110 -- a snapshot sets it in a thread
                await asyncio.sleep(POLL_SECONDS)

    async def rewrite_database(self) -> bool:
        """Leaves nothing of deleted rows in classroom.db. False if it must be repeated: the conversion is not
        finished, there is no room, or a backup or a snapshot is being written."""
        used, _ = await asyncio.to_thread(self.classroom.used_and_unused_bytes)
        if self.classroom.may_have_contents or self.free() < _room_to_rewrite(used):
            return False
        async with self.turns.alone():
            steps = self.classroom.empty_wal, self.classroom.vacuum, self.classroom.empty_wal
            return await asyncio.to_thread(lambda: all(step() for step in steps))

    async def tidy(self) -> None:
        while True:
            is_done = await self.delete_unneeded()
            if is_done:
                await self.reader.contents.restore_missing()
            await asyncio.sleep(TIDY_SECONDS if is_done else BARRIER_SECONDS)

    async def delete_unneeded(self) -> bool:
        """False if it must be repeated. A node that is behind deletes nothing: it may have fetched chunks for
        a later state, or have kept them from a damaged one."""
        try:
            await self.reader.barrier(Deadline.after(BARRIER_SECONDS))
        except LmsError:
            return False
        return await asyncio.to_thread(self.classroom.delete_unneeded_chunks)

    async def check(self) -> None:
        """Reads every chunk, which repairs it. Begins anywhere, so that restarts leave none out."""
        await asyncio.sleep(CHECK_DELAY_SECONDS)
        while True:
            first = secrets.choice(SHARDS)
            for shard in (*SHARDS[first:], *SHARDS[:first]):
                keys = list(await self.reader.read(partial(blobs.chunks_in_folder, shard)))
                for start in range(0, len(keys), READ_AT_ONCE):
                    await self.reader.contents.copies(keys[start : start + READ_AT_ONCE])
                    await asyncio.sleep(CHECK_PAUSE_SECONDS)
            await asyncio.sleep(CHECK_REST_SECONDS)

    async def _move_contents(self) -> bool:
        """False if the disk has no room for the rest. SQLite gives its space back only at the end."""
        left = total = await self.reader.read(blobs.inline_bytes)
        used, _ = await asyncio.to_thread(self.classroom.used_and_unused_bytes)
        while self.classroom.may_have_contents:
            if left > 0 and not self._has_room(left + _room_to_rewrite(used - total)):
                return False
            if left > UNUSED_BYTES_MAX:
                percent = 10 * (total - left) // total * 10
                text = translatable("CONVERTING", size=total >> 20, percent=percent)
                self.alarms.start(Alarm.CONVERTING, text)
            started = time.monotonic()
            left -= await asyncio.to_thread(self.classroom.move_some_contents)
            await asyncio.sleep(time.monotonic() - started)  # apply has waited for as long
        if total:
            _log.info("the files have left classroom.db", mib=total >> 20)
        return True

    def _has_room(self, size: int) -> bool:
        """Otherwise the alarm says how much the conversion needs."""
        if self.free() >= size:
            return True
        self.alarms.start(Alarm.CONVERTING, translatable("NO_ROOM_TO_CONVERT", size=(size >> 20) + 1))
        return False


def _room_to_rewrite(used: int) -> int:
    """For SQLite's temporary copy and its write-ahead log."""
    return 2 * used + RESUME_BYTES
