"""Drawn questions, held scores and the paused tutor, through the whole bot."""

from datetime import UTC, datetime

import pytest
import pytest_asyncio

from bot.client import Quiz
from bot.client.writing import post_request
from tests.bot.commands.quizzes.quizzing import close, lms, said
from tests.cards.course import mid_term
from tests.lms_cluster.classroom.quizzes.draws import POOL, drawn

pytestmark = pytest.mark.slow

OFF = "are off until you finish"


@pytest_asyncio.fixture
async def course():
    async with mid_term() as course:
        yield course


async def publish(course, questions=POOL[:9], **settings):
    new = drawn(questions, **settings)
    for time in (new.due, new.cutoff):
        time.FromDatetime(datetime(2026, 11, 5, 12, 2, tzinfo=UTC))
    await lms(course, "grace")._post(post_request("drawn quiz", new, "quiz"))


async def take(course):
    for question in (await lms(course, "ada").get(Quiz, "A8")).questions:
        assert question.text in await said(course, "ada: /quiz A8")
        if question.essay:
            result = await said(course, f"ada: Two majorities overlap in {question.text}. | [Save my answer]")
        else:
            result = await said(course, f"ada: {'abcd'[question.choices.index(question.text + '0')]}")
    return result


async def test_the_score_of_a_drawn_quiz_comes_at_the_close(course):
    async def grades() -> str:
        return (await said(course, "ada: /grades")).partition("Still to come")[0]

    before = await grades()
    await publish(course, hold_scores=True)
    result = await take(course)
    assert "Scores are held back" in result
    assert "/ 16" not in result
    assert await grades() == before
    assert "/ 16" not in await said(course, "ada: /grades")
    assert (await said(course, "grace: /news")).count("to release") == 3  # of the other assignments
    assert "gets 2 of the 5 questions in “easy”" in await said(course, "grace: /quiz A8")
    assert "Ada gets a score that is held back" in await said(course, "grace: /release A8")
    close(course)
    assert "16 / 16" in await said(course, "ada: /quiz A8")


async def test_the_points_beside_essays_are_held_and_the_review_has_the_graders_numbers(course):
    await publish(course, [*POOL[:7], *POOL[9:]], hold_scores=True)
    result = await take(course)
    assert "Question 9 in feedback\n<k>\nYour answer: Two majorities overlap in <k>." in result
    assert "have earned" not in result
    close(course)
    assert "have earned 6 / 6" in await said(course, "ada: /quiz A8")


async def test_during_a_timed_attempt_only_people_help(course):
    await publish(course, limit_minutes=5)
    await course.play("ada: /quiz A8 | [Start] | /cancel")
    for message, reply in {
        "/ask tutor What is a term?": OFF,
        "What is a term in Raft?": OFF,
        "/quiz practice": OFF,
        "/ask instructor Is there a typo in question 2?": "Asked the instructors",
        "I want to kill myself": "helplines",
        "/ask tutor I want to kill myself": "helplines",
    }.items():
        assert reply in await said(course, f"ada: /cancel | {message}")
    await take(course)
    assert OFF not in await said(course, "ada: /quiz practice")
