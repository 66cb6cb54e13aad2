from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest

from lms_cluster.api import mail_requests
from lms_cluster.mail import check, mailer
from tests.mail_server import SECONDS, MailServer, mail_server


@pytest.fixture(autouse=True)
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(check, "STEP_SECONDS", SECONDS)
    monkeypatch.setattr(mailer, "SLOW_SECONDS", SECONDS)


@pytest.fixture
def eager(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("POLL_SECONDS", "UNSEEN_SECONDS", "RETRY_SECONDS_MIN", "RETRY_SECONDS_MAX"):
        monkeypatch.setattr(mailer, name, 0.05)
    monkeypatch.setattr(mail_requests, "RESPONSE_SECONDS", 0.0)


@pytest.fixture
async def server(tmp_path: Path, eager: None) -> AsyncIterator[MailServer]:
    """With its configuration, a leader mails everything at once."""
    async with mail_server(tmp_path) as server:
        server.config = replace(server.config, after_minutes=0)
        yield server
