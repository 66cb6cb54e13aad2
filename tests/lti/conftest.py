"""Open edX: one process for the whole run, and a new tool in it for each test."""

from collections.abc import AsyncIterator, Iterator

import pytest

from tests.lti.open_edx import OpenEdx, open_edx, open_edx_server


@pytest.fixture(scope="session")
def open_edx_port() -> Iterator[int]:
    with open_edx_server() as port:
        yield port


@pytest.fixture
async def platform(open_edx_port: int) -> AsyncIterator[OpenEdx]:
    async with open_edx(open_edx_port) as platform:
        yield platform
