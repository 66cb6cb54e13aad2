"""An export waits for a node that needs longer for the whole class than a single request may take."""

from collections.abc import Awaitable, Callable
from typing import Any

import pytest

from lms_cluster.classroom.selection import student_list
from lms_cluster.errors import lms_error
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow


async def test_the_list_of_students_is_read_again(
    chat: Callable[[str], Awaitable[Chat]], monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, select, failures = await chat("grace"), student_list.select, [lms_error("NO_QUORUM")]

    def fail_once(*arguments: Any) -> Any:
        if failures:
            raise failures.pop()
        return select(*arguments)

    monkeypatch.setattr("bot.client.failover.RETRY_SECONDS", 1e-6)
    monkeypatch.setattr(student_list, "select", fail_once)
    assert (await grace.run("exportstudents")).files
    assert not failures
