"""A card or a result says that somebody is notified only if the nodes report that."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import AssignmentRules, LmsClient
from bot.core.declarations.confirmation import PREPARED, Card
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
STUDENTS, NOBODY = "The students are notified.", "Nobody is notified."


@pytest.fixture
async def grace(chat: Chats, clock: Clock, client: LmsClient) -> Chat:
    """A1 is published, and A2 is not."""
    grace, due = await chat("grace"), clock() + timedelta(days=1)
    lms = client.as_user(grace.token)
    await lms.add_assignment("0" * 32, "Clocks", "", 10, due, AssignmentRules())
    await lms.add_assignment("1" * 32, "Quorums", "", 10, due, AssignmentRules(unpublished=True))
    return grace


async def confirmed_card(chat: Chat, command: str, **values: object) -> str:
    """Saves the write, and returns the text of its card."""
    shown = await chat.preview(command)(values)
    assert shown is not None
    if isinstance(shown, Card):
        values[PREPARED] = shown.prepared
    text = (await chat.card(command, **values)).text.plain
    await chat.run(command, **values)
    return text


@pytest.mark.parametrize(
    ("command", "argument", "scale"),
    [("letters", "scale", "standard"), ("scale", "numbers", "1 to 10 step 0.1 pass 5.5")],
)
async def test_only_another_scale_notifies(grace: Chat, command: str, argument: str, scale: str) -> None:
    for words in (scale, "none"):
        assert STUDENTS in await confirmed_card(grace, command, **{argument: words})
        assert NOBODY in await confirmed_card(grace, command, **{argument: words})


async def test_only_a_change_of_the_total_that_students_see_notifies(grace: Chat) -> None:
    assert STUDENTS in await confirmed_card(grace, "weights", groups="Homework 100 A1 A2")
    assert NOBODY in await confirmed_card(grace, "weights", groups="Homework 100 A1", others={"A2": ""})
    assert STUDENTS in await confirmed_card(grace, "weights", groups="none")
    assert NOBODY in await confirmed_card(grace, "weights", groups="none")


async def test_turning_the_tutor_off_notifies_only_students_who_wait(grace: Chat, chat: Chats) -> None:
    assert "notified" not in (await grace.run("tutor", policy="off")).text.plain
    await grace.run("tutor", policy="quote")
    ada = await chat("ada")
    await ada.lms.ask_tutor("2" * 32, "What is a quorum?")
    assert "waiting for an answer are notified" in (await grace.run("tutor", policy="off")).text.plain


@pytest.mark.parametrize(("assignment", "line"), [("A1", "Ada is notified."), ("A2", NOBODY)])
async def test_only_an_extension_of_published_work_notifies(
    grace: Chat, clock: Clock, assignment: str, line: str
) -> None:
    result = await grace.run("extend", assignment=assignment, student="ada", due=clock() + timedelta(days=3))
    assert line in result.text.plain


@pytest.mark.parametrize(("assignment", "line"), [("A1", STUDENTS), ("A2", NOBODY)])
async def test_only_a_change_of_published_work_notifies(grace: Chat, assignment: str, line: str) -> None:
    card = await grace.card("changeassignment", assignment=assignment, field="points", value="20")
    assert line in card.text.plain
