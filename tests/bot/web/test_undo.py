"""Undo and the forms that save at once, through the web chat's protocol."""

from uuid import uuid4

import pytest

from bot.client import Assignment, NewScores, Progress, ScoreEdit
from bot.core.parsing.parser import quote
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.documents import Course, in_days
from tests.bot.web.forms import form_of
from tests.bot.web.room import Room, set_assignment

pytestmark = pytest.mark.slow


async def send_form(page: Page, form: Json, line: str) -> Json:
    await page.post(line=line, pressedOn=form["id"], blocks=True)
    await page.poll()
    return page.last


def is_card(message: Json) -> bool:
    return any(each["data"].startswith("confirm:") for each in buttons_of(message))


async def test_changes_outlast_a_restart_but_not_their_user(room: Room) -> None:
    page = await room.open("grace")
    await set_assignment(page)
    await page.say("/extend A1 ada 2037-11-20")
    await page.press("Confirm")
    await room.restart()
    await page.load()
    assert "no longer has an extension" in text_of(await page.say("/undo"))
    await page.say("/cancel")
    await page.say("/logout")
    await page.load()
    await page.sign_in("alan")
    assert "nothing to undo" in text_of(await page.say("/undo"))


async def test_a_resit_that_is_undone_counts_again_only_when_it_is_published(room: Room) -> None:
    page = await room.open("grace")
    course = Course(room.classroom.client)
    lms, ada = await course.of("grace"), await course.of("ada")

    async def confirm(line: str) -> None:
        await page.say(line)
        await page.press("Confirm")

    async def total_and_rules() -> tuple[int | None, int]:
        """As the student sees them."""
        (progress,) = await ada.get_all(Progress)
        return progress.total.percent_hundredths, len((await ada.grade_weights()).rules)

    async def score(assignment: str, points: int) -> None:
        edit = ScoreEdit(
            assignment_id=assignment, student="ada", value=100 * points, seen_value=-1, seen_maximum=1000
        )
        await lms.post(uuid4().hex, NewScores(edits=[edit]))
        await lms.release(uuid4().hex, assignment)

    await lms.add_assignment(uuid4().hex, "Exam", "", 10, in_days(1))
    await confirm("/weights Exams 100: A1")
    await score("A1", 2)
    await confirm("/copyassignment A1 title=Again due=2037-11-01 resit=5")
    assert await total_and_rules() == (2000, 1)
    assert "“Again” is unpublished" in text_of(await page.press("Undo"))
    assert "Undone" in text_of(await page.press("Undo"))
    assert await total_and_rules() == (2000, 0)
    assert [each.title for each in await ada.get_all(Assignment)] == ["Exam"]
    await confirm("/publish A2")
    await score("A2", 9)
    assert await total_and_rules() == (5000, 1)


async def test_only_a_harmless_form_of_the_page_saves_at_once(room: Room) -> None:
    grace, alan = await room.open("grace"), await room.open("alan")
    form = await grace.say("/contact", blocks=True)
    assert form_of(form)["submit"] == "Save"
    result = await send_form(grace, form, "/contact text=Room4")
    assert (result["kind"], buttons_of(result)[-1]["label"]) == ("saved", "Undo")
    assert is_card(await grace.say("/contact Room5", blocks=True)), "typed"

    await set_assignment(grace)
    form = await grace.say("/changeassignment A1", blocks=True)
    change = "/changeassignment assignment=A1"
    assert is_card(await send_form(grace, form, f"{change} due={quote('2037-11-03 18:00')}")), "it notifies"
    assert is_card(await send_form(grace, form, f"{change} opens=2020-01-06")), "it has a warning"
    await alan.say("/changeassignment A1 title Sums")
    await alan.press("Confirm")
    assert is_card(await send_form(grace, form, f"{change} title=Totals")), "a colleague has changed it"


async def test_a_change_of_nothing_has_no_tick(room: Room) -> None:
    grace = await room.open("grace")
    result = await send_form(grace, await grace.say("/contact", blocks=True), "/contact text=Room4")
    again = await send_form(grace, result, "/contact text=Room4")
    assert (again["kind"], text_of(again).startswith("Nothing has changed")) == ("", True)
    assert form_of(again)["command"] == "contact"
