"""Notices another copy of the course that uses the same prefix, such as one on cloned servers.

A marker, which the code calls a mark, is a random name that a node first commits and then stores as an
object. So a marker in the bucket that the state lacks comes from another copy. All functions raise LmsError.

After writes, the leader replaces all markers by a new one. Before it deletes objects, it waits for an idle
copy to see that marker and store its own. DESIGN.md explains the problem.
"""

import asyncio
import secrets
import time
from dataclasses import dataclass

from lms_cluster.api.limits import Deadline
from lms_cluster.node.replication import PROPOSE_SECONDS, Proposer, Reader
from protos.command_pb2 import BucketMark, Command, MoveFiles
from storage.state.bucket_chunks import IN_USE, Use, current_use

MARK_SECONDS = 10.0
ANSWER_SECONDS = 30.0
"""In this time, a copy that runs sees a new mark and stores its own."""
LATE_SECONDS = 80.0
"""A mark stays known for at least this time, because a call that has failed can still store its object."""


@dataclass(eq=False, repr=False)
class Marks:
    reader: Reader
    proposer: Proposer

    def __post_init__(self) -> None:
        self._bucket = self.reader.contents.bucket
        self._turn = asyncio.Lock()
        self._last, self._last_index = "", 0
        self._known_since: dict[str, float] = {}

    async def add(self) -> None:
        """Shows every copy that lacks the writes so far that it does, even if this cluster stops next."""
        if prefix := self.reader.read_now(current_use).prefix:
            self._bucket.require_no_failure()
            await self._store(prefix, BucketMark())

    async def renew(self) -> bool:
        """Replaces the marks by one after any write. Returns whether no other copy is known."""
        async with self._turn:
            use, found = await self._read()
            now = time.monotonic()
            own = self._known_since = {each: self._known_since.get(each, now) for each in use.marks.split()}
            is_shared = use.is_shared or not found.issubset(own)
            has_written = self.proposer.raft_node.status().commit_index > self._last_index
            if use.prefix and (has_written or self._last not in found or is_shared != use.is_shared):
                gone = [each for each in own if each not in found and now - own[each] > LATE_SECONDS]
                await self._store(use.prefix, BucketMark(gone=gone, found_other=is_shared != use.is_shared))
                await self._delete(use, found.intersection(own))
            return not is_shared

    async def wait_for_copies(self) -> None:
        """Gives an idle copy the time to answer a new mark."""
        await self.renew()
        deadline = Deadline.after(ANSWER_SECONDS)
        while await self.renew() and (left := deadline.remaining()):  # noqa: ASYNC110 -- S3 has no events
            await asyncio.sleep(min(left, MARK_SECONDS))

    async def forget_copies(self) -> None:
        """One that still runs stores a new mark."""
        use, found = await self._read()
        await self._delete(use, found.difference(use.marks.split()))

    async def leave(self) -> None:
        """Gives up the prefix."""
        async with self._turn:
            await self._delete(*await self._read())
            await self.proposer.propose_own(Command(move_files=MoveFiles(leave=True)))

    async def _store(self, prefix: str, mark: BucketMark) -> None:
        mark.name = secrets.token_hex(8)
        response = await self.proposer.propose_own(Command(move_files=MoveFiles(mark=mark)))
        self._last, self._last_index = mark.name, response.index
        await self._bucket.put(prefix + IN_USE + mark.name, b"A course uses this prefix.\n")

    async def _read(self) -> tuple[Use, set[str]]:
        """The marks in the bucket, and a state that has all own ones among them."""
        prefix = self.reader.read_now(current_use).prefix
        names = await self._bucket.sizes(prefix + IN_USE) if prefix else {}
        await self.reader.barrier(Deadline.after(PROPOSE_SECONDS))
        return self.reader.read_now(current_use), {each.removeprefix(prefix + IN_USE) for each in names}

    async def _delete(self, use: Use, marks: set[str]) -> None:
        for mark in marks:
            await self._bucket.delete(use.prefix + IN_USE + mark)
