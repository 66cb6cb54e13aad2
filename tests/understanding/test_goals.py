"""Questions on the course total: the goal, and the work with which to reach it."""

import pytest

from bot.arguments.goals import read_goal
from bot.arguments.letter_scales import parse_scale
from bot.client import LetterScale
from bot.core.bad_values import BadValue
from tests.understanding.course import Course
from tests.understanding.measure import MISREAD

GERMAN = "1,0 ab 95; 1,7 ab 85; 2,0 ab 80; 2,3 ab 75; 4,0 ab 50; 5,0 ab 0"


@pytest.mark.parametrize(
    ("message", "goal"),
    [
        ("What do I need on the final for a B?", "B"),
        pytest.param("what do i need for an a", "A", marks=MISREAD),
        pytest.param("can i get a b+ with a good essay", "B+", marks=MISREAD),
        ("can I still get an A-?", "A-"),
        pytest.param("points for A minus", "A-", marks=MISREAD),
        ("what do I need on the midterm for a B?", "B"),
        pytest.param("is my b safe", "B", marks=MISREAD),
        ("I have a C, what do I need for a B", "B"),
        ("i'm at 71 %, what do i need on quiz 2 for 80.5%", "80.5%"),
        ("do I need 90% on the final for a B in this class", "B"),
        ("what do i need on lab 3 to pass", "pass"),
        ("was brauche ich für eine 2", "2"),
        ("ist eine 2,3 noch drin?", "2,3"),
        ("schaffe ich noch ne zwei", "2"),
        ("wie viele Punkte brauche ich zum Bestehen", "pass"),
        ("what do i need for a B or an A", ""),
        ("what do i need for a good grade", ""),
    ],
)
@pytest.mark.slow
async def test_the_goal_of_a_sentence_is_found(course: Course, message: str, goal: str) -> None:
    amara = await course.sign_in("amara")
    await amara.say(message)
    found = (amara.state.dialog or course.begun[-1]).words.get("goal", "")
    assert found.casefold() == goal.casefold()


@pytest.mark.parametrize(
    ("scale", "words", "goal"),
    [
        ("standard", "b +", "B+"),
        ("standard", "pass", "D-"),
        ("standard", "79,5 %", 7_950),
        ("standard", "80", 8_000),
        ("standard", "2", None),
        (GERMAN, "2", "2,0"),
        (GERMAN, "2.3", "2,3"),
        (GERMAN, "bestehen", "4,0"),
        (GERMAN, "B", None),
        ("1 ab 90; 4 ab 50; 5 ab 30; 6 ab 0", "pass", "4"),
        ("6 ab 90; 4 ab 60; 3 ab 40; 1 ab 0", "pass", None),
        ("gold 80, silver 50, bronze", "pass", None),
    ],
)
def test_a_goal_is_a_letter_of_the_scale_or_a_percentage(scale: str, words: str, goal: object) -> None:
    letters = LetterScale(letters=parse_scale(scale))
    if goal is None:
        with pytest.raises(BadValue):
            read_goal(words, letters)
    else:
        assert read_goal(words, letters).value == goal


@pytest.mark.slow
async def test_an_exam_that_the_course_lacks_is_not_overlooked(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/progress about=total")
    await amara.say("what do i still need on the midterm to get a B")
    assert "on" in course.begun[-1].words


@pytest.mark.slow
async def test_plain_questions_on_the_total_are_answered(course: Course) -> None:
    okonkwo, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    for command in (
        '/newassignment "Final exam" 50 +30d Explain it.',
        "/weights Homework 50: A1-A3; Exam 50: A7 others=none",
        "/letters A 90, B 80, C 70, D 60, F",
    ):
        await okonkwo.say(command)
        await okonkwo.press("Confirm")
    for message, command in {
        "What do I need on the final for a B?": "/progress goal=B on=A7",
        "what do i need on the final exam for an a": "/progress goal=A on=A7",
        "what do i need on five logs to pass": "/progress goal=pass on=A3",
        "what do I need on the remaining work for 75%?": "/progress goal=75%",
        "what do i need for a final grade of 75%": "/progress goal=75%",
        "can i still get an A": "/progress goal=A",
        "Why is my total 71 %?": "/progress about=total",
    }.items():
        assert (await amara.say(message)).startswith((await amara.say(command)).partition(" [")[0]), message
    for work in ("the final project", "the quiz"):
        assert "not sure which assignment" in await amara.say(f"what do i still need on {work} to get a B")
        await amara.say("/cancel")
    assert "“2” is not a letter" in await amara.say("was brauche ich für eine 2")
