"""Previews and dry runs. The node that accepts one runs it alone: it changes nothing, so it needs no entry in
the log."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.classroom.state_machine import read_effects
from lms_cluster.errors import lms_error
from lms_cluster.node.replication import Proposer, Reader, accepted
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from raft import StorageFailed
from storage.state.classroom import Classroom

WAITING_MAX = 32


class Previews:
    """Runs one preview at a time. Call `close` at the end."""

    def __init__(self, proposer: Proposer, reader: Reader, classroom: Classroom) -> None:
        self._proposer = proposer
        self._reader = reader
        self._classroom = classroom
        self._admission = Admission(WAITING_MAX, "NODE_BUSY")
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="previews")

    async def run(self, command: Command, deadline: Deadline) -> lms.PostResponse:
        """Sees every write that was acknowledged before. Raises LmsError as the command itself would."""
        with self._admission.admitted():
            await self._proposer.check(command, deadline)
            await self._reader.barrier(deadline)
            # Nothing is replicated, so it goes by the same clock as a read.
            command.time_ms = self._reader.now_ms()
            loop = asyncio.get_running_loop()
            try:
                async with deadline.limit():
                    outcome = await loop.run_in_executor(self._thread, self._classroom.preview, command)
            except TimeoutError:
                raise lms_error("NODE_BUSY", retry_seconds=1.0) from None
            except StorageFailed as failure:
                raise lms_error("NO_QUORUM") from failure
        return accepted(outcome)

    async def effects(self, command: Command, deadline: Deadline) -> lms.PostResponse:
        """Finds only the effects. That is a read, so it waits neither for apply nor for other previews."""
        await self._reader.barrier(deadline)
        command.time_ms, command.version = self._reader.now_ms(), self._proposer.rules_version()
        command.utc_offset_changes.extend(self._reader.clock_changes(command.time_ms))
        view = partial(read_effects, command)
        # A hand-in concerns one student or team, and is quicker than a change of threads.
        return self._reader.read_now(view) if command.HasField("submit") else await self._reader.read(view)

    def close(self) -> None:
        self._thread.shutdown(wait=True, cancel_futures=True)
