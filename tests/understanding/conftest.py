from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from tests.understanding.course import Course, Person, demo_course
from tests.understanding.marked import Say, marked_sender


@pytest_asyncio.fixture
async def course() -> AsyncIterator[Course]:
    async with demo_course() as course:
        yield course


@pytest.fixture
def say(staff: Person, monkeypatch: pytest.MonkeyPatch) -> Say:
    """For a file with a fixture `staff`."""
    return marked_sender(staff, monkeypatch)
