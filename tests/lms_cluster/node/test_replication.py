"""What becomes of a command, for every way that consensus can answer."""

import asyncio
import threading
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast
from unittest.mock import AsyncMock
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.api import limits
from lms_cluster.api.gate.gate import Gate
from lms_cluster.api.limits import Deadline
from lms_cluster.api.writes import Writes
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node import replication
from lms_cluster.node.health import DISK_ALMOST_FULL, Alarms, DiskMonitor
from lms_cluster.node.purge import STRAGGLER_SECONDS
from lms_cluster.node.replication import IN_TOUCH_SECONDS, Proposer, Reader
from protos.command_pb2 import Command, Outcome
from protos.lms_pb2 import ROLE_STUDENT, NewQuery, PostRequest, PostResponse
from raft import NotProposed, OutcomeUnknown, ReadUnavailable
from raft.runtime.raft_node import Applied, RaftNode
from tests.lms_cluster.course import Course, token

ACCEPTED = Outcome(accepted=PostResponse(index=7, term=2))


class ScriptedDriver:
    """Answers the proposals that come in turn, the last answer for ever."""

    def __init__(self, *answers: Exception | Outcome) -> None:
        self._answers = list(answers)
        self.proposed: list[bytes] = []

    async def propose(self, data: bytes, timeout: float) -> Applied:  # noqa: ASYNC109
        self.proposed.append(data)
        answer = self._answers.pop(0) if len(self._answers) > 1 else self._answers[0]
        if isinstance(answer, Exception):
            raise answer
        return Applied(term=2, index=7, response=answer.SerializeToString())

    async def pause(self, seconds: float) -> None:
        await asyncio.sleep(0)


async def propose(raft_node: ScriptedDriver, seconds: float = 5.0) -> PostResponse:
    command = Command(request_id="12345678", time_ms=1)
    disk = DiskMonitor(Path(), cast(RaftNode, raft_node), Alarms())
    return await Proposer(cast(RaftNode, raft_node), disk).propose(command, Deadline.after(seconds))


async def refused(*answers: Exception | Outcome, seconds: float = 0.05) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await propose(ScriptedDriver(*answers), seconds)
    return caught.value


async def test_an_accepted_command_gives_its_place_in_the_log() -> None:
    assert await propose(ScriptedDriver(ACCEPTED)) == ACCEPTED.accepted


async def test_a_failed_try_is_repeated_with_the_same_bytes() -> None:
    failures = [NotProposed("no_leader"), OutcomeUnknown(), NotProposed("lost"), NotProposed("not_leader")]
    raft_node = ScriptedDriver(*failures, ACCEPTED)
    assert (await propose(raft_node)).index == 7
    assert len(raft_node.proposed) == 5
    assert len(set(raft_node.proposed)) == 1


async def test_a_refusal_by_apply_comes_as_it_is() -> None:
    error = await refused(lms_error("ALREADY_RESOLVED", item="A3").outcome())
    assert (error.reason, error.message) == ("ALREADY_RESOLVED", "A3 is resolved already.")


async def test_what_never_entered_a_log_is_not_saved() -> None:
    error = await refused(NotProposed("no_leader"))
    assert (error.reason, error.code) == ("NO_QUORUM", 14)


async def test_what_may_have_entered_a_log_is_unknown_whatever_comes_after() -> None:
    for later in (NotProposed("no_leader"), NotProposed("overloaded"), NotProposed("stopping")):
        error = await refused(OutcomeUnknown(), later)
        assert (error.reason, error.code) == ("OUTCOME_UNKNOWN", 2)


async def test_a_session_that_ended_between_two_tries_says_nothing_of_the_first() -> None:
    ended = Outcome(refused=lms_error("SESSION_ENDED").stored())
    assert (await refused(ended)).reason == "SESSION_ENDED"
    assert (await refused(OutcomeUnknown(), ended)).reason == "OUTCOME_UNKNOWN"


async def test_an_overloaded_leader_is_not_asked_again_at_once() -> None:
    raft_node = ScriptedDriver(NotProposed("overloaded"))
    with pytest.raises(LmsError) as caught:
        await propose(raft_node)
    assert caught.value.retry_seconds > 0
    assert len(raft_node.proposed) == 1


async def test_a_leader_without_room_says_so_at_once() -> None:
    raft_node = ScriptedDriver(NotProposed(DISK_ALMOST_FULL))
    with pytest.raises(LmsError, match="disk is almost full; nothing was saved") as caught:
        await propose(raft_node)
    assert (caught.value.reason, len(raft_node.proposed)) == ("DISK_ALMOST_FULL", 1)


@pytest.mark.parametrize("reason", ["stopping", "disk_stalled"])
async def test_a_node_that_can_do_nothing_sends_its_callers_elsewhere_at_once(reason: str) -> None:
    assert (await refused(NotProposed(reason), seconds=60)).reason == "NO_QUORUM"


async def test_an_author_is_refused_only_after_a_barrier(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replication, "IN_TOUCH_SECONDS", 3600.0)
    course, raft_node = Course(tmp_path / "classroom.db"), AsyncMock()
    reader = Reader(raft_node, course.classroom, time.time, ZoneInfo("UTC"))
    try:
        await reader.barrier(Deadline.after(5))
        raft_node.read_index.reset_mock()
        assert (await reader.author(token("ann"), "save_drafts", Deadline.after(5))).username == "ann"
        assert not raft_node.read_index.await_count
        raft_node.read_index.side_effect = lambda seconds: course.add("newcomer", ROLE_STUDENT)
        assert (await reader.author(token("newcomer"), "put_file", Deadline.after(5))).username == "newcomer"
        raft_node.read_index.side_effect = None
        for name, reason in (("nobody", "SESSION_ENDED"), ("grace", "WRONG_ROLE")):
            with pytest.raises(LmsError) as caught:
                await reader.author(token(name), "save_drafts", Deadline.after(5))
            assert caught.value.reason == reason
        assert raft_node.read_index.await_count == 3
    finally:
        reader.close()
        course.classroom.close()


async def test_a_node_that_has_lost_its_majority_admits_no_author(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(replication, "IN_TOUCH_SECONDS", 0.0)
    course, raft_node = Course(tmp_path / "classroom.db"), AsyncMock()
    reader = Reader(raft_node, course.classroom, time.time, ZoneInfo("UTC"))
    try:
        await reader.barrier(Deadline.after(5))
        raft_node.read_index.side_effect = ReadUnavailable("no leader")
        with pytest.raises(LmsError) as caught:
            await reader.author(token("ann"), "put_file", Deadline.after(5))
        assert caught.value.reason == "NO_QUORUM"
    finally:
        reader.close()
        course.classroom.close()


async def test_a_node_that_is_cut_off_proposes_no_post_that_could_outlast_a_purge(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    clock = SimpleNamespace(monotonic=lambda: 0.0)
    monkeypatch.setattr(limits, "time", clock)
    course, raft_node, log = Course(tmp_path / "classroom.db"), AsyncMock(), ScriptedDriver(ACCEPTED)
    reader = Reader(raft_node, course.classroom, time.time, ZoneInfo("UTC"))
    proposer = Proposer(cast(RaftNode, log), DiskMonitor(Path(), raft_node, Alarms()))
    unused: Any = None
    writes = Writes(proposer, reader, unused, AsyncMock(), unused, Gate(reader), unused, 1)
    request = PostRequest(request_id="12345678", query=NewQuery(text="Why?"))
    try:
        await writes.post(request, token("ann"), Deadline.after(5))
        raft_node.read_index.side_effect = ReadUnavailable("no leader")
        clock.monotonic = lambda: 50.0
        await writes.post(request, token("ann"), Deadline.after(5))
        assert raft_node.read_index.await_count == 1
        with pytest.raises(LmsError) as caught:
            await writes.post(request, token("ann"), Deadline(STRAGGLER_SECONDS - IN_TOUCH_SECONDS))
        assert (caught.value.reason, len(log.proposed)) == ("NO_QUORUM", 2)
    finally:
        reader.close()
        course.classroom.close()


async def test_neither_a_long_read_nor_many_short_ones_stop_the_event_loop(tmp_path: Path) -> None:
    course, loop_has_run, done = Course(tmp_path / "classroom.db"), threading.Event(), []
    reader = Reader(AsyncMock(), course.classroom, time.time, ZoneInfo("UTC"))
    started, loop = asyncio.Event(), asyncio.get_running_loop()

    def long_view() -> bool:
        loop.call_soon_threadsafe(started.set)
        return loop_has_run.wait(60)

    try:
        long_read = asyncio.create_task(reader.read(long_view))
        await started.wait()
        loop_has_run.set()
        assert await long_read
        short_reads = asyncio.gather(*(reader.read(lambda: done.append(1)) for _ in range(20)))
        while not short_reads.done():
            before = len(done)
            await asyncio.sleep(0)
            assert len(done) - before <= 2 * replication.THREADS
        assert len(done) == 20
    finally:
        reader.close()
        course.classroom.close()
