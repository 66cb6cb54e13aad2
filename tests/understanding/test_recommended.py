"""What the help and the manual tell people to write works, whatever the titles of the course are."""

from datetime import timedelta
from uuid import uuid4

import pytest

from bot.client import LmsClient, NewMaterial
from tests.understanding.course import NOW, Course, password_of
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow

PROJECT = "Mini-Project 1: Word Guessing Game"
RECOMMENDED = {
    "amara": {
        "what is due": "assignments",
        "What is due?": "assignments",
        "what's due": "assignments",
        "Was ist fällig?": "assignments",
        "what's left to do this week": "assignments",
        "how am I doing": "progress",
        "what did I miss": "news",
        "did my homework arrive": "submissions",
        "which tests did I fail": "submissions",
        "I want to hand in my homework": "submit",
        "Ich möchte meine Hausaufgabe abgeben": "submit",
        "please regrade the essay": "regrade",
    },
    "okonkwo": {
        "what is left to grade": "pending",
        "Was muss ich noch korrigieren?": "pending",
        "what do I need to do": "assignments",
        "who hasn't handed in hw1": "outstanding",
        "tell everybody: no class today": "announce",
        "An alle: heute keine Vorlesung": "announce",
    },
}


async def _add(course: Course, assignments: list[str], materials: list[str]) -> None:
    client: LmsClient = course.classroom.client
    instructor = client.as_user((await client.login("okonkwo", password_of("okonkwo"))).token)
    for title in assignments:
        await instructor.add_assignment(uuid4().hex, title, "Do it.", 20, NOW + timedelta(days=4))
    for title in materials:
        file = await instructor.upload("a.md", "text/markdown", f"# {title}\nIt is due to chance.".encode())
        await instructor.post(uuid4().hex, NewMaterial(title=title, topic="More", file=file))


async def test_the_recommended_sentences_start_their_commands(course: Course) -> None:
    await _add(course, ["Due process"], ["What is due diligence", "Grade inflation", "The invisible hand"])
    started = {}
    for name, sentences in RECOMMENDED.items():
        person = await course.sign_in(name)
        for sentence in sentences:
            course.begun.clear()
            await person.say(sentence)
            dialog = person.state.dialog or next(iter(course.begun), None)
            started[sentence] = dialog and dialog.command
            await person.say("/cancel")
    assert started == RECOMMENDED["amara"] | RECOMMENDED["okonkwo"]


@pytest.mark.parametrize(
    "message",
    ["/submit mini", "/submit the mini project", "mini project", "I want to hand in the mini project"],
)
async def test_words_that_name_the_assignment_are_not_handed_in(course: Course, message: str) -> None:
    await _add(course, [PROJECT], ["Mini-Projects — Week 1"])
    amara = await course.sign_in("amara")
    assert (await amara.say(message, "game.txt")).startswith(f"Hand in {PROJECT}, attempt 1?")
    assert "text" not in amara.state.dialog.words


async def test_a_name_of_several_assignments_is_shown_as_unused_and_other_words_stay(course: Course) -> None:
    await _add(course, ["Weekend Assignment 1", "Weekend Assignment 2"], [])
    amara = await course.sign_in("amara")
    assert (await amara.say("/submit weekend", "a.txt")).startswith("Which assignment?")
    assert "I did not use these words: “weekend”" in await amara.press("Weekend Assignment 2")
    for line, text in (('"weekend"', "weekend"), ("text=weekend", "weekend"), ("weekend off", "weekend off")):
        await amara.say("/cancel")
        await amara.say(f"/submit {line}")
        assert amara.state.dialog.words == {"text": text}


@MISREAD
async def test_a_contest_with_any_reason_is_offered_as_a_regrade_request(course: Course) -> None:
    amara = await course.sign_in("amara")
    message = "I think my clocks grade is wrong, the README never says that two letters are invalid"
    await amara.say(message)
    assert course.asked == []
    assert message in await amara.press("Request a regrade")


async def test_a_regrade_request_with_a_draft_grade_is_closed_only_after_a_tap(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("/grade S3 15 replaces=v1")
    course.saved.clear()
    assert "15 / 20, is not released yet" in await okonkwo.say("/resolve R1 You are right.")
    assert course.saved == []
    card = okonkwo.replies
    release = card[-1].buttons[0][0].label
    assert (await okonkwo.press(release)).startswith("Released")
    okonkwo.replies = card
    closed = await okonkwo.press("Confirm")
    assert closed.startswith("Closed") and "You are right." in closed and "not released" not in closed
