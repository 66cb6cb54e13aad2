"""What sync asks, what it remembers, and what it leaves as the chat has decided."""

from datetime import timedelta

import pytest

from bot.client import (
    Assignment,
    AssignmentContent,
    CourseRules,
    GradeGroup,
    LateDayBudget,
    LmsClient,
    Material,
    NewAssignmentWithdrawal,
    NewMaterial,
    NewMaterialVersion,
    NewMaterialWithdrawal,
    NewQuizAnswer,
    NewScheduleChange,
    Scheduled,
    assignment_change,
    weights_change,
)
from bot.content.course_folder.answers import CHOOSE, Answer
from bot.content.course_folder.plan import carry_out
from bot.core.bad_values import BadValue
from tests.bot.client.intercepting import Proceed, intercept
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import TERM, Chats, titles
from tests.bot.course_folder.syncing import planned, request_id, synced, zipped
from tests.lms_cluster.course_files import word_xml
from tests.waiting import eventually

pytestmark = pytest.mark.slow

START = "start = 2026-11-02\n"
TASKS = f'{START}[[assignment]]\nfile = "week*/task.*"\npoints = 10\nopens = "now"\ndue = "sun"\n'


def sheets(*tasks: str, settings: str = "") -> dict[str, str]:
    files = {f"week{n}/task.md": f"# Sheet {n}\n{task}" for n, task in enumerate(tasks, start=1)}
    return {"course.toml": TASKS + settings, **files}


async def tasks_of(chat: Chat) -> list[str]:
    return [
        (await chat.lms.get(Assignment, each.id)).instructions for each in await chat.lms.get_all(Assignment)
    ]


async def test_work_follows_unchanged_content_and_small_edits_and_a_doubt_is_a_question(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, sheets("Do exercises 1 to 5."))
    await ada.lms.submit(request_id(), "A1", "Done.", ())
    retitled = sheets() | {"week1/task.md": "# Recursion\nDo exercises 1 to 6."}
    assert "has 1 submission" in await synced(grace, retitled)
    await synced(grace, sheets("Buy paper.", "Do exercises 1 to 6."))
    assert await tasks_of(grace) == ["Do exercises 1 to 6.", "Buy paper."]

    rewritten = sheets("Buy paper.", "Fold a crane.")
    assert "Is this “Sheet 2”, or new? It has 1 submission." in await synced(grace, rewritten, withdraw=True)
    assert await tasks_of(ada) == ["Do exercises 1 to 6.", "Buy paper."]
    await synced(grace, rewritten, "same 1")
    await synced(grace, sheets("Buy paper.", "Fold a boat."), "new 1")
    assert await tasks_of(ada) == ["Fold a crane.", "Buy paper.", "Fold a boat."]


async def test_an_open_assignment_that_moves_to_a_later_week_is_listed_as_hidden(chat: Chats) -> None:
    grace = await chat("grace")
    course = {"course.toml": TASKS.replace('opens = "now"\n', "")}
    await synced(grace, course | {"week1/task.md": "Fold a crane."})
    assert (await synced(grace, course | {"week2/task.md": "Fold a crane."})).startswith("Hide until")
    assert (await synced(grace, course | {"week3/task.md": "Fold a crane."})).startswith("Change")


async def test_a_block_that_only_another_file_hides_is_held_back(chat: Chats) -> None:
    files = {
        "course.sty": r"\excludecomment{worked} \excludeversion{solution}",
        "a.tex": r"Why? \begin{worked} Because. \end{worked}",
        "b.tex": r"Why? \begin{solution} Because. \end{solution}",
    }
    plan = await planned(await chat("grace"), files)
    assert (list(plan.screening.held_back), [each.key for each in plan.changes]) == (["a.tex"], ["b.tex"])


async def test_a_page_with_a_part_that_only_its_linked_sheet_hides_is_held_back(chat: Chats) -> None:
    link = '<link rel="stylesheet" href="css/site.css">'
    files = {
        "css/site.css": ".k {display: none}",
        "a.html": f"{link}<p class=k>42",
        "b.html": f"{link}<p>Why?",
    }
    assert list((await planned(await chat("grace"), files, "publish ./")).screening.held_back) == ["a.html"]


async def test_a_question_about_an_entry_without_a_file_is_answered_by_its_title(
    chat: Chats, clock: Clock
) -> None:
    grace = await chat("grace")
    await grace.lms.add_assignment(request_id(), "Project", "Build.", 30, clock() + timedelta(days=9))
    course = {"course.toml": f'{START}[[assignment]]\ntitle = "Project"\npoints = 5\ndue = "week 3"'}
    assert "Points: 30 → 5" in await synced(grace, course, "same Project")


async def test_an_id_settles_what_a_new_document_leaves_open(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    with_id = {"course.toml": f'{TASKS}id = "lab"'}
    await synced(grace, with_id | {"week1/task.png": "one"})
    await ada.lms.submit(request_id(), "A1", "Done.", ())
    assert "or new?" in await synced(grace, {"course.toml": TASKS, "week1/task.png": "two"})
    await synced(grace, with_id | {"week3/task.jpg": "two"})
    assert (await ada.lms.download("A1"))[1] == b"two"


async def test_what_was_made_in_the_chat_is_not_taken_over_without_a_question(
    chat: Chats, clock: Clock
) -> None:
    grace = await chat("grace")
    due = clock().replace(day=8, hour=22, minute=59)
    await grace.lms.add_assignment(request_id(), "Essay", "Read.", 10, due)
    await grace.lms.add_assignment(request_id(), "Sheet 2", "Think.", 10, due)
    await grace.lms.post(
        request_id(), NewMaterial(title="Rules", file=await grace.lms.upload("a.md", "text/plain", b"Old."))
    )
    shown = await synced(grace, sheets("Titrate.", "Weigh.") | {"rules.md": "# Rules\nNew."})
    assert shown.count("made in the chat") == 2
    assert await tasks_of(grace) == ["Read.", "Think.", "Titrate."]
    assert (await grace.lms.download("M1"))[1] == b"Old."


async def test_a_course_without_origins_is_adopted(chat: Chats, monkeypatch: pytest.MonkeyPatch) -> None:
    async def store_nothing(*_arguments: object) -> None:
        """Neither 0.3.0 nor an interrupted sync records where items came from."""

    grace = await chat("grace")
    with monkeypatch.context() as patched:
        patched.setattr(LmsClient, "record_sync", store_nothing)
        await synced(grace, TERM)
    await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M1"))
    plan = await planned(grace, TERM)
    assert [line.section.name for line in plan.lines()] == ["HELD_BACK", "KEPT"]
    await synced(grace, TERM)
    assert "Change (1)" in await synced(grace, TERM | {"week1/homework.md": "# Other\nAll new."})


@pytest.fixture
def quick_scheduler(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lms_cluster.node.scheduler.POLL_SECONDS", 0.1)


@pytest.mark.usefixtures("quick_scheduler")
async def test_what_was_withdrawn_or_cancelled_stays_so(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, TERM)
    await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M1"))
    await grace.lms.post(request_id(), NewAssignmentWithdrawal(assignment_id="A2"))
    for id_ in ("P1", "P3"):
        await grace.lms.post(request_id(), NewScheduleChange(scheduled_id=id_))
    for id_ in ("P2", "P4"):
        await grace.lms.post(request_id(), NewScheduleChange(scheduled_id=id_, at=clock()))
    await until_published(grace)
    edited = TERM | {"week1/notes.md": "# Reading\nAll new."}
    assert (await planned(grace, edited)).changes == []
    shown = await synced(grace, edited)
    assert shown.count("It stays withdrawn.") == 4
    assert "It was sent early." in shown
    assert "week2/notes.md: Opens" in shown
    await synced(grace, edited, "new week1/notes.md")
    assert await titles(ada) == ["M2 Loops", "M3 Reading"]


async def until_published(chat: Chat) -> None:
    """Instructors get no event for it."""

    async def nothing_is_scheduled() -> bool:
        return not await chat.lms.get_all(Scheduled)

    await eventually(nothing_is_scheduled)


async def test_a_setting_from_the_chat_lasts_until_the_folder_changes_it_too(chat: Chats) -> None:
    grace = await chat("grace")
    lms = grace.lms
    await synced(grace, TERM)
    old = await lms.get(Assignment, "A1")
    content = AssignmentContent(old.title, old.instructions, 10, old.due + timedelta(days=1), old.rules)
    await lms.change_assignment(request_id(), assignment_change("A1", 0, content))
    await lms.set_course_rules(request_id(), late_days=LateDayBudget(days=9, per_assignment=0))
    await lms.set_grade_weights(
        request_id(),
        weights_change([GradeGroup(name="Homework", weight=100, assignment_ids=("A1",), drop_lowest=0)]),
    )
    await lms.post(
        request_id(),
        NewMaterialVersion(
            material_id="M1",
            material=NewMaterial(
                title="Input", topic="Week 1", file=await lms.upload("b.md", "text/plain", b"B.")
            ),
        ),
    )

    files = TERM | {
        "week1/homework.md": "# Greeting\nPrint a long name.",
        "week3/homework.md": "# Lists\nSort.",
    }
    files["course.toml"] += '[[material]]\nfile = "week1/notes.md"\ntitle = "Reading"\n'
    assert "Kept as decided in the chat (4)" in await synced(grace, files)
    new = await lms.get(Assignment, "A1")
    assert (new.due, new.instructions) == (content.due, "Print a long name.")
    assert (await lms.get_only(CourseRules)).late_days.days == 9
    assert [(each.weight, each.assignment_ids) for each in (await lms.grade_weights()).groups] == [
        (100, ("A1", "A5"))
    ]
    assert (await titles(grace), (await lms.download("M1"))[1]) == (["M1 Reading"], b"B.")

    files["course.toml"] = files["course.toml"].replace('"fri 18:00"', '"fri 19:00"')
    assert (await synced(grace, files)).count("replaces what was changed in the chat: Due\n") == 1
    assert (await lms.get(Assignment, "A1")).due == old.due + timedelta(hours=1)


async def test_one_answer_settles_a_file_also_after_an_edit_or_a_move(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = sheets("Sort.", settings='files = ["*.py", "lab/*"]') | {
        "README.md": "# Syllabus",
        "mine.md": "Mine.",
    }
    names = ("hw_key.py", "hwsol.py", "starter.py", "lab/test1.out", "lab/access.log")
    files |= {f"week1/{name}": f"x = {number}" for number, name in enumerate(names)}

    async def attached() -> set[str]:
        return {file.name for file in (await ada.lms.get(Assignment, "A1")).rules.files}

    assert "README.md: It may be about the folder" in await synced(grace, files, "skip mine.md")
    assert (await titles(ada), await attached()) == ([], {"starter.py", "test1.out", "access.log"})
    await synced(grace, files, "publish README.md", "publish */hw_key.py", "private mine.md")
    files["README.md"] += " 2"
    files["diary.md"] = files.pop("mine.md")
    files["week1/hw2_key.py"], files["week1/hw_key.py"] = files["week1/hw_key.py"], "x = 'another file'"
    await synced(grace, files)
    await synced(grace, files | {"diary.md": "More.", "week1/hw2_key.py": "x = 'edited'"})
    assert await titles(ada) == ["M1 Syllabus 2"]
    assert await attached() == {"starter.py", "test1.out", "access.log", "hw2_key.py"}
    for line in ("skip 99", "same 1", "publish nothing.md", "publish", "erase 1"):
        with pytest.raises(BadValue):
            await planned(grace, files, line)


async def test_a_doubt_alone_withdraws_nothing(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {"a.md": "42"})
    assert "The course has it already" in await synced(grace, {"hw1-key.md": "42"}, withdraw=True)
    assert await titles(ada) == ["M1 a"]
    await synced(grace, {"hw1-key.md": "42"}, "private 1", withdraw=True)
    assert await titles(ada) == []


async def test_the_next_class_gets_no_solution_because_the_last_one_did(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    files = {"README.md": "Rules.", "solution.md": "42", "mine.md": "Mine."}
    await synced(grace, files, "publish *", "private mine.md")
    values = {"term": "Spring", "starts": clock() + timedelta(weeks=9), "began": clock()}
    shown = await grace.preview("newterm")({"ending": "Autumn", **values})
    await grace.run("newterm", **values, basis=shown.prepared)
    lines = (await planned(grace, files)).lines()
    assert [(each.section.name, each.key) for each in lines] == [
        ("HELD_BACK", "solution.md"),
        ("LEFT_OUT", "mine.md"),
    ]


async def test_a_sync_in_a_new_term_does_not_show_all_again(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    files = {
        "README.md": "Rules.",
        "notes.md": "<!-- homeroom: show all -->\n\nWhy?\n\n::: solution\n42\n:::",
    }
    await synced(grace, files)
    values = {"term": "Spring", "starts": clock() + timedelta(weeks=9), "began": clock()}
    shown = await grace.preview("newterm")(values)
    await grace.run("newterm", **values, basis=shown.prepared)
    with pytest.raises(AssertionError, match="homeroom: show all"):  # the nodes refuse that step
        await synced(grace, files)
    assert await titles(grace) == []
    await synced(grace, files, "publish notes.md")
    assert await titles(grace) == ["M2 notes"]


async def test_choosing_a_file_is_no_yes_in_a_later_sync(chat: Chats) -> None:
    """Only the nodes know that the course has the blank sheet."""
    grace = await chat("grace")
    blank = await grace.lms.upload("worksheet.md", "", b"Why?")
    await grace.lms.post(request_id(), NewMaterial(title="Blank", file=blank))
    files = {"README.md": "Rules.", "worksheet_done.md": "Because of 42."}
    for given in ([Answer(CHOOSE, "worksheet_done.md")], []):
        plan = await planned(grace, files, given=given)
        (refusal,) = await carry_out(plan, plan.changes, request_id())
        assert "solution of worksheet.md" in refusal
    assert await titles(grace) == ["M1 Blank"]
    await synced(grace, files, "publish worksheet_done.md")
    assert await titles(grace) == ["M1 Blank", "M2 worksheet done"]


async def test_naming_an_exam_is_no_yes_to_the_solutions_of_last_term(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    files = {
        "course.toml": f'{START}[[material]]\nfile = "midterm.md"\n',
        "midterm.md": "<!-- homeroom: show all -->\n\nWhy?\n\n::: solution\n42\n:::",
    }
    await synced(grace, files)
    values = {"term": "Spring", "starts": clock() + timedelta(weeks=9), "began": clock()}
    shown = await grace.preview("newterm")(values)
    await grace.run("newterm", **values, basis=shown.prepared)
    with pytest.raises(AssertionError, match="homeroom: show all"):
        await synced(grace, files)
    assert await titles(grace) == []


async def test_the_list_names_what_the_nodes_will_refuse_and_what_students_do_not_get(chat: Chats) -> None:
    settings = (
        '[[assignment]]\ntitle = "Oral"\npoints = 1\ndue = "week 2"\npaper = true\nattempts = 2\n'
        '[[announcement]]\nweek = 2\ntext = "Hello."\nsections = ["Nowhere"]\n'
        '[[group]]\nname = "All"\nweight = 100\n[[group]]\nname = "Unused"\nweight = 0\n'
    )
    files = sheets("Add. <!-- 42 -->", settings=settings) | {
        "a.md": "<!--\n# 42\n-->\nText.",
        "scan.pdf": "%PDF-",
    }
    shown = await synced(await chat("grace"), files, "publish scan.pdf")
    assert "Not possible (3)" in shown
    assert shown.count("Removed from the students' copy") == 2


async def test_a_step_that_is_refused_stops_no_other(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {"a.md": "One."})
    plan = await planned(grace, {"a.md": "Two.", "b.md": "Three."})
    await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M1"))
    (refusal,) = await carry_out(plan, plan.changes, request_id())
    assert refusal.startswith("a.md: ")
    assert await titles(ada) == ["M2 b"]


@pytest.mark.usefixtures("quick_scheduler")
async def test_a_week_that_opens_while_the_course_is_read_is_not_withdrawn(
    chat: Chats, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace = await chat("grace")
    files = {"course.toml": START, "week2/a.md": "Later."}
    await synced(grace, files)

    async def read_a_week_later(read_materials: Proceed) -> object:
        clock.pass_by(timedelta(weeks=1))
        await until_published(grace)
        return await read_materials()

    intercept(monkeypatch, "get_all", Material, read_a_week_later)
    plan = await planned(grace, files)
    assert (plan.lines(), plan.new_origins) == ([], [])


async def test_renumbered_exams_without_a_text_are_a_question(chat: Chats) -> None:
    def exams(*weeks: int) -> dict[str, str]:
        entry = '[[assignment]]\ntitle = "Test {}"\npoints = 9\npaper = true\ndue = "week {}"\n'
        return {"course.toml": START + "".join(entry.format(*each) for each in enumerate(weeks, start=1))}

    grace = await chat("grace")
    await synced(grace, exams(2))
    await grace.lms.put_grade(request_id(), "A1 ada", 8, "", 0)
    assert "Change (1)" in await synced(grace, exams(3))
    assert "Is this “Test 1”, or new? It has 1 grade." in await synced(grace, exams(1, 3))
    await synced(grace, exams(1, 3), "new *line 2", "same *line 7")
    assert [each.title for each in await grace.lms.get_all(Assignment)] == ["Test 2", "Test 1"]
    await synced(grace, exams(), "skip Test 2", withdraw=True)
    assert [each.withdrawn for each in await grace.lms.get_all(Assignment)] == [False, True]


HOW_TO_HAND_IN = (
    "Work alone, and name all sources that you have used. Send one file before Sunday night, with your "
    "student number on every page. Late work loses a tenth of its points per day."
)


@pytest.mark.parametrize(
    ("before", "after", "others", "is_same"),
    [
        ("Implement quicksort.", "Implement hashing.", [], False),
        ("Do exercises 1 to 5.", "Do exercises 6 to 9.", [], False),
        ("Solve 2 x + 3 y = 1.", "Solve 3 x + 1 y = 2.", [], False),
        ("Read chapter 3.", "Read chapter 7.", ["Read chapter 4."], False),
        ("Implement quiksort for lists.", "Implement quicksort for lists.", ["Draw."], True),
        ("Implement quicksort.", "Implement quicksort. Hint: use recursion.", ["Draw."], True),
    ],
)
async def test_shared_instructions_do_not_make_two_tasks_the_same(
    before: str, after: str, others: list[str], is_same: bool, chat: Chats
) -> None:
    def folder(task: str) -> dict[str, str]:
        return sheets(*(f"{each} {HOW_TO_HAND_IN}" for each in (task, *others)))

    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, folder(before))
    await ada.lms.submit(request_id(), "A1", "Done.", ())
    (line,) = (await planned(grace, folder(after))).lines()
    assert line.section.name == ("CHANGE" if is_same else "QUESTION")


async def test_the_same_text_with_another_attached_file_is_a_question(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = sheets(HOW_TO_HAND_IN, settings='files = ["sheet.png"]')
    await synced(grace, files | {"week1/sheet.png": "one"})
    await ada.lms.submit(request_id(), "A1", "Done.", ())
    assert "or new?" in await synced(grace, files | {"week1/sheet.png": "two"})


async def test_a_published_file_that_becomes_a_solution_is_held_back(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {"README.md": "Add."}, "publish README.md")
    solved = {"README.md": "# Homework 1 solutions\n42"}
    assert "Held back" in await synced(grace, solved, withdraw=True)
    assert (await ada.lms.download("M1"))[1] == b"Add."
    assert "It is not chosen for students" in await synced(grace, {"private/README.md": "Add."})
    await synced(grace, solved, "publish README.md")
    assert b"42" in (await ada.lms.download("M1"))[1]


async def test_a_private_file_stays_private_beside_a_copy_of_its_old_version(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, {"mine.md": "Mine."}, "private mine.md")
    await synced(grace, {"mine.md": "More.", "old.md": "Mine."})
    assert await titles(grace) == []


async def test_the_file_of_a_quiz_is_not_attached_and_may_be_private(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    quiz = '[[quiz]]\nfile = "week1/check.txt"\nopens = "now"\ndue = "sun +1w"\n'
    questions = {"week1/check.txt": "Name the capital of France.\n= Paris\n"}
    files = sheets("Sort.", settings=f'files = ["*.txt"]\n{quiz}') | questions
    await synced(grace, files)
    assert (await ada.lms.get(Assignment, "A1")).rules.files == ()
    assert "check.txt: It is not chosen" in await synced(grace, sheets("Sort.") | questions)
    assert "Held back" in await synced(grace, sheets("Sort.") | questions, "publish week*/")
    await synced(grace, sheets("Sort.") | questions, "private */check.txt")
    assert (await planned(grace, files)).lines() == []


async def test_packed_quizzes_without_an_entry_are_held_back(chat: Chats) -> None:
    paragraphs = "".join(f"<w:p><w:t>{line}</w:t></w:p>" for line in ("1. Which?", "a) one", "*b) two"))
    files = {
        "a.docx": word_xml(paragraphs),
        "b.zip": zipped({"imsmanifest.xml": "<a/>"}),
    }
    assert (await synced(await chat("grace"), files)).count("a quiz with its answers") == 2


async def test_a_remark_on_a_table_is_listed_with_its_quiz(chat: Chats) -> None:
    grace = await chat("grace")
    course = sheets("Sort.", settings='[[quiz]]\nfile = "week1/check.csv"\ndue = "sun +1w"\n')
    for right in "12":  # a new quiz, then a changed one
        table = f"Question,Option 1,Option 2,Option 3,Correct\nWhich?,x,y,z,{right}\nNo key?,x,y,z,"
        files = course | {"week1/check.csv": table}
        steps, _heading, left_out = (await synced(grace, files)).partition("Left out (1):")
        assert "1 as the first choice" in steps
        assert "No key?" in left_out
    assert "1 as the first choice" not in await synced(grace, files)


async def test_a_sync_names_a_new_unit_of_an_answered_question(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    course = {"course.toml": f'{START}[[quiz]]\nfile = "check.txt"\nopens = "now"\ndue = "week 2 sun"\n'}
    await synced(grace, course | {"check.txt": "How often?\n= 50 ms\n\nHow far?\n= 2 m"})
    converted = course | {"check.txt": "How far?\n= 200 cm\n\nHow often?\n= 0.05 s"}
    unaware = await planned(grace, converted, "same check.txt")
    await ada.lms.post(request_id(), NewQuizAnswer(assignment_id="A1", attempt=1, question=0, number="50"))
    plan = await planned(grace, converted, "same check.txt")
    (step,) = plan.changes
    assert step.effects != unaware.changes[0].effects
    shown = await synced(grace, converted, "same check.txt")
    assert ("Question 2 gets another unit" in shown, "Question 1 gets" in shown) == (True, False)
