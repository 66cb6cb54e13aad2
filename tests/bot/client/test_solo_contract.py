"""The contract of every LmsClient, over a classroom in one process: what holds there holds on a cluster."""

from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from bot.client import LmsClient
from lms_cluster.config import HourlyLimits
from tests.bot.client.contract import LmsClientContract
from tests.bot.client.contract_coursework import CourseworkContract
from tests.bot.client.contract_of_people import PeopleContract
from tests.bot.client.contract_questions import QuestionsContract
from tests.bot.client.contract_tutoring import TutoringContract
from tests.solo.classroom import seated

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def client() -> AsyncIterator[LmsClient]:
    async with seated(hourly=HourlyLimits(submissions=1_000)) as classroom:
        yield classroom.client


class TestSoloClassroom(
    LmsClientContract, CourseworkContract, PeopleContract, QuestionsContract, TutoringContract
):
    """See the contract."""
