"""A student's overview as time passes."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from datetime import timedelta

from bot.commands.overview.for_students import StudentOverview
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock


async def test_work_becomes_overdue_without_an_event(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace, ada, overview = await chat("grace"), await chat("ada"), StudentOverview()
    due = clock() + timedelta(days=1)
    await grace.run("newassignment", title="Lab", points=10, due=due)
    screen = await overview.screen(ada, {})
    assert screen.reply.text.plain.startswith("Due next")
    assert due <= screen.changes_at <= due + timedelta(minutes=1)
    clock.pass_by(timedelta(days=1, minutes=2))
    screen = await overview.screen(ada, {})
    assert screen.reply.text.plain.startswith("Overdue")
    assert (screen.places[0].count, screen.changes_at) == (1, None)
