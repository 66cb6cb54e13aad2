from collections.abc import AsyncIterator, Iterator
from contextlib import closing
from functools import cache
from pathlib import Path
from unittest.mock import patch

import botocore.session
import pytest

from lms_cluster import operator_client
from lms_cluster.bucket import marks, upkeep
from lms_cluster.bucket.client import BucketClient
from lms_cluster.config import BucketConfig
from lms_cluster.lmsctl import move_files
from lms_cluster.node import file_upkeep
from tests.lms_cluster.bucket.course import Course
from tests.s3_server import S3Server
from tests.waiting import DEADLINE_SECONDS


@pytest.fixture(scope="package", autouse=True)
def shared_api_description() -> Iterator[None]:
    """Otherwise the client of each node would parse the description of S3's API again."""
    with patch.object(botocore.session, "create_loader", cache(botocore.session.create_loader)):
        yield


@pytest.fixture(scope="package")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[S3Server]:
    with closing(S3Server(tmp_path_factory.mktemp("s3"))) as server:
        yield server


@pytest.fixture
def settings(server: S3Server) -> BucketConfig:
    return server.new_bucket()


@pytest.fixture
def bucket(settings: BucketConfig) -> Iterator[BucketClient]:
    with closing(BucketClient(settings)) as client:
        yield client


@pytest.fixture
async def course(
    settings: BucketConfig, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[Course]:
    """Its files are still on the nodes."""
    for name in ("POLL_SECONDS", "MOVE_SECONDS", "STRAGGLER_SECONDS"):
        monkeypatch.setattr(upkeep, name, 0.1)
    monkeypatch.setattr(upkeep, "WATCH_SECONDS", 1.0)
    monkeypatch.setattr(marks, "MARK_SECONDS", 0.5)
    monkeypatch.setattr(marks, "ANSWER_SECONDS", 0.1)
    monkeypatch.setattr(move_files, "POLL_SECONDS", 0.1)
    monkeypatch.setattr(file_upkeep, "TIDY_SECONDS", 2.0)
    # All nodes share this process, and a busy one must not count as stopped.
    monkeypatch.setattr(operator_client, "STATUS_SECONDS", DEADLINE_SECONDS)
    course = Course(tmp_path / "course", settings)
    try:
        await course.open()
        yield course
    finally:
        await course.stop()


@pytest.fixture
def frequent_sweeps(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(upkeep, "SWEEP_SECONDS", 1.0)
