"""kill -9 of the leader, again and again, under load: nothing acknowledged is lost, nothing happens twice."""

import asyncio
import itertools
import signal
import sqlite3
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from bot.client import LmsClient, LmsError, NewStaffMessage, RosterRow, ThreadSelection
from bot.core.call_options import long_work
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2 as lms
from storage.files import LOG_FILE, STATE_FILE
from tests.system.conftest import connect
from tests.system.handing_in import new_assignment, texts_of
from tests.waiting import eventually_in_thread
from tests.world import sign_in

CLIENTS = 4
POSTS_BETWEEN_KILLS = 20


@dataclass(slots=True)
class Record:
    """The texts that clients posted: those acknowledged, and those whose outcome nobody told them."""

    acknowledged: set[str] = field(default_factory=set)
    unknown: set[str] = field(default_factory=set)
    refused: list[LmsError] = field(default_factory=list)
    progress: asyncio.Condition = field(default_factory=asyncio.Condition)


async def keep_posting(
    client: LmsClient, assignment: str, number: int, record: Record, stop: asyncio.Event
) -> None:
    token = await sign_in(client, ("ada", "linus", "edsger")[number % 3])
    for count in itertools.count():
        if stop.is_set():
            return
        text = f"text {number}-{count}"
        try:
            await client.as_user(token).submit(f"load-{number}-{count}", assignment, text, ())
            async with record.progress:
                record.acknowledged.add(text)
                record.progress.notify_all()
        except LmsError as error:
            if error.reason == "OUTCOME_UNKNOWN":
                record.unknown.add(text)
            elif error.reason != "NO_QUORUM":
                record.refused.append(error)


async def more_acknowledged(record: Record, count: int) -> None:
    """Wait until `count` more posts are acknowledged: the class goes on."""
    goal = len(record.acknowledged) + count
    async with record.progress:
        await record.progress.wait_for(lambda: len(record.acknowledged) >= goal)


@pytest.mark.parametrize("kills", [3, pytest.param(10, marks=pytest.mark.long)])
@pytest.mark.quick
async def test_leaders_killed_under_load_lose_nothing_and_repeat_nothing(
    kills: int, cluster: LocalCluster, client: LmsClient
) -> None:
    record, stop = Record(), asyncio.Event()
    posters = [connect(cluster) for _ in range(CLIENTS)]
    assignment = await new_assignment(client)
    tasks = [
        asyncio.create_task(keep_posting(each, assignment, number, record, stop))
        for number, each in enumerate(posters)
    ]
    async with asyncio.timeout(240):
        for _ in range(kills):
            await more_acknowledged(record, POSTS_BETWEEN_KILLS)
            leader = await asyncio.to_thread(cluster.wait_for_leader)
            await asyncio.to_thread(cluster.node(leader).kill)
            await more_acknowledged(record, POSTS_BETWEEN_KILLS)
            cluster.node(leader).start()
            await asyncio.to_thread(cluster.wait_ready, [cluster.node(leader)], [cluster.address(leader)])
        stop.set()
        await asyncio.gather(*tasks)
    await asyncio.to_thread(cluster.wait_equal_state)

    found = await texts_of(client, await sign_in(client, "grace"))
    assert record.refused == []
    assert record.acknowledged - found.keys() == set(), "acknowledged, and lost"
    assert [text for text, times in found.items() if times > 1] == [], "applied twice"
    assert found.keys() <= record.acknowledged | record.unknown, "never posted"
    for each in posters:
        await each.close()


async def test_a_message_to_500_students_arrives_once_each(cluster: LocalCluster, client: LmsClient) -> None:
    """One leader dies before it has a majority for the message, and the next after it has confirmed it."""
    students, text = [f"student{number:03}" for number in range(500)], "Please come to my office."
    rows = [RosterRow(username=student, display_name=student, role="student") for student in students]
    with long_work(client) as patient:
        root, grace = [patient.as_user(await sign_in(patient, username)) for username in ("root", "grace")]
        await root.import_roster("the-roster", rows)
        leader = await asyncio.to_thread(cluster.wait_for_leader)
        followers = [cluster.node(node) for node in cluster.nodes if node != leader]
        try:
            for follower in followers:
                follower.signal(signal.SIGSTOP)
            sending = asyncio.create_task(
                grace.post("the-message", NewStaffMessage(usernames=students, text=text))
            )
            with suppress(TimeoutError):  # on a busy machine, the leader may step down first
                await eventually_in_thread(lambda: _is_in_a_log(cluster, text), 5)
            await asyncio.to_thread(cluster.node(leader).kill)
        finally:
            for follower in followers:
                follower.signal(signal.SIGCONT)
        receipt = await sending
        cluster.node(leader).start()
        await asyncio.to_thread(cluster.wait_ready, [cluster.node(leader)], [cluster.address(leader)])
        leader = await asyncio.to_thread(cluster.wait_for_leader)
        await asyncio.to_thread(cluster.node(leader).kill)
        assert await grace.post("the-message", NewStaffMessage(usernames=students, text=text)) == receipt
        cluster.node(leader).start()
        await asyncio.to_thread(cluster.wait_ready, [cluster.node(leader)], [cluster.address(leader)])
        threads = await grace.threads(2_000, ThreadSelection.SENT)
        assert await grace.threads(1) == []
    await asyncio.to_thread(cluster.wait_equal_state)
    assert sorted(thread.student for thread in threads) == students
    expected = sorted((thread.student, thread.id) for thread in threads)
    assert [_notified(state) for state in cluster.folder.rglob(STATE_FILE)] == [expected] * 3


def _is_in_a_log(cluster: LocalCluster, text: str) -> bool:
    return any(text.encode() in file.read_bytes() for file in cluster.folder.rglob(f"{LOG_FILE}*"))


def _notified(state: Path) -> list[tuple[str, str]]:
    with closing(sqlite3.connect(f"file:{state}?mode=ro", uri=True)) as database:
        kind = lms.EVENT_KIND_MESSAGE_RECEIVED
        return sorted(database.execute("SELECT username, item_id FROM event WHERE kind = ?", [kind]))
