"""A classroom for each test, and a running cluster for each test module."""

from collections.abc import AsyncIterator, Iterator
from pathlib import Path

import pytest
import pytest_asyncio

from tests.lms_cluster.cluster import Person, RunningCluster
from tests.lms_cluster.course import Course


@pytest.fixture
def course(tmp_path: Path) -> Iterator[Course]:
    course = Course(tmp_path / "classroom.db")
    yield course
    course.classroom.close()


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def cluster(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[RunningCluster]:
    cluster = RunningCluster(tmp_path_factory.mktemp("cluster"))
    await cluster.start()
    yield cluster
    await cluster.stop()


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def people(cluster: RunningCluster) -> dict[str, Person]:
    return await cluster.populate()


@pytest.fixture
def root(people: dict[str, Person]) -> Person:
    return people["root"]


@pytest.fixture
def grace(people: dict[str, Person]) -> Person:
    return people["grace"]


@pytest.fixture
def ada(people: dict[str, Person]) -> Person:
    return people["ada"]


@pytest.fixture
def linus(people: dict[str, Person]) -> Person:
    return people["linus"]
