"""A student's overview as time passes."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import AssignmentRules
from bot.commands.overview.for_students import StudentOverview
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow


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
    counts = {place.button.data: place.count for place in screen.places}
    assert (counts["assignments"], screen.changes_at) == (1, None)


async def test_reviews_appear_and_end_without_an_event(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace, ada, overview = await chat("grace"), await chat("ada"), StudentOverview()
    due = clock() + timedelta(days=1)
    await grace.lms.add_assignment("a" * 32, "Essay", "Why?", 10, due, AssignmentRules(reviews=2))
    await ada.lms.submit("b" * 32, "A1", "Because.", ())
    shown = []
    for days in (0, 2, 7):
        clock.pass_by(timedelta(days=days))
        shown.append("2 peer reviews to write" in (await overview.screen(ada, {})).reply.text.plain)
    assert shown == [False, True, False]
