"""Background work on the bucket: every node watches it, and the leader moves chunks and deletes objects."""

import asyncio
import time
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from peewee import chunked

from lms_cluster.bucket import marks
from lms_cluster.bucket.access import BUSY_CALL_SECONDS
from lms_cluster.bucket.moves import Moves
from lms_cluster.classroom.people.erased_users import last_erasure
from lms_cluster.errors import LmsError, translatable
from lms_cluster.node.health import RESERVE_BYTES, Alarm, Alarms
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import MoveFiles
from protos.shared.logs import Logger
from storage.state.bucket_chunks import IN_USE, bytes_to_move, chunks_to_move, current_use, objects_from

POLL_SECONDS = 1.0
WATCH_SECONDS = 30.0
MOVE_SECONDS = 30.0
SWEEP_SECONDS = 6 * 3600.0
REFUSED_SWEEP_SECONDS = 900.0
"""Replaces SWEEP_SECONDS while the bucket refuses to delete versions."""
STRAGGLER_SECONDS = BUSY_CALL_SECONDS + 5
"""Longer than a call of the bucket. One that was under way can store its object after a sweep."""
AT_ONCE = 8
MOVED_BETWEEN_SWEEPS = 1024

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class BucketUpkeep:
    """The public methods run until cancelled. The state is the queue, so a new leader needs no hand-over."""

    reader: Reader
    proposer: Proposer
    alarms: Alarms

    def __post_init__(self) -> None:
        self._bucket = self.reader.contents.bucket
        self._moves = Moves(self.reader, self.proposer)
        self._marks = marks.Marks(self.reader, self.proposer)

    async def watch(self) -> None:
        """Starts and ends the alarms, also while nobody needs a file."""
        due = 0.0
        while True:
            await self.reader.contents.cache.give_way()
            if (use := self.reader.read_now(current_use)).is_shared:
                self.alarms.start(Alarm.BUCKET_SHARED, translatable("BUCKET_SHARED"))
            else:
                self.alarms.end(Alarm.BUCKET_SHARED)
            if not (use.prefix and self.proposer.leads):
                self.alarms.end(Alarm.VERSIONS_KEPT)
            elif cause := self._bucket.versions_refusal:
                self.alarms.start(Alarm.VERSIONS_KEPT, translatable("VERSIONS_KEPT", cause=cause))
            if not use.prefix:
                self._bucket.note_failure("")
                self._bucket.note_lost(list(self._bucket.lost), {})
            elif self._bucket.failure:
                await self._bucket.probe()
            elif time.monotonic() >= due:
                due = time.monotonic() + WATCH_SECONDS
                with suppress(LmsError):
                    await self._bucket.sizes(use.prefix + IN_USE)
                    for key in list(self._bucket.lost):
                        if None in (await self.reader.contents.copies([key])).values():
                            break
            await asyncio.sleep(POLL_SECONDS)

    async def mark(self) -> None:
        while True:
            await asyncio.sleep(POLL_SECONDS)
            while self.proposer.leads and self.reader.read_now(current_use).prefix:
                with suppress(LmsError):
                    await self._marks.renew()
                await asyncio.sleep(marks.MARK_SECONDS)

    async def lead(self) -> None:
        while True:
            await asyncio.sleep(POLL_SECONDS)
            try:
                await self._work(to_bucket=self.reader.read_now(current_use).is_target)
            except LmsError as error:
                _log.info("work on the bucket is interrupted", reason=error.reason)
                await asyncio.sleep(STRAGGLER_SECONDS)

    def _goes_on(self, to_bucket: bool) -> bool:
        use = self.reader.read_now(current_use)
        return self.proposer.leads and bool(use.prefix) and use.is_target == to_bucket and not use.is_shared

    async def _work(self, *, to_bucket: bool) -> None:
        swept_erasure, sweep_at, move_at, after = None, 0.0, 0.0, b""
        while self._goes_on(to_bucket):
            erasure = self.reader.read_now(last_erasure).log_index
            if self._bucket.versions_refusal:
                sweep_at = min(sweep_at, time.monotonic() + REFUSED_SWEEP_SECONDS)
            if erasure != swept_erasure or time.monotonic() >= sweep_at:
                await self._sweep()
                sweep_at = time.monotonic() + (
                    SWEEP_SECONDS if erasure == swept_erasure else STRAGGLER_SECONDS
                )
                swept_erasure = erasure
            if time.monotonic() < move_at:
                await asyncio.sleep(POLL_SECONDS)
            elif keys := await self.reader.read(
                partial(chunks_to_move, after, MOVED_BETWEEN_SWEEPS, to_bucket=to_bucket)
            ):
                await self._move(keys, to_bucket)
                after = keys[-1]
            elif to_bucket or await self.reader.read(lambda: bytes_to_move(to_bucket=False) > 0):
                move_at, after = time.monotonic() + MOVE_SECONDS, b""
            else:
                await self._leave()

    async def _move(self, keys: list[bytes], to_bucket: bool) -> None:
        if to_bucket:  # these chunks may have come while the bucket was down, and have no mark yet
            await self._marks.add()
        for batch in chunked(keys, AT_ONCE):
            if not self._goes_on(to_bucket):
                return
            if to_bucket:
                await self._moves.to_bucket(batch)
                await self._marks.add()
            else:
                self.proposer.disk.require_room(RESERVE_BYTES)  # hand-ins get the last of the disk
                await self._moves.to_folders(batch)

    async def _leave(self) -> None:
        """Deletes the last objects after a move to the folders."""
        await asyncio.sleep(STRAGGLER_SECONDS)
        await self._sweep()
        if self._goes_on(False):
            await self._marks.leave()

    async def _sweep(self) -> None:
        """Deletes the objects that no chunk needs, and reports those that are missing.

        It first ends the round. Apply refuses objects of earlier rounds, so one without a row never gets one.
        """
        self._bucket.require_answers()
        await self._moves.propose(MoveFiles(end_round=True))
        if not (use := self.reader.read_now(current_use)).prefix:
            return
        deleted = 0
        self._bucket.versions_refusal = ""
        for digit in "0123456789abcdef":
            needed = await self.reader.read(partial(objects_from, digit))
            sizes = await self._bucket.sizes(use.prefix + digit)
            hidden = await self._bucket.hidden(use.prefix + digit)
            lost = {key: name for name, (key, size) in needed.items() if sizes.get(name) != size}
            self._bucket.note_lost((), lost)
            # Another object of a lost chunk may be its last copy.
            unneeded = [
                name
                for name in (sizes.keys() | hidden) - needed.keys()
                if (key := use.earlier_chunk(name)) and key not in lost
            ]
            if unneeded and not deleted:
                await self._marks.wait_for_copies()
            if unneeded and not await self._marks.renew():
                return
            for names in chunked(unneeded, AT_ONCE):
                await asyncio.gather(*map(self._bucket.delete, set(names) - hidden))
                await asyncio.gather(*map(self._bucket.delete_versions, set(names) & hidden))
            deleted += len(unneeded)
        for names in chunked(await self._bucket.hidden(use.prefix + IN_USE), AT_ONCE):
            if any(await asyncio.gather(*map(self._bucket.delete_versions, names))):
                break  # old marks are many, and contain nobody's data
        if not self._bucket.versions_refusal:
            self.alarms.end(Alarm.VERSIONS_KEPT)
        _log.info("the bucket is checked", prefix=use.prefix, deleted=deleted, lost=len(self._bucket.lost))
