from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from tests.names.roster import class_of
from tests.understanding.course import Course


@pytest.fixture
def class_size() -> int:
    return 500


@pytest.fixture
async def course(class_size: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Course]:
    # On a busy machine, these limits would leave out the names.
    monkeypatch.setattr("bot.core.dispatch.completion.LOOKUP_SECONDS_MAX", 60.0)
    monkeypatch.setattr("bot.understanding.course.SECONDS_MAX", 60.0)
    async with class_of(class_size, tmp_path) as course:
        yield course
