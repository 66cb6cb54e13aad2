"""Sentences about a file that is sent, or has just been sent."""

import pytest

from bot.arguments.weeks import week_of
from bot.client import Material
from bot.content.tables.csv_files import BadSheet, read
from bot.core.bad_values import BadFiles
from tests.understanding.course import Course, Person, password_of

pytestmark = pytest.mark.slow


async def _after_upload(course: Course) -> Person:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say("put this in week 3", "03.md")
    assert (await okonkwo.press("Publish and notify")).startswith("Published")
    course.saved.clear()
    return okonkwo


@pytest.mark.sweep
@pytest.mark.parametrize(
    "sent",
    [
        ("upload a material",),
        ("I am the lecturer, I want to publish lecture notes",),
        ("here's the syllabus", "syllabus.md"),
        ("publish the syllabus for the students", "syllabus.md"),
        ("", "slides.pdf"),
    ],
)
async def test_an_administrator_who_would_publish_is_offered_to_teach(
    course: Course, sent: tuple[str, ...]
) -> None:
    admin = await course.sign_in("admin")
    assert "Only instructors can" in await admin.say(*sent)
    assert (await admin.press("Teach this course")).startswith("Teach this course, too?")


async def test_an_administrator_lists_the_students_without_teaching(course: Course) -> None:
    assert "Amara Diallo" in await (await course.sign_in("admin")).say("list the students")


def test_a_text_is_not_a_table_with_many_errors() -> None:
    prose = b"Welcome, all\n" + b"# Heading\nA line.\nOne, two, and three.\n" * 12
    with pytest.raises(BadFiles, match="a text, not a table"):
        read(prose)
    with pytest.raises(BadSheet, match="12 errors"):
        read(b"username,name\n" + b"ada,Lovelace,Ada\n" * 12)


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [
        "sorry that one belongs in week 2",
        "the slides belong in week 2",
        "move 03 to week 2",
        "move 03 from week 3 to week 2",
        "change the week of the material 03 to Week 2",
        "edit material 03, topic Week 2",
    ],
)
async def test_a_material_moves_to_another_week(course: Course, message: str) -> None:
    okonkwo = await _after_upload(course)
    card = await okonkwo.say(message)
    assert card.startswith("Change a week?")
    assert "Material: 03" in card
    assert course.saved == []
    await okonkwo.press("Confirm")
    client = course.classroom.client
    lms = client.as_user((await client.login("okonkwo", password_of("okonkwo"))).token)
    (moved,) = (each for each in await lms.get_all(Material) if each.title == "03")
    assert (week_of(moved), moved.topic, moved.withdrawn) == (2, "Week 2", False)


@pytest.mark.long
@pytest.mark.parametrize(
    "message",
    [
        "publish week 2 on monday",
        "publish 03 in week 3",
        "rename week 2 to 03",
        "slides for week 2",
        "open Replication in week 3",
    ],
)
async def test_other_requests_about_a_week_move_nothing(course: Course, message: str) -> None:
    okonkwo = await _after_upload(course)
    await okonkwo.say(message)
    dialog = okonkwo.state.dialog
    assert dialog is None or dialog.command != "week" or "material" not in dialog.words


@pytest.mark.long
async def test_a_material_that_is_listed_with_a_week_does_not_move(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    assert "Material:" in await okonkwo.say("move Remote procedure calls to week 6")
    await okonkwo.say("/cancel")
    assert "Material:" not in await okonkwo.say("publish Remote procedure calls and week 6")


@pytest.mark.long
async def test_a_request_after_a_remark_is_about_the_last_upload(course: Course) -> None:
    okonkwo = await _after_upload(course)
    card = await okonkwo.say("wrong file, take it down")
    assert card.startswith("Unpublish")
    assert "03" in card
    assert course.saved == []


@pytest.mark.long
async def test_half_of_a_usual_term_is_no_title(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    card = await okonkwo.say("week 1 lecture notes, intro", "01.md")
    assert card.startswith("Upload a material?")
    assert "Title" not in card


@pytest.mark.long
async def test_a_table_with_the_scores_of_an_assignment_is_imported(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say('/newassignment "Final exam" points=100 due=+30d Solve it.')
    await okonkwo.press("Confirm")
    await okonkwo.say("final exam scores", "final.csv")
    assert okonkwo.state.dialog
    assert okonkwo.state.dialog.command == "importgrades"


@pytest.mark.long
@pytest.mark.parametrize(
    ("caption", "start"),
    [
        ("this is the right one for hw2", "Hand in A counter"),
        ("sorry its late, hw 2", "Hand in A counter"),
        ("stuck on hw2", "Hand in, or get help?"),
        ("my hw2 code crashes", "Hand in, or get help?"),
    ],
)
async def test_a_caption_that_asks_nothing_hands_in(course: Course, caption: str, start: str) -> None:
    bilal = await course.sign_in("bilal")
    assert (await bilal.say(caption, "main.py")).startswith(start)
    assert "submit" not in course.saved


@pytest.mark.long
async def test_who_takes_back_a_hand_in_learns_how_to_replace_it(course: Course) -> None:
    bilal = await course.sign_in("bilal")
    await bilal.say("/submit A2", "main.py")
    await bilal.press("Hand in")
    assert "hand in again" in await bilal.say("wrong file!! can I take that back")
    assert course.asked == []
    await bilal.say("how do I undo a commit in git")
    assert len(course.asked) == 1
