"""Every way of publishing asks about the same content."""

import json
from collections.abc import Awaitable, Callable
from datetime import timedelta
from hashlib import sha256
from itertools import starmap

import pytest

from bot.client import Assignment, FileDecision, Material
from bot.content.course_folder.plan import carry_out
from bot.content.course_folder.report import describe
from bot.content.course_folder.screening import Doubt
from bot.core.declarations.arg_kinds import FilesArg
from documents.file_names import Meant, meant_by
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import planned, request_id, synced, zipped
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]

SOLVED = "Some text.\n\n" * 30 + "## Answer key\n\n42"
WITH_SOLUTIONS = {
    "a.md": SOLVED.encode(),
    "hw1.txt": b"Some text.\n" * 2000 + b"Why?\nSolution: 42",
    "hw1_solutions.txt": b"42",
    "a.zip": zipped({"hw1_solutions.txt": "42"}),
    "a.gift": b"What repeats? {=a loop ~a name}",
}
NOT_FOR_THE_CLASS = {
    *("answer", "ask", "changequiz", "correct", "feedback", "followup", "grade"),
    *("importfeedback", "importgrades", "importusers", "newquiz", "personal", "setteams", "submit"),
    *("submitfor", "tests"),
}
"""The class never gets the files of these commands."""


async def test_every_command_that_takes_files_asks_about_solutions(chat: Chats, clock: Clock) -> None:
    grace, due = await chat("grace"), clock() + timedelta(days=2)
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due)
    publishing = {
        "upload": {"title": "Speed"},
        "post": {"text": "Speed"},
        "newassignment": {"title": "Speed", "points": 5, "due": due},
        "changeassignment": {"assignment": "A1", "field": "files", "value": "new"},
    }
    args = {
        each.name: arg.name
        for each in grace.registry.commands.values()
        for arg in each.args
        if isinstance(arg, FilesArg)
    }
    advice = "A command that publishes files must show the findings of the nodes. Add it to one of the lists."
    assert args.keys() == {*publishing, "sync", "week", *NOT_FOR_THE_CLASS}, advice
    for command, values in publishing.items():
        for name, content in WITH_SOLUTIONS.items():
            files = {args[command]: (grace.attach(name, content),)}
            assert f"{name}: " in await grace.findings(command, **values, **files)
    folder = {f"materials/{name}": content for name, content in WITH_SOLUTIONS.items()}
    entry = '[[material]]\nfile = "materials/*.*"\n[[material]]\nfile = "materials/*.gift"'
    screening = (await planned(grace, folder | {"course.toml": entry})).screening
    kinds = {path: screening.doubt_of(screening.lines[path]) for path in screening.held_back}
    assert {path for path, kind in kinds.items() if kind is not Doubt.INSIDE} == folder.keys()


async def test_a_title_is_a_yes_only_to_what_it_announces(chat: Chats) -> None:
    grace = await chat("grace")

    async def asks(title: str | None, name: str, content: bytes) -> bool:
        return bool(await grace.findings("upload", title=title, file=(grace.attach(name, content),)))

    for name, content in WITH_SOLUTIONS.items():
        assert not await asks("Solutions to week 1", name, content)
        assert await asks("Midterm", name, content)
    assert not await asks(None, "a.md", b"Why?")
    assert await asks(None, "hw1_solutions.md", SOLVED.encode())  # it may be the wrong file
    assert not await asks("Speed", "a.md", b"# Solutions\n42\n\n<!-- homeroom: show all -->")
    assert not await asks("Last year's exam", "a.md", b"# Midterm\nWhy?")
    assert not await asks("Speed", "a.md", b"# Midterm\nWhy?")
    assert await asks(None, "trees_answers.md", b"Oak")
    for name in ("midterm_solutions_v2.md", "final-2019-answers-A.md", "week3_sol_updated.md"):
        assert await asks(None, name, b"Oak")
    assert not await asks(None, "Acids and solutions.md", b"Salt")
    assert not await asks(None, "Solutions for cities.md", b"Trams")
    assert await asks(
        "Solutions", "a.zip", zipped({"solutions/a.txt": "42", "solutions/grades.csv": "ada,1"})
    )


def test_a_title_that_only_mentions_solutions_announces_none() -> None:
    announcing = ["HW1 solutions", "Musterlösung Blatt 2", "Corrigé du TD 3", "Exercises with answers"]
    others = ["Sheet 2 (solutions on Friday)", "Sheet 2 without solutions", "Answer questions 1 to 3"]
    others += ["Buffer solutions", "Solutions of linear equations", "Public key"]
    others += ["Acids and solutions", "Solutions for climate change"]
    assert [each for each in announcing + others if meant_by(each) is Meant.SOLUTIONS] == announcing


async def test_a_copy_of_an_assignment_is_screened(chat: Chats, clock: Clock) -> None:
    grace, due = await chat("grace"), clock() + timedelta(days=2)
    await grace.run("newassignment", title="Speed", points=5, due=due, files=(grace.attach("a.md", b"42"),))
    private = FileDecision(path="key.md", content=sha256(b"42").hexdigest(), publish=False)
    await grace.lms.record_sync([], [private])
    found = await grace.findings("copyassignment", assignment="A1", title="Lab 3", due=due)
    assert found == "a.md: It is a copy of key.md, which you keep private."


async def test_files_that_are_sent_together_are_compared(chat: Chats) -> None:
    grace = await chat("grace")
    contents = {
        "a.html": b'<link rel="stylesheet" href="a.css"><p class="later">42</p>',
        "a.css": b".later {display: none}",
        "worksheet_filled.md": b"42",
        "worksheet.md": b"Why?",
    }
    found = await grace.findings("upload", file=tuple(starmap(grace.attach, contents.items())))
    assert [line.partition(":")[0] for line in found.splitlines()] == ["a.html", "worksheet_filled.md"]
    assert not await grace.lms.get_all(Material)


async def test_a_week_leaves_out_a_file_that_a_sync_has_held(chat: Chats) -> None:
    grace, filled = await chat("grace"), pdf(["Why?", "Because."])
    folder = {"lectures/worksheet.pdf": pdf(["Why?"]), "lectures/worksheet_filled.pdf": filled}
    assert "worksheet_filled.pdf" in await synced(grace, folder)
    files = (grace.attach("worksheet_filled.pdf", filled), grace.attach("notes.md", b"Time"))
    assert not await grace.findings("week", week="2", files=files)
    await grace.run("publishweek", week="2", when="now")
    assert [each.title for each in await (await chat("ada")).lms.get_all(Material)] == ["worksheet", "notes"]


async def test_instructions_in_the_course_file_are_checked(chat: Chats, clock: Clock) -> None:
    grace, due = await chat("grace"), (clock() + timedelta(days=9)).date()
    entry = f'[[assignment]]\ntitle = "Speed"\npoints = 5\ndue = {due}\ninstructions = '
    solved = {"course.toml": entry + json.dumps("Why?\nSolution: 42")}
    assert "“Solution: 42”" in await synced(grace, solved)
    assert not await grace.lms.get_all(Assignment)
    await synced(grace, {"course.toml": entry + '"Why?"'})
    assert "“Solution: 42”" in await synced(grace, solved, withdraw=True)
    kept = await grace.lms.get(Assignment, "A1")
    assert (kept.instructions, kept.withdrawn) == ("Why?", False)


async def test_a_copy_of_a_scheduled_solution_is_held_back(chat: Chats, clock: Clock) -> None:
    grace, opens = await chat("grace"), (clock() + timedelta(days=9)).date()
    entries = f'[[material]]\nfile = "solutions.md"\nopens = {opens}\n[[material]]\nfile = "notes/*"'
    folder = {"course.toml": entries, "solutions.md": SOLVED, "notes/a.md": "Time"}
    await synced(grace, folder)
    assert list((await planned(grace, folder | {"notes/b.md": SOLVED})).screening.held_back) == ["notes/b.md"]


async def test_a_copy_of_a_file_of_an_unopened_assignment_is_held_back(chat: Chats, clock: Clock) -> None:
    grace, opens = await chat("grace"), clock() + timedelta(days=2)
    files, due = (grace.attach("a.md", SOLVED.encode()),), opens + timedelta(days=2)
    approving = grace.approving([sha256(SOLVED.encode()).hexdigest()])
    await approving.run("newassignment", title="Check", points=5, due=due, opens=opens, files=files)
    folder = {"course.toml": '[[material]]\nfile = "notes/*"', "notes/b.md": SOLVED}
    assert list((await planned(grace, folder)).screening.held_back) == ["notes/b.md"]


async def test_a_sync_goes_on_without_the_solution_of_open_work(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await grace.lms.add_assignment("assignment", "Homework 1", "", 5, clock() + timedelta(days=2))
    entries = '[[material]]\nfile = "hw1-solutions.md"\nopens = 2026-11-02\n[[material]]\nfile = "time.md"'
    folder = {"course.toml": entries, "hw1-solutions.md": SOLVED, "time.md": "Time"}
    plan = await planned(grace, folder, asks=True)
    assert "answer “publish hw1-solutions.md”" in "".join(describe(plan.lines()))
    assert not await carry_out(plan, plan.changes, request_id())
    assert len(await grace.lms.get_all(Material)) == 1
    await synced(grace, folder, "publish hw1-solutions.md", asks=True)
    assert len(await grace.lms.get_all(Material)) == 2
