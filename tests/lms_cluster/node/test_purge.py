"""After an erasure, every node removes the data from its own files."""

import asyncio
import hashlib
import shutil
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from lms_cluster.node import purge
from protos import lms_pb2 as lms
from storage.backups.reading import Backup
from tests.lms_cluster.cluster import CHUNK, NODES, RunningCluster, refusal
from tests.markers import markers_below
from tests.waiting import eventually

pytestmark = pytest.mark.slow


async def interrupted_by(event: asyncio.Event) -> AsyncIterator[lms.UploadRequest]:
    first, second = b"zqxbefore ".ljust(CHUNK), b"zqxafter "
    digest = hashlib.sha256(first + second).hexdigest()
    yield lms.UploadRequest(header=lms.UploadHeader(name="a.txt", size=CHUNK + len(second), sha256=digest))
    yield lms.UploadRequest(chunk=first)
    await event.wait()
    yield lms.UploadRequest(chunk=second)


async def test_no_file_of_any_node_keeps_an_erased_person(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, seconds in (("POLL_SECONDS", 0.05), ("SETTLE_SECONDS", 0.05), ("STRAGGLER_SECONDS", 0.5)):
        monkeypatch.setattr(purge, name, seconds)
    cluster = RunningCluster(tmp_path)
    await cluster.start()
    try:
        root = (await cluster.populate())["root"]
        await root.post(name=lms.NewName(username="ada", new_username="ada", display_name="Zqxadah Zqxlace"))
        ada = await cluster.login("ada")
        await ada.upload(b"zqxupload " * 30_000)
        question = lms.NewQuery(text="zqxquestion", recipient=lms.RECIPIENT_INSTRUCTOR)
        await ada.post(query=question)
        await ada.get("n3", kind=lms.KIND_QUERY)
        for node_id in ("n1", "n3"):
            await cluster.admin(node_id).SaveBackup(lms.SaveBackupRequest(), metadata=root.metadata)
        await cluster.stop_node("n3")
        shutil.copytree(tmp_path / "n3", tmp_path / "copy")
        (tmp_path / "copy").rename(tmp_path / "n3" / "damaged-1")
        (tmp_path / "n3" / "snapshots" / "incoming-1").write_bytes(b"zqxsnapshot")
        assert {name.split("/")[0] for name in markers_below(tmp_path)} == set(NODES)

        (shown,) = (await root.get(kind=lms.KIND_ERASURE, filter=lms.Filter(person="ada"))).items
        erased = asyncio.Event()
        upload = cluster.lms("n1").Upload(interrupted_by(erased), metadata=ada.metadata)

        async def has_a_chunk() -> bool:
            return "zqxbefore" in set().union(*markers_below(tmp_path).values())

        await eventually(has_a_chunk)
        await root.post(erasure=shown.erasure.request)
        erased.set()
        assert (await refusal(upload)).reason == "SESSION_ENDED"

        async def are_purged() -> bool:
            return all((tmp_path / node_id / purge.PURGED_FILE).exists() for node_id in cluster.nodes)

        await eventually(are_purged)
        assert (await refusal(ada.post(query=question))).reason == "SESSION_ENDED"
        await cluster.start_node("n3")
        await eventually(are_purged)
        assert markers_below(tmp_path) == {}
        copies = await asyncio.to_thread(lambda: sorted(tmp_path.glob("*/backups/*")))
        assert [copy.parts[-3] for copy in copies] == ["n1", "n3"]
        Backup(copies[1]).verify()
        await root.post("n3", user=lms.NewUser(username="new", display_name="New", role=lms.ROLE_STUDENT))

        async def agree() -> bool:
            request = lms.GetClusterStatusRequest(with_state_hash=True)
            admins = map(cluster.admin, NODES)
            statuses = [await each.GetClusterStatus(request, metadata=cluster.secret) for each in admins]
            return len({status.state_hash for status in statuses}) == 1

        await eventually(agree)
    finally:
        await cluster.stop()
