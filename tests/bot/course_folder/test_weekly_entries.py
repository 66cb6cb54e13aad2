"""Entries that stand for every week, and the draft that suggests them."""

import pytest

from bot.commands.sync.cards import summary_card
from bot.commands.sync.review import review_of
from bot.content.course_folder.lines import Section
from bot.content.course_folder.report import targets_of
from bot.content.course_folder.steps import Plan
from bot.core.messages import Reply
from documents.archives import Archive
from tests.bot.course_folder.folders import START, read
from tests.bot.course_folder.syncing import planned, synced

pytestmark = pytest.mark.slow

QUIZ = "Which is even?\n- 1\n* 2\n"
BY_KIND = {
    **{f"tasks/week0{week}.md": f"# Task {week}\n\nWrite a program." for week in (1, 2, 3)},
    **{f"templates/week0{week}.py": f"# TODO {week}" for week in (1, 2, 3)},
    **{f"tests/test_week0{week}.py": f"def test_{week}(): pass" for week in (1, 2)},
    "tests/utils.py": "SEED = 1",
}
OWN_FILES = {
    "Task 1": ["week01.py", "test_week01.py", "utils.py"],
    "Task 2": ["week02.py", "test_week02.py", "utils.py"],
    "Task 3": ["week03.py"],
}
BY_WEEK = {
    "week01-input/notes.md": "# Notes",
    "week01-input/hw1.md": "# Sort\n\nWrite sort.py.",
    "week01-input/hw1_solution.md": "# Sorted",
    "week01-input/test_sort.py": "def test_sort(): pass",
    "week01-input/quiz.txt": QUIZ,
}
NUMBERED = {
    **{f"homeworks/homework{n}/README.md": f"# Task {n}\n\nWrite a program." for n in (1, 2)},
    "homeworks/homework1/tests_public.py": "def test_1(): pass",
    "homeworks/homework2/test_task1.py": "def test_2(): pass",
    "quizzes/quiz1.txt": QUIZ,
}
WITH_SITE = {
    "Week_01/04_ASSIGNMENTS/assignment_01.md": "# Sort\n\nWrite sort.py.",
    **{f"Week_01/04_ASSIGNMENTS/daily/day{day}.md": f"# Day {day}" for day in (1, 2)},
    "Week_01/07_RESOURCES/assignment_1.txt": "Hints",
    "docs/index.html": "<p>Home</p>",
    **{f"docs/Week_0{week}/assignment_0{week}.html": f"<p>Task {week}</p>" for week in (1, 2)},
}
ENTRY = """[[assignment]]
file = "tasks/week*.md"
files = "templates/week*.py"
tests = ["tests/test_week*", "tests/utils.py"]
points = 10
due = "sun"
[[assignment]]
file = "tasks/week03.md"
"""


def card_of(plan: Plan) -> Reply:
    targets = targets_of(plan)
    return summary_card(review_of(plan, targets, ()), targets, "UTC")


def files_by_title(files, calendar) -> dict[str, list[str]]:
    found = {}
    for task in read(files, calendar).assignments:
        tests = Archive(task.tests.archive.read(), 1_000).members if task.tests else []
        found[task.content.title] = [each.path.name for each in task.attachments] + [
            each.path for each in tests
        ]
    return found


@pytest.mark.parametrize(
    ("override", "third"),
    [("points = 20", ["week03.py"]), ('files = "templates/*"', ["week01.py", "week02.py", "week03.py"])],
)
def test_an_entry_for_all_weeks_gives_each_only_its_own_files(calendar, override, third) -> None:
    files = BY_KIND | {"course.toml": START + ENTRY + override}
    assert files_by_title(files, calendar) == OWN_FILES | {"Task 3": third}


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (BY_KIND, OWN_FILES),
        (BY_WEEK, {"Sort": ["test_sort.py"], "Week 1: quiz": []}),
        (NUMBERED, {"Task 1": ["tests_public.py"], "Task 2": ["test_task1.py"], "quiz1": []}),
        (WITH_SITE, {"Sort": []}),
    ],
)
async def test_the_card_has_a_course_file_that_works_unchanged(chat, calendar, files, expected) -> None:
    grace = await chat("grace")
    plan = await planned(grace, files, asks=True)
    assert not [step.key for step in plan.changes if "test_" in step.key]
    (draft,) = card_of(plan).files
    files = files | {draft.name: draft.content}
    assert files_by_title(files, calendar) == expected
    assert not (await planned(grace, files, asks=True)).contents.draft


async def test_a_generated_site_is_not_suggested_for_students(chat) -> None:
    plan = await planned(await chat("grace"), WITH_SITE, asks=True)
    assert {step.key.partition("/")[0] for step in plan.changes} == {"Week_01"}


async def test_the_summary_names_first_all_that_decides_points(chat) -> None:
    entries = (
        '[[assignment]]\nfile = "week1/task*.md"\ntests = "test_*.py"\npoints = 5\ndue = "sun +4w"\n'
        '[[quiz]]\nfile = "week1/quiz.txt"\ndue = "sun +4w"'
    )
    files = {"course.toml": START + entries, "week1/quiz.txt": QUIZ, "week1/test_a.py": "def test_a(): pass"}
    files |= {f"week1/task{each}.md": f"# Task {each}\n\nSolve {each}." for each in "abc"}
    files |= {f"week1/notes{number}.md": f"# Notes {number}" for number in range(30)}
    plan = await planned(await chat("grace"), files, asks=True)
    before_notes = card_of(plan).text.plain.partition("week1/notes")[0]
    assert [before_notes.count(each) for each in ("Assignment “", "Quiz “", "Tests of “")] == [3, 1, 3]


async def test_a_later_week_that_is_sent_alone_replaces_no_earlier_one(chat) -> None:
    def week(number: int) -> dict[str, str]:
        return {
            "course.toml": START + '[[assignment]]\nfile = "week*/task.md"\npoints = 5\ndue = "sun"',
            f"week{number}/task.md": f"# Task {number}\n\nSolve the exercises of chapter {number}.",
            f"week{number}/notes.md": f"# Notes\n\nChapter {number}",
        }

    grace = await chat("grace")
    await synced(grace, week(1))
    plan = await planned(grace, week(2))
    assert not plan.changes
    assert [line.key for line in plan.lines(Section.QUESTION)] == ["week2/notes.md", "week2/task.md"]


@pytest.mark.parametrize(("due", "weeks"), [("fri", [1, 2]), ("week 3 fri", [None, None])])
def test_the_number_of_a_task_is_its_week_only_if_the_due_date_needs_one(calendar, due, weeks) -> None:
    entries = f'[[assignment]]\nfile = "hw*.md"\ntests = "tests/test_hw*"\npoints = 5\ndue = "{due}"\n'
    files = {"course.toml": START + entries + '[[assignment]]\nfile = "hw2.md"\ndue = "week 4"'}
    for number in (1, 2):
        files |= {f"hw{number}.md": f"# Task {number}", f"tests/test_hw{number}.py": f"N = {number}"}
    assert [each.week for each in read(files, calendar).assignments] == weeks
    assert files_by_title(files, calendar) == {"Task 1": ["test_hw1.py"], "Task 2": ["test_hw2.py"]}


@pytest.mark.parametrize("path", ["data/week{}.csv", "data/week{}/birds.csv"])
async def test_an_assignment_keeps_the_files_of_other_weeks_that_it_has(chat, path) -> None:
    def course(attached: list[str], *weeks: int) -> dict[str, str]:
        entry = f'[[assignment]]\nfile = "week*/task.md"\npoints = 5\ndue = "sun"\nfiles = {attached}'
        data = {path.format(week): f"a,{week}" for week in weeks}
        return {"course.toml": START + entry, "week2/task.md": "# Plot\n\nPlot both weeks.", **data}

    grace = await chat("grace")
    await synced(grace, course([path.format(1), path.format(2)], 1, 2))
    assert not (await planned(grace, course([path.format("*")], 1, 2, 3))).changes


def test_a_week_whose_tests_are_not_found_has_a_remark(calendar) -> None:
    tasks = read(BY_KIND | {"course.toml": START + ENTRY}, calendar).assignments
    assert [each.remarks for each in tasks] == [(), (), ("There are no tests yet.",)]


async def test_numbered_notes_can_open_by_week_beside_assignments(chat) -> None:
    grace = await chat("grace")
    files = BY_KIND | {"course.toml": START + ENTRY, "02 - Loops/notes.md": "# Loops"}
    for answers, is_offered in (([], False), (["publish 1"], True), (["weekly 1"], False)):
        plan = await planned(grace, files, *answers, asks=True)
        labels = [each.label for row in card_of(plan).buttons for each in row]
        assert ("Open by week" in labels) == is_offered


async def test_a_second_sync_attaches_no_file_of_another_week_with_the_same_name(chat) -> None:
    entry = '[[assignment]]\nfile = "week*/task.md"\nfiles = "week*/data.csv"\npoints = 5\ndue = "sun"'
    files = {"course.toml": START + entry}
    for week in (1, 2):
        files |= {f"week{week}/task.md": f"# Plot {week}\n\nPlot it.", f"week{week}/data.csv": f"a,{week}"}
    grace = await chat("grace")
    await synced(grace, files)
    assert not (await planned(grace, files)).changes


async def test_the_tests_that_a_draft_names_are_held_back_in_a_numbered_folder(chat) -> None:
    files = {"01_loops/task.md": "# Loop\n\nWrite one.", "01_loops/test_loop.py": "def test_a(): assert f()"}
    plan = await planned(await chat("grace"), files, asks=True)
    assert "test_loop.py: It may have the tests" in card_of(plan).text.plain
