from collections.abc import AsyncIterator

import pytest_asyncio

from tests.openid.scripted import ScriptedProvider, scripted_provider


@pytest_asyncio.fixture
async def provider() -> AsyncIterator[ScriptedProvider]:
    async with scripted_provider() as provider:
        yield provider
