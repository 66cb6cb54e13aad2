"""Ticks in the tree of a folder, files that are made assignments, and what the chat has made."""

from datetime import timedelta

import pytest

from bot.client import Assignment, AssignmentContent, NewMaterial, assignment_change
from bot.content.course_folder.report import targets_of
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.tree import tree_of
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import AMENDMENTS, PREPARED
from tests.bot.commands.chatting import labels
from tests.bot.commands.sync import term_folder
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import published, texts, ticked
from tests.bot.course_folder.syncing import check_export, planned, synced, zipped

pytestmark = pytest.mark.slow


def states(plan: Plan) -> dict[str, str]:
    return {file.path: file.state for file in tree_of(plan, targets_of(plan))}


async def test_only_its_own_tick_releases_a_file_that_is_held_back(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("notes/a.md misc/b.md misc/b-solution.md misc/c.cfg misc/old/d.md more/e.md more/exam.md")
    # Nobody has seen what is inside the exam yet, so its first tick only has it screened.
    plan = await ticked(
        grace, files, "tick misc/\ntick more/exam.md", "tick misc/\nuntick notes/\ntick notes/"
    )
    assert await published(ada) == {"a.md", "b.md"}
    assert [path for path, state in states(plan).items() if state == "held"] == [
        "misc/b-solution.md",
        "more/exam.md",
    ]
    files |= texts("misc/f.md misc/g.py misc/new/h.md") | {"notes/a.md": "Edited."}
    plan = await ticked(grace, files, "tick misc/b-solution.md\ntick more/e.md")
    assert await published(ada) == {"a.md", "b.md", "b-solution.md", "e.md", "f.md"}
    assert [states(plan)[each] for each in ("notes/a.md", "misc/b.md", "misc/f.md", "misc/g.py")] == [
        "changed",
        "published",
        "new",
        "private",
    ]
    assert (await planned(grace, files | texts("more/i.md"), asks=True)).changes == []


async def test_an_unchosen_file_shows_the_reason_that_follows_from_its_path(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("notes/a.md Corrigés/b.md")
    plan = await planned(grace, files, asks=True)
    held = tree_of(plan, targets_of(plan))[0]
    assert (held.path, held.state) == ("Corrigés/b.md", "held")
    assert held.detail.startswith("It is in the folder “Corrigés”.")
    await ticked(grace, files, "tick Corrigés/", "tick Corrigés/b.md")
    assert await published(ada) == {"a.md"}
    await ticked(grace, files, "tick Corrigés/b.md", "tick Corrigés/b.md")
    assert await published(ada) == {"a.md", "b.md"}


async def test_a_tick_changes_neither_another_week_nor_a_file_that_is_kept_private(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("week1/a.md week1/b.md week2/c.md notes/d.md") | {"course.toml": "start = 2026-10-05"}
    await ticked(grace, files, "untick week2/\nuntick week1/b.md\ntick notes/", "untick notes/")
    assert await published(ada) == {"a.md"}
    await ticked(grace, files | texts("notes/e.md"), "tick week1/\ntick week2/")
    assert await published(ada) == {"a.md", "c.md"}
    with pytest.raises(BadValue, match="no folder"):
        await ticked(grace, files, "tick elsewhere/")


async def test_a_file_stays_one_assignment_when_it_changes_or_moves(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = {"misc/sheet 1.md": "# Birds\nCount them.", "misc/b.py": "# TODO", "notes/a.md": "Herons."}
    await synced(grace, files, "assign misc/sheet 1.md 20 2026-11-20 18:00", "assign misc/b.py 5 2026-11-27")
    task = await ada.lms.get(Assignment, "A1")
    assert (task.title, task.instructions, task.points) == ("Birds", "Count them.", 20)
    assert grace.calendar.absolute(task.due) == "Fri 20 Nov 2026 18:00 CET"
    assert ((await ada.lms.download("A2"))[1], await published(ada)) == (b"# TODO", {"a.md"})
    await ada.lms.submit("the-work", "A1", "Four.", ())
    await check_export(grace)

    old = await grace.lms.get(Assignment, "A1")
    in_chat = AssignmentContent(old.title, old.instructions, 30, old.due + timedelta(days=1), old.rules)
    await grace.lms.change_assignment("in-the-chat", assignment_change("A1", old.version, in_chat))
    files |= {"misc/sheet 1.md": "# Birds\nName three waders.", "misc/b.py": "# TODO: more"}
    await synced(grace, files)
    files["tasks/first.md"] = files.pop("misc/sheet 1.md")
    await synced(grace, files)
    await synced(grace, files | {"tasks/first.md": "# Birds\nName four waders."})
    task = await ada.lms.get(Assignment, "A1")
    assert (task.instructions, task.points, task.due) == ("Name four waders.", 30, in_chat.due)
    assert [each.id for each in await ada.lms.get_all(Assignment)] == ["A1", "A2"]
    assert ((await ada.lms.download("A2"))[1], await published(ada)) == (b"# TODO: more", {"a.md"})


async def test_an_assignment_releases_no_file_that_is_held_back(chat: Chats) -> None:
    grace, files = await chat("grace"), texts("misc/exam.md misc/b.md")
    line = "assign misc/exam.md 10 2026-11-20"
    assert (await planned(grace, files, line, asks=True)).changes == []
    (step,) = (await planned(grace, files, line, "publish misc/exam.md", asks=True)).changes
    assert step.name == "Assignment “exam”"
    assert "Students see it right away." in step.details
    assert (await planned(grace, files, "assign misc/b.md 10 2026-01-01", asks=True)).changes == []
    for words in ("misc/b.md 10", "misc/* 10 2026-11-20", "misc/b.md 10 2026-02-30", "c.md 1 2026-11-20"):
        with pytest.raises(BadValue):
            await planned(grace, files, f"assign {words}")


async def test_a_task_that_gains_an_answer_key_needs_a_yes(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    line, solved = "assign misc/b.md 10 2026-11-20", {"misc/b.md": "Why?\n\n## Answer key\n\n42"}
    assert states(await planned(grace, solved, line, asks=True)) == {"misc/b.md": "held"}
    await synced(grace, {"misc/b.md": "Why?"}, line)
    await synced(grace, solved, withdraw=True)
    assert (await ada.lms.get(Assignment, "A1")).instructions == "Why?"
    await synced(grace, solved, "publish misc/b.md")
    assert "42" in (await ada.lms.get(Assignment, "A1")).instructions


async def test_a_task_that_is_moved_and_edited_at_once_is_asked_about(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {"misc/a.md": "# Birds\nCount them."}, "assign misc/a.md 10 2026-11-20")
    files, line = {"more/a.md": "# Birds\nName three waders."}, "assign more/a.md 10 2026-11-20"
    plan = await planned(grace, files, line)
    assert (plan.changes, plan.withdrawals) == ([], [])
    (step,) = (await planned(grace, files, line, "new more/a.md")).changes
    assert step.name == "Assignment “Birds”"
    await synced(grace, files, line, "same more/a.md")
    assert [each.id for each in await ada.lms.get_all(Assignment)] == ["A1"]
    assert (await ada.lms.get(Assignment, "A1")).instructions == "Name three waders."


async def test_what_the_chat_has_made_is_withdrawn_only_by_the_last_button(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, texts("a.md b.md"))
    file = await grace.lms.upload("c.md", "text/plain", b"From the chat.")
    await grace.lms.post("in-the-chat", NewMaterial(title="c", file=file))
    reply = await term_folder.confirm(grace, (await term_folder.plan(grace, texts("a.md")))[1])
    assert labels(reply)[-2:] == ["Withdraw 1 item", "Withdraw 1 item made in the chat"]
    assert not labels(reply)[0].startswith("Withdraw")
    await term_folder.confirm(grace, grace.bases["Withdraw 1 item"])
    assert await published(ada) == {"a.md", "c.md"}
    await term_folder.confirm(grace, grace.bases["Withdraw 1 item made in the chat"])
    assert await published(ada) == {"a.md"}


async def test_the_list_counts_the_files_that_a_folder_leaves_out_and_attaches_their_names(
    chat: Chats,
) -> None:
    grace, files = (
        await chat("grace"),
        texts("a.md") | {f"notes/figs/{n}.png": f"{n}" for n in range(50)},
    )
    values = {"export": None, "file": (grace.attach("c.zip", zipped(files)),)}
    values[PREPARED] = (await grace.preview("sync")(values)).prepared
    values[AMENDMENTS] = grace.command("sync").confirm.amend(values, "list")
    reply = (await grace.preview("sync")(values)).reply
    assert "page 1 of 1" in reply.text.plain
    assert "notes/figs/ · 50 files · .png" in reply.text.plain
    assert reply.files[0].content.count(b".png") == 50
