"""People read and type titles. Ids appear where two items would look the same."""

from pathlib import PurePosixPath
from zoneinfo import ZoneInfo

import pytest

from bot.commands.sync import sync
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.plan import plan_for
from bot.core import phrases, references
from bot.core.dates import Calendar
from bot.core.errors import LmsError
from bot.core.messages import Button, Reply
from bot.core.richtext import plain
from tests.understanding.course import NOW, Course

pytestmark = pytest.mark.slow


def test_only_items_that_look_the_same_get_their_ids() -> None:
    long = "A report on the measurements of the second week, part"
    titles = {"A1": "Essay", "M2": "essay", "A3": "Logs", "A4": f"{long} 1", "A5": f"{long} 2"}
    labels = [phrases.item_label(*each) for each in titles.items()]
    text = plain("; ".join([*labels[:3], phrases.item_label("A3"), phrases.item_label("A9")]))
    shown = references.resolved(Reply(text, tuple((Button(each, "x"),) for each in labels[3:])))
    assert shown.text.plain == "Essay (A1); essay (M2); Logs; Logs; A9"
    assert [row[0].label for row in shown.buttons] == [f"{long[:47]}… (A4)", f"{long[:47]}… (A5)"]


def test_text_of_a_user_is_never_a_reference() -> None:
    forged = Reply(plain("\ufdd0A1:\ufdd1 \ufdd0000000000000A1:\ufdd1000000000000"))
    assert (references.untitled(forged), references.resolved(forged)) == ([], forged)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("user", "lines", "expected"),
    [
        ("amara", ['/submit "Five logs" Done.'], "Hand in Five logs, attempt 1?"),
        ("amara", ["/submit five logs"], "Send your work"),
        ("amara", ["/submit Five logs my text"], "Hand in Five logs, attempt 1?"),
        ("amara", ["/submit five logs: my text"], "Hand in Five logs, attempt 1?"),
        ("amara", ['/submit "Five logs are enough."'], "Which assignment? I have your text: “Five logs are"),
        ("amara", ['/moretime Five logs "20 nov" I am ill.'], "Ask for more time for “Five logs”"),
        ("amara", ["/materials time and clocks"], "Time and clocks"),
        ("amara", ["Raft: leader election"], "Raft: leader election"),
        ("amara", ["/grades „Clocks on paper“"], "Clocks on paper, 16 / 20"),
        ("amara", ["/grades Clocks"], "Clocks on paper, 16 / 20"),
        ("amara", ["/grades Watches", "Clocks on paper"], "Clocks on paper, 16 / 20"),
        ("okonkwo", ["/grade Clocks on paper dmitri 9"], "Graded Dmitri Sokolov · Clocks on paper: 9 / 20"),
        ("okonkwo", ["/grade", "Clocks on paper dmitri", "9"], "Graded Dmitri Sokolov · Clocks on paper"),
        ("okonkwo", ['/submissions assignment="Clocks on paper"'], "4 submissions Clocks on paper"),
        ("okonkwo", ["/withdrawmaterial Time and clocks"], "Withdraw Time and clocks?"),
        ("okonkwo", ['/newassignment "Five logs" 5 +7d Again.'], "Publish the assignment “Five logs”?"),
        (
            "okonkwo",
            ['/weights All 100: "Five logs", A1 others=none'],
            "Calculate the course total like this? • All · 100% · ",
        ),
        (
            "okonkwo",
            ['/weights Rest 50: A1; "Five logs" 50: "Five logs" others=none'],
            "Calculate the course total like this? • Rest · 50% · Clocks on paper "
            "• Five logs · 50% · Five logs",
        ),
    ],
)
async def test_a_title_works_in_the_place_of_an_id(
    course: Course, user: str, lines: list[str], expected: str
) -> None:
    person = await course.sign_in(user)
    replies = [await person.say(line) for line in lines]
    assert replies[-1].startswith(expected), replies


async def test_a_folder_tells_apart_what_it_would_withdraw(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say('/newassignment "Five logs" 5 +7d Again.')
    await okonkwo.press("Confirm")
    folder = Folder([FolderFile(PurePosixPath("notes.md"), 6, lambda: b"Notes.")])
    lms = course.classroom.client.as_user(okonkwo.state.session.token)
    plan = await plan_for(folder, lms, Calendar(lambda: NOW, ZoneInfo("UTC")))
    assert {"Clocks on paper", "Five logs (A3)", "Five logs (A7)"} <= {each.name for each in plan.withdrawals}


def test_a_refusal_has_no_reference_in_a_log_or_a_file() -> None:
    refusal = LmsError("FAILED_PRECONDITION", "CLOSED", f"{phrases.item_label('A1')} has closed.")
    assert str(refusal) == "A1 has closed."
    (file,) = sync._in_full([str(refusal.message)], [])
    assert file.content == b"A1 has closed.\n"


async def test_a_title_that_two_assignments_have_names_neither(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    await okonkwo.say('/newassignment "Five logs" 5 +7d Again.')
    await okonkwo.press("Confirm")
    question = await okonkwo.say('/withdrawassignment "Five logs"')
    assert all(part in question for part in ("Which one?", "[Five logs (A3)]", "[Five logs (A7)]"))
