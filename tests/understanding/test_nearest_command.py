"""A wish that no command fulfils, or a mere remark, does not start the nearest command."""

import re

import pytest

from bot.arguments.time_zones import zone_named
from bot.understanding.intents import intents
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


@pytest.mark.parametrize(
    ("user", "message", "intent"),
    [
        ("okonkwo", "clear the draft grades of Five logs", "cannot.delete_grades"),
        ("okonkwo", "no tutor help for the counter assignment please", "cannot.tutor_for_some"),
        ("okonkwo", "the tutor must not answer questions about clocks on paper", "cannot.tutor_for_some"),
        ("okonkwo", "check Five logs for copying", "cannot.copying"),
    ],
)
async def test_the_reply_says_what_is_possible(course: Course, user: str, message: str, intent: str) -> None:
    person = await course.sign_in(user)
    course.begun.clear()
    assert (await person.say(message)).startswith(intents()[intent].reply)
    assert (course.begun, course.asked) == ([], [])


@pytest.mark.parametrize("intent", ["password.forgotten", "remark"])
async def test_a_reply_to_a_student_starts_nothing(course: Course, say: Say, intent: str) -> None:
    person = await course.sign_in("bilal")
    course.begun.clear()
    assert (await say(intent, "that thing about Five logs", by=person)).startswith(intents()[intent].reply)
    assert (course.begun, course.asked) == ([], [])


@pytest.mark.parametrize(
    "message",
    [
        "i mentioned in the lecture that clocks on paper is due friday",
        "they all know the quiz ends on monday",
        "ill grade the rest tomorrow",
    ],
)
async def test_a_remark_starts_nothing(course: Course, staff: Person, message: str) -> None:
    course.begun.clear()
    await staff.say(message)
    assert course.begun == []


@pytest.mark.parametrize(
    ("user", "message", "command"),
    [
        ("bilal", "was gone for 5 days what have i missed", "news"),
        ("okonkwo", "open lecture 6", "materials"),
        ("bilal", "how are passwords hashed", "ask"),
    ],
)
async def test_what_is_possible_gets_its_command(
    course: Course, user: str, message: str, command: str
) -> None:
    person = await course.sign_in(user)
    course.begun.clear()
    await person.say(message)
    assert [each.command for each in course.begun[:1]] == [command]


@pytest.fixture
async def sections(staff: Person) -> None:
    await staff.say("/sections East add=amara,bilal,carmen")
    await staff.say("/sections West add=emeka")


@pytest.mark.usefixtures("sections")
async def test_two_students_swap_their_sections(say: Say) -> None:
    card = await say("move", "[students: Amara] and [students: Emeka] [section.swap=yes: swap]")
    assert re.findall(r"Move (\w+) \w+ to (\w+)", card) == [("Amara", "West"), ("Emeka", "East")]
    assert "did not use" not in card


@pytest.mark.usefixtures("sections")
async def test_students_of_one_section_cannot_swap(say: Say) -> None:
    reply = await say("move", "[students: Amara] and [students: Bilal] [section.swap=yes: swap]")
    assert "Which section?" in reply


async def test_the_rest_of_the_class_is_without_those_named(say: Say) -> None:
    card = await say("move", "[students: Amara] to [section: 1], [students=all: the others] to [section: 2]")
    assert re.findall(r"Move (.+?) to (\d)", card) == [("Amara Diallo", "1"), ("7 students", "2")]


@pytest.mark.usefixtures("sections")
async def test_a_comparison_has_each_section(staff: Person) -> None:
    reply = await staff.say("/stats A1 about=sections")
    assert "East: mean 14, median 14, graded: 3" in reply
    assert "West: Nothing is graded yet." in reply


async def test_people_are_added_by_their_names_alone(course: Course, say: Say) -> None:
    admin = await course.sign_in("admin")
    names = "[display_name: Ann Lee] and [display_name: jörg núñez]"
    card = await say("adduser", f"[role=assistant: TAs] {names}", admin)
    assert re.findall(r"User name: (\S+)", card) == ["ann.lee", "joerg.nunez"]
    saved = await admin.press("Confirm")
    assert "Added ann.lee as assistant" in saved
    assert "Added joerg.nunez as assistant" in saved


@pytest.mark.parametrize(
    ("said", "zone"),
    [("Pacific time", "America/Los_Angeles"), ("EST", "America/New_York"), ("UK time", "Europe/London")],
)
def test_a_time_zone_has_its_usual_name(said: str, zone: str) -> None:
    assert zone_named(said) == zone
