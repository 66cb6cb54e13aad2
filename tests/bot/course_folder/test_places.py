"""Beside a task, students get only the task and what it refers to. Titles and order of what they get."""

from __future__ import annotations

import json

import pytest

from bot.client import Material
from bot.content.course_folder.entries import default_title
from bot.content.course_folder.summary import summarize
from bot.core.dates import Calendar
from tests.bot.commands.chatting import labels
from tests.bot.commands.sync.test_sync import Chats
from tests.bot.course_folder.syncing import planned, synced
from tests.bot.course_folder.test_choices import paths_of, published, suggested, texts
from tests.bot.course_folder.test_contents import read
from tests.bot.course_folder.test_names import pdf
from tests.bot.course_folder.test_tree import ticked

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("given", "held"),
    [
        ("homework/hw7/hw7.md", "R/hw7/README.md R/Homework_07/hw7.md R/hw7/fit.R"),
        ("homework/7/README.md code/loops.py", "code/hw7/README.md code/hw7.py"),
        ("homework/5/hw5.md", "homework/5/hw5.py homework/5/hw5.ipynb homework/5/mine.md homework/5/a.png"),
        ("hw/hw1.md hw/hw1b.md hw/hw1-part-two.md hw/hw1_rubric.md hw/hw10.md", "hw/hw1_wp.md hw/ada_hw1.md"),
        ("hw/hw2_trees.md hw/README.md", "hw/scan.md hw2_wp.md"),
        ("labs/birds/birds.md lectures/birds/birds.md", "labs/birds/report.md code/birds/birds.py"),
        ("labs/Птицы.md labs/trees.md labs/labFish.md labs/fish2.ipynb", "labs/trees.py labs/trees_mine.md"),
        ("unit3/homework.md unit3/loops.md unit3/demo.py unit3/a.csv", "unit3/homework.py unit3/main.py"),
        ("hw1/README.md hw1/starter/a.py hw1/data/a.csv hw1/slides.md", "hw1/src/b.py hw1/src/README.md"),
        ("unit1/exercise1.md unit2/exercise1.md", ""),
        ("week2/ex1.md week3/exercises/ex1.md", "week3/ex1.md week2/ex1.py"),
        ("homework/02/hw02.md homework/trees/hw3.md", "homework/Ada/hw02.md homework/Ben/BenHW2.md"),
        ("week2/homework/hw1.md", "week3/hw1.md"),
    ],
)
def test_the_place_decides_in_the_chat_and_in_a_script(given: str, held: str, calendar: Calendar) -> None:
    files = {path: f'{{"cells": [], "n": {at}}}' for at, path in enumerate(f"{given} {held}".split())}
    for contents in suggested(files, calendar), read({f"c/{k}": v for k, v in files.items()}, calendar):
        assert (paths_of(contents), set(contents.screening.held_back)) == (
            set(given.split()),
            set(held.split()),
        )


@pytest.mark.parametrize(
    ("task", "given", "held"),
    [
        ("Plot birds.csv. Submit out.csv. out.csv has two lines.", "birds.csv", "out.csv other.csv"),
        ("Given a list, write sort.py. Use the provided io.py.", "io.py", "sort.py src/io.py"),
        ("Implement tree.py using io.py. Test with `python main.py`.", "io.py", "tree.py main.py"),
        ("See [this](src/a.py) and [that](more.md), then finish b.py.", "src/a.py more.md", "b.py"),
        ("Use a loop in a.py. Run it using `python b.py`. Provide the sum in c.py.", "", "a.py b.py c.py"),
        ("Write a program using the birds in a.csv, and call it a.py.", "a.csv", "a.py"),
        ("Use the files `a.py` and src/b.py to finish c.py.", "a.py src/b.py", "c.py"),
        ("Count. <!-- [mine](a.py) -->", "", "a.py"),
        ("Use Python to write a.py, and use pytest to test a.py.", "", "a.py"),
    ],
)
def test_a_task_hands_out_what_it_refers_to(task: str, given: str, held: str, calendar: Calendar) -> None:
    files = texts(f"{given} {held}") | {"hw1.md": task}
    contents = suggested({f"hw1/{name}": text for name, text in files.items()}, calendar)
    assert set(contents.screening.held_back) == {f"hw1/{name}" for name in held.split()}
    assert paths_of(contents) == {f"hw1/{name}" for name in ["hw1.md", *given.split()]}


def test_a_syllabus_and_ordinary_pdfs_pass(calendar: Calendar) -> None:
    staff = " ".join(f"tutor{n}@example.org" for n in range(12))
    given = {
        "README.md": "# Birds\n\n## Grading\n\nTwo exams.",
        "admin/syllabus.md": f"# Midterm and final\n\n{staff}",
        "herons.pdf": pdf("Herons"),
        "books/waders.pdf": pdf("Waders"),
        "homework/hw1.pdf": pdf("Les oiseaux sont dans birds.csv"),
        "homework/birds.csv": "1,2",
        "homework/hw2.pdf": pdf(""),
    }
    assert paths_of(suggested(given | texts("admin/rooms.md old/syllabus.md"), calendar)) == set(given)


async def test_only_its_own_tick_releases_a_file_beside_a_task(chat: Chats) -> None:
    grace, ada, files = await chat("grace"), await chat("ada"), texts("hw/hw5.md hw/a.py")
    assert "beside the task hw/hw5.md" in await synced(grace, files, "publish hw/")
    assert await published(ada) == {"hw5.md"}
    await ticked(grace, files, "tick hw/a.py")
    assert await published(ada) == {"hw5.md", "a.py"}


async def test_a_new_task_takes_no_material_away_and_stops_no_update(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, texts("unit1/a.md unit1/b.py"))
    plan = await planned(grace, texts("unit1/a.md unit1/hw1.md unit1/c.py") | {"unit1/b.py": "x = 2"})
    assert [each.key for each in plan.changes] == ["unit1/b.py", "unit1/hw1.md"]
    assert (list(plan.screening.held_back), plan.withdrawals) == (["unit1/c.py"], [])


def test_a_task_hands_out_its_own_data_and_not_a_namesake(calendar: Calendar) -> None:
    files = texts("homework/01/a.csv homework/Ada/hw1/a.csv") | {"homework/01/hw1.md": "Plot a.csv."}
    assert list(suggested(files, calendar).screening.held_back) == ["homework/Ada/hw1/a.csv"]


async def test_the_preview_names_the_tasks_that_may_be_filled_in(chat: Chats) -> None:
    plan = await planned(await chat("grace"), texts("hw/hw1.Rmd hw/hw2.md notes/a.Rmd"))
    assert "Students get these tasks with any answers that are filled in: hw/hw1.Rmd" in summarize(
        plan, [], as_options=True
    )


async def test_a_task_is_held_if_a_gap_has_a_result(chat: Chats) -> None:
    def notebook(source: str, *outputs: str) -> str:
        results = [{"output_type": each, "text": "4"} for each in outputs]
        return json.dumps({"cells": [{"cell_type": "code", "source": source, "outputs": results}]})

    files = {
        "hw/hw1.ipynb": notebook("# YOUR CODE HERE\nprint(4)", "stream"),
        "hw/hw2.ipynb": notebook("# YOUR CODE HERE"),
        "hw/hw3.ipynb": notebook("# YOUR CODE HERE\nraise NotImplementedError", "error"),
        "hw/hw4.ipynb": notebook("print(example)", "stream"),
        "notes/sums.ipynb": notebook("# YOUR CODE HERE\nprint(2 + 2)", "stream"),
    }
    grace = await chat("grace")
    assert list((await planned(grace, files)).screening.held_back) == ["hw/hw1.ipynb"]
    await synced(grace, files)
    files["hw/hw2.ipynb"] = notebook("# your answer here\nprint(1 + 3)", "stream")
    assert sorted((await planned(grace, files)).screening.held_back) == ["hw/hw1.ipynb", "hw/hw2.ipynb"]


async def test_a_solved_task_is_held_however_large_its_results_are(chat: Chats) -> None:
    plot = {"output_type": "display_data", "data": {"image/png": "A" * 21 * 2**20}}
    cell = {"cell_type": "code", "source": "# YOUR CODE HERE\nplot(4)", "outputs": [plot]}
    plan = await planned(await chat("grace"), {"hw/hw1.ipynb": json.dumps({"cells": [cell]})})
    assert list(plan.screening.held_back) == ["hw/hw1.ipynb"]


def test_a_title_has_html_only_as_its_subject(calendar: Calendar) -> None:
    kept = ["The <div> element", "`<b>a</b>`", "List<T>"]
    headings = ['<a name="top"></a>Start', "<b>Big</b> birds", *kept]
    contents = suggested({f"notes/{at}.md": f"# {each}" for at, each in enumerate(headings)}, calendar)
    assert [each.content.title for each in contents.materials] == ["Start", "Big birds", *kept]


def test_titles_tell_materials_apart(calendar: Calendar) -> None:
    files = texts("unit1/notes.md unit2/notes.md unit2/trees.md unit2/trees.txt")
    files |= {"unit3/gulls.md": "# Biology\nOne.", "unit3/terns.md": "# Biology\nTwo.", "unit3/z.md": "# Z"}
    assert [each.content.title for each in suggested(files, calendar).materials] == [
        *("notes (unit1)", "notes (unit2)", "trees (MD)", "trees (TXT)"),
        *("Biology (gulls)", "Biology (terns)", "Z"),
    ]


async def test_neither_an_upgrade_nor_another_file_changes_a_title(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, files = await chat("grace"), {f"notes/{name}.md": f"# Birds\n{name}" for name in ("one", "two")}
    with monkeypatch.context() as as_earlier_releases:
        as_earlier_releases.setattr(
            "bot.content.course_folder.folder_materials.titles_of",
            lambda found, *_: {x: default_title(x) for x in found},
        )
        await synced(grace, files)
    third = {"notes/three.md": "# Birds\nthree"}
    await synced(grace, files | third)
    await synced(grace, third)
    assert [each.title for each in await grace.lms.get_all(Material)] == ["Birds", "Birds", "Birds (three)"]


@pytest.mark.parametrize("names", ["Lecture1 Lecture-2 Lecture_10", "waders gulls auks", "z/z y/y x/x"])
async def test_students_see_chapters_in_their_order(names: str, chat: Chats) -> None:
    titles = ["Waders", "Gulls", "Auks"] if "1" in names else ["Chapter 1", "Chapter 2", "Chapter 10"]
    files = {f"notes/{name}.md": f"# {title}" for name, title in zip(names.split(), titles, strict=True)}
    await synced(await chat("grace"), files)
    assert labels(await (await chat("ada")).run("materials"))[:3] == titles


async def test_a_book_at_the_top_does_not_get_the_choice_of_the_syllabus(chat: Chats) -> None:
    grace, files = await chat("grace"), texts("syllabus.md rooms.md notes/a.md")
    await synced(grace, files)
    await synced(grace, files | texts("textbook.md references.md schedule.md"))
    assert await published(await chat("ada")) == {"syllabus.md", "schedule.md", "a.md"}
