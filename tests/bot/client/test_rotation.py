"""How a call finds a node that answers, and what the caller learns when none does."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack

import grpc
import pytest

from bot.client import (
    LmsClient,
    LmsError,
    Material,
    NewAnnouncement,
    events,
    failover,
    reading,
    writing,
)
from bot.core import call_options, long_work
from bot.core.context import PROGRESS_LINE, using
from protos import lms_pb2
from tests.bot.client.scripted_cluster import ID, client, impatient, nodes, refusal_of_a_write, requests
from tests.bot.client.scripted_node import (
    Context,
    ScriptedNode,
    broken_off,
    no_quorum,
    refused,
    silent,
    well,
)

__all__ = ["client", "impatient", "nodes"]

pytestmark = pytest.mark.slow


@pytest.fixture
def expects_silence(monkeypatch: pytest.MonkeyPatch, impatient: None) -> None:
    monkeypatch.setattr(writing, "WRITE_SECONDS", 0.3)
    monkeypatch.setattr(reading, "READ_SECONDS", 0.3)


async def test_a_write_goes_on_to_the_next_node_with_the_same_request(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    for node in nodes[:2]:
        node.script = [broken_off]
    nodes[2].script = [broken_off, well]
    receipt = await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
    assert (receipt.item.id, receipt.index, receipt.term) == ("N1", 7, 2)
    made = requests(nodes)
    assert len(made) >= 2
    assert all(request == made[0] for request in made)


async def test_a_dead_node_is_passed_over(nodes: list[ScriptedNode], client: LmsClient) -> None:
    await nodes[0].stop()
    await nodes[1].stop()
    for _ in range(3):
        assert (await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))).index == 7


async def test_the_node_that_answered_last_is_asked_first(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    nodes[0].script = nodes[1].script = [no_quorum]
    for _ in range(5):
        await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
    assert len(nodes[2].requests) == 5
    assert len(nodes[0].requests) <= 1
    assert len(nodes[1].requests) <= 1


async def test_a_node_that_came_back_is_found_again(
    nodes: list[ScriptedNode], client: LmsClient, impatient: None
) -> None:
    await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
    for node in nodes:
        await node.stop()
    await refusal_of_a_write(client)
    await nodes[1].start(nodes[1].port)
    async with asyncio.timeout(30):
        while True:
            try:
                await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
            except LmsError:
                continue
            break


async def test_without_any_node_it_is_known_that_nothing_was_saved(
    nodes: list[ScriptedNode], client: LmsClient, impatient: None
) -> None:
    for node in nodes:
        await node.stop()
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNAVAILABLE", "NO_QUORUM")


async def test_without_a_quorum_it_is_known_that_nothing_was_saved(
    nodes: list[ScriptedNode], client: LmsClient, impatient: None
) -> None:
    for node in nodes:
        node.script = [no_quorum]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNAVAILABLE", "NO_QUORUM")
    assert len(requests(nodes)) > 3


@pytest.mark.parametrize("trouble", [silent, broken_off], ids=["silence", "a connection cut"])
async def test_a_write_that_was_sent_and_not_answered_may_have_happened(
    nodes: list[ScriptedNode], client: LmsClient, expects_silence: None, trouble: object
) -> None:
    for node in nodes:
        node.script = [trouble]  # type: ignore[list-item]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNKNOWN", "OUTCOME_UNKNOWN")


async def test_one_maybe_stays_a_maybe_whatever_later_tries_say(
    nodes: list[ScriptedNode], client: LmsClient, impatient: None
) -> None:
    for node in nodes:
        node.script = [broken_off, no_quorum]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNKNOWN", "OUTCOME_UNKNOWN")


async def test_a_maybe_is_not_made_a_no_by_a_node_that_breaks(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    for node in nodes:
        node.script = [broken_off, refused(grpc.StatusCode.INTERNAL, "INTERNAL", "Something broke.")]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNKNOWN", "OUTCOME_UNKNOWN")


async def test_a_maybe_is_not_made_a_no_by_a_session_that_ended_since(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    for node in nodes:
        node.script = [broken_off, refused(grpc.StatusCode.UNAUTHENTICATED, "SESSION_ENDED", "Log in.")]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("UNKNOWN", "OUTCOME_UNKNOWN")


async def test_a_logout_whose_answer_was_lost_is_found_done_by_the_next_try(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    ended = refused(grpc.StatusCode.UNAUTHENTICATED, "SESSION_ENDED", "Log in.")
    for node in nodes:
        node.script = [broken_off, ended]
    await client.as_user("token").logout()
    for node in nodes:
        node.script = [ended]
    with pytest.raises(LmsError):
        await client.as_user("token").logout()


async def test_a_read_that_was_not_answered_did_no_harm(
    nodes: list[ScriptedNode], client: LmsClient, expects_silence: None
) -> None:
    for node in nodes:
        node.script = [silent]
    with pytest.raises(LmsError) as caught:
        await client.as_user("token").get_all(Material)
    assert (caught.value.code, caught.value.reason) == ("UNAVAILABLE", "NO_QUORUM")


async def test_a_refusal_comes_at_once_with_its_details(nodes: list[ScriptedNode], client: LmsClient) -> None:
    for node in nodes:
        node.script = [
            refused(grpc.StatusCode.INVALID_ARGUMENT, "INVALID_FIELD", "text: is rude.", {"text": "is rude"})
        ]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason, error.message) == (
        "INVALID_ARGUMENT",
        "INVALID_FIELD",
        "text: is rude.",
    )
    assert error.violations == {"text": "is rude"}
    assert len(requests(nodes)) == 1


async def test_a_short_wait_asked_for_is_waited_and_a_long_one_reported(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    exhausted = grpc.StatusCode.RESOURCE_EXHAUSTED
    for node in nodes:
        node.script = [refused(exhausted, "OVERLOADED", "Busy.", retry_seconds=0.05), well]
    assert (await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))).index == 7
    for node in nodes:
        node.script = [refused(exhausted, "LOCKED", "Locked.", retry_seconds=360.5)]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason, error.retry_after) == ("RESOURCE_EXHAUSTED", "LOCKED", 360.5)


async def test_a_file_that_is_still_being_read_is_waited_for(
    nodes: list[ScriptedNode], client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(failover, "RETRY_SECONDS", 0.15)
    reading = refused(
        grpc.StatusCode.RESOURCE_EXHAUSTED,
        "EXTRACTION_RUNNING",
        "a.pdf is still being read.",
        retry_seconds=0.1,
    )
    for node in nodes:
        node.script = [reading, reading, reading, well]
    assert (await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))).index == 7
    monkeypatch.setattr(failover, "WORKING_SECONDS", 0.15)
    for node in nodes:
        node.script = [reading, reading, reading]
    error = await refusal_of_a_write(client)
    assert (error.code, str(error.message)) == ("UNAVAILABLE", "a.pdf is still being read.")


async def test_too_many_questions_is_an_outcome_that_no_other_try_changes(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    exhausted = grpc.StatusCode.RESOURCE_EXHAUSTED
    for node in nodes:
        many = refused(exhausted, "TOO_MANY_QUESTIONS", "Too many questions", retry_seconds=0.05)
        node.script = [broken_off, many, well]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("RESOURCE_EXHAUSTED", "TOO_MANY_QUESTIONS")


@pytest.mark.usefixtures("impatient")
async def test_a_node_without_room_is_left_for_one_that_has_some(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    full = refused(grpc.StatusCode.RESOURCE_EXHAUSTED, "DISK_ALMOST_FULL", "Full.", retry_seconds=0.9)
    nodes[0].script = nodes[1].script = [full]
    assert (await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))).index == 7
    nodes[2].script = [full]
    error = await refusal_of_a_write(client)
    assert (error.code, error.reason) == ("RESOURCE_EXHAUSTED", "DISK_ALMOST_FULL")


async def test_every_call_carries_a_deadline(nodes: list[ScriptedNode], client: LmsClient) -> None:
    await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
    await client.as_user("token").get_all(Material)
    write_seconds, read_seconds = [timeout for node in nodes for timeout in node.timeouts]
    assert 0 < read_seconds < write_seconds
    # gRPC rounds what it sends.
    assert write_seconds < writing.WRITE_SECONDS + 1


async def test_a_watch_goes_on_from_its_cursor_on_whichever_node_answers(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    def announced(cursor: str) -> lms_pb2.WatchResponse:
        item = lms_pb2.Item(id=f"N{cursor}", announcement=lms_pb2.Announcement(text="Hello."))
        return lms_pb2.WatchResponse(cursor=cursor, kind=lms_pb2.EVENT_KIND_ANNOUNCEMENT, item=item)

    remaining = [
        [lms_pb2.WatchResponse(cursor="1"), announced("2")],
        [lms_pb2.WatchResponse(cursor="2"), announced("3")],
        [],
        [lms_pb2.WatchResponse(cursor="3"), announced("4")],
    ]
    for node in nodes:
        node.watches = remaining
    seen = []
    async for event in client.as_user("token").watch(""):
        seen.append((event.cursor, event.kind))
        if event.cursor == "4":
            break
    announcement = lms_pb2.EVENT_KIND_ANNOUNCEMENT
    assert seen == [("1", 0), ("2", announcement), ("3", announcement), ("4", announcement)]
    asked_from = sorted(cursor for node in nodes for cursor in node.watched)
    assert asked_from == ["", "2", "3", "3"]


async def test_a_quiet_watch_is_opened_anew_before_long(
    nodes: list[ScriptedNode], client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(events, "STREAM_SECONDS", 0.2)

    class Quiet(ScriptedNode):
        async def Watch(  # noqa: N802
            self, request: lms_pb2.WatchRequest, context: grpc.aio.ServicerContext[object, object]
        ) -> AsyncIterator[lms_pb2.WatchResponse]:
            self.watched.append(request.cursor)
            yield lms_pb2.WatchResponse(cursor=f"{len(self.watched)}")
            await asyncio.Event().wait()

    node = Quiet()
    await node.start()
    client = LmsClient({"n1": node.address})
    cursors = []
    async for event in client.as_user("token").watch(""):
        cursors.append(event.cursor)
        if len(cursors) == 3:
            break
    # On a busy machine, a stream can end before its first response. The next one has the same cursor.
    assert list(dict.fromkeys(node.watched)) == ["", *cursors[:2]]
    await client.close()
    await node.stop()


async def test_a_download_that_arrives_damaged_is_not_kept(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    described = lms_pb2.File(sha256="0" * 64, name="a.md", size=3)
    for node in nodes:
        node.download = [lms_pb2.DownloadResponse(file=described), lms_pb2.DownloadResponse(chunk=b"abc")]
    with pytest.raises(LmsError) as caught:
        await client.as_user("token").download("M1")
    assert caught.value.code == "DATA_LOSS"


async def test_the_status_reports_the_nodes_that_do_not_answer(nodes: list[ScriptedNode]) -> None:
    await nodes[0].stop()
    client = LmsClient({"n0": nodes[0].address})
    (status,) = await client.status()
    assert (status.node_id, status.address, status.error) == ("n0", nodes[0].address, "does not answer")
    await client.close()


async def test_files_are_read_only_when_there_is_memory_for_them(
    client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    held, peak = [], []

    async def hold(megabytes: int) -> None:
        async with client.room_for(megabytes << 20):
            held.append(megabytes)
            await asyncio.sleep(0)
            peak.append(sum(held))
            held.remove(megabytes)

    await asyncio.gather(*(hold(20) for _ in range(10)))
    assert max(peak) == 60
    monkeypatch.setattr(failover, "UPLOAD_TURN_SECONDS", 0.01)
    async with client.room_for(1):
        with pytest.raises(LmsError) as raised:
            await hold(200)
    assert (raised.value.code, raised.value.reason) == ("UNAVAILABLE", "TOO_MANY_UPLOADS")
    await hold(200)


async def test_uploads_wait_for_their_turn_but_not_for_ever(
    client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(failover, "UPLOAD_TURN_SECONDS", 0.01)
    async with AsyncExitStack() as running:
        for _ in range(failover.UPLOADS_AT_ONCE):
            await running.enter_async_context(client._nodes.upload_turn())
        with pytest.raises(LmsError) as raised:
            await client.upload("essay.md", "text/markdown", b"A majority.")
    assert (raised.value.code, raised.value.reason) == ("UNAVAILABLE", "TOO_MANY_UPLOADS")


@pytest.fixture
def single_attempt(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only long work repeats a call."""
    monkeypatch.setattr(failover, "RETRY_SECONDS", 1e-6)
    monkeypatch.setattr(long_work, "QUIET_SECONDS", 0.0)


async def test_long_work_repeats_a_write_with_more_time_and_says_that_it_waits(
    nodes: list[ScriptedNode], client: LmsClient, single_attempt: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(writing, "WRITE_SECONDS", 0.05)

    async def needs_more_time(context: Context) -> None:
        if context.time_remaining() < 0.15:
            await silent(context)

    for node in nodes:
        node.script = [needs_more_time]
    lines: list[str] = []
    with using(PROGRESS_LINE, lines.append), call_options.long_work(client) as patient:
        assert (await patient.as_user("token").post(ID, NewAnnouncement(text="Hello."))).index == 7
        assert lines == ["The course servers are slow. Still trying…", ""]
    assert all(request == requests(nodes)[0] for request in requests(nodes))


@pytest.mark.parametrize("deadline", ["CALL_SECONDS", "OVERALL_SECONDS"])
async def test_long_work_ends_at_its_deadline_and_admits_what_is_saved(
    nodes: list[ScriptedNode],
    client: LmsClient,
    impatient: None,
    monkeypatch: pytest.MonkeyPatch,
    deadline: str,
) -> None:
    monkeypatch.setattr(long_work, "CALL_SECONDS", 3600.0)
    monkeypatch.setattr(long_work, deadline, 0.0)

    async def write_twice(client: LmsClient) -> None:
        await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
        monkeypatch.setattr(failover, "RETRY_SECONDS", 1e-6)
        for node in nodes:
            node.script = [no_quorum]
        await client.as_user("token").post("request-2", NewAnnouncement(text="Hello again."))

    with pytest.raises(LmsError, match="A part is saved"), call_options.long_work(client) as patient:
        await write_twice(patient)
    with pytest.raises(LmsError, match="nothing was saved"), call_options.long_work(client) as patient:
        await write_twice(patient)


async def test_long_work_does_not_wait_for_full_disks(
    nodes: list[ScriptedNode], client: LmsClient, single_attempt: None
) -> None:
    for node in nodes:
        node.script = [refused(grpc.StatusCode.UNAVAILABLE, "DISK_ALMOST_FULL", "Full."), well]
    with call_options.long_work(client) as patient:
        assert (await refusal_of_a_write(patient)).reason == "DISK_ALMOST_FULL"
