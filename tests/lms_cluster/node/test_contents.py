"""The contents of files on three nodes: repairs, a returning node, and taking turns."""

import asyncio
import hashlib
import re
import shutil
import sqlite3
from contextlib import closing
from functools import partial

import pytest

from lms_cluster.node import contents, file_upkeep, health, node, turns
from protos import lms_pb2 as lms
from raft.runtime.compaction import CompactionPolicy
from storage.chunk_folder import ChunkFolder
from tests.lms_cluster.api.uploads import header, noise, submitted
from tests.lms_cluster.cluster import CHUNK, NODES, RunningCluster, refusal
from tests.waiting import eventually, eventually_in_thread

pytestmark = pytest.mark.slow

SCAN = noise(3 * CHUNK + 5)


def keys_of(content):
    return [hashlib.sha256(content[at : at + CHUNK]).digest() for at in range(0, len(content), CHUNK)]


class Course:
    def __init__(self, cluster, people):
        self.cluster, self.grace, self.ada = cluster, people["grace"], people["ada"]
        self.folders = {each: ChunkFolder(cluster.config.node(each).data / "files") for each in NODES}

    async def has(self, node_id, content):
        return all(map(self.folders[node_id].read, keys_of(content)))

    async def hand_in(self, content):
        work = await submitted(self.grace, self.ada, content)
        for node_id in self.cluster.nodes:
            await eventually(partial(self.has, node_id, content))
        return work

    def damage(self, node_id):
        self.folders[node_id].path_of(keys_of(SCAN)[1]).write_bytes(bytes(CHUNK))

    async def status(self, node_id):
        return await self.cluster.admin(node_id).GetClusterStatus(lms.GetClusterStatusRequest())

    async def reports(self, node_id, kind):
        return kind in {each.kind for each in (await self.status(node_id)).problems}

    async def compact(self):
        """So that a stopped node needs a snapshot."""
        last = (await self.status("n1")).last_index

        async def is_compacted():
            await self.grace.post(announcement={"text": "News"})
            return all([(await self.status(each)).first_index > last for each in self.cluster.nodes])

        await eventually(is_compacted)


@pytest.fixture
async def course(tmp_path, monkeypatch):
    monkeypatch.setattr(node, "RaftNode", partial(node.RaftNode, compaction=CompactionPolicy(tail_entries=8)))
    cluster = RunningCluster(tmp_path)
    await cluster.start()
    try:
        yield Course(cluster, await cluster.populate())
    finally:
        await cluster.stop()


async def test_a_read_repairs_a_damaged_copy_and_never_returns_one(course):
    work = await course.hand_in(SCAN)
    course.damage("n1")
    course.damage("n2")
    assert (await course.grace.download(work, "n1"))[1] == SCAN
    assert await course.has("n1", SCAN)
    assert await course.reports("n1", "files_repaired")

    course.damage("n1")
    course.damage("n3")
    assert (await refusal(course.grace.download(work, "n1"))).reason == "FILE_DAMAGED"
    assert await course.reports("n1", "files_damaged")
    course.folders["n3"].write({keys_of(SCAN)[1]: SCAN[CHUNK : 2 * CHUNK]})
    assert (await course.grace.download(work, "n1"))[1] == SCAN
    assert not await course.reports("n1", "files_damaged")


async def test_the_sender_of_a_lost_file_is_asked_for_its_bytes_again(course):
    work = await course.hand_in(SCAN)
    for node_id in NODES:
        course.damage(node_id)
    known = [header(SCAN, offset=len(SCAN))]
    assert (await refusal(course.ada.send(known))).reason == "FILE_INCOMPLETE"
    await course.ada.upload(SCAN)
    await course.ada.send(known)
    assert (await course.grace.download(work))[1] == SCAN


async def test_a_damaged_import_stops_no_node(course):
    await course.hand_in(SCAN)
    staged = lms.StagedImport(grades=[{"assignment_id": "A1", "student": "ada", "points": 1}])
    rows = staged.SerializeToString()
    request = {"staged_sha256": (await course.grace.upload(rows)).sha256}

    async def lose(node_ids):
        for node_id in node_ids:
            await eventually(partial(course.has, node_id, rows))
            course.folders[node_id].path_of(keys_of(rows)[0]).unlink()

    await lose(NODES)
    assert (await refusal(course.grace.post(grade_import=request))).reason == "FILE_DAMAGED"
    await course.grace.upload(rows)
    await eventually(partial(course.has, "n2", rows))
    await lose(["n1"])
    await course.grace.post("n1", grade_import=request)
    for node_id in NODES:
        (item,) = (await course.grace.get(node_id, kind=lms.KIND_GRADE)).items
        assert item.grade.points == 1


async def test_a_conversion_ends_with_the_room_that_it_has_asked_for(course, monkeypatch):
    monkeypatch.setattr(file_upkeep, "NO_ROOM_SECONDS", 0.1)
    monkeypatch.setattr(health, "DISK_SECONDS", 0.01)
    await course.hand_in(scan := noise(40 * CHUNK))
    await course.cluster.stop_node("n3")
    folder = course.folders["n3"]
    state, room = folder.path.with_name("classroom.db"), health.RESUME_BYTES
    with closing(sqlite3.connect(state)) as database, database:
        inline = [(folder.read(key), key) for key in keys_of(scan)]
        database.executemany("UPDATE chunk SET data = ? WHERE sha256 = ?", inline)
    shutil.rmtree(folder.path)
    await course.cluster.start_node(
        "n3", lambda _: room - CHUNK * sum(folder.path_of(key).exists() for _, key in inline)
    )

    async def asked():
        return re.search(r"needs (\d+) MiB", str(await course.status("n3")))

    room = int((await eventually(asked))[1]) << 20
    await eventually_in_thread(lambda: state.stat().st_size < len(scan))
    assert await course.has("n3", scan)


@pytest.mark.parametrize("is_missing", [False, True])
async def test_the_background_repairs_what_nobody_reads(course, monkeypatch, is_missing):
    await course.hand_in(SCAN)
    await course.cluster.stop_node("n3")
    if is_missing:
        shutil.rmtree(course.folders["n3"].path)
    else:
        course.damage("n3")
        monkeypatch.setattr(file_upkeep, "CHECK_DELAY_SECONDS", 0)
    await course.cluster.start_node("n3")
    await eventually(partial(course.reports, "n3", "files_repaired"), 30)
    assert await course.has("n3", SCAN)


async def test_a_returning_node_fetches_only_what_it_lacks_also_after_an_interruption(course, monkeypatch):
    await course.hand_in(SCAN)
    await course.cluster.stop_node("n3")
    missed = noise(5 * CHUNK, seed=1)
    work = await course.hand_in(missed)
    await course.compact()
    fetch, fetched, hangs = contents.PeerChunks.fetch, [], asyncio.Event()

    async def hanging_once(self, keys, members):
        if fetched and not hangs.is_set():
            hangs.set()
            await asyncio.Future()
        found = await fetch(self, keys, members)
        fetched.extend(found.chunks)
        return found

    monkeypatch.setattr(contents, "FETCHED_AT_ONCE", 2)
    monkeypatch.setattr(contents.PeerChunks, "fetch", hanging_once)
    await course.cluster.start_node("n3")
    await asyncio.wait_for(hangs.wait(), 60)
    assert (await course.status("n3")).applied_index < (await course.status("n1")).first_index
    await course.cluster.stop_node("n3")
    await course.cluster.start_node("n3")
    await eventually(partial(course.has, "n3", missed))
    assert (await course.grace.download(work, "n3"))[1] == missed
    assert sorted(fetched) == sorted(keys_of(missed))


async def test_a_node_that_has_lost_its_disk_fetches_from_the_members_of_its_snapshot(course):
    work = await course.hand_in(SCAN)
    await course.cluster.stop_node("n3")
    shutil.rmtree(course.cluster.config.node("n3").data)
    await course.compact()
    await course.cluster.start_node("n3")
    await eventually(partial(course.has, "n3", SCAN), 60)
    assert (await course.grace.download(work, "n3"))[1] == SCAN


async def test_a_chunk_that_all_others_have_lost_keeps_no_node_out(course):
    await course.cluster.stop_node("n3")
    await course.hand_in(SCAN)
    await course.compact()
    course.damage("n1")
    course.damage("n2")
    await course.cluster.start_node("n3")
    await eventually(partial(course.reports, "n3", "files_damaged"))
    assert [bool(course.folders["n3"].read(key)) for key in keys_of(SCAN)] == [True, False, True, True]


async def test_a_conversion_without_room_says_so_first_and_the_files_are_served(course, monkeypatch):
    monkeypatch.setattr(file_upkeep, "NO_ROOM_SECONDS", 0.05)
    work, folder, free = await course.hand_in(SCAN), course.folders["n3"], file_upkeep.RESUME_BYTES
    await course.grace.download(work, "n3")
    await course.cluster.stop_node("n3")
    with closing(sqlite3.connect(folder.path.with_name("classroom.db"))) as database, database:
        database.create_function("content", 1, folder.read)
        database.execute("UPDATE chunk SET data = content(sha256), size = 0")
    shutil.rmtree(folder.path)
    await course.cluster.start_node("n3", lambda _: free)
    await eventually(partial(course.reports, "n3", "converting"))
    (needed,) = (int(each.metadata["size"]) for each in (await course.status("n3")).alarm_texts)
    assert (await course.grace.download(work, "n3"))[1] == SCAN
    assert not folder.path.exists()
    free = needed << 20
    await eventually(partial(course.has, "n3", SCAN))


async def test_chunks_are_read_only_with_the_cluster_secret(course):
    await course.hand_in(SCAN)
    request = lms.ReadChunksRequest(sha256=keys_of(SCAN))
    for metadata in ((), course.grace.metadata):
        call = course.cluster.admin("n1").ReadChunks(request, metadata=metadata)
        assert (await refusal(call.read())).code == "UNAUTHENTICATED"


@pytest.mark.parametrize("stopped", [(), ("n3",)])
async def test_no_two_nodes_rewrite_a_database_at_once(course, monkeypatch, stopped):
    monkeypatch.setattr(turns, "PAUSE_SECONDS_MAX", 0.1)
    for node_id in stopped:
        await course.cluster.stop_node(node_id)
    steps = []

    async def rewrite(node_id):
        async with course.cluster.nodes[node_id]._services.upkeep.turns.alone():
            steps.append(node_id)
            await course.grace.post(announcement={"text": "News"})
            steps.append(node_id)

    await asyncio.gather(*map(rewrite, 3 * list(course.cluster.nodes)))
    assert steps[::2] == steps[1::2]
