"""A file that is held back stays so in the next sync, also after an upgrade."""

import pytest

from bot.client import Assignment
from bot.content.course_folder.plan import carry_out
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import AUTUMN_START, published, texts
from tests.bot.course_folder.syncing import planned, request_id, synced

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("original", "copy", "text"),
    [
        ("code/count.py", "hw1/hw1.py", "print(4)"),
        ("data/a.csv", "homework/02/students.csv", "1,2"),
        ("notes/a.md", "notes/b.md", "Birds\n\n## Solution to exercise 1\n\nFour."),
        ("notes/a.md", "notes/exercises.md", "Birds\n\nQuestion 1: Why?\n\nAnswer 1: Because they can."),
        ("code/a.py", "code/b.py", 'TOKEN = "made-up-0123456789"'),
    ],
)
async def test_a_second_sync_of_an_unchanged_folder_publishes_nothing(
    original: str, copy: str, text: str, chat: Chats
) -> None:
    grace, files = await chat("grace"), texts("syllabus.md hw1/README.md") | {original: text, copy: text}
    await synced(grace, files, f"publish {original}", asks=True)
    for asks in (True, False):
        plan = await planned(grace, files, asks=asks)
        assert (plan.changes, list(plan.screening.held_back)) == ([], [copy])


async def test_what_an_earlier_release_may_have_held_waits_for_an_answer(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("week1/a.md week1/hw1.Rmd misc/b.md") | {"course.toml": AUTUMN_START}
    with monkeypatch.context() as as_earlier_releases:
        as_earlier_releases.setattr("bot.content.course_folder.upgrade.Upgrade.records", lambda _self: [])
        await synced(grace, files)
    held = {"week1/hw1.Rmd": "It is 4.", "week3/week3.md": "# Midterm", "week3/hw2.Rmd": "It is 5."}
    files |= held | {"week1/a.md": "Corrected."}
    plan = await planned(grace, files, "publish misc/")
    assert {each.key for each in plan.changes} == {"week1/a.md", "misc/b.md"}
    await carry_out(plan, plan.changes, request_id())
    assert (await planned(grace, files)).screening.held_back.keys() == held.keys()

    files["week4/moved.md"] = files.pop("week3/week3.md")
    files |= texts("week3/hw2.Rmd week4/c.md")
    await synced(grace, files, withdraw=True)
    assert await published(ada) == {"a.md", "hw1.Rmd", "b.md", "c.md"}
    await synced(grace, files, "publish week4/moved.md")
    assert await published(ada) == {"a.md", "hw1.Rmd", "b.md", "c.md", "moved.md"}


@pytest.mark.parametrize("task", ["task.md", "task.Rmd"])
async def test_after_an_upgrade_only_the_new_files_of_an_assignment_wait(
    task: str, chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    entry = f'\n[[assignment]]\nfile = "week*/{task}"\nfiles = "*.py"\npoints = 5\ndue = "fri 18:00"\n'
    grace, files = (
        await chat("grace"),
        texts(f"week9/{task} week9/a.py") | {"course.toml": AUTUMN_START + entry},
    )
    with monkeypatch.context() as as_earlier_releases:
        as_earlier_releases.setattr("bot.content.course_folder.upgrade.Upgrade.records", lambda _self: [])
        await synced(grace, files)
    assert len(await grace.lms.get_all(Assignment)) == 1
    plan = await planned(grace, files | texts("week9/b.py"))
    assert (plan.changes, list(plan.screening.held_back)) == ([], ["week9/b.py"])
