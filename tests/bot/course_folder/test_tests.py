"""The tests that course.toml names."""

import pytest

from bot.client import Assignment, Autograder, Material
from bot.core.bad_values import BadFiles
from documents.archives import Archive
from tests.bot.course_folder.folders import read
from tests.bot.course_folder.syncing import check_export, synced, zipped

pytestmark = pytest.mark.slow

TOML = """start = 2026-11-02
{top}
[[assignment]]
file = "week*/task.md"
rubric = "code:8, style:2"
due = "fri +4w"
{entry}
"""
CHECK = "def test_zebra(): pass\n"


def course(entry: str, top: str = "", **files: str | bytes) -> dict[str, str | bytes]:
    return {
        "course.toml": TOML.format(top=top, entry=entry),
        "week1/task.md": "# Sort\n\nWrite sort.py.\n\n{% include_relative checks/test_sort.py %}\n",
        "week1/notes.md": "# Notes\n\n![A plot](checks/zebra.png)\n",
        "week1/checks/test_sort.py": CHECK,
        "week1/checks/zebra.png": "zebra",
        **files,
    }


@pytest.mark.parametrize(
    ("entry", "top"),
    [
        ('tests = "checks"\nfiles = "*"\n[[material]]\nfile = "week*"', ""),
        ('tests = "week1/checks"\n[[material]]\nfile = "week1/*/*"\n[[material]]\nfile = "week1/*.md"', ""),
        ('tests = ["checks/*.py", "checks/*.png"]', 'ignore = "week1/checks"'),
        ('tests = "checks"\n[[assignment]]\nfile = "week1/task.md"\ntests = "checks/test_sort.py"', ""),
    ],
)
async def test_no_entry_choice_or_text_publishes_tests(chat, entry: str, top: str) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = course(entry, top, **{"week1/copy.py": CHECK, "week1/more/a.md": "# More"})
    await synced(grace, files, asks=True)
    task = await ada.lms.get(Assignment, "A1")
    materials = [await ada.lms.get(Material, each.id) for each in await ada.lms.get_all(Material)]
    got = [*task.rules.files, *(each.file for each in materials)]
    got += [each.file for item in (task, *materials) for each in item.placement.embedded]
    assert "notes.md" in {file.name for file in got}
    assert not {file.name for file in got} & {"test_sort.py", "zebra.png", "copy.py"}
    tests = (await grace.lms.get(Autograder, "A1")).settings.tests
    archive = Archive((await grace.lms.download("A1", tests.sha256))[1], 1_000)
    assert archive.members[0].path == "test_sort.py"


def test_tests_stay_secret_in_a_week_whose_task_is_not_written_yet(calendar) -> None:
    files = course('tests = "checks"\n[[material]]\nfile = "week*"', **{"week2/checks/test_next.py": "next"})
    assert [str(each.source.path) for each in read(files, calendar).materials] == ["week1/notes.md"]


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        ('tests = "checks"\nfiles = "checks/test_sort.py"', "belongs to the tests"),
        ('tests = "checks"\n[[material]]\nfile = "week1/checks/test_sort.py"', "belongs to the tests"),
        ('tests = "cheks"', "line 7, tests: There is no file cheks"),
        ("test_seconds = 5", "tests is missing"),
        ('tests = "checks"\ntest_criterion = "speed"', "no such criterion"),
        ('tests = "checks"\ntest_full_score = nan', "Enter a number"),
    ],
)
def test_a_wrong_entry_is_explained(calendar, entry: str, problem: str) -> None:
    with pytest.raises(BadFiles, match=problem):
        read(course(entry), calendar)


async def test_the_folder_and_the_chat_each_keep_their_changes(chat) -> None:
    grace = await chat("grace")

    async def settings():
        return (await grace.lms.get(Autograder, "A1")).settings

    files = course('tests = "g.zip"\ntest_criterion = "code"\ntest_visibility = "hidden"')
    files["week1/g.zip"] = zipped({"run_autograder": "true", "setup.sh": "true"})
    listed = await synced(grace, files)
    assert "Layout: Gradescope" in listed and "setup.sh is not run" in listed
    await grace.run("tests", assignment="A1", runs_per_day=3, full_score=5_500_000)
    assert "Kept as decided in the chat" in await synced(grace, files)
    await check_export(grace)

    await synced(grace, course('tests = "checks"\ntest_criterion = "code"'))
    new = await settings()
    assert (new.layout.value, new.criterion, new.runs_per_day, new.full_score) == ("junit", "code", 3, 0)
    assert "Remove the tests" in await synced(grace, course(""))
    assert not (await grace.lms.get(Assignment, "A1")).autograded
    await grace.run("tests", assignment="A1", files=(grace.attach("test_own.py", b"pass"),))
    assert "tests of" not in (await synced(grace, course(""))).lower()


@pytest.mark.parametrize("source", [CHECK, "print('PASS')"])
async def test_a_pytest_file_without_tests_has_a_remark(chat, source: str) -> None:
    files = course('tests = "checks"', **{"week1/checks/test_sort.py": source})
    assert ("I see no function" in await synced(await chat("grace"), files)) == (source != CHECK)


async def test_the_card_of_the_tests_command_has_that_remark_too(chat) -> None:
    grace = await chat("grace")
    await synced(grace, course(""))
    file = grace.attach("test_sort.py", b"print('PASS')")
    card = await grace.card("tests", assignment="A1", action="set", files=(file,))
    assert "I see no function" in card.text.plain
