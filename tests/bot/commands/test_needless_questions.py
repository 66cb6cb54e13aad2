"""People are not asked what has only one answer. Scripts are, because they answer by position."""

from datetime import UTC, datetime

import pytest
import pytest_asyncio

from tests.bot.commands.chatting import labels
from tests.cards.course import Course

pytestmark = pytest.mark.slow

TESTED = "grace: test_leap.py /tests Leap | [Confirm]\nada: final.txt /submit Leap | [Hand in]"
LINES = ["ada: /submit", "ada: final.txt"] + [
    f"grace: /{name}"
    for name in (
        "tests",
        "stats",
        "outstanding",
        "missing",
        "download",
        "deductions",
        "withdrawassignment",
        "extend",
        "allowattempt",
        "changeassignment",
    )
]


@pytest_asyncio.fixture
async def say(classroom):
    course = Course(classroom, lambda: datetime.now(UTC))

    async def say(script):
        return (await course.play(script))[-1].text.plain

    await say(
        "grace: /newassignment Leap 12 +7d Write it. | [Confirm]\nlinus: /submit Leap Mine. | [Hand in]"
    )
    yield say
    course.store.close()


@pytest.mark.parametrize("line", LINES)
async def test_the_only_assignment_is_named_and_not_asked_for(say, line):
    reply = await say(line)
    assert "Leap" in reply and "Which assignment" not in reply


async def test_one_of_two_assignments_is_asked_for(say):
    await say("grace: /newassignment Sums 12 +7d Add. | [Confirm]")
    for line in LINES:
        assert "Which assignment?" in await say(line)


@pytest.mark.parametrize("question", ["Q1", "question=Q1"])
async def test_publish_takes_a_question(say, question):
    await say("ada: /ask instructor Is there a reading week?\ngrace: /answer Q1 Yes, in May.")
    await say(f"grace: /publish {question} | [confirm:]")
    assert "reading week" in await say("linus: /faq")


async def test_a_button_restores_a_withdrawn_material(classroom):
    course = Course(classroom, lambda: datetime.now(UTC))
    await course.play("grace: raft.md /upload Raft notify=no | newer.md /upload replaces=M1 notify=no")
    await course.play("grace: /withdrawmaterial M1 | [confirm:]")
    shown = labels((await course.play("grace: /materials M1"))[-1])
    course.store.close()
    assert "Restore" in shown and "Earlier files" in shown


async def test_a_maximum_below_a_score_offers_to_scale(say):
    await say("grace: /changeassignment Leap rubric clarity:4,proof:6 | [Confirm] | /grade S1 4 5")
    change = "/changeassignment Leap rubric clarity:3,proof:7"
    assert "9 / 10 → 8.83 / 10" in await say(f"grace: {change}")


async def test_the_first_answer_about_a_file_works_with_the_most_roles_and_tests_are_among_them(say):
    assert "title" in await say("root: /teach | [Confirm] | test_leap.py | [New assignment]")
    assert "Test all work for Leap with these tests?" in await say("grace: test_leap.py | [Tests]")


async def test_only_the_next_message_is_taken_for_the_tests(say):
    assert "What is this file for?" in await say("grace: /tests | /assignments | test_leap.py")
    assert "Test all work for Leap with these tests?" in await say("grace: /tests | test_leap.py")


async def test_tests_can_be_for_an_unpublished_assignment(say):
    assert "Nothing is published" in await say("grace: /tests | [For an unpublished] | test_leap.py")
    assert "Which assignment?" in await say(f"{TESTED}\ngrace: /tests")


async def test_a_rerun_starts_at_once(say):
    assert "Testing 2 submissions again" in await say(f"{TESTED}\ngrace: /tests Leap rerun")


async def test_an_administrator_is_pointed_to_teach_which_counts_in_every_chat(say):
    assert "/teach" in await say("root: /newassignment")
    assert "/teach" not in await say("root: /submit") + await say("ada: /newassignment")
    assert "What is the title" in await say("root.2: /teach | [Confirm]\nroot: /newassignment")


RELEASED = "grace: /grade S1 7 Good. | /release S1"


@pytest.mark.parametrize("command", ["submit", "regrade", "moretime"])
@pytest.mark.parametrize("name", ["A1", "leap"])
async def test_the_name_of_the_only_assignment_is_no_text(say, command, name):
    question = await say(f"{RELEASED}\nlinus: /{command}")
    assert question.count("Leap") == 1 and "hich assignment" not in question
    assert await say(f"linus: {name}") == question.removeprefix("For Leap\n")


@pytest.mark.parametrize(
    ("sentence", "points"),
    [
        ("give Linus 2 more points on Leap", "9"),
        ("give Linus 2 more points", "9"),
        ("give Linus 1.5 points less for Leap", "5.5"),
        ("raise Linus's Leap grade by 3", "10"),
    ],
)
async def test_a_difference_changes_the_present_grade(say, sentence, points):
    card = await say(f"grace: /grade S1 7 Good. | {sentence}")
    assert card.count("?") == 1 and "did not use" not in card
    saved = await say(f"grace: [Save {points}]")
    assert f"Leap: {points} / 12" in saved and "Good." in saved


async def test_a_difference_beyond_the_maximum_is_asked_about(say):
    assert "How many points" in await say("grace: /grade S1 7 | give Linus 6 more points on Leap")


@pytest.mark.parametrize("sentence", ["take 3 points off Linus's Leap", "Linus lost 3 points on Leap"])
async def test_lost_points_are_taken_from_the_present_grade(say, sentence):
    card = await say(f"grace: /grade S1 7 | {sentence}")
    assert "Points: 7 → 4" in card and "now 7 / 12" in card
