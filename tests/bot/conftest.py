from __future__ import annotations

from pathlib import Path

import pytest

from tests.bot.place import Chatting
from tests.solo.extraction import short_texts_in_process  # noqa: F401 -- a fixture


@pytest.fixture
def chatting(tmp_path: Path) -> Chatting:
    return Chatting(tmp_path)
