"""Writes and reads through consensus.

The proposer repeats the same bytes until the deadline. That is safe even if an earlier attempt succeeded:
commands are idempotent, by their request id or by their nature.
"""

import asyncio
import random
import secrets
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from zoneinfo import ZoneInfo

from google.protobuf.message import Message

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.course.details import clock_changes
from lms_cluster.classroom.deadline_minutes import exact_until
from lms_cluster.classroom.operations import COMMANDS, CommandType
from lms_cluster.classroom.permissions import Principal, principal_of
from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION, RULES_VERSION
from lms_cluster.classroom.standing.earlier_work import exact_until_ms
from lms_cluster.classroom.times import instant_ms, utc_offset_changes
from lms_cluster.errors import LmsError, lms_error, not_leader
from lms_cluster.node.clocks import ClockMonitor
from lms_cluster.node.cluster_rules import ClusterRules
from lms_cluster.node.contents import Contents
from lms_cluster.node.health import DISK_ALMOST_FULL, DiskMonitor, disk_almost_full
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome, UtcOffsetChange
from raft import Index, NotProposed, OutcomeUnknown, ReadUnavailable, Role, Status
from raft.runtime.raft_node import RaftNode
from storage.state.classroom import Classroom
from storage.state.history import applied_index, state_hash

PAUSE_SECONDS_MIN = 0.01
PAUSE_SECONDS_MAX = 0.2
LOCAL_FAILURES = frozenset({"stopping", "disk_stalled", "diverged"})
"""Failures of this node alone: the client should try another node at once."""
PROPOSE_SECONDS = 10.0
"""For commands for which no client waits."""
THREADS = 2
STANDSTILL_SECONDS = 0.01
"""The event loop waits so long for a read, which is enough for those of a student. If both ran at once, they
would hand Python's lock to each other at every SQL statement."""
CATCH_UP_SECONDS = 0.3
IN_TOUCH_SECONDS = 3.0
"""For so long after a barrier, a node trusts the sessions that it knows."""


def new_command(request_id: str, token_sha256: bytes) -> Command:
    """A command without its data. `token_sha256` is empty for commands of the cluster itself."""
    now_ms = time.time_ns() // 1_000_000
    return Command(request_id=request_id, token_sha256=token_sha256, time_ms=now_ms, version=RULES_VERSION)


def not_leader_error(status: Status) -> LmsError:
    leader = status.leader_id or ""
    return not_leader(leader, dict(status.membership.addresses).get(leader, ""))


@dataclass(eq=False, repr=False)
class Proposer:
    """Without `clocks`, this node's clock is not checked. `clock_changes` is that of the Reader. Without
    `rules`, all nodes are taken to know the newest rules."""

    raft_node: RaftNode
    disk: DiskMonitor
    clocks: ClockMonitor | None = None
    clock_changes: Callable[[int], Sequence[UtcOffsetChange]] | None = None
    rules: ClusterRules | None = None

    @property
    def leads(self) -> bool:
        """Whether this node is the leader, which does the cluster's own work."""
        return self.raft_node.status().role is Role.LEADER

    def rules_version(self) -> int:
        """The version of the rules for new commands: the newest, once all members know it."""
        is_upgrading = self.rules and self.rules.nodes_below(RULES_VERSION)
        return PREVIOUS_RULES_VERSION if is_upgrading else RULES_VERSION

    async def require_nodes_for(self, declared: CommandType, message: Message) -> None:
        """Raises LmsError NODES_OUTDATED if a node does not know a part of this Command or PostRequest."""
        known = self.rules_version()
        if self.rules and known < RULES_VERSION and declared.rules_needed(message) > known:
            await self.rules.require_upgraded_members()

    def command_for(self, request: lms.PostRequest, token_sha256: bytes) -> Command:
        """A command without its data, for a client's request."""
        command = new_command(request.request_id, token_sha256)
        command.first_sent_ms = instant_ms(request.first_sent) or 0
        command.made_ms = instant_ms(request.made_at) or 0
        if request.HasField("work_arrived_at"):
            command.work_arrived_ms = instant_ms(request.work_arrived_at) or 0
            command.work_shown_ms = instant_ms(request.work_shown_at) or 0
        command.preview_effects = request.preview_effects
        if request.HasField("effects_digest"):
            command.effects_digest = request.effects_digest
        command.refused_request_id = request.refused_request_id
        command.check_held_work = request.check_held_work
        return command

    async def check(self, command: Command, deadline: Deadline) -> None:
        """Sets the version of the rules and the UTC offsets. Raises LmsError NODES_OUTDATED,
        DISK_ALMOST_FULL, CLOCK_WRONG and NO_QUORUM."""
        if self.rules:
            await self.rules.catch_up(deadline)
        if kind := command.WhichOneof("data"):
            await self.require_nodes_for(COMMANDS[kind], command)
        # Responses can depend on the rules, and all nodes must compute the same history hash.
        command.version = min(command.version, self.rules_version())
        if self.clock_changes and not command.utc_offset_changes:
            # Any command can lead to new late penalties.
            command.utc_offset_changes.extend(self.clock_changes(command.time_ms))
        self.disk.require_room()
        if self.clocks:
            await self.clocks.require_right(command.time_ms, deadline)

    async def propose_own(
        self, data: Command, request_id: str = "", deadline: Deadline | None = None
    ) -> lms.PostResponse:
        """Proposes a command of the cluster itself, with the current time."""
        command = new_command(request_id, b"")
        command.MergeFrom(data)
        return await self.propose(command, deadline or Deadline.after(PROPOSE_SECONDS))

    async def propose_new(self, data: Command, token_sha256: bytes, deadline: Deadline) -> lms.PostResponse:
        """Proposes `data` with the current time and a random request id, for calls that have none."""
        command = new_command(secrets.token_hex(16), token_sha256)
        command.MergeFrom(data)
        return await self.propose(command, deadline)

    async def propose(self, command: Command, deadline: Deadline) -> lms.PostResponse:
        """Returns when the command is durable on a majority and applied here.

        Raises LmsError: the error of apply; NODES_OUTDATED, OVERLOADED, DISK_ALMOST_FULL, CLOCK_WRONG and
        NO_QUORUM if the command is in no log; OUTCOME_UNKNOWN if it may be applied, now or later.
        """
        await self.check(command, deadline)
        data = command.SerializeToString()
        may_be_applied = False
        pause = PAUSE_SECONDS_MIN
        while (remaining := deadline.remaining()) > 0:
            try:
                applied = await self.raft_node.propose(data, remaining)
            except OutcomeUnknown:
                may_be_applied = True
            except NotProposed as failure:
                if failure.reason in LOCAL_FAILURES:
                    break
                if failure.reason == "overloaded" and not may_be_applied:
                    raise lms_error("OVERLOADED", retry_seconds=1.0) from failure
                if failure.reason == DISK_ALMOST_FULL and not may_be_applied:
                    raise disk_almost_full() from failure
            else:
                outcome = Outcome.FromString(applied.response)
                if may_be_applied and _hides_earlier_attempt(command, outcome):
                    break
                return accepted(outcome)
            spread = random.uniform(0.5, 1.5)  # noqa: S311
            await self.raft_node.pause(min(pause * spread, deadline.remaining()))
            pause = min(2 * pause, PAUSE_SECONDS_MAX)
        raise lms_error("OUTCOME_UNKNOWN" if may_be_applied else "NO_QUORUM")


def _hides_earlier_attempt(command: Command, outcome: Outcome) -> bool:
    """An ended session is refused before the stored outcomes are checked. For a logout, it means success."""
    return outcome.refused.reason == "SESSION_ENDED" and not command.HasField("end_session")


def accepted(outcome: Outcome) -> lms.PostResponse:
    """Raises LmsError for a refusal."""
    if outcome.HasField("refused"):
        raise LmsError.of(outcome)
    return outcome.accepted


class Reader:
    """Reads the classroom in threads, each read on a consistent snapshot. Call `close` at the end."""

    def __init__(
        self,
        raft_node: RaftNode,
        classroom: Classroom,
        clock: Callable[[], float],
        configured_zone: ZoneInfo,
        contents: Contents | None = None,
        configured_title: str = "",
    ) -> None:
        """`clock` returns Unix time in seconds. The zone and the title are those of cluster.toml."""
        self._raft_node = raft_node
        self._classroom = classroom
        self._clock = clock
        self.configured_zone = configured_zone
        self.configured = lms.CourseDetails(title=configured_title, time_zone=configured_zone.key)
        self.contents = contents or Contents(classroom)
        self._threads = ThreadPoolExecutor(THREADS, thread_name_prefix="reader")
        self._free_threads = asyncio.Semaphore(THREADS)
        self._in_touch = Deadline.after(0)

    async def barrier(self, deadline: Deadline) -> None:
        """Returns when every write that was acknowledged before the call is applied here. Raises LmsError
        NO_QUORUM."""
        in_touch = Deadline.after(IN_TOUCH_SECONDS)
        try:
            await self._raft_node.read_index(deadline.remaining())
        except ReadUnavailable as error:
            raise lms_error("NO_QUORUM") from error
        self._in_touch = in_touch

    async def catch_up(self) -> None:
        """Waits briefly for the acknowledged writes, for reads that must also work without a quorum."""
        with suppress(LmsError):
            await self.barrier(Deadline.after(CATCH_UP_SECONDS))

    def now_ms(self) -> int:
        """The time for reads. It decides what is shown, never what is replicated."""
        return int(self._clock() * 1000)

    async def read[T](self, view: Callable[[], T]) -> T:
        """Calls `view` in a thread, within one snapshot."""
        async with self._free_threads:
            await asyncio.sleep(0)  # so that one turn of the loop waits for THREADS reads at most
            running = self._threads.submit(self.read_now, view)
            has_ended = wait([running], STANDSTILL_SECONDS).done
            return running.result() if has_ended else await asyncio.wrap_future(running)

    def read_now[T](self, view: Callable[[], T]) -> T:
        """Calls `view` on this thread, for short reads."""
        with (
            self._classroom.reading(),
            utc_offset_changes(cache(lambda: clock_changes(self.configured_zone, self.now_ms()))),
            exact_until(exact_until_ms()),
        ):
            return view()

    def clock_changes(self, time_ms: int) -> Sequence[UtcOffsetChange]:
        """The changes of the course's clock, for a command with this time."""
        with self._classroom.reading():
            return clock_changes(self.configured_zone, time_ms)

    async def principal(self, token_sha256: bytes, deadline: Deadline) -> Principal:
        """The owner of the token. Raises LmsError SESSION_ENDED and NO_QUORUM."""
        await self.barrier(deadline)
        return self.read_now(lambda: principal_of(token_sha256))

    async def author(self, token_sha256: bytes, command: str, deadline: Deadline) -> Principal:
        """The owner of the token, who may send this command. Raises LmsError SESSION_ENDED, WRONG_ROLE and
        NO_QUORUM."""

        def checked() -> Principal:
            author = principal_of(token_sha256)
            COMMANDS[command].require_role(author)
            return author

        return await self.check_before_write(checked, deadline)

    async def check_before_write[T](self, check: Callable[[], T], deadline: Deadline) -> T:
        """Runs a short check that apply repeats. So a recent barrier is enough, except for a refusal. Without
        any, retries during an outage would use up the author's hourly limits. Raises LmsError."""
        if self._in_touch.remaining():
            with suppress(LmsError):
                return self.read_now(check)
        await self.barrier(deadline)
        return self.read_now(check)

    async def state_hash(self) -> tuple[Index, str]:
        """The applied index, and the SHA-256 of all replicated rows in hexadecimal."""
        return await self.read(lambda: (applied_index(), state_hash()))

    def close(self) -> None:
        self._threads.shutdown(wait=True, cancel_futures=True)
