"""Students get only what is in a chosen folder, and of a chosen kind."""

import argparse
import random
import re
from datetime import timedelta
from pathlib import Path, PurePosixPath
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.sync_directory import add_arguments, run_sync
from bot.arguments.weeks import numbered_week
from bot.client import FileDecision, Scheduled
from bot.config import Config
from bot.content.course_folder.answers import with_answer
from bot.content.course_folder.lines import Section
from bot.content.course_folder.plan import carry_out
from bot.content.course_folder.questions import questions_of
from bot.content.course_folder.report import all_lines, targets_of
from bot.content.course_folder.summary import to_schedule
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.confirmation import AMENDMENTS, PREPARED, Card
from tests.bot.commands.chatting import labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import AUTUMN_START, paths_of, published, suggested, texts
from tests.bot.course_folder.syncing import planned, request_id, synced, zipped
from tests.lms_cluster.course_files import word_xml
from tests.seeds import seeds
from tests.solo.classroom import SoloClassroom
from tests.world import PEOPLE

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(12))
async def test_nothing_outside_a_chosen_folder_and_kind_is_published(seed: int, chat: Chats) -> None:
    """Files arrive in four rounds. Only the first one has suggestions; later the instructor answers some
    questions, or a script runs."""
    grace, ada, rng = await chat("grace"), await chat("ada"), random.Random(seed)
    folders = ["lectures", "lectures/more", "code", "code/1", "code/b", "misc", "data", "x/y", "."]
    files: dict[str, str] = {}
    chosen: set[tuple[PurePosixPath, str]] = set()
    for round_ in range(4):
        for _file in range(9):
            path = PurePosixPath(
                rng.choice(folders), f"f{len(files)}x{rng.choice(['.md', '.py', '.csv', '.cfg'])}"
            )
            files[str(path)] = f"x = {len(files)}"
        asks = round_ == 0 or rng.random() < 0.6
        plan = await planned(grace, files, asks=asks)
        lines = [line for line in questions_of(plan) if line.section is Section.CHOICE]
        numbers = {each.key: each.number for each in targets_of(plan)}
        groups = {group.key: members for group, members in plan.choices.groups.items()}
        answers = []
        for line in lines:
            is_suggested = "→ students" in line.details[0]
            assert round_ == 0 or not is_suggested
            is_published = rng.random() < 0.5 if asks else False
            if is_published != is_suggested:
                typed = f"{'publish' if is_published else 'private'} {numbers[line.key]}"
                answers = with_answer(answers, typed, targets_of(plan))
            if is_published:
                chosen |= {
                    (each.path.parent, each.path.suffix) for key in line.members for each in groups[key]
                }
        plan = await planned(grace, files, asks=asks, given=answers)
        assert await carry_out(plan, plan.changes, request_id()) == []
        paths = map(PurePosixPath, files)
        assert await published(ada) == {each.name for each in paths if (each.parent, each.suffix) in chosen}
    assert 0 < len(await published(ada)) < len(files)


def test_only_folders_with_the_names_of_course_materials_are_suggested(calendar: Calendar) -> None:
    for_students = texts(
        "syllabus.md lectures/a.md lectures/data/u.item lectures/b.json psets/p1.md notes/n.pdf "
        "03_trees/a.py Regression/lecture2.md data/birds.csv models/week1/a.stan help/git/a.md"
    )
    others = texts(
        "mine.txt run.py class.csv lectures/old/a.md lectures/run.log lectures/figs/a.pdf notes/n.tex "
        "lectures/extras/a.md psets/grading/a.py scripts/check_hw1.py misc/a.md 2019/lectures/a.md "
        "exams/a.md psets/misc/a.md help/staff/a.md"
    )
    assert paths_of(suggested(for_students | others, calendar)) == set(for_students)


def test_a_chosen_folder_brings_its_data_but_no_people_or_passwords(calendar: Calendar) -> None:
    harmless = {
        "code/ships.csv": "id,name,class,age,fare\n1,Heron,3,22,7",
        "code/counts.json": "[1, 2]",
        "code/staff.md": "Write to heron@example.org.",
        "code/a.py": "x = 1",
    }
    doubtful = {
        "code/students.csv": "heron\negret",
        "code/a.csv": "Name;HW 1;HW 2\nHeron;3;4",
        "code/b.csv": "First name,Last name\nGrey,Heron".encode("utf-16"),
        "code/c.xlsx": zipped({"xl/sharedStrings.xml": "<si><t>Team</t></si><si><t>Student ID</t></si>"}),
        "code/log.txt": "DEBUG: found heron@example.org",
        "code/setup-secrets.json": "{}",
        "code/connect.py": 'TOKEN = "made-up-0123456789"',
        "code/d.zip": zipped({"lab/.git/HEAD": "x"}),
        "code/data/e.tar.gz": "x",
        "code/f.typ": "#solution[Four.]",
    }
    contents = suggested(harmless | doubtful, calendar)
    assert (paths_of(contents), set(contents.screening.held_back)) == (set(harmless), set(doubtful))


def test_a_page_that_is_not_published_still_names_solutions(calendar: Calendar) -> None:
    contents = suggested({"README.md": "[Solution](notes/b.md)"} | texts("notes/a.md notes/b.md"), calendar)
    assert (paths_of(contents), set(contents.screening.held_back)) == ({"notes/a.md"}, {"notes/b.md"})


async def test_a_yes_to_finished_work_publishes_no_named_solution(chat: Chats) -> None:
    beside = {f"homework/hw1_{n}.py": f"x = {n}" for n in range(9)}
    files = beside | texts("homework/hw1.md homework/hw1-key.md homework/hw2-key.md")
    secret, by_place, *_folders = questions_of(await planned(await chat("grace"), files, asks=True))
    assert (len(secret.members), set(by_place.members)) == (2, set(beside))


async def test_unknown_folders_are_the_last_to_share_a_question(chat: Chats) -> None:
    files = texts("forms/a.md plots/a.md") | {f"unit{n // 2}/{n}.md": f"{n}" for n in range(18)}
    questions = questions_of(await planned(await chat("grace"), files, asks=True))
    assert [each.name for each in questions[6:]] == ["forms/", "plots/"]


async def test_a_question_names_no_whole_folder_if_it_decides_only_a_part(chat: Chats) -> None:
    files = texts("spring/a.md spring/lectures/1.md spring/slides/1.md spring/slides/misc/b.md")
    questions = questions_of(await planned(await chat("grace"), files, asks=True))
    assert [each.name for each in questions] == [
        "spring/lectures/, spring/slides/ without its folders",
        "part of spring/",
    ]


async def test_a_first_yes_keeps_the_suggested_choice_and_adds_only_weeks_to_it(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("a.md week1/b.md week1/c.csv week1/d.json labs/week2-e.md labs/f.md materials/g.md h.csv")
    files["course.toml"] = AUTUMN_START
    for _run in range(2):
        await synced(grace, files)
        assert await published(ada) == {"a.md", "b.md", "c.csv", "d.json", "week2-e.md", "g.md"}
    before = await published(ada)
    files |= texts("week2-trees/i.md week2-trees/j.py week2-trees/new/k.md materials/new/l.md")
    await synced(grace, files)
    assert await published(ada) - before == {"i.md"}
    await synced(grace, files, "publish materials/new/")
    await synced(grace, files | texts("materials/new/m.md"))
    assert await published(ada) - before == {"i.md", "l.md", "m.md"}


async def test_what_an_earlier_release_published_counts_as_chosen(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("week1/a.md extra/b.md extra/c.md more/d.md more/e.md")
    files["course.toml"] = f'{AUTUMN_START}[[material]]\nfile = "extra/b.md"\n[[material]]\nfile = "all"\n'
    files |= texts("all/f.md")
    with monkeypatch.context() as patched:
        patched.setattr("bot.content.course_folder.choices.Choices.records", lambda _self: [])
        plan = await planned(grace, files, "publish more/d.md")
        await carry_out(plan, plan.changes, request_id())
    assert [each.path for each in await grace.lms.get_all(FileDecision)] == ["more/d.md", "/upgraded"]
    assert "not in the folder" not in await synced(grace, files | texts("week2/g.md week2/h.py all/new/i.py"))
    assert await published(ada) == {"a.md", "b.md", "d.md", "f.md", "g.md", "i.py"}


async def test_a_renamed_folder_is_not_withdrawn_and_chooses_nothing(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {"notes/a.md": "One.", "notes/b.md": "Two."})
    moved = {"mine/a.md": "One.", "mine/b.md": "Edited.", "mine/c.md": "Three."}
    assert "The course has it already" in await synced(grace, moved, withdraw=True)
    assert await published(ada) == {"a.md", "b.md"}
    await synced(grace, moved, "private mine/", withdraw=True)
    assert await published(ada) == set()


@pytest.mark.parametrize("has_choices", [True, False])
async def test_a_moved_file_does_not_open_early_and_chooses_no_folder(
    chat: Chats, monkeypatch: pytest.MonkeyPatch, has_choices: bool
) -> None:
    """Without stored choices, the course is one of an earlier release."""
    grace, ada = await chat("grace"), await chat("ada")
    kept = texts("syllabus.md")
    with monkeypatch.context() as patched:
        if not has_choices:
            patched.setattr("bot.content.course_folder.choices.Choices.records", lambda _self: [])
        plan = await planned(grace, kept | {"week9/a.md": "One."}, "start 2026-10-05", asks=True)
        await carry_out(plan, plan.changes, request_id())
    for asks in (False, True, False):
        await synced(grace, kept | {"later/a.md": "One.", "later/b.md": "Two."}, asks=asks, withdraw=True)
        assert (await published(ada), len(await grace.lms.get_all(Scheduled))) == (set(kept), 1)


async def test_a_script_has_only_one_first_sync(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, texts("notes/a.md"), asks=True)
    assert (await planned(grace, texts("mine/b.md"))).changes == []


async def test_a_file_that_is_deleted_or_moved_out_of_the_weeks_is_withdrawn(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    kept = texts("week1/a.md extra/b.md") | {"course.toml": AUTUMN_START}
    await synced(grace, kept | {"week2/b.md": "Deleted.", "week2/c.md": "Moved."})
    await synced(grace, kept | {"attic/c.md": "Moved."}, withdraw=True)
    assert await published(ada) == {"a.md"}


async def test_a_choice_reaches_no_week_for_staff_and_no_other_compressed_kind(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("week1/a.md week1/b.csv.gz week1-old/c.md week1/d.sql.gz")
    await synced(grace, files, "start 2026-10-05", asks=True)
    await synced(grace, files | texts("week2/e.md week2_staff/f.md week2/g.sql.gz"))
    assert await published(ada) == {"a.md", "b.csv.gz", "e.md"}


async def test_an_include_does_not_publish_a_file_that_is_held_back(chat: Chats) -> None:
    files = {"code/a.md": "{{< include b.py >}}", "code/b.py": 'TOKEN = "made-up-0123456789"', "c.md": "C."}
    plan = await planned(await chat("grace"), files, asks=True)
    assert [each.key for each in plan.lines(Section.HELD_BACK)] == ["code/b.py"]
    assert "with b.py" not in plan.changes[0].details


async def test_one_button_publishes_no_folder_that_is_private_or_for_staff(chat: Chats) -> None:
    grace = await chat("grace")
    files = texts("notes/a.md notes/demos/b.md labs/c.md labs/d.md admin/e.md thing1/old/f.md")
    plan = await planned(grace, files, "private notes/demos/", asks=True)
    assert [each.name for each in to_schedule(plan, questions_of(plan))] == ["labs/"]
    files |= {f"thing{n}/g.md": f"{n}" for n in range(9)}
    questions = questions_of(await planned(grace, files, asks=True))
    for_staff = {"/admin/*.md", "/thing1/old/*.md"}
    mixed = [each for each in questions if for_staff & set(each.members) and set(each.members) - for_staff]
    assert (len(questions), mixed) == (8, [])


async def test_a_text_brings_its_figures_but_nothing_from_a_private_folder(chat: Chats) -> None:
    page = "![a](../img/a.png) ![b](../misc/b.png)"
    files = {"notes/page.md": page} | texts("img/a.png img/other.pdf misc/b.png misc/plan.md")
    (step,) = (await planned(await chat("grace"), files, asks=True)).changes
    assert step.details[0] == "with a.png"


async def test_a_schedule_is_kept_and_a_new_term_asks_for_its_start(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = texts("notes/lecture1.md notes/lecture3.md labs/week9.md")
    await synced(grace, files, "start 2026-11-02", "weekly notes", "now labs/", asks=True)
    assert await published(ada) == {"lecture1.md", "week9.md"}
    assert "lecture4.md: Mon 23 Nov 2026" in await synced(grace, files | texts("notes/lecture4.md"))
    values = {"term": "Spring", "starts": clock() + timedelta(weeks=9), "began": clock()}
    shown = await grace.preview("newterm")({"ending": "Autumn", **values})
    await grace.run("newterm", **values, basis=shown.prepared)
    plan = await planned(grace, files, asks=True)
    assert (str(plan.choices.start), plan.choices.open) == ("2026-11-09", {})
    for line in ("start soon", "start 0001-01-01", "weekly notes/lecture1.md", "weekly elsewhere/"):
        with pytest.raises(BadValue):
            await planned(grace, files, line, asks=True)


def test_a_number_in_the_path_is_the_week() -> None:
    weeks = {"cs61-lecture03.pdf": 3, "18.335_Lec10.pdf": 10, "04_io/a2.py": 4, "trees7.md": 7, "a2026.md": 1}
    assert {path: numbered_week(PurePosixPath(path)) for path in weeks} == weeks


async def test_the_summary_of_a_large_folder_fits_one_screen_and_the_list_has_every_file(chat: Chats) -> None:
    grace = await chat("grace")
    folders = [*(f"unit{n}" for n in range(9)), *(f"thing{n}" for n in range(9))]
    names = ("a.md", "b.tex", "c.cfg", "solution.md")
    files = {f"{each}/{name}": f"{each} {name}" for each in folders for name in names}
    with_comment = word_xml("<w:commentReference/>")
    files |= {"unit1/d.docx": with_comment, "unit2/d.docx": with_comment, "unit1/b.pdf": "%PDF-"}
    values = {"export": None, "file": (grace.attach("c.zip", zipped(files)),)}

    async def after(line: str) -> Card:
        if line:
            values[AMENDMENTS] = grace.command("sync").confirm.amend(values, line)
        shown = await grace.preview("sync")(values)
        values[PREPARED] = shown.prepared
        return shown

    summary = (await after("")).reply
    lines = summary.text.plain.splitlines()
    assert len(lines) + len(summary.buttons) + 1 <= 40
    questions = [each for each in lines[: lines.index("Publish now (18):")] if each[0].isdigit()]
    assert len(questions) == 8
    assert questions[:2] == [
        "1. 9 files may be solutions, exams or for staff",
        "2. 2 files have parts that may not be for students",
    ]
    assert "everything opens at once" in summary.text.plain
    pages = [(await after("list")).reply]
    while "Next ▶" in labels(pages[-1]):
        pages.append((await after(f"list {len(pages) + 1}")).reply)
    listed = "".join(each.text.plain for each in pages)
    assert [path for path in files if path not in listed] == []
    assert "Make 20 changes?" in (await after("publish 2")).reply.text.plain


async def test_only_a_long_sync_tells_its_progress(chat: Chats, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.content.course_folder.progress.MANY_FILES", 3)
    monkeypatch.setattr("bot.content.course_folder.progress.STEPS_PER_REPORT", 2)
    monkeypatch.setattr("bot.content.course_folder.progress.REMINDER_SECONDS", 3600)
    grace = await chat("grace")
    for count in (2, 5):
        file = (grace.attach("c.zip", zipped({f"notes/{n}.md": f"{n}" for n in range(count)})),)
        shown = await grace.preview("sync")({"export": None, "file": file})
        await grace.run("sync", file=file, basis=shown.prepared)
    told = [each.text.plain for each in grace.said if each.text.plain.endswith("…")]
    assert told == ["Checking 5 files…", "Checking 5 files…", "2 of 3 changes are done…"]


async def test_the_student_view_is_the_later_download_and_confirms_the_summary(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    quiz = f'{AUTUMN_START}[[quiz]]\nfile = "q.txt"\ndue = "week 9"'
    files = {"a.md": "Why?\n<!-- zebra -->\n", "course.toml": quiz, "q.txt": "Which?\n* one\n- two"}
    values = {"export": None, "file": (grace.attach("c.zip", zipped(files)),)}
    values[PREPARED] = (await grace.preview("sync")(values)).prepared
    with pytest.raises(BadValue, match="no file that students can get"):
        grace.command("sync").confirm.amend(values, "show q.txt")
    view = await grace.preview("sync")(
        values | {AMENDMENTS: grace.command("sync").confirm.amend(values, "show a.md")}
    )
    assert await published(ada) == set()
    await grace.run("sync", file=values["file"], basis=view.prepared)
    assert view.reply.files[0].content == (await ada.lms.download("M1"))[1]
    assert b"zebra" not in view.reply.files[0].content


async def test_a_pattern_decides_files_and_no_folder(chat: Chats) -> None:
    grace = await chat("grace")
    files = texts("week1/a.md week2/b.md") | {"course.toml": AUTUMN_START}
    plan = await planned(grace, files, "private week1/*", asks=True)
    assert [each.key for each in plan.changes] == ["week2/b.md"]
    await carry_out(plan, plan.changes, request_id())
    lines = all_lines(await planned(grace, files, asks=True))
    assert [(each.section.name, each.name) for each in lines] == [
        ("LEFT_OUT", "week1/a.md"),
        ("CHOSEN", "week*/"),
        ("OTHER", "week2/b.md"),
    ]


async def test_a_terminal_asks_and_a_script_does_not(
    classroom: SoloClassroom,
    chat: Chats,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    async def run(*flags: str) -> str:
        add_arguments(parser := argparse.ArgumentParser())
        arguments = parser.parse_args([str(tmp_path), "--user", "grace", *flags])
        config = Config({"n1": classroom.address}, ZoneInfo("UTC"))
        assert await run_sync(config, arguments, PEOPLE["grace"].password) == 0
        return capsys.readouterr().out

    for path, text in texts("notes/a.md other/b.md misc/c.md").items():
        (tmp_path / path).parent.mkdir()
        (tmp_path / path).write_text(text)
    assert "misc/: 1 document → private" in await run("--dry-run")
    typed = iter(["list", "publish other", "y"])
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    monkeypatch.setattr("builtins.input", lambda _question: next(typed))
    assert "misc/: 1 document → private" in await run()
    assert "Nothing to change." in await run("--yes")
    assert await published(await chat("ada")) == {"a.md", "b.md"}
    for number in range(36):
        (tmp_path / f"notes/n{number}.md").write_text(f"Note {number}.")
    await run("--yes")
    for number in range(36):
        (tmp_path / f"notes/n{number}.md").unlink()
    typed = iter(["", "n"])
    listed = await run()
    assert [number for number in range(36) if not re.search(rf"\bn{number}\b", listed)] == []
    (tmp_path / "later.md").write_text("Not chosen yet.")
    monkeypatch.setattr("sys.stdin.isatty", lambda: False)
    assert "It is not chosen" in await run()


def test_the_themes_of_r_markdown_are_no_materials_but_those_of_a_web_course_are(calendar: Calendar) -> None:
    materials = texts("lectures/1/a.Rmd lectures/1/a.js lectures/2/index.html lectures/2/style.css")
    layout = texts("lectures/1/theme.css lectures/1/libs/remark/main.js")
    assert paths_of(suggested(materials | layout, calendar)) == set(materials)


def test_a_lecture_may_answer_its_own_questions_and_a_sheet_may_not(calendar: Calendar) -> None:
    text = "Birds\n\nQuestion 1: Why?\n\nAnswer 1: Because they can."
    lectures = {"lectures/birds.md", "lectures/05_birds.md"}
    contents = suggested(dict.fromkeys((*lectures, "lectures/05_exercises.md"), text), calendar)
    assert (paths_of(contents), list(contents.screening.held_back)) == (
        lectures,
        ["lectures/05_exercises.md"],
    )
    sheets = {"lectures/05_birds.md": f"Biology\n\nHomework 3\n\n{text}", "code/05_birds.md": text}
    assert set(suggested(sheets, calendar).screening.held_back) == set(sheets)
