"""Telegram says neither when a line was begun nor on which device, but it numbers and dates the messages."""

import pytest

from bot.client import LmsClient
from tests.bot.telegram.course import enter, set_assignment
from tests.bot.telegram.downtime import (
    World,
    classroom,  # noqa: F401 -- fixtures
    world,  # noqa: F401 -- fixtures
)
from tests.bot.telegram.people import Person
from tests.bot.work_to_grade import hand_in, points

pytestmark = pytest.mark.slow

# ruff: noqa: F811 -- fixtures

HELD = "I have not used"
GRADE = "7/20: The proof is missing."


@pytest.mark.parametrize(
    ("button", "line", "question", "answer"),
    [
        ("Skip", "", HELD, "For Linus · Elections"),
        ("", "skip", HELD, "For Linus · Elections"),
        ("Save 20 / 20", "", "Not saved yet", "Give 7 / 20"),
        ("", "12", "Not saved yet", "Give 7 / 20"),
    ],
)
async def test_a_grade_for_the_next_student_needs_a_tap_or_a_reply(
    world: World, client: LmsClient, grace: Person, button: str, line: str, question: str, answer: str
) -> None:
    async with world.bot(client) as bot:
        await set_assignment(grace)
        await hand_in(client)
        grace.say("/gradenext A1")
        card = await grace.hears("Ada · Elections: 20 / 20")
        await bot.handled(grace.tap(card, button) if button else grace.say(line))
        world.ahead += 300
        await bot.handled(grace.say(GRADE))
        assert "linus" not in await points(client)
        await bot.handled(grace.tap(await grace.hears(question), answer))
        await bot.handled(grace.say("-1 A comment needs no question."))
        await bot.handled(grace.say("9", await grace.hears("Edsger · Elections: 19 / 20")))
        assert (await points(client)).items() >= {"linus": 7, "edsger": 9}.items()


@pytest.mark.parametrize("as_reply", [False, True])
async def test_points_do_not_follow_a_question_to_another_student(
    world: World, client: LmsClient, grace: Person, as_reply: bool
) -> None:
    async with world.bot(client) as bot:
        await set_assignment(grace)
        await hand_in(client)
        grace.say("/grade S1")
        question = await grace.hears("How many points")
        await bot.handled(grace.say("/grade S2"))
        await bot.handled(grace.say("7", question if as_reply else None))
        await grace.hears(HELD)
        assert await points(client) == {}


@pytest.mark.parametrize("as_reply", [False, True])
async def test_after_a_finished_question_points_for_the_next_student_need_a_tap_or_a_reply(
    world: World, client: LmsClient, grace: Person, as_reply: bool
) -> None:
    async with world.bot(client) as bot:
        await set_assignment(grace)
        await hand_in(client)
        for line in ("/grade S1", "12", "/grade S2"):
            await bot.handled(grace.say(line))
        await grace.hears("Graded Ada")
        await bot.handled(grace.say("7", await grace.hears("How many points") if as_reply else None))
        if not as_reply:
            assert await points(client) == {"ada": 12}
            await bot.handled(grace.tap(await grace.hears(HELD), "For Linus · Elections"))
        assert await points(client) == {"ada": 12, "linus": 7}


async def test_lines_that_have_waited_for_the_bot_grade_nobody_unseen(
    world: World, client: LmsClient, grace: Person
) -> None:
    async with world.bot(client) as bot:
        await set_assignment(grace)
        await hand_in(client)
        await bot.handled(grace.say("/gradenext A1"))
    *_earlier, last = [grace.say(line) for line in ("7", "8", "9")]
    async with world.bot(client) as bot:
        await bot.handled(last)
        assert await points(client) == {"ada": 7}


async def test_a_repeated_text_answers_the_next_question_only_if_that_could_be_read(
    world: World, client: LmsClient, grace: Person, ada: Person
) -> None:
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        grace.say("/newquiz Sums +2h\nOne?\n= 1\nTwo?\n= 2\nTwo again?\n= 2")
        await bot.handled(grace.tap(await grace.hears("Publish the quiz"), "Confirm"))
        await enter(ada, "ada")
        for line in ("/quiz", "1", "1"):
            await bot.handled(ada.say(line))
        assert [*(await ada.hears(HELD)).labels] == ["For question 1 of Sums", "For question 2 of Sums"]
        await bot.handled(ada.say("2"))
        world.ahead += 4
        ada.say("2")
        await ada.hears("Sums, 3 / 3")
