"""A sync holds finished work by its content, and publishes what students need for their tasks."""

import json

import pytest

from bench.screening import outcomes
from bot.content.course_folder.folder import read_archive
from bot.core.dates import Calendar
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import paths_of, pdf, published, read, suggested, texts, ticked
from tests.bot.course_folder.syncing import Files, planned, synced, zipped

pytestmark = pytest.mark.slow

FRAME = 'import birds\n\n\ndef count(pond):\n    """Counts the herons."""\n'
STARTER = FRAME + "    ...\n"
FINISHED = FRAME + "    return birds.of(pond).count('heron')\n"
QUESTIONS = "".join(f"Question {n}: how many birds live in pond {n}?\n\n" for n in range(8))
ANSWERS = "".join(f"I have counted {n} herons there.\n\n" for n in range(8))


def notebook(*sources: str, has_run: bool = True) -> str:
    """The first cell is text."""
    outputs = [{"output_type": "stream", "text": "4"}] if has_run else []
    code = [{"cell_type": "code", "source": each, "outputs": outputs} for each in sources[1:]]
    return json.dumps({"cells": [{"cell_type": "markdown", "source": sources[0]}, *code]})


def held_in(files: Files, calendar: Calendar) -> set[str]:
    """Checks that the chat and a script agree, and that students get the other files."""
    in_chat, in_script = suggested(files, calendar), read({f"c/{k}": v for k, v in files.items()}, calendar)
    held = set(in_chat.screening.held_back)
    assert held == set(in_script.screening.held_back)
    assert paths_of(in_chat) == paths_of(in_script) == files.keys() - held
    return held


def test_starter_code_and_what_supports_it_are_published(calendar: Calendar) -> None:
    files = {
        "labs/lab01/lab.ipynb": notebook("# Lab 1\n\nWrite `count` in `lab.py`.", "from lab import *"),
        "labs/lab01/lab.py": STARTER,
        "labs/lab01/lab-validation.py": "print(1)",
        "labs/lab01/ponds.csv": "pond,herons\n1,4",
        "labs/lab02/lab2.md": "Run the examples.",
        "labs/lab02/lab2.R": "plot(ponds)",
        "projects/01-gradebook/project.md": "Submit project.py.",
        "projects/01-gradebook/project.py": STARTER,
        "projects/01-gradebook/birds.py": "def of(pond):\n    return []",
        "hw3/hw3.tex": QUESTIONS + ANSWERS + "Run test_count.py.",
        "hw3/hw3_template.tex": QUESTIONS,
        "hw3/makefile": "all:\n\tpdflatex hw3",
        "hw3/test_count.py": "assert True",
        "hw3/utils.py": "PONDS = 8",
    }
    assert held_in(files, calendar) == set()


@pytest.mark.parametrize(
    ("original", "version", "is_held"),
    [
        ("hw1/count.py", "hw1/mine.py", True),
        ("labs/2/src/count.py", "labs/2/lib/count.py", True),
        ("code/count.py", "code/count_v2.py", True),
        ("code/list1.py", "code/list2.py", False),
        ("labs/1/count.py", "labs/2/count.py", False),
        ("lectures/count_live.py", "lectures/count.py", False),
    ],
)
def test_a_version_that_closes_the_gaps_is_held(
    original: str, version: str, is_held: bool, calendar: Calendar
) -> None:
    files = {original: STARTER, version: FINISHED}
    assert held_in(files, calendar) == ({version} if is_held else set())


def test_a_sheet_with_more_text_is_held_unless_it_is_a_revision(calendar: Calendar) -> None:
    files = {
        "homework/hw2.md": QUESTIONS,
        "homework/hw2_ada.md": QUESTIONS + ANSWERS,
        "homework/hw2_v2.md": QUESTIONS + "It is due on Friday.",
        "homework/hw3.md": QUESTIONS + ANSWERS.replace("I have counted", "Suppose there are"),
        "homework/hw4.pdf": pdf(QUESTIONS.replace("\n\n", "\n")),
        "homework/hw4_ben.pdf": pdf((QUESTIONS + ANSWERS).replace("\n\n", "\n")),
    }
    assert held_in(files, calendar) == {"homework/hw2_ada.md", "homework/hw4_ben.pdf"}


@pytest.mark.parametrize(
    ("folder", "task", "given", "held"),
    [
        ("hw1", "Count the herons.", "", "hw1.py main.py"),
        ("hw1", "Count the herons.", "a.py b.py c.py d.py", "hw1.py"),
        ("hw1", "Given a list, write sort.py. Use the provided io.py.", "io.py", "sort.py"),
        ("hw1", "Implement tree.py using io.py.", "io.py", "tree.py"),
        ("hw1", "See [this](a.py), then finish b.py.", "a.py", "b.py"),
        ("hw1", "Use a loop in a.py. Begin with `import birds`.", "birds.py", "a.py"),
        ("hw1", "Count. <!-- [mine](a.py) -->", "", "a.py"),
        ("hw1", "Use Python to write a.py, and use pytest to test a.py.", "", "a.py"),
        ("lab1", "Look at the plots. Submit b.py.", "a.py lab1.py", "b.py"),
    ],
)
def test_a_program_without_gaps_is_held_if_its_task_may_ask_for_it(
    folder: str, task: str, given: str, held: str, calendar: Calendar
) -> None:
    files = {name: f"print('{name}')" for name in f"{given} {held}".split()} | {"README.md": task}
    found = held_in({f"{folder}/{name}": text for name, text in files.items()}, calendar)
    assert found == {f"{folder}/{name}" for name in held.split()}


def test_solved_notebooks_and_their_pages_are_held(calendar: Calendar) -> None:
    code = "total = birds.count('heron')"
    files = {
        "homework/hw1.ipynb": notebook("# Homework 1\n\nWrite `count`.", code),
        "homework/hw1.html": f"<h1>Homework 1</h1><pre>{code}</pre>",
        "homework/hw1.pdf": pdf("Homework 1\nWrite count."),
        "homework/hw2/jsmith.ipynb": notebook("# Homework 2\n\nJo Smith", "print(7)"),
        "homework/hw3.ipynb": notebook("# Homework 3", "# YOUR CODE HERE", has_run=False),
        "lectures/sums.ipynb": notebook("# Sums", "# YOUR CODE HERE\nprint(2 + 2)"),
    }
    held = {"homework/hw1.ipynb", "homework/hw1.html", "homework/hw2/jsmith.ipynb"}
    assert held_in(files, calendar) == held


def test_the_folders_of_students_are_held_and_those_of_topics_are_not() -> None:
    work = texts("hw/ada/hw1.md hw/ben/HW1/essay.md hw/cem/01/hw01.md hw/dee/hw1_dee.md hw/dee/notes2.md")
    topics = texts(" ".join(f"exercises/{each}/ex1.md" for each in ("auks", "gulls", "terns", "waders")))
    folder = read_archive("c.zip", zipped(work | topics | texts("hw/hw1.md")))
    assert {path for path, outcome, _why in outcomes(folder) if outcome != "published"} == work.keys()


def test_a_data_set_is_no_class_list(calendar: Calendar) -> None:
    scores = "name,section,exam\nAda,1,90\n"
    files = {
        "week1/notes.md": "Load `scores.csv` and `survey.csv`.",
        "week1/scores.csv": scores,
        "week1/ours.csv": scores + "Ben,2,80\n",
        "week1/survey.csv": "".join(f"{n},s{n}@example.edu\n" for n in range(30)),
        "week1/invented.csv": "id,email\n" + "".join(f"{n},a@firm{n}.com\n" for n in range(30)),
        "week1/posts.csv": "1,Herons wade.\n" * 500 + "2,Ask a@example.org",
        "week1/data/teams.csv": "team,wins\nHerons,4",
    }
    assert held_in(files, calendar) == {"week1/ours.csv", "week1/survey.csv"}


async def test_only_its_own_tick_releases_finished_work(chat: Chats) -> None:
    grace, ada, files = await chat("grace"), await chat("ada"), texts("hw/hw5.md hw/hw5.py")
    assert "the solution of hw/hw5.md" in await synced(grace, files, "publish hw/")
    assert await published(ada) == {"hw5.md"}
    await ticked(grace, files, "tick hw/hw5.py")
    assert await published(ada) == {"hw5.md", "hw5.py"}


async def test_a_starter_that_is_solved_later_is_held(chat: Chats) -> None:
    grace = await chat("grace")
    blank = notebook("# Homework 2", "# YOUR CODE HERE", has_run=False)
    files = {"hw1/hw1.md": "Count.", "hw1/count.py": STARTER, "hw2/hw2.ipynb": blank}
    await synced(grace, files)
    files |= {"hw1/count.py": FINISHED, "hw2/hw2.ipynb": notebook("# Homework 2", "# YOUR CODE HERE\nf(4)")}
    plan = await planned(grace, files)
    assert (set(plan.screening.held_back), plan.changes) == ({"hw1/count.py", "hw2/hw2.ipynb"}, [])


async def test_a_new_task_takes_no_material_away_and_stops_no_update(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, texts("unit1/a.md unit1/b.py"))
    plan = await planned(grace, texts("unit1/a.md unit1/hw1.md unit1/hw1.py") | {"unit1/b.py": "x = 2"})
    assert [each.key for each in plan.changes] == ["unit1/b.py", "unit1/hw1.md"]
    assert (list(plan.screening.held_back), plan.withdrawals) == (["unit1/hw1.py"], [])


async def test_a_solved_task_is_held_however_large_its_results_are(chat: Chats) -> None:
    plot = {"output_type": "display_data", "data": {"image/png": "A" * 21 * 2**20}}
    cell = {"cell_type": "code", "source": "# YOUR CODE HERE\nplot(4)", "outputs": [plot]}
    plan = await planned(await chat("grace"), {"hw/hw1.ipynb": json.dumps({"cells": [cell]})})
    assert list(plan.screening.held_back) == ["hw/hw1.ipynb"]
