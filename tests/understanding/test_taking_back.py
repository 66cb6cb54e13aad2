"""Staff take things back with plain sentences. These are the usual wordings, which resemble the examples."""

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow


async def _confirm(person: Person) -> str:
    return await person.press(person.replies[-1].buttons[0][0].label)


async def _do(person: Person, message: str) -> str:
    """Returns the card."""
    card = await person.say(message)
    await _confirm(person)
    assert person.replies[0].saved, card
    return card


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message", ["undo", "take that back", "oops, that was wrong, revert it", "das war falsch, nimm es zurück"]
)
async def test_a_sentence_undoes_the_last_change(course: Course, message: str) -> None:
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    await _do(staff, "/extend A3 amara 2026-11-25")
    assert "25 Nov" in await amara.say("/assignments A3")
    await _do(staff, message)
    assert "25 Nov" not in await amara.say("/assignments A3")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("listing", "title", "hide", "show"),
    [
        ("/assignments", "Five logs", "hide five logs from the students", "publish five logs"),
        ("/assignments", "Five logs", "unpublish hw3", "publish it"),
        ("/assignments", "Five logs", "Five logs bitte verbergen", "Five logs wieder veröffentlichen"),
        ("/materials", "Remote procedure", "take Remote procedure calls offline", "bring the slides back"),
        ("/materials", "Remote procedure", "withdraw M2", "restore Remote procedure calls"),
        ("/announcements", "Office hours", "take the announcement down", "bring the announcement back"),
    ],
)
async def test_sentences_hide_an_item_and_publish_it_again(
    course: Course, listing: str, title: str, hide: str, show: str
) -> None:
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    assert title in await _do(staff, hide)
    assert title not in await amara.say(listing)
    assert title in await _do(staff, show)
    assert title in await amara.say(listing)


async def test_it_is_the_item_that_was_shown(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/assignments A3")
    assert (await staff.say("unpublish it")).startswith("Unpublish Five logs?")


@pytest.mark.long
@pytest.mark.parametrize("message", ["unpublish week 2", "Woche 2 wieder verbergen"])
async def test_a_sentence_unpublishes_a_week(course: Course, message: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(message)
    assert (course.begun[-1].command, course.begun[-1].words) == ("unpublish", {"week": "2"})


@pytest.mark.parametrize(
    ("message", "carmen_keeps_hers"),
    [("take back the released grades of A1", False), ("hide Amara's grade for hw1", True)],
)
async def test_a_sentence_hides_released_grades(
    course: Course, message: str, carmen_keeps_hers: bool
) -> None:
    staff, amara, carmen = [await course.sign_in(name) for name in ("okonkwo", "amara", "carmen")]
    assert "16" in await amara.say("/grades A1")
    await _do(staff, message)
    assert "16" not in await amara.say("/grades A1")
    assert ("12" in await carmen.say("/grades A1")) == carmen_keeps_hers


@pytest.mark.long
async def test_a_new_assignment_waits_until_it_is_published(course: Course) -> None:
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    await _do(staff, "create Lab 4, 20 points, due Friday, but don't publish it yet")
    assert "Lab 4" not in await amara.say("/assignments")
    await _do(staff, "publish Lab 4")
    assert "Lab 4" in await amara.say("/assignments")


@pytest.mark.long
async def test_a_sentence_lets_a_student_sign_in_again(course: Course) -> None:
    admin = await course.sign_in("admin")
    await _do(admin, "/disable amara")
    await _do(admin, "let Amara sign in again")
    await course.sign_in("amara")


@pytest.mark.long
@pytest.mark.parametrize("message", ["import a roster", "add a new student"])
async def test_an_instructor_learns_that_accounts_are_for_administrators(
    course: Course, message: str
) -> None:
    staff = await course.sign_in("okonkwo")
    assert (await staff.say(message)).startswith("Only administrators can")


@pytest.mark.long
async def test_removing_an_excuse_gives_none(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "/undo takes it back" in await staff.say("remove Amara's excuse")
    assert staff.state.dialog is None


async def _publish_week(staff: Person) -> None:
    await staff.say("/week 2", "herons.md")
    await _do(staff, "/publishweek 2 now")


@pytest.mark.long
async def test_a_week_is_no_announcement_that_speaks_of_a_week(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await _publish_week(staff)
    await _do(staff, "/announce This week is about replication.")
    assert (await staff.say("unpublish week 2")).startswith("Unpublish “Week 2”?")


@pytest.mark.long
@pytest.mark.parametrize("message", ["bring week 2 back", "restore week 2"])
async def test_a_sentence_brings_a_week_back(course: Course, message: str) -> None:
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    await _publish_week(staff)
    await _do(staff, "unpublish week 2")
    assert (await staff.say(message)).startswith("When is it published?")
    await _do(staff, "now")
    assert "herons" in await amara.say("/materials herons")


@pytest.mark.long
async def test_a_sentence_still_takes_the_time_from_a_week(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/week 2", "herons.md")
    await staff.say("/publishweek 2 2026-11-25")
    assert "Publish on: no" in await staff.say("unschedule week 2")


@pytest.mark.long
@pytest.mark.parametrize(
    ("change", "message"),
    [("/missing A1", "undo the zeros"), ("/extend A3 amara 2026-11-25", "undo the extension")],
)
async def test_undoing_the_kind_of_the_last_change_undoes_it(
    course: Course, change: str, message: str
) -> None:
    staff = await course.sign_in("okonkwo")
    await _do(staff, change)
    assert (await _do(staff, message)).startswith("Undo your last change?")


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [pytest.param("undo the zeros", marks=MISREAD), "undo Carmen's extension", "grant an extension"],
)
async def test_another_request_leaves_the_last_change_alone(course: Course, message: str) -> None:
    staff = await course.sign_in("okonkwo")
    await _do(staff, "/extend A3 amara 2026-11-25")
    assert "Undo your last change?" not in await staff.say(message)
