"""A correction of a saved change replaces it, and a follow-up adds to it."""

from unittest.mock import patch

import pytest
import pytest_asyncio

from bot.client import LmsClient, NewUndo
from bot.core.errors import LmsError
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow

USUAL_DAYS = {"A2": 10, "A3": 17}
"""Of the counter and of Five logs."""
FOR_BILAL = "give [student: Bilal] [due: three more days] for [assignment: Five logs]"
ELEVEN_POINTS = "[submission.student: Dmitri] [points: 11] on [submission.assignment: hw1]"
FOR_CARMEN = "wrong person, I meant [student: Carmen]"


@pytest_asyncio.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


async def extensions(staff: Person) -> dict[str, int]:
    """Returns the day of the month of each, by assignment and student."""
    client = staff.course.classroom.client.as_user(staff.state.token)
    return {
        f"{work} {student}": day
        for work, usual in USUAL_DAYS.items()
        for student in ("amara", "bilal", "carmen")
        if (day := (await client.assignment_for(work, student)).due.day) != usual
    }


@pytest.mark.parametrize(
    ("messages", "expected"),
    [
        ([FOR_CARMEN], {"A3 carmen": 20}),
        (["[student: Carmen], not [old: Bilal]"], {"A3 carmen": 20}),
        (["nein, ich meinte [student: Carmen]"], {"A3 carmen": 20}),
        (["sorry, it was [assignment: the counter]"], {"A2 bilal": 13}),
        (["oops, [due: two days]"], {"A3 bilal": 19}),
        (["no, until [due: 25 Nov]", FOR_CARMEN], {"A3 carmen": 25}),
        (["the same for [student: Carmen]"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["and for [student: Carmen]"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["sorry, [student: Carmen] too"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["[student: Carmen] is not done either"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["[student: Carmen] should get one"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["make one for [student: Carmen]"], {"A3 bilal": 20, "A3 carmen": 20}),
        (["that should be [student: Carmen]"], {"A3 carmen": 20}),
        (["make it [due: two days]"], {"A3 bilal": 19}),
        (["and [student: Amara]", FOR_CARMEN], {"A3 bilal": 20, "A3 carmen": 20}),
        (["sorry, [student: Carmen] should have until [due: 25 Nov]"], {"A3 bilal": 20, "A3 carmen": 25}),
        (["and [due: two more days]"], {"A3 bilal": 22}),
    ],
)
async def test_one_card_saves_what_was_meant(
    staff: Person, say: Say, messages: list[str], expected: dict[str, int]
) -> None:
    await say("extend", FOR_BILAL)
    for message in messages:
        await staff.press("Confirm")
        await say("correction", message)
    await staff.press("Confirm")
    assert await extensions(staff) == expected


async def test_one_name_of_a_list_is_replaced(staff: Person, say: Say) -> None:
    await say("extend", FOR_BILAL.replace("Bilal]", "Bilal] and [student: Amara]"))
    await staff.press("Confirm")
    await say("correction", "not [old: Amara], I meant [student: Carmen]")
    await staff.press("Confirm")
    assert await extensions(staff) == {"A3 bilal": 20, "A3 carmen": 20}


@pytest.mark.parametrize(
    "correction", ["oops, I meant [points: 17] for [submission.student: Dmitri]", "no, [points: 17]"]
)
async def test_corrected_points_keep_the_feedback(staff: Person, say: Say, correction: str) -> None:
    await say("grade", f"{ELEVEN_POINTS}, [feedback: forgot the clock]")
    await staff.press("Confirm")
    await say("correction", correction)
    await staff.press("Save 17")
    shown = await staff.say("/submissions S4")
    assert "17 / 20" in shown and "forgot the clock" in shown


async def test_a_grade_is_saved_although_the_undo_removes_the_one_that_it_overwrites(
    staff: Person, say: Say
) -> None:
    with patch("bot.core.turn.dialog_steps.overwrites", return_value=False):
        await say("grade", ELEVEN_POINTS)
        await staff.press("Confirm")
        assert "which is undone" in await say("correction", "no, [points: 17]")
        await staff.press("Save 17")
    assert "17 / 20" in await staff.say("/submissions S4")


async def test_points_move_to_the_right_student(staff: Person, say: Say) -> None:
    await say(
        "grade", "[points.more: 2] more for [submission: [student: Bilal] on [assignment: Clocks on paper]]"
    )
    await staff.press("Save 16")
    await say("correction", "no, [points.more: 3] more")
    await staff.press("Save 17")
    await say("correction", "wrong student, it was [submission.student: Carmen]")
    await staff.press("Save 15")
    assert "14 / 20" in await staff.say("/submissions S2")
    assert "15 / 20" in await staff.say("/submissions S3")


async def test_the_other_grades_of_a_list_stay(staff: Person, say: Say) -> None:
    both = "[submission.student: Amara] and [submission.student: Bilal]"
    await say("grade", f"[points: 11] for {both} on [submission.assignment: Clocks on paper]")
    await staff.press("Confirm")
    await say("correction", f"sorry, I meant {both.replace('Bilal', 'Carmen')}")
    assert "Points: 16 → 11" in await staff.press("Confirm")
    await staff.press("Confirm")
    for number, points in (1, 11), (2, 14), (3, 11):
        assert f"{points} / 20" in await staff.say(f"/submissions S{number}")


async def test_another_change_of_another_assignment_takes_nothing_over(staff: Person, say: Say) -> None:
    await say("changeassignment.due", "move [assignment: Five logs] by [due: two days]")
    await staff.press("Confirm")
    card = await say("correction", "I got [assignment: the counter] wrong, it has [points: 25] points")
    assert "30 → 25" in card
    assert "Due" not in card
    assert "undone" not in card


@pytest_asyncio.fixture
async def card(staff: Person, say: Say) -> str:
    await say("extend", FOR_BILAL)
    await staff.press("Confirm")
    return await say("correction", FOR_CARMEN)


async def test_the_card_says_both_and_changes_nothing_yet(staff: Person, card: str) -> None:
    assert "Extend Five logs for Carmen Quispe?" in card
    assert "Bilal Hussain no longer has an extension for Five logs." in card
    await staff.press("Cancel")
    assert await extensions(staff) == {"A3 bilal": 20}


@pytest.mark.usefixtures("card")
async def test_a_button_keeps_both(staff: Person) -> None:
    await staff.press("Keep both")
    await staff.press("Confirm")
    assert await extensions(staff) == {"A3 bilal": 20, "A3 carmen": 20}


@pytest.mark.usefixtures("card")
async def test_the_card_still_replaces_after_a_restart(staff: Person) -> None:
    staff.course.restart()
    await staff.press("Confirm")
    assert await extensions(staff) == {"A3 carmen": 20}


@pytest.mark.usefixtures("card")
@pytest.mark.parametrize(
    ("fails_undo", "meanwhile", "button", "expected"),
    [
        (True, {"A3 bilal": 20}, "Continue", {"A3 bilal": 20, "A3 carmen": 20}),
        (False, {}, "Make it again", {"A3 bilal": 20}),
    ],
)
async def test_a_half_that_fails_loses_nothing(
    staff: Person, fails_undo: bool, meanwhile: dict[str, int], button: str, expected: dict[str, int]
) -> None:
    post = LmsClient.post

    async def refusing(client: LmsClient, request_id: str, new: object) -> object:
        is_undone = "undo" in staff.course.saved
        if isinstance(new, NewUndo) if fails_undo else is_undone:
            raise LmsError("FAILED_PRECONDITION", "", "Not now.")
        return await post(client, request_id, new)

    with patch.object(LmsClient, "post", refusing):
        assert "Not now." in await staff.press("Confirm")
    assert await extensions(staff) == meanwhile
    await staff.press(button)
    await staff.press("Confirm")
    assert await extensions(staff) == expected


async def test_a_student_s_text_names_the_corrected_assignment(course: Course, say: Say) -> None:
    bilal = await course.sign_in("bilal")
    await say("ask_instructor.more_time", "may I hand in [assignment: Five logs] on [due: 30 Nov]", by=bilal)
    card = await say("correction", "no, [assignment: the counter]", by=bilal)
    assert "may I hand in A counter that counts once on 30 Nov" in card


async def test_a_student_s_request_is_about_the_assignment_above(course: Course, say: Say) -> None:
    bilal = await course.sign_in("bilal")
    await bilal.say("/assignments A3")
    card = await say("ask_instructor.more_time", "I need [due: two more days]", by=bilal)
    assert "Ask for more time for “Five logs”" in card
