"""A bot that is upgraded before its nodes, which send no state of an assignment."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from bot.client import Access, AssignmentRules, LatePolicy, LmsClient, LmsError
from bot.commands.assignments.submission_drafts import deadline
from bot.core.errors import UNKNOWN_FIELD
from protos import lms_pb2 as lms
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.lms_cluster.classroom.assignments.test_access import without_state

DAY = timedelta(days=1)


@pytest.fixture
def clock() -> Clock:
    """The client estimates with the machine's clock, which this one reaches when two days have passed."""
    return Clock(datetime.now(UTC).replace(microsecond=0) - 2 * DAY)


async def test_students_get_their_dates_and_nobody_gets_a_zero(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    get = LmsClient._get

    async def from_outdated_node(client: LmsClient, request: lms.GetRequest, *rest: Any) -> lms.GetResponse:
        if request.filter.state_of:
            raise LmsError("INVALID_ARGUMENT", UNKNOWN_FIELD, "")
        response = await get(client, request, *rest)
        for item in response.items if request.kind == lms.KIND_ASSIGNMENT else ():
            item.CopyFrom(without_state(item))
        return response

    monkeypatch.setattr(LmsClient, "_get", from_outdated_node)
    grace, ada, due = await chat("grace"), await chat("ada"), clock() + DAY
    rules = AssignmentRules(cutoff=due + 2 * DAY, attempts_max=1, late=LatePolicy(10, DAY))
    await grace.lms.add_assignment("0" * 32, "Clocks", "", 10, due, rules)
    await grace.lms.add_assignment("1" * 32, "Logs", "", 10, due, AssignmentRules(cutoff=due))
    clock.pass_by(2 * DAY)

    assert deadline(await ada.lms.assignment("A1")) == rules.cutoff
    assert (await ada.lms.assignment("A2")).access is Access.CLOSED
    await ada.run("submit", assignment="A1", text="Ticks.")
    assert "Ticks." in (await grace.run("submissions", submission="S1")).text.plain
    card = await grace.card("extend", assignment="A1", student="linus", due=clock() + DAY)
    assert "Linus" in card.text.plain
    with pytest.raises(LmsError, check=lambda error: error.needs_upgrade):
        await grace.card("missing", assignment="A2")
