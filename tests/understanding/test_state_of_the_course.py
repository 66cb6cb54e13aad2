"""What a sentence means depends on what waits, and on what has just been saved."""

import re

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


async def test_a_name_of_zones_with_different_clocks_is_asked_about(say: Say) -> None:
    reply = await say("change_settings.zone", "use [zone: west] time")
    assert "Did you mean Australia/West, Brazil/West?" in reply


async def test_a_name_of_zones_with_one_clock_needs_no_question(say: Say) -> None:
    assert "Time zone: Europe/Istanbul" in await say("change_settings.zone", "use [zone: Istanbul] time")


async def test_the_extension_is_the_one_that_was_asked_for(course: Course, staff: Person) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/moretime A3 2026-11-20")
    await amara.press("Send")
    for other in ("give bilal the extension", "give amara an extension for hw2"):
        await staff.say(other)
        assert staff.state.dialog.command == "extend"
        await staff.say("/cancel")
    await staff.say("/assignments A6")
    assert (await staff.say("ok give amara the extension")).startswith("Extend Five logs for Amara Diallo?")
    assert "Granted: Amara Diallo has until Fri 20 Nov" in await staff.press("Confirm")


@pytest.mark.long
async def test_them_all_are_approved_once(course: Course, staff: Person) -> None:
    (code,) = re.findall(r"/join (\w+)", await staff.say("/invite"))
    for name in ("Ana Ruiz", "Ken Ito"):
        applicant = Person(course, name)
        await applicant.say(f"/join {code}")
        await applicant.say(name)
    assert (await staff.say("let them in")).startswith("2 requests to join")
    await staff.say("/assignments")
    card = await staff.say("let them all in")
    assert card.startswith("Let 2 students in?")
    assert card.count("Ana Ruiz") == 1
    done = await staff.press("Confirm")
    assert "Approved 2 requests" in done
    assert "Skipped" not in done


@pytest.mark.long
async def test_a_name_means_only_that_request_to_join(course: Course, staff: Person) -> None:
    (code,) = re.findall(r"/join (\w+)", await staff.say("/invite"))
    for name in ("Ana Ruiz", "Ken Ito", "Will Young", "Ana Berg"):
        applicant = Person(course, name)
        await applicant.say(f"/join {code}")
        await applicant.say(name)
    course.saved.clear()
    for message in ("let ken in", "approve ken"):
        reply = await staff.say(message)
        assert "Ken Ito" in reply, message
        assert "Ana" not in reply, message
        await staff.say("/cancel")
        await staff.say("/assignments")
    assert (await staff.say("I will approve the join requests")).startswith("Let 4 students in?")
    assert course.saved == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("words", "count"),
    [
        ("write a [title: Brewin interpreter]", 1),
        ("and also [title: Brewin interpreter]", 2),
        ("[title: Brewin interpreter]", 2),
        ("same for [title: Project 2]", 2),
        ("next is [title: Brewin interpreter] due [due: jan 24], [points: 5] pts", 2),
    ],
)
async def test_the_task_is_no_second_assignment(say: Say, words: str, count: int) -> None:
    card = await say(
        "newassignment", f"create [title: Project 1] due [due: jan 17], [points: 10] pts, {words}"
    )
    assert card.count("Publish the assignment") == count
    assert ("write a Brewin interpreter" in card) == (count == 1)


@pytest.mark.long
@pytest.mark.parametrize("correction", ["oops I meant thursday 3pm", "sorry, thursday at 3pm"])
async def test_a_sent_announcement_is_edited(course: Course, staff: Person, correction: str) -> None:
    await staff.say("tell everyone office hours are tuesday 2pm in Boelter 3400")
    await staff.press("Confirm")
    card = await staff.say(correction)
    assert card.startswith("Correct this text?")
    assert "office hours are thursday 3pm in Boelter 3400" in card
    await staff.press("Confirm")
    assert course.saved.count("announce") == 1


async def test_one_grade_is_corrected_after_an_import(
    course: Course, staff: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def fetch(_file: object) -> bytes:
        return b"username,assignment,points\namara,A6,33\n"

    monkeypatch.setattr(course.place, "fetch", fetch)
    await staff.say("/importgrades", "grades.csv")
    await staff.press("Import")
    card = await staff.say("amara's essay should be 38.5, I misread it")
    assert card.startswith("Save the grade?")
    assert "33 → 38.5" in card
