"""The operator's command line on real nodes: backing up, restoring, looking into stopped nodes, going on
alone."""

import asyncio
import os
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from bot.client import LmsClient
from demo.classroom import add_users
from lms_cluster.dev_cluster.cluster import LocalCluster, wait_for_vote
from storage.files import LOG_FILE
from tests.system.conftest import connect, status_of
from tests.system.forked import ForkedCluster
from tests.system.operating import ask, damage, lmsctl, questions
from tests.world import PEOPLE, sign_in


async def test_a_backup_begins_a_cluster_anew(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    await ask(client, "before")
    file = tmp_path / "classroom.backup"
    said = await asyncio.to_thread(lmsctl, cluster, "backup", str(file))
    assert f"{file.stat().st_size} bytes" in said.stdout
    assert file.stat().st_mode & 0o777 == 0o600
    assert not file.with_name(file.name + ".unfinished").exists()
    again = await asyncio.to_thread(lmsctl, cluster, "backup", str(file), succeeds=False)
    assert "already exists; nothing was changed" in again.stderr
    folder = tmp_path / "backups"
    folder.mkdir()
    for name in ("classroom-20200101-000000.db", "classroom-20210101-000000.db", "notes.txt"):
        (folder / name).touch()
    await asyncio.to_thread(lmsctl, cluster, "backup", str(folder), "--keep", "2")
    oldest, newest, other = sorted(folder.iterdir())
    assert (oldest.name, other.name) == ("classroom-20210101-000000.db", "notes.txt")
    assert newest.stat().st_size == file.stat().st_size
    await ask(client, "after")

    refused = lmsctl(cluster, "restore", str(file), "--node", "n1", succeeds=False)
    assert "another process" in refused.stderr
    cluster.stop()
    refused = lmsctl(cluster, "restore", str(file), "--node", "n1", succeeds=False)
    assert "is not empty. To go back to the backup, stop all nodes, move their data" in refused.stderr
    for node in cluster.config.nodes:
        shutil.rmtree(node.data)
        lmsctl(cluster, "restore", str(file), "--node", node.id)
    cluster.start(with_tutor=False)
    assert await questions(connect(cluster)) == ["before"]
    cluster.wait_equal_state()


def test_a_file_that_is_no_backup_founds_nothing(tmp_path: Path) -> None:
    cluster = LocalCluster.create(tmp_path / "classroom", node_count=1)
    shutil.rmtree(cluster.config.node("n1").data)
    (tmp_path / "file").write_bytes(os.urandom(10_000))
    refused = lmsctl(cluster, "restore", str(tmp_path / "file"), "--node", "n1", succeeds=False)
    assert f"{tmp_path / 'file'} cannot be restored: " in refused.stderr
    assert ": the file is not a snapshot, or it is corrupted" in refused.stderr
    refused = lmsctl(cluster, "restore", str(tmp_path / "none"), "--node", "n1", succeeds=False)
    assert f"there is no file {tmp_path / 'none'}; nothing was changed" in refused.stderr
    lmsctl(cluster, "init", "--node", "n1")
    refused = lmsctl(cluster, "init", "--node", "n1", succeeds=False)
    assert "is not empty. If the node was never part of a cluster" in refused.stderr


async def test_a_stopped_node_is_looked_into_without_its_secrets(tmp_path: Path) -> None:
    cluster = ForkedCluster.create(tmp_path / "classroom", node_count=1)
    data = cluster.config.node("n1").data
    try:
        cluster.start(with_tutor=False)
        client = connect(cluster)
        await add_users(cluster, client, PEOPLE)
        await ask(client, "what is a quorum")
        token = await sign_in(client, "ada")
        await client.close()
        refused = lmsctl(cluster, "inspect", str(data), succeeds=False)
        assert "another process" in refused.stderr
    finally:
        cluster.stop()
    shown = lmsctl(cluster, "inspect", str(data), "--from", "1").stdout
    assert "every checksum is right" in shown
    assert "membership from 0 on: voters n1" in shown
    assert "ask request=request-what" in shown
    assert "password_hash=<hidden>" in shown
    for secret in (token, "argon2", *(person.password for person in PEOPLE.values())):
        assert secret not in shown
    assert "noop" not in lmsctl(cluster, "inspect", str(data), "--from", "2", "--to", "3").stdout

    damage(data / LOG_FILE)
    damaged = lmsctl(cluster, "inspect", str(data), succeeds=False)
    assert "raft.db is damaged" in damaged.stderr
    assert "DAMAGED" in damaged.stdout


async def test_after_a_lost_majority_one_node_goes_on_alone_and_others_join_it(
    cluster: LocalCluster, client: LmsClient
) -> None:
    await ask(client, "before")
    await asyncio.to_thread(cluster.wait_equal_state)
    follower = min(cluster.nodes.keys() - {cluster.wait_for_leader()})
    assert "leads a working cluster" in lmsctl(cluster, "recover", "--node", follower, succeeds=False).stderr
    cluster.stop()
    shutil.rmtree(cluster.config.node("n2").data)
    shutil.rmtree(cluster.config.node("n3").data)

    unsure = lmsctl(cluster, "recover", "--node", "n1", said="yes\n", succeeds=False)
    assert "is lost for good" in unsure.stdout
    assert "nothing was changed" in unsure.stderr
    lmsctl(cluster, "recover", "--node", "n1", said="n1\n")
    cluster.node("n1").start()
    await ask(client, "alone")
    for node_id in ("n2", "n3"):
        cluster.start_joining(node_id)
        await asyncio.to_thread(wait_for_vote, cluster, node_id)
    await asyncio.to_thread(cluster.wait_equal_state)
    view = status_of(cluster, "n1")
    assert list(view.membership.voters) == ["n1", "n2", "n3"]
    assert sorted(await questions(client)) == ["alone", "before"]


@pytest.mark.long
def test_a_terminal_is_asked_about_passwords(tmp_path: Path) -> None:
    cluster = ForkedCluster.with_people(tmp_path / "classroom")
    shutil.rmtree(cluster.config.node("n1").data)
    restore = ["restore", str(cluster.folder / "people.backup"), "--node", "n1"]
    program = [sys.executable, "-m", "lms_cluster.lmsctl", "--config", str(cluster.folder / "cluster.toml")]
    keyboard, terminal = os.openpty()
    try:
        for answer, status in (b"yes\n", 1), (b"reset\n", 0):
            os.write(keyboard, answer)
            done = subprocess.run([*program, *restore], stdin=terminal, stdout=terminal, check=False)
            assert done.returncode == status
    finally:
        os.close(keyboard)
        os.close(terminal)
    with closing(sqlite3.connect(cluster.config.node("n1").data / "classroom.db")) as state:
        assert state.execute("SELECT DISTINCT password_hash FROM user").fetchall() == [("",)]
