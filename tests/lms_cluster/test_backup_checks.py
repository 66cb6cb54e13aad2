"""A backup is verified when it is made, and missed when it is not."""

import asyncio
import sqlite3
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from bot.client import LmsError
from lms_cluster.lmsctl.backups import receive
from lms_cluster.node.backup_times import BackupRecord
from lms_cluster.operator_client import OperationRefused, OperatorClient
from protos.problems import NO_BACKUP
from raft.runtime.secret import ClusterSecret
from storage.files import STATE_FILE
from tests.solo.classroom import SoloClassroom
from tests.solo.raft_node import NODE_ID

pytestmark = pytest.mark.slow

PASSWORD = "correct horse battery"


def operator_of(classroom: SoloClassroom) -> OperatorClient:
    return OperatorClient({NODE_ID: classroom.address}, ClusterSecret(classroom.secret))


async def test_two_days_without_a_remote_backup_are_a_problem(tmp_path: Path) -> None:
    now = datetime.now(UTC)
    async with SoloClassroom(lambda: now) as classroom:
        classroom.seat("root", "Root", "administrator", PASSWORD)
        operator = operator_of(classroom)

        async def is_missed() -> bool:
            return operator.survey(await asyncio.to_thread(operator.statuses)).has(NO_BACKUP)

        now += timedelta(hours=47)
        assert not await is_missed()
        now += timedelta(hours=2)
        header = await asyncio.to_thread(receive, operator.backup(NODE_ID, 60), tmp_path / "backup")
        assert header.verified
        assert await is_missed()  # the node does not know yet whether the file was stored
        await asyncio.to_thread(operator.confirm_backup)
        assert not await is_missed()
        now += timedelta(hours=49)
        assert await is_missed()
        token = (await classroom.client.login("root", PASSWORD)).token
        await classroom.client.as_user(token).save_backup()
        assert await is_missed()  # that copy is on the node's own disk


async def test_a_backup_that_could_not_be_restored_is_refused(tmp_path: Path) -> None:
    async with SoloClassroom() as classroom:
        classroom.seat("root", "Root", "administrator", PASSWORD)
        token = (await classroom.client.login("root", PASSWORD)).token
        with closing(sqlite3.connect(classroom.folder / STATE_FILE)) as database:
            database.execute("CREATE TABLE foreign_table (number)")
        with pytest.raises(OperationRefused, match="failed its verification"):
            await asyncio.to_thread(receive, operator_of(classroom).backup(NODE_ID, 60), tmp_path / "backup")
        with pytest.raises(LmsError, match="failed its verification"):
            await classroom.client.as_user(token).save_backup()
        assert not (tmp_path / "backup").exists()
        assert not list(classroom.folder.glob("backup*"))


def test_a_backup_that_an_earlier_release_has_recorded_does_not_count(tmp_path: Path) -> None:
    (tmp_path / "last-backup.json").write_text('{"last_ms": 2000, "since_ms": 1000}')
    times = BackupRecord(tmp_path, lambda: 3.0).times
    assert (times.remote_ms, times.since_ms) == (0, 1000)


def test_a_node_learns_of_backups_of_others_and_keeps_that_over_a_restart(tmp_path: Path) -> None:
    def record(name: str, seconds: float) -> BackupRecord:
        (tmp_path / name).mkdir(exist_ok=True)
        return BackupRecord(tmp_path / name, lambda: seconds)

    for name, seconds in (("n2", 1_000), ("wrong clock", 1_000_000)):
        record(name, seconds).made()
        record("n1", 2_000).learn(record(name, seconds).times)
    times = record("n1", 3_000).times
    assert (times.remote_ms, times.since_ms) == (1_000_000, 1_000_000)
