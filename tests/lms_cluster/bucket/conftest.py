from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing

import pytest

from lms_cluster.bucket.client import BucketClient
from lms_cluster.config import BucketConfig
from tests.s3_server import S3Server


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
