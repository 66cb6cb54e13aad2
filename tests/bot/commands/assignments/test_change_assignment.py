"""/changeassignment and /withdrawassignment."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.arguments import late_penalties
from bot.client import GradeGroup, weights_change
from bot.commands.assignments.change_assignment import FIELDS
from bot.core.bad_values import BadFiles
from bot.core.declarations.confirmation import PREPARED, Card
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from tests.bot.commands.assignments.assigning import Chats
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

VALUES = {
    **{setting.name: setting.example for setting in ASSIGNMENT_SETTINGS},
    "due": "+9d",
    "title": "Leaders",
    "instructions": "Why odd?",
    "files": "new",
    "points": "30",
    "cutoff": "+12d",
    "late": "10%/day min=40%",
    "rubric": "clarity:8,proof:12",
    "opens": "-1d",
    "attempts": "2",
    "best": "yes",
    "final": "yes",
    "latedays": "0",
    "paper": "yes",
    "reviewsuntil": "+20d",
    "ratings": "+20d",
}


async def assign(chat: Chats, **values: object) -> str:
    """Due on Friday, 6 November, 18:00 in Berlin."""
    due = datetime(2026, 11, 6, 17, 0, tzinfo=UTC)
    reply = await (await chat("grace")).run("newassignment", title="Clocks", points=10, due=due, **values)
    return reply.buttons[0][0].data.split(":")[1]


async def card(chat: Chat, assignment: str, field: str, value: str, *names: str) -> Card:
    files = tuple(chat.attach(name, name.encode()) for name in names)
    values = {"assignment": assignment, "field": field, "value": value, "files": files}
    confirm = chat.preview("changeassignment")
    shown = await confirm(values)
    assert isinstance(shown, Card)
    return shown


async def test_every_field_can_be_changed_as_the_card_says(chat: Chats) -> None:
    grace, assignment = await chat("grace"), await assign(chat)
    await grace.lms.set_grade_weights("weights-1", weights_change([GradeGroup(name="Labs", weight=100)]))
    for field in FIELDS:
        shown = await card(grace, assignment, field, VALUES[field], *(["a.csv"] if field == "files" else []))
        changes = [line for line in shown.reply.text.plain.splitlines() if "→" in line]
        assert changes, field
        reply = await grace.run("changeassignment", **{PREPARED: shown.prepared})
        assert set(changes) <= set(reply.text.plain.splitlines())


async def test_a_relative_date_means_what_the_card_shows(chat: Chats, clock: Clock) -> None:
    grace, assignment = await chat("grace"), await assign(chat)
    shown = await card(grace, assignment, "due", "+7d")
    clock.pass_by(timedelta(days=1))
    reply = await grace.run("changeassignment", **{PREPARED: shown.prepared})
    assert "→ Tue 10 Nov 2026 23:59 CET" in reply.text.plain


async def test_the_cutoff_keeps_its_time_of_day_when_summer_time_begins(chat: Chats) -> None:
    cutoff = datetime(2026, 11, 7, 17, 0, tzinfo=UTC)
    grace, assignment = await chat("grace"), await assign(chat, cutoff=cutoff)
    shown = await card(grace, assignment, "due", "2027-04-02 18:00")
    assert "Late work accepted until: Sat 7 Nov 2026 18:00 CET → Sat 3 Apr 2027 18:00 CEST" in (
        shown.reply.text.plain
    )


async def test_a_file_for_another_field_is_not_ignored(chat: Chats) -> None:
    grace, assignment = await chat("grace"), await assign(chat)
    with pytest.raises(BadFiles, match="Only files and instructions"):
        await card(grace, assignment, "title", "Leaders", "a.csv")


@given(
    st.integers(1, 100),
    st.sampled_from(["hour", "day", "week", "5h", "36h"]),
    st.integers(0, 100),
)
def test_late_penalties_are_written_as_they_are_typed(percent: int, interval: str, minimum: int) -> None:
    typed = f"{percent}%/{interval}"
    policy = replace(late_penalties.parse(typed), minimum_percent=minimum)
    assert late_penalties.typed(policy) == typed
