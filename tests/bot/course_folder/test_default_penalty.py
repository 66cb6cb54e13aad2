"""The course's default late penalty in a sync and an export."""

import pytest

from bot.arguments import late_penalties
from bot.client import Assignment
from tests.bot.commands.chatting import Chat
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.syncing import check_export, exported_contents, planned, synced

pytestmark = pytest.mark.slow

STEPS = "10% at once, 30% after 1 day"


def folder(default: str, **penalties: str) -> dict[str, str]:
    """An assignment for each title. An empty penalty is left out."""
    text = "start = 2026-11-02\n" + (f'late_penalty = "{default}"\n' if default else "")
    for title, penalty in penalties.items():
        text += (
            f'[[assignment]]\ntitle = "{title}"\ninstructions = "{title}."\npoints = 10\ndue = 2026-12-01\n'
        )
        text += f'late = "{penalty}"\n' if penalty else ""
    return {"course.toml": text}


async def stored(chat: Chat) -> list[str]:
    assignments = sorted(await chat.lms.get_all(Assignment), key=lambda assignment: assignment.id)
    return [late_penalties.typed(task.rules.late) if task.rules.late else "" for task in assignments]


async def test_a_sync_gives_the_default_only_to_new_or_edited_entries(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, folder("", Old=""))
    entries = {"Old": "", "Usual": "", "Free": "none", "Own": "5%/hour"}
    await synced(grace, folder(STEPS, **entries))
    assert await stored(grace) == ["", STEPS, "", "5%/hour"]
    await synced(grace, folder("20%/day", **entries))
    assert await stored(grace) == ["", STEPS, "", "5%/hour"]
    assert not (await planned(grace, folder("20%/day", **entries))).remarks
    await check_export(grace)
    assert (await exported_contents(grace))["course.toml"].count(b'late = "none"') == 2

    entries = {"Old": STEPS, "Usual": "none", "Free": "", "Own": ""}
    assert "chat" not in await synced(grace, folder("", **entries))
    await synced(grace, folder("none", **entries, Last=""))
    assert await stored(grace) == [STEPS, "", "20%/day", "20%/day", ""]


async def test_a_default_from_the_chat_outlasts_that_of_an_unchanged_file(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, folder(STEPS, First=""))
    await grace.run("latedays", late="5%/hour")
    await synced(grace, folder(STEPS, First="", Second=""))
    assert await stored(grace) == [STEPS, "5%/hour"]


async def test_an_entry_that_becomes_an_exam_on_paper_loses_the_default(chat: Chats) -> None:
    grace, files = await chat("grace"), folder(STEPS, Exam="")
    await synced(grace, files)
    listed = await synced(grace, {"course.toml": files["course.toml"] + "paper = true\n"})
    (exam,) = await grace.lms.get_all(Assignment)
    assert (exam.rules.on_paper, exam.rules.late) == (True, None), listed
