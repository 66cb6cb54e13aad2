"""Commands that are limited to a section."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.arguments.sections import handle, sections_called
from bot.client import LatePolicy, RosterRow
from bot.core.blocks import Search
from bot.core.parsing.parser import parse_arguments, parse_button
from bot.tools.generate import full_registry
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
LONG = "Einführung in die Programmierung: Übung am Montag um 10:15"


@pytest.mark.parametrize(
    ("words", "found"),
    [
        ("lab 1", ["Lab 01"]),
        ("1", ["Lab 01"]),
        ("LAB 10", ["Lab 10"]),
        ("lab", ["Lab 01", "Lab 10"]),
        ("montag", [LONG]),
        (handle(LONG), [LONG]),
        ("?", []),
    ],
)
def test_a_section_is_found_by_a_part_of_its_name(words: str, found: list[str]) -> None:
    assert sections_called(words, ["Lab 01", "Lab 10", LONG]) == found


def test_a_button_names_its_section_and_one_of_release_0_9_still_finds_it() -> None:
    assert handle("Monday morning lab") == "Monday morning lab"
    assert sections_called("#e7a65acb", ["Lab 01", "Monday morning lab"]) == ["Monday morning lab"]


async def test_the_next_page_stays_in_a_section_whose_name_has_a_colon(chat: Chats) -> None:
    root = await chat("root")
    rows = [
        RosterRow(username=f"st{number}", display_name="Pat", role="student", sections=(LONG,))
        for number in range(9)
    ]
    await root.lms.import_roster("the-roster", rows)
    first = await root.run("users", section="montag")
    assert first.buttons[-1][-1].data == f"users:section={handle(LONG)}:page=2"
    second = await root.run("users", section=handle(LONG), page=2)
    assert second.text.plain.startswith("9 users\n• Pat · no password yet · st8 · ")
    (search,) = (part for part in second.text.parts if isinstance(part, Search))
    assert search.call == f"users:section={handle(LONG)}:page=1"


async def test_missing_work_leaves_out_a_section_that_still_has_time(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await grace.run("newassignment", title="Lab", points=10, due=clock() + timedelta(days=1))
    await grace.run("sections", section="B", add=["linus"])
    await grace.run("extend", assignment="A1", student="b", due=clock() + timedelta(days=3))
    clock.pass_by(timedelta(days=2))
    shown = (await grace.card("missing", assignment="A1")).text.plain
    assert "Give 2 students" in shown
    assert "Not due yet, because of an extension: Linus" in shown


async def test_another_attempt_keeps_the_due_date_of_the_section(chat: Chats, clock: Clock) -> None:
    grace, linus, due = await chat("grace"), await chat("linus"), clock() + timedelta(days=1)
    await grace.run("newassignment", title="Lab", points=10, due=due, cutoff=due, attempts=1)
    await grace.run("sections", section="B", add=["linus"])
    await grace.run("extend", assignment="A1", student="b", due=due + timedelta(days=3))
    await linus.lms.submit("the-wrong-file", "A1", "Wrong.", ())
    clock.pass_by(timedelta(days=2))
    shown = (await grace.card("allowattempt", assignment="A1", student="linus")).text.plain
    assert "Due in 2 days" in shown


async def test_the_correction_of_an_announcement_names_its_section(chat: Chats) -> None:
    grace = await chat("grace")
    await grace.run("sections", section="B", add=["linus"])
    await grace.run("announce", text="Room 12.", section="B")
    shown = (await grace.card("edit", item="N1", text="12 -> 13")).text.plain
    assert shown.endswith("The students of B are notified.")


async def test_lateness_counts_from_the_due_date_of_the_section(chat: Chats, clock: Clock) -> None:
    grace, linus, due = await chat("grace"), await chat("linus"), clock() + timedelta(days=1)
    await grace.run("newassignment", title="Lab", points=10, due=due, late=LatePolicy(10, timedelta(days=1)))
    await grace.run("sections", section="B", add=["linus"])
    await grace.run("extend", assignment="A1", student="b", due=due + timedelta(days=3))
    clock.pass_by(timedelta(days=4, hours=5))
    await linus.lms.submit("the-late-work", "A1", "Late.", ())
    assert "5 hours late" in (await grace.run("submissions", submission="S1")).text.plain


async def test_removing_somebody_who_is_no_member_reports_no_change(chat: Chats) -> None:
    grace = await chat("grace")
    await grace.run("sections", section="B", add=["linus"])
    reply = await grace.run("sections", section="B", remove=["ada"])
    assert reply.text.plain == "Nothing was changed.\nAda: no section"


async def test_a_list_of_one_section_counts_and_releases_only_its_drafts(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await grace.run("newassignment", title="Lab", points=10, due=clock() + timedelta(days=1))
    await grace.run("sections", section="B", add=["linus"])
    for name in ("ada", "linus"):
        work = await (await chat(name)).lms.submit(f"the-work-of-{name}", "A1", "Done.", ())
        await grace.lms.put_grade(f"the-grade-of-{name}", work.item.id, 8, "", 0)
    reply = await grace.run("pending", section="B")
    assert "Not released yet\n• Lab · 1 draft grade\n" in reply.text.plain
    assert reply.buttons[-1][-1].label.startswith("Release 1 grade")
    assert reply.buttons[-1][-1].data == "release:section=B:A1"


async def test_the_name_of_a_section_is_never_an_option_of_its_button(chat: Chats) -> None:
    grace = await chat("grace")
    await grace.run("sections", section="remove=linus today", add=["linus"])
    (opening,) = (await grace.run("sections")).buttons[0]
    command = full_registry().commands["sections"]
    call = parse_button(opening.data, [arg.name for arg in command.args])
    assert parse_arguments(call.body, command.args).words == {"section": "remove=linus today"}
