"""/news."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow


async def test_a_grade_is_new_when_it_is_released(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await grace.run("newassignment", title="Lab", points=10, due=clock() + timedelta(days=1))
    await ada.run("submit", assignment="A1", text="Done.")
    await grace.lms.put_grade("the-draft", "S1", 8, "", 0)
    clock.pass_by(timedelta(days=8))
    await grace.lms.release("the-release", "A1")
    assert "New grades" in (await ada.run("news")).text.plain
