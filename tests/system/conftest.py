"""Real processes: three nodes under a temporary folder, with the people of tests/world.py in them."""

from collections.abc import AsyncIterator, Iterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos.lms_pb2 import GetClusterStatusResponse
from tests.system.forked import ForkedCluster


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[LocalCluster]:
    cluster = ForkedCluster.with_people(tmp_path / "classroom")
    try:
        cluster.start(with_tutor=False)
        yield cluster
    finally:
        now = cluster.open(cluster.folder)  # with the nodes that joined during the test
        for process in (cluster.nodes | now.nodes).values():
            process.kill()


@pytest_asyncio.fixture
async def client(cluster: LocalCluster) -> AsyncIterator[LmsClient]:
    """Through every node."""
    client = connect(cluster)
    yield client
    await client.close()


def connect(cluster: LocalCluster, *node_ids: str) -> LmsClient:
    """A client of these nodes; of all when none is named."""
    return LmsClient({node_id: cluster.address(node_id) for node_id in node_ids or cluster.nodes})


def status_of(cluster: LocalCluster, node_id: str) -> GetClusterStatusResponse:
    """Asks until the node answers: on a busy machine, a single call can time out."""
    return cluster.wait_for(lambda: cluster.status(node_id), f"{node_id} gave no status", 120)


def ask_the_tutor_at(address: str, cluster: LocalCluster) -> None:
    """Those of its nodes that are started from now on do."""
    file = cluster.folder / CLUSTER_FILE
    file.write_text(file.read_text().replace(cluster.config.tutors[0], address))
