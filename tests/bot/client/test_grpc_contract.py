"""The contract of every LmsClient, over three real nodes."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator

import pytest
import pytest_asyncio

from bot.client import LmsClient, LmsError
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.bot.client.contract import LmsClientContract
from tests.bot.client.contract_coursework import CourseworkContract
from tests.bot.client.contract_of_people import PeopleContract
from tests.bot.client.contract_questions import QuestionsContract
from tests.bot.client.contract_tutoring import TutoringContract
from tests.system.conftest import connect
from tests.system.forked import ForkedCluster
from tests.world import descriptions, sign_in

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LocalCluster]:
    cluster = ForkedCluster.with_people(tmp_path_factory.mktemp("classroom"))
    try:
        cluster.start(with_tutor=False)
        yield cluster
    finally:
        cluster.kill()


@pytest_asyncio.fixture
async def client(nodes: LocalCluster) -> AsyncIterator[LmsClient]:
    client = connect(nodes)
    yield client
    await client.close()


class TestLmsClient(
    LmsClientContract, CourseworkContract, PeopleContract, QuestionsContract, TutoringContract
):
    """See the contract."""

    async def test_leadership_goes_where_it_is_sent_and_by_administrators_alone(
        self, client: LmsClient
    ) -> None:
        root, grace = await sign_in(client, "root"), await sign_in(client, "grace")
        for node_id in ("n1", "n2", "n3"):
            assert await client.as_user(root).transfer_leadership(node_id) == node_id
        assert await client.as_user(root).transfer_leadership() in {"n1", "n2", "n3"}
        with pytest.raises(LmsError) as unknown:
            await client.as_user(root).transfer_leadership("n9")
        assert descriptions(unknown.value) == {"node_id": "must be a voter of the cluster"}
        with pytest.raises(LmsError) as refused:
            await client.as_user(grace).transfer_leadership("n1")
        assert refused.value.reason == "WRONG_ROLE"
