"""Several tests ask what the transcripts come to in one process: they are played for the first of them, and
without waiting for a tutor who is away."""

import os

import pytest

from bot.commands.questions import ask
from tests.transcripts.played import Played

collect_ignore = ["files"]


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record", action="store_true", help="adapt the transcripts to the replies")


@pytest.fixture(autouse=True)
def at_any_speed(monkeypatch: pytest.MonkeyPatch) -> None:
    """In one process a tutor who is away does not come back by itself."""
    monkeypatch.setattr(ask, "AWAY_SECONDS", 0.0)


@pytest.fixture(scope="session")
def played(tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config) -> Played:
    ours = tmp_path_factory.getbasetemp()
    folder = (ours.parent if "PYTEST_XDIST_WORKER" in os.environ else ours) / "transcripts"
    folder.mkdir(exist_ok=True)
    return Played(folder, pytestconfig.getoption("record", default=False))
