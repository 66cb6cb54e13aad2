"""Commands without an id mean the open poll, and a closed one takes nothing."""

import pytest
import pytest_asyncio

from bot.client import LivePoll
from tests.bot.ended.conftest import in_any_service

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def sections(grace):
    await grace.say("/sections North move=ada")
    await grace.say("/sections South move=edsger")


async def open_sections(staff, count: int) -> list[str]:
    polls = [await staff.get(LivePoll, f"L{number + 1}") for number in range(count)]
    return [poll.section for poll in polls if poll.open]


@in_any_service
async def test_a_step_without_an_id_finds_the_poll_of_a_section(visitor, sections, staff, clock):
    await visitor.sign_in("grace")
    await visitor.say("/poll Who leads? one / all")
    clock.skip(days=1)
    await visitor.say("/poll section=North Who follows? one / all")
    assert "Who follows?" in await visitor.say("/polls close")
    assert await open_sections(staff, 2) == []
    await visitor.say("/polls again")
    assert await open_sections(staff, 3) == ["North"]


async def test_the_class_goes_first_and_staff_choose_among_sections(visitor, sections, staff):
    await visitor.sign_in("grace")
    for section in ("all", "North", "South"):
        await visitor.say(f"/poll section={section} Who leads? one / all")
    await visitor.say("/polls close")
    assert "Which poll?" in await visitor.say("/polls close")
    assert await open_sections(staff, 3) == ["North", "South"]
    await visitor.press("South: Who leads?")
    assert "Which poll?" in await visitor.say("/polls again")
    assert await open_sections(staff, 3) == ["North"]


@in_any_service
async def test_a_vote_goes_to_the_open_poll_although_a_newer_one_has_closed(ada, grace, sections):
    await grace.say("/poll section=North Who leads? one / all")
    await grace.say("/poll Who follows? one / all")
    await grace.say("/polls close")
    assert "Your vote: a" in await ada.say("/vote a")


@pytest.mark.parametrize("service", ["telegram"])
async def test_a_vote_that_has_waited_does_not_count_for_the_next_poll(ada, grace, staff, clock):
    await grace.say("/poll Who leads? one / all")
    sent = clock()
    await grace.say("/poll Who follows? one / all")
    assert "This poll has closed" in await ada.say("/vote a", sent=sent)
    assert (await staff.get(LivePoll, "L2")).votes == 0


async def test_the_question_for_the_room_code_ends_with_the_poll(ada, grace, clock, classroom):
    await grace.say("/poll Who leads? one / all code=yes")
    await ada.say("/vote a")
    await grace.say("/polls close")
    assert "four digits" in await ada.say("123")
    clock.skip(hours=1)
    await ada.say("quorum")
    assert classroom.kinds["ask"] == 1
