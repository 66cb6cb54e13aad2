from pathlib import Path

import pytest

from bot.core import engine
from tests.bot.place import Chatting


@pytest.fixture
def cards_stay_last(monkeypatch: pytest.MonkeyPatch) -> None:
    """For tests in which a notification arrives above or below a card by chance. What one below a card
    changes is tested in tests/understanding/test_own_answers.py."""
    monkeypatch.setattr(engine, "with_notification", lambda state, sent_at: state)


@pytest.fixture
def chatting(tmp_path: Path) -> Chatting:
    return Chatting(tmp_path)
