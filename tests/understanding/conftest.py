from __future__ import annotations

from collections.abc import AsyncIterator

import pytest_asyncio

from tests.understanding.course import Course, demo_course


@pytest_asyncio.fixture
async def course() -> AsyncIterator[Course]:
    async with demo_course() as course:
        yield course
