"""Orders to the bot never become feedback, and lost points never become the grade."""

import pytest

from bot.core.parsing.grader_words import is_for_bot
from tests.understanding.course import Course

pytestmark = pytest.mark.slow

LOST = (
    "lost 3 points",
    "he forfeits 3 points",
    "minus 3",
    "-3 points",
    "3 off",
    "3 points missing: tests",
    "3 points off for style",
    "3 points were deducted",
    "take 3 points away",
    "lost three points",
    "3 Punkte Abzug",
)
ORDERS = (
    "back",
    "Go back!",
    "previous student",
    "undo that",
    "oops",
    "zurück",
    "back to Amara",
    "next one please",
)


@pytest.mark.parametrize(
    ("before", "start"),
    [
        ("/grade S4", ""),
        ("/whoami", "/grade S4 "),
        ("/whoami", "grade S4 "),
        ("/gradenext submission=S4", ""),
    ],
)
async def test_lost_points_are_not_proposed_as_the_grade(course: Course, before: str, start: str) -> None:
    grader = await course.sign_in("okonkwo")
    for line in (*LOST, "20 minus 3"):
        await grader.say(before)
        reply = await grader.say(start + line)
        assert not any(words in reply for words in ("Graded", "Points: 3", "3 / 20", "✓")), line
        await grader.say("/cancel")
    await grader.say(before)
    reply = await grader.say(start + "12, lost 3 points")
    assert "Points: 12" in reply or "12 / 20" in reply


@pytest.mark.parametrize(
    "feedback",
    ["missing tests", "Missing: tests", "Missing - tests", "off by one", "lost the thread", "- 2 typos"],
)
async def test_feedback_may_begin_with_such_a_word(course: Course, feedback: str) -> None:
    grader = await course.sign_in("okonkwo")
    assert f"15 / 20 Feedback: {feedback}" in await grader.say(f"/grade S4 15 {feedback}")


async def test_orders_become_no_feedback(course: Course) -> None:
    grader = await course.sign_in("okonkwo")
    await grader.say("/gradenext submission=S4")
    course.saved.clear()
    for line in ORDERS:
        await grader.say(line)
    assert course.saved == []
    await grader.say("12")
    for line in ORDERS:
        await grader.say("/feedback S4")
        assert "meant for me" in await grader.say(line), line


@pytest.mark.parametrize("line", ["Go back to the definition.", "No tests", "Undo is missing", "Close!", "A"])
def test_a_comment_may_contain_such_a_word(line: str) -> None:
    assert not is_for_bot(line)
