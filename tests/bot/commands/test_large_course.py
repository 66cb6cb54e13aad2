"""Lists are complete in a course with more users than one page."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import LmsClient, NewDisabling, reading
from bot.core.declarations.naming import UnclearName
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

STUDENTS = 60
ATTEMPTS = 60


async def test_a_student_beyond_the_first_page_can_be_given_an_extension(
    classroom: SoloClassroom, chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    for number in range(STUDENTS):
        classroom.seat(f"student-{number:02}", f"Student {number:02}", "student", "correct horse")
    grace = await chat("grace")
    due = clock() + timedelta(days=7)
    set_ = await grace.run("newassignment", title="Clocks", points=10, due=due)
    assignment = set_.buttons[0][0].data.split(":")[1]
    last = f"student-{STUDENTS - 1:02}"
    card = await grace.card("extend", assignment=assignment, student=last, due=due + timedelta(days=1))
    assert "Student 59" in card.text.plain


async def test_an_instructor_who_knows_a_name_alone_is_told_the_user_names_that_may_be_meant(
    classroom: SoloClassroom, chat: Callable[[str], Awaitable[Chat]]
) -> None:
    for number in range(STUDENTS):
        classroom.seat(
            f"s{number:02}", f"{'Mira' if number % 20 == 7 else 'Student'} Sen", "student", "correct"
        )
    grace = await chat("grace")
    with pytest.raises(UnclearName) as unclear:
        await grace.typed("extend", "student", "Mira  Sen")
    assert [*unclear.value.question.labels] == ["s07", "s27", "s47"]


@pytest.mark.parametrize("command", ["submissions", "progress"])
async def test_the_work_of_one_among_many_is_found_by_a_name_that_nobody_else_has(
    classroom: SoloClassroom, chat: Callable[[str], Awaitable[Chat]], command: str
) -> None:
    for number, name in enumerate(["Amara Okafor", "Mira Sen", "Mira Roth", "Björn Müller"]):
        classroom.seat(f"s{number:02}", name, "student", "correct horse")
    grace = await chat("grace")
    assert await grace.typed(command, "student", "amara") == "s00"
    for typed in ("muller", "mueller", "b. müller", "herr müller", "bjorn mueller"):
        assert await grace.typed(command, "student", typed) == "s03"
    await grace.run(command, student="s02")
    with pytest.raises(UnclearName) as unclear:
        await grace.typed(command, "student", "mira")
    assert [*unclear.value.question.labels] == ["s01", "s02"]


async def test_an_announcement_says_beforehand_to_how_many_it_goes(
    classroom: SoloClassroom, client: LmsClient, chat: Callable[[str], Awaitable[Chat]]
) -> None:
    for number in range(STUDENTS):
        classroom.seat(f"s{number:02}", f"Student {number}", "student", "correct horse")
    grace, root = await chat("grace"), await chat("root")
    await client.as_user(root.token).post("keep-out-s00", NewDisabling(username="s00", disabled=True))
    card = await grace.card("announce", text="No class on Friday.")
    # Another instructor is told too; neither its author, nor who is disabled, nor an administrator.
    assert f"It goes to {STUDENTS + 3} people (students: {STUDENTS + 2})" in card.text.plain


async def test_the_newest_of_very_many_submissions_are_listed_first(
    client: LmsClient,
    chat: Callable[[str], Awaitable[Chat]],
    clock: Clock,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(reading, "PAGE_SIZE", 1)
    grace, ada = await chat("grace"), await chat("ada")
    due = clock() + timedelta(days=7)
    await grace.run("newassignment", title="Clocks", points=10, due=due)
    for number in range(ATTEMPTS):
        clock.pass_by(timedelta(minutes=3))
        await client.as_user(ada.token).submit(f"attempt-{number:04}", "A1", "Ticks.", ())
    listed = await grace.run("submissions")
    assert f"{ATTEMPTS} submissions" in listed.text.plain
    assert labels(listed)[0] == f"Ada · Clocks (attempt {ATTEMPTS})"


async def test_a_gradebook_before_the_first_assignment_says_so_and_lists_nobody(
    chat: Callable[[str], Awaitable[Chat]],
) -> None:
    grace = await chat("grace")
    shown = await grace.run("gradebook")
    assert (shown.text.plain, shown.files) == ("There are no assignments yet.", ())
