"""Folders as people keep them, and what is wrong in a course file."""

from datetime import date
from pathlib import Path, PurePosixPath
from zoneinfo import ZoneInfo

import pytest

from bot.arguments.weeks import Weeks, week_in
from bot.content.course_folder.contents import read_contents
from bot.content.course_folder.folder import read_directory
from bot.core.bad_values import BadFiles
from bot.core.chat_state import ChatState, using_locale
from bot.core.dates import Calendar
from documents.student_copy import student_text
from tests.bot.course_folder.folders import START, read

BERLIN = ZoneInfo("Europe/Berlin")


@pytest.mark.parametrize(
    ("words", "week", "opens", "due"),
    [
        ("", 1, "03-15 08:00+0100", "03-21 23:59+0100"),
        ("week 3", None, "03-29 08:00+0200", "04-04 23:59+0200"),
        ("Week 2, Sun 9am", 9, "03-28 09:00+0200", "03-28 09:00+0200"),
        ("fri 18:00 +1w", 3, "04-16 18:00+0200", "04-16 18:00+0200"),  # after the break
        ("+7d", 2, "03-29 08:00+0200", "03-29 23:59+0200"),
        ("Woche 0 Freitag", None, "03-12 08:00+0100", "03-12 23:59+0100"),
        ("2027-05-01 10:00:00", None, "05-01 10:00+0200", "05-01 10:00+0200"),
        ("3 may", 2, "05-03 08:00+0200", "05-03 23:59+0200"),
    ],
)
def test_dates_keep_their_time_when_summer_time_begins(
    words: str, week: int | None, opens: str, due: str
) -> None:
    weeks = Weeks(BERLIN, date(2027, 3, 15), breaks=(date(2027, 4, 7),))
    found = weeks.opening(words, week), weeks.due(words, week)
    assert [f"{each.astimezone(BERLIN):%m-%d %H:%M%z}" for each in found] == [opens, due]


def test_weeks_are_read_from_names() -> None:
    weeks = {
        "week03/a": 3,
        "Week 10 - Trees/a": 10,
        "labs/lab_woche-2.pdf": 2,
        "W04_io/a": 4,
        "w3schools.md": None,
    }
    weeks |= {"midweek1.md": None, "week2027/a": None, "week1/week5.md": 1}
    assert {path: week_in(PurePosixPath(path)) for path in weeks} == weeks


def test_a_material_has_the_title_that_its_file_gives_only_to_itself(calendar: Calendar) -> None:
    files = {
        "a.tex": "% \\title{Old}\n\\title[Short]{\\textbf{Heaps} \\& \\\\ trees} \\subtitle{Part~1}",
        "b.tex": r"\title{Algorithms} One.",
        "c.tex": r"\title{Algorithms} Two.",
        "d.tex": r"\title{Lecture \thenumber}",
        "e.md": '+++\ntitle = "Graphs"\n+++\nText',
        "f.md": '---\ntitle: The word "self"\n---\nText',
    }
    titles = [each.content.title for each in read(files, calendar).materials]
    assert titles == ["Heaps & trees: Part 1", "b", "c", "d", "Graphs", 'The word "self"']


def test_a_line_that_a_quiz_loses_is_listed_unless_it_is_the_title(calendar: Calendar) -> None:
    course = START + '[[quiz]]\nfile = "a.md"\ndue = "week 9"'
    quiz = "# Loops\n\n## Loops in C\n\nWhat repeats?\n* a loop\n- a name"
    lines = read({"course.toml": course, "a.md": quiz}, calendar).screening.lines.values()
    assert [line.details[0] for line in lines] == [
        "Not part of a question, and left out: line 3 (“## Loops in C”)."
    ]


FOLDER = {
    "Course.toml": "\ufeff" + START + "ignore = ['week*/todo.md']\r\n",
    "syllabus.md": "---\ntitle: 'The syllabus'\n---\nRules.",
    "Woche 2 - Übung/README.md": "Schleifen\n===\nText",
    "week10/slides.pdf": "%PDF-",
    "week10/src/Main.java": "class Main {}",
    "week10/todo.md": "x",
    "week10/photo.png": "x",
    **dict.fromkeys(
        (
            ".git/HEAD",
            "week10/.DS_Store",
            "week10/~$a.docx",
            "venv/a.py",
            "week10/slides.aux",
            "week10/slides.log",
        ),
        "x",
    ),
}
LEFT_OUT = {
    "README.md": "About the repository.",
    **dict.fromkeys(("Dockerfile", "CODE_OF_CONDUCT.md", "week10/site_libs/a.js"), "x"),
    "week10/run.log": "x",
    "week10/__init__.py": "",
    **dict.fromkeys(
        ("week10/slides.tex", "week10/figures/a.png", "week10/HW1Solution.py", "week10/quiz.txt"), "x"
    ),
    **dict.fromkeys(("Musterlösung.md", "exams/final.md", "class.csv", "homework/tests.py"), "x"),
}


@pytest.mark.parametrize("packed", ["a directory", "its files", "nested on Windows"])
def test_only_what_is_for_students_is_published(packed: str, calendar: Calendar, tmp_path: Path) -> None:
    files = FOLDER | LEFT_OUT
    if packed == "a directory":
        for path, text in files.items():
            (tmp_path / "c" / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "c" / path).write_text(text)
        (tmp_path / "diary.md").write_text("Mine.")
        (tmp_path / "c" / "link.md").symlink_to(tmp_path / "diary.md")
        contents = read_contents(read_directory(tmp_path / "c"), calendar)
    else:
        nested = {f"cs1/cs1/{path}".replace("/", "\\"): text for path, text in files.items()}
        contents = read(files if packed == "its files" else nested, calendar)
    assert [
        (each.content.title, each.content.topic, each.opens and each.opens.date())
        for each in contents.materials
    ] == [
        ("The syllabus", "", None),
        ("Week 10: photo", "Week 10", date(2027, 5, 17)),
        ("Week 10: slides", "Week 10", date(2027, 5, 17)),
        ("Main.java", "Week 10 / src", date(2027, 5, 17)),
        ("Schleifen", "Woche 2: Übung", date(2027, 3, 22)),
    ]
    links = ["link.md"] if packed == "a directory" else []
    assert sorted(line.name for line in contents.screening.lines.values()) == sorted([*LEFT_OUT, *links])


def test_the_styles_and_scripts_of_a_page_are_no_materials(calendar: Calendar) -> None:
    materials = ["lectures/demo_files/app.js", "lectures/slides.html", "lectures/slides_files/example.py"]
    layout = ["lectures/slides_files/theme.css", "lectures/slides_files/reveal/deck.js"]
    contents = read({path: path for path in [*materials, *layout, "README.md"]}, calendar)
    assert [str(each.source.path) for each in contents.materials] == materials


def test_a_pattern_publishes_solutions_only_if_it_names_them(calendar: Calendar) -> None:
    files = {"week1/solution.py": "x = 1", "week1/a.py": "x = 2"}
    everything = f"{START}[[material]]\nfile = 'week*'\nnotify = false\n"
    assert len(read(files | {"course.toml": everything}, calendar).materials) == 1
    named = f"{everything}[[material]]\nfile = 'week*/solution*'\nopens = '+2w'\n"
    solution = read(files | {"course.toml": named}, calendar).materials[1]
    assert (solution.content.unquotable, solution.content.silent, solution.opens.date()) == (
        True,
        True,
        date(2027, 3, 29),
    )


TASK = "[[assignment]]\ntitle = 'A'\npoints = 1\n"


@pytest.mark.parametrize("due", ["week 1 fri 18:00", "2027-03-19 18:00"])
def test_a_file_has_the_courses_zone_wherever_its_sender_is(due: str, calendar: Calendar) -> None:
    files = {"course.toml": f"{START}{TASK}due = '{due}'"}
    (at_home,) = read(files, calendar).assignments
    with using_locale(ChatState(browser_zone="Pacific/Auckland")):
        assert [*read(files, calendar).assignments] == [at_home]


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        (f"{TASK}due = fri 18:00", "line 5: Invalid value. Texts need straight quotes"),
        (f"{TASK}due = 'fri 18:00'", "line 5, due: “fri 18:00” needs a week"),
        (f"{TASK}due = 'week 1 frx'", "line 5, due: “week 1 frx” is not a date"),
        (f"{TASK}week = 3\ndue = 'week 2'", "line 6, due: It must be after"),
        (
            f"{TASK}instructions = '''\n[[quiz]]\ndeu = 1'''\ndeu = 1",
            "line 8, deu: There is no such setting here. Did you mean due?",
        ),
        (
            f"{TASK}due = 'week 1'\n{TASK}due = 'week 2'",
            "line 6: “A” is also the title of course.toml, line 2.",
        ),
        (f"{TASK}due = 'week 1'\nfiles = ['b.py']", "line 6, files: There is no file b.py."),
        (f"{TASK}due = 'week 1'\nrubric = 'a:2'", "line 6, rubric: must add up to 1"),
        (f"{TASK}due = ['week 1']", "line 5, due: Enter one value"),
        (f"{TASK}due = 'week 1'\ngroup = 'Labs'", "line 6, group: There is no [[group]]"),
        (
            "[[assignments]]\ntitle = 'A'",
            "line 2, assignments: There is no such setting here. Did you mean assignment?",
        ),
        ("[[material]]\nfile = 'week1/solution.md'", "line 2: opens is missing."),
        ("[[quiz]]\nfile = 'week1/solution.md'\ndue = 'fri'", "week1/solution.md: "),
        ("[[group]]\nname = 'Labs'\nweight = 'nan'", "line 4, weight: “nan” is not a percentage"),
        (f"{TASK}due = 'fri'\nfile = 'week1/solution*'\npaper = true", "line 2: opens is missing."),
        ("breaks = ['Easter']", "line 2, breaks: “Easter” is not a day"),
        (
            f"{TASK}due = 'week 1'\nid = 'a'\n" * 2,
            "line 11, id: “a” is already the id of course.toml, line 2.",
        ),
        pytest.param("late_days = " + "9" * 5000, "more than 100 digits", id="decimal"),
        pytest.param("breaks = [0x" + "f" * 5000 + "]", "more than 100 digits", id="hexadecimal"),
        pytest.param("a." * 50_000 + "a = 1", "too many dots", id="dotted key"),
        pytest.param("[[announcement]]\nweek = 1\ntext = 'a'\n" * 8000, "the limit is 2", id="entries"),
    ],
)
def test_a_problem_is_named_with_its_file_and_line(text: str, problem: str, calendar: Calendar) -> None:
    with pytest.raises(BadFiles) as raised:
        read({"course.toml": START + text, "week1/solution.md": "Why?\n- a\n- b"}, calendar)
    assert problem in str(raised.value)


def test_weeks_without_a_start_are_not_published_at_once(calendar: Calendar) -> None:
    with pytest.raises(BadFiles, match="start = "):
        read({"course.toml": "# Birds", "week1/a.md": "A."}, calendar)
    contents = read({"week1/a.md": "A.", "week2/b.md": "B."}, calendar)
    assert contents.choices.start.weekday() == 0
    assert [each.opens > calendar.now() for each in contents.materials] == [True, True]


@pytest.mark.slow
@pytest.mark.parametrize("text", [" ", "\n", "# #", "=\n"])
def test_a_long_run_of_characters_does_not_stall_the_search_for_a_title(
    text: str, calendar: Calendar
) -> None:
    assert len(read({"notes.md": text * 100_000 + "x"}, calendar).materials) == 1


@pytest.mark.parametrize("entry", ["", "title = 'Other'\ninstructions = 'First.'"])
@pytest.mark.parametrize(
    "task",
    [
        "---\ntitle: Lab\nexecute:\n  echo: false\n---\nWhy?\n```{r}\nzebra\n```",
        "---\njupytext: {}\n---\n# Lab\nWhy?\n% zebra",
        "# Lab\n\n% A zebra.\n\nWhy?",
    ],
)
def test_a_task_hides_the_same_parts_without_its_beginning(task: str, entry: str, calendar: Calendar) -> None:
    course = f"{START}[[assignment]]\nfile = 'lab.md'\npoints = 5\ndue = 'week 2'\n{entry}"
    (lab,) = read({"course.toml": course, "lab.md": task}, calendar).assignments
    shown = student_text(lab.content.instructions)
    assert ("Why?" in shown, "zebra" in shown) == (True, False)


SPACED = """start = "2027-03-15"
opens = "mon 9:00"
breaks = [ 2027-03-29, "2027-04-05" ]
late_penalty = "5 % / hour"
rules = ["minimum Essay: 40 %"]

[[group]]
name = "Work"
weight = "100 %"

[[assignment]]
file = "week 1.md" # the first
title = "Essay"
points = 10
group = "Work"
opens = "week 1 tue 9:00"
due = "week 2 fri 6:00 pm +1w"
cutoff = "+2 days"
late = "10 % / day"
rubric = "Proof: 8, Style: 2"

  [[announcement]]
  text = "Welcome"
  at = 2027-04-01 10:00:00
"""


@pytest.mark.parametrize("space", ["\xa0", "\u202f"])
def test_a_no_break_space_counts_as_a_space_and_stays_in_texts(space: str, calendar: Calendar) -> None:
    def contents(course_file: str) -> tuple:
        found = read({"course.toml": course_file, "week 1.md": "Write."}, calendar)
        texts = [each.content for each in found.assignments]
        return texts, found.announcements, found.weights, found.weeks.start, found.weeks.breaks

    assert contents(SPACED.replace(" ", space)) == contents(SPACED)
    assert contents(SPACED.replace('03-15"', f'03-15{space}"')) == contents(SPACED)
    text = f"Room{space}4"
    for quote in ('"', "'", '"""'):
        typed = SPACED.replace(" ", space).replace('"Welcome"', f"{quote}{text}{quote}")
        (announcement,) = contents(typed)[1]
        assert announcement.content.text == text
    assert contents(SPACED.replace("Essay", text))[0][0].title == text
