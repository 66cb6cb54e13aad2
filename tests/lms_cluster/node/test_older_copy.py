"""Whole nodes, one of which helps to elect a leader with an older copy of its data folder."""

import shutil
from collections.abc import AsyncIterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from lms_cluster.node import node
from lms_cluster.node.data_dir import recover_alone
from protos.lms_pb2 import KIND_ANNOUNCEMENT, GetClusterStatusRequest, NewAnnouncement
from raft import HardState
from storage.files import LOG_FILE
from storage.log.store import SqliteLogStore
from tests.lms_cluster.cluster import Person, RunningCluster, refusal
from tests.waiting import eventually

pytestmark = pytest.mark.slow


@pytest.fixture
async def cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[RunningCluster]:
    monkeypatch.setattr(node, "STARTUP_TICKS", 0)
    monkeypatch.setattr(node, "HAND_OVER_SECONDS", 0.0)
    cluster = RunningCluster(tmp_path)
    await cluster.start()
    yield cluster
    await cluster.stop()


def skip_terms(folder: Path) -> None:
    """As after many elections. The lost writes then have a later term than any that the others reach."""
    with closing(SqliteLogStore(folder / LOG_FILE)) as store:
        store.append(HardState(store.hard_state().term + 1000), ())


async def announcements(person: Person, node_id: str) -> list[str]:
    return [item.announcement.text for item in (await person.get(node_id, kind=KIND_ANNOUNCEMENT)).items]


async def has_no_alarms(cluster: RunningCluster, node_id: str) -> bool:
    view = await cluster.admin(node_id).GetClusterStatus(GetClusterStatusRequest(), wait_for_ready=True)
    return view.synced and not view.alarms


async def test_the_node_with_the_lost_writes_raises_an_alarm_and_keeps_them_for_the_operator(
    cluster: RunningCluster, tmp_path: Path
) -> None:
    async def alarm() -> bool:
        view = await cluster.admin("n1").GetClusterStatus(GetClusterStatusRequest(), wait_for_ready=True)
        return any("WRITES ARE LOST" in text for text in view.alarms)

    grace, folder = (await cluster.populate())["grace"], cluster.config.node("n2").data
    for node_id in ("n3", "n2", "n1"):
        await cluster.stop_node(node_id)
    shutil.copytree(folder, tmp_path / "copy")
    skip_terms(cluster.config.node("n1").data)
    await cluster.start_node("n1")
    await cluster.start_node("n2")
    await grace.post("n1", announcement=NewAnnouncement(text="lost"))
    await cluster.stop_node("n2")
    await cluster.stop_node("n1")
    shutil.rmtree(folder)
    shutil.copytree(tmp_path / "copy", folder)
    await cluster.start_node("n2")
    await cluster.start_node("n3")
    await grace.post("n3", announcement=NewAnnouncement(text="later"))

    await cluster.start_node("n1")
    await eventually(alarm)
    assert (await refusal(announcements(grace, "n1"))).reason == "NO_QUORUM"
    assert await announcements(grace, "n3") == ["later"]

    for node_id in ("n1", "n2", "n3"):
        await cluster.stop_node(node_id)
    await cluster.start_node("n1")
    await eventually(alarm)  # without a leader to compare with

    await cluster.stop_node("n1")
    lost = replace(cluster.config.node("n1"), data=cluster.config.node("n1").data.rename(tmp_path / "lost"))
    await cluster.start()
    await eventually(lambda: has_no_alarms(cluster, "n1"))
    assert await announcements(grace, "n1") == ["later"]

    for node_id in ("n1", "n2", "n3"):
        await cluster.stop_node(node_id)
    cluster.config = replace(cluster.config, nodes=(lost,))
    recover_alone(cluster.config, "n1")
    await cluster.start_node("n1")
    assert not await alarm()
    assert await announcements(await cluster.login("grace"), "n1") == ["lost"]
