"""Exported gradebooks can be imported again; hostile files change nothing."""

import csv
import io
import re
from collections.abc import Callable
from dataclasses import replace
from io import BytesIO
from zipfile import ZipFile

import openpyxl
import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.client import CourseTotal, User
from bot.commands.gradebook.campus_exports import _for_moodle
from bot.content.tables import csv_files
from bot.content.tables.campus_files import canvas_table, moodle_table, only_graded, registrar_table
from bot.content.tables.csv_files import ROWS_MAX, BadSheet
from bot.content.tables.grade_columns import guess_columns, parse_grade_columns
from bot.content.tables.grade_export import canvas_rows, long_rows, workbook_rows
from bot.content.tables.grade_files import FoundGrade, read_grades
from bot.content.tables.gradebook import Gradebook, without_withdrawn
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadValue
from tests.bot.commands.gradebook.sample_book import (
    ADA,
    BOOK,
    LINUS,
    NAMED,
    TITLED,
    assignment,
    book,
    graded,
    read,
)

pytestmark = pytest.mark.slow

TOTALS = {"ada": CourseTotal(percent_hundredths=5125), "linus": CourseTotal(percent_hundredths=10_000)}


def cells(content: bytes) -> list[list[str]]:
    return list(csv.reader(io.StringIO(content.decode("utf-8-sig"), newline="")))


def problems(content: str) -> list[str]:
    with pytest.raises(BadSheet) as caught:
        read(content)
    return [str(problem) for problem in caught.value.problems]


# --- out ---


def test_canvas_gets_its_columns_and_scores_after_lateness() -> None:
    assert cells(csv_files.write(canvas_rows(BOOK))) == [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", "Work A1 (A1)", "Work A2 (A2)"],
        ["    Points Possible", "", "", "", "", "20", "20"],
        ["'=Ada", "", "007", "ada", "", "13.5", "7"],
        ["Linus", "", "", "linus", "", "", "20"],
    ]


def test_moodle_gets_only_numbers_and_no_ids_with_gaps() -> None:
    grades = {**BOOK.grades, ("linus", "A2"): replace(graded(LINUS, "A2", 0), excused=True)}
    content = csv_files.write(moodle_table(replace(BOOK, grades=grades, totals={"ada": TOTALS["ada"]})))
    assert cells(content) == [
        ["Username", "Full name", "Work A1", "Work A2", "Homeroom total"],
        ["ada", "'=Ada", "13.5", "7", "51.25"],
        ["linus", "Linus", "", "", ""],
    ]
    assert [each.score_hundredths for each in read(content).grades] == [1350, 700]


def test_moodle_matches_students_by_their_addresses_if_all_have_one() -> None:
    for address, key in (("ada@example.org", "Email address"), ("", "Username")):
        of = replace(BOOK, students=[replace(each, email=address) for each in BOOK.students])
        assert f"Map the column “{key}”" in _for_moodle(of)[1][0]


def test_the_registrar_gets_numbers_and_names_as_text() -> None:
    of = replace(BOOK, totals=TOTALS)
    content = write_workbook("Gradebook", registrar_table(of, of))
    *row, _grade = openpyxl.load_workbook(BytesIO(content)).active[2]
    assert [(cell.value, cell.data_type) for cell in row] == [("007", "s"), ("=Ada", "s"), (51.25, "n")]


@pytest.mark.parametrize("title", ["Work A2", "A2", "Section", "Email", "Final Score", "Lab (2)", "?", "=1"])
def test_a_column_comes_back_to_its_assignment_whatever_the_title(title: str) -> None:
    of = replace(BOOK, assignments=(replace(assignment("A1"), title=title), assignment("A2")))
    assert read(csv_files.write(canvas_rows(of)), of) == read(csv_files.write(canvas_rows(BOOK)))
    assert read(csv_files.write(canvas_table(of)), of) == read(csv_files.write(canvas_table(BOOK)))


def test_a_column_comes_back_beside_a_withdrawn_assignment_of_the_same_title() -> None:
    twin = replace(assignment("A3"), title="Work A1", withdrawn=True)
    of = replace(BOOK, assignments=(twin, *BOOK.assignments))
    table = csv_files.write(canvas_table(without_withdrawn(of)))
    assert read(table, of) == read(table)


def test_canvas_gets_every_score_and_the_total_but_no_column_without_a_grade() -> None:
    of = replace(BOOK, assignments=(*BOOK.assignments, assignment("A3")), totals=TOTALS)
    rows = canvas_table(only_graded(of))
    assert [row[3:] for row in rows] == [
        ["SIS Login ID", "Section", "Work A1", "Work A2", "Homeroom total"],
        ["", "", "20", "20", "100"],
        ["ada", "", "13.5", "7", "51.25"],
        ["linus", "", "", "20", "100"],
    ]


def test_the_long_form_has_one_row_a_grade_with_everything() -> None:
    header, first, *others = cells(csv_files.write(long_rows(BOOK)))
    row = dict(zip(header, first, strict=True))
    assert (row["username"], row["name"], row["sis_id"]) == ("ada", "'=Ada", "007")
    assert (row["points"], row["deducted"], row["score"], row["late_percent"]) == ("18", "4.5", "13.5", "20")
    assert (row["state"], row["version"], row["graded_at"]) == ("released", "2", "2026-11-03T12:30:00Z")
    assert (row["rubric"], row["feedback"]) == ("clarity:18", "'+Good")
    assert [dict(zip(header, other, strict=True))["state"] for other in others] == ["draft", "released"]


# --- back ---


def test_what_goes_out_as_canvas_has_it_comes_back_the_same() -> None:
    found = read(csv_files.write(canvas_rows(BOOK)))
    assert found.left_out == []
    assert {(each.student, each.assignment_id): each.score_hundredths for each in found.grades} == {
        place: grade.score_hundredths for place, grade in BOOK.grades.items()
    }


def test_what_goes_out_in_full_comes_back_the_same_with_its_versions() -> None:
    found = read(csv_files.write(long_rows(BOOK)))
    assert {(each.student, each.assignment_id): (each.earned, each.version) for each in found.grades} == {
        place: (grade.earned, grade.version) for place, grade in BOOK.grades.items()
    }


@pytest.mark.long
@pytest.mark.parametrize(("rows_of", "feedback"), [(canvas_rows, ""), (long_rows, "Well argued. " * 500)])
def test_what_goes_out_of_a_large_course_comes_back_in_parts_that_are_read(
    rows_of: Callable[[Gradebook], list[list[str]]], feedback: str
) -> None:
    """More rows than one file may have, and more bytes."""
    students = [
        User(username=f"s{number:04}", display_name=f"Student {number}", role="student")
        for number in range(ROWS_MAX + 100)
    ]
    grades = {(each.username, "A1"): replace(graded(each, "A1", 7), feedback=feedback) for each in students}
    large = Gradebook(students, (assignment("A1"),), grades)
    parts = csv_files.write_in_parts(rows_of(large))
    assert len(parts) > 1
    found = [read(part, large).grades for part in parts]
    assert [grade.student for grades in found for grade in grades] == [each.username for each in students]


def test_a_student_is_found_by_login_or_by_the_schools_id() -> None:
    found = read("Student,SIS User ID,SIS Login ID,X (A1)\nAda,007,,8\nLinus,,linus,9,\n")
    assert [(each.student, each.line) for each in found.grades] == [("ada", 2), ("linus", 3)]


def test_a_user_name_is_the_same_in_capitals() -> None:
    assert read("SIS Login ID,X (A1)\nADA,8\n").grades[0].student == "ada"
    assert read("username,assignment,points\nAda,A1,8\n").grades[0].student == "ada"


def test_the_grades_of_a_student_called_as_the_row_of_what_there_was_to_earn_are_not_lost() -> None:
    found = read("Student,SIS Login ID,X (A1)\n Points Possible,,20\nPoints Possible,ada,8\n")
    assert [(each.student, each.score_hundredths) for each in found.grades] == [("ada", 800)]


def test_points_and_versions_that_are_no_numbers_are_told_what_they_must_be() -> None:
    header = "username,assignment,points,version\n"
    assert problems(f"{header}ada,A1,8.5.,\nlinus,A1,8,x\n") == [
        "line 2: points: “8.5.” is not a number",
        "line 3: version: “x” is not a whole number.",
    ]


def test_numbers_are_read_as_spreadsheets_of_any_country_write_them() -> None:
    found = read("SIS Login ID;X (A1);Y (A2)\nada;13,5;7.250\n")
    assert [each.score_hundredths for each in found.grades] == [1_350, 725]
    assert read("username,assignment,points\nada,a1,8.0\n").grades == [FoundGrade(2, "ada", "A1", earned=800)]
    assert read("username;assignment;points\nada;a1;8,5\n").grades[0].earned == 850


def test_fractions_bonus_points_and_excused_students_go_out_and_come_back() -> None:
    excused = replace(graded(LINUS, "A1", 0), points_max=0, excused=True, rubric=())
    of = book(replace(graded(ADA, "A1", 8), hundredths=50), graded(ADA, "A2", 22), excused)
    assert cells(csv_files.write(canvas_rows(of)))[2:] == [
        ["'=Ada", "", "007", "ada", "", "8.5", "22"],
        ["Linus", "", "", "linus", "", "EX", ""],
    ]
    assert of.total_hundredths("linus") == (0, 0)
    for rows in (canvas_rows(of), long_rows(of)):
        found = read(csv_files.write(rows), of)
        assert found.left_out == []
        assert [
            (each.earned or each.score_hundredths, each.bonus, each.excused) for each in found.grades
        ] == [
            (850, False, False),
            (2_200, True, False),
            (None, False, True),
        ]


def test_a_number_that_two_countries_read_differently_is_refused_where_both_can_be_meant() -> None:
    large = Gradebook((ADA,), (assignment("A1", points=1_000),), {})
    for words in ("1,000", "1.000"):
        for content in (
            f"SIS Login ID;X (A1)\nada;{words}\n",
            f"username;assignment;points\nada;A1;{words}\n",
        ):
            with pytest.raises(BadSheet, match=f"line 2: .*: “{words}” is ambiguous: write 1000 or 1"):
                read(content, large)
    assert read("SIS Login ID;X (A1)\nada;0,500\n", large).grades[0].score_hundredths == 50


def test_a_number_in_the_scientific_notation_of_a_narrow_column_is_read() -> None:
    assert read("SIS Login ID;X (A1)\nada;1,75E+01\n").grades[0].score_hundredths == 1750


def test_two_columns_of_one_assignment_are_refused_by_their_names() -> None:
    assert problems("SIS Login ID,Clocks (A1),Corrected (A1)\nada,8,9\n") == [
        "line 1: “Clocks (A1)” and “Corrected (A1)” are both columns of Work A1; remove one of them"
    ]


def long_form(**changed: str) -> str:
    """The first grade as it goes out, with these cells changed."""
    header, first, *_ = long_rows(BOOK)
    row = {**dict(zip(header, first, strict=True)), **changed}
    return csv_files.write([list(row), list(row.values())]).decode()


def test_feedback_is_read_with_the_points_that_it_goes_with() -> None:
    (found,) = read(long_form(feedback="Refresh:\r\npage 3")).grades
    assert (found.earned, found.feedback) == (1_800, "Refresh:\npage 3")
    assert problems("username,assignment,points,feedback\nada,A1,,Fine\n") == [
        "line 2: points: the points are missing; feedback goes with points"
    ]
    long = "x" * 10_001
    assert problems(long_form(feedback=long, version="0"))[0].startswith("line 2: feedback: The limit is")
    # Only the nodes know how much of an exported grade's feedback is the lines of its marks.
    assert read(long_form(feedback=long)).grades[0].feedback == long


def test_what_is_changed_in_the_long_form_and_not_taken_is_named() -> None:
    assert read(long_form(points="17", score="13,5")).left_out == []
    assert read(long_form(score="3", rubric="clarity:3")).left_out == ["score", "rubric"]
    assert read("username,assignment,points,Remark\nada,A1,8,ok\n").left_out == ["Remark"]


def test_columns_that_are_no_assignment_are_named_and_left_out() -> None:
    found = read("SIS Login ID,X (A1),Midterm,Final Score\nada,8,9,80\n")
    assert list(found.left_out) == ["Midterm", "Final Score"]


def scores(*lines: str) -> list[tuple[str, str, int | None]]:
    found = read("\n".join(lines), NAMED).grades
    return [(each.student, each.assignment_id, each.score_hundredths) for each in found]


def test_what_canvas_writes_around_the_grades_is_skipped() -> None:
    found = read(
        "Student,ID,SIS User ID,SIS Login ID,Integration ID,Section,Clocks (A1) (448),Final Score\n"
        ",,,,,,Manual Posting,\n"
        "    Points Possible,,,,,,20.00,(read only)\n"
        '"Lovelace, Ada",1,,ada,,,17.50,91.0\n'
        "Linus,2,,linus,,,N/A,\n"
        '"Student, Test",3,,5f2a0c,,,3,\n'
    )
    assert [(each.student, each.score_hundredths) for each in found.grades] == [("ada", 1750)]
    assert list(found.left_out) == ["Final Score", "Student, Test"]


def test_a_disabled_student_is_skipped_also_by_name() -> None:
    left = User(username="gone", display_name="Edsger Dijkstra", role="student", disabled=True)
    namesake = User(username="ada1", display_name="Ada Lovelace", role="student", disabled=True)
    found = read(
        "name,A1\nAda Lovelace,9\nEdsger Dijkstra,3\n",
        replace(NAMED, disabled={"gone": left, "ada1": namesake}),
    )
    assert [(each.student, each.score_hundredths) for each in found.grades] == [("ada", 900)]
    assert found.left_out == ["gone (disabled)"]


@pytest.mark.parametrize(
    ("system", "lines"),
    [
        ("Canvas", ("Student,SIS Login ID,Two clocks (448),Final Score", '"Lovelace, Ada",ada,8.50,91')),
        (
            "Moodle",
            (
                "First name,Surname,Email address,Assignment: Two clocks (Real),"
                "Assignment: Two clocks (Percentage),Course total (Real)",
                "Ada,Lovelace,ada@uni.example,8.50,42.50 %,90",
            ),
        ),
        (
            "Moodle in German",
            (
                "Vorname;Nachname;E-Mail-Adresse;Aufgabe: Two clocks (Punkte);Kurs gesamt (Punkte)",
                "Ada;Lovelace;ada@uni.example;8,50;90",
            ),
        ),
        (
            "Blackboard",
            (
                "Last Name\tFirst Name\tUsername\tTwo clocks [Total Pts: 20 Score] |574\t"
                "Total [Total Pts: up to 0 Percentage] |575",
                "Lovelace\tAda\tada\t8.50\t42",
            ),
        ),
        (
            "Google Classroom",
            (
                "Last Name,First Name,Email Address,Two clocks",
                "Date,,,15 May 2026",
                "Points,,,20",
                "Lovelace,Ada,ada@uni.example,8.5",
            ),
        ),
        (
            "Gradescope",
            (
                "First Name,Last Name,SID,Email,Two clocks,Two clocks - Max Points,Total Lateness (H:M:S)",
                "Ada,Lovelace,,ada@uni.example,8.5,20.0,00:00:00",
            ),
        ),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_an_assignment_is_found_by_its_title_as_other_systems_write_it(
    system: str, lines: tuple[str, ...]
) -> None:
    sheet = csv_files.read("\n".join(lines).encode())
    assert guess_columns(sheet, TITLED.assignments, TITLED.students) is None
    (grade,) = read_grades(sheet, TITLED).grades
    assert (grade.student, grade.assignment_id, grade.score_hundredths) == ("ada", "A1", 850)


def test_columns_that_name_no_assignment_are_asked_for_with_a_guess() -> None:
    sheet = csv_files.read(b"Wer,HW Logs (20),Clocks,Note\nlinus,7,8,x\nada,5,6,\n")
    guessed = guess_columns(sheet, TITLED.assignments, TITLED.students)
    assert guessed is not None
    titles = {name: each.title for name, each in guessed.grades.items()}
    assert (guessed.student, titles) == ("Wer", {"HW Logs (20)": "Logs", "Clocks": "Two clocks"})
    chosen = parse_grade_columns(guessed.question().keep("yes"))
    assert chosen == {"student": "Wer", "A2": "HW Logs (20)", "A1": "Clocks"}
    found = read_grades(sheet, TITLED, chosen)
    assert [(each.student, each.assignment_id) for each in found.grades[:2]] == [
        ("linus", "A2"),
        ("linus", "A1"),
    ]
    assert found.left_out == ["Note"]
    with pytest.raises(BadValue, match="no column HW 3"):
        guessed.question().keep("A1: HW 3")


@pytest.mark.parametrize("filling", ["[total pts score ", "(1", "x \n ", "- ", "total "])
def test_names_of_columns_full_of_what_systems_append_are_asked_about(filling: str) -> None:
    name = filling * (19_000 // len(filling))
    names = [f"{number} {name}" for number in range(10)]
    sheet = csv_files.read(csv_files.write([["username", *names], ["ada", *("7" for _ in names)]]))
    assert guess_columns(sheet, TITLED.assignments, TITLED.students) is not None


def test_no_id_is_guessed_from_a_number_if_a_known_column_is_numbered_otherwise() -> None:
    assignments = assignment("A2"), replace(assignment("A3"), title="Lab 1")
    sheet = csv_files.read(b"username,Lab 1,Lab 2\nada,7,8")
    assert guess_columns(sheet, assignments, BOOK.students) is None


def test_no_assignment_is_guessed_for_columns_whose_numbers_contradict_the_titles() -> None:
    titles = {"A1": "Lab 1", "A2": "Test 1", "A3": "Final", "A4": "Homework 1"}
    assignments = [replace(assignment(id_), title=title) for id_, title in titles.items()]
    sheet = csv_files.read(b"username,LL1,LL2,LL3,Test 2,HW1\nada,7,8,9,6,5")
    guessed = guess_columns(sheet, assignments, BOOK.students)
    assert guessed is not None
    assert guessed.grades == dict.fromkeys(["LL1", "LL2", "LL3", "Test 2"]) | {"HW1": assignments[3]}


def test_the_total_of_one_assignment_is_asked_about_and_not_its_questions() -> None:
    sheet = csv_files.read(b"username,Total Score,1: Proof (5.0 pts),2.1: Code (5.0 pts)\nada,7,3,4")
    guessed = guess_columns(sheet, TITLED.assignments, TITLED.students)
    assert guessed is not None
    assert guessed.grades == {"Total Score": None}


def test_a_table_of_brightspace_gives_its_students_and_its_maximum() -> None:
    column = "Logs Points Grade <Numeric MaxPoints:5>"
    found = read_grades(csv_files.read(f"Username,{column}\n#ada,4".encode()), TITLED, {"A2": column})
    assert ([each.student for each in found.grades], found.other_maxima) == (["ada"], {"A2": "5"})


def test_the_column_with_the_students_is_asked_for_too() -> None:
    sheet = csv_files.read(b"Wer,A1\nada,7\n")
    guessed = guess_columns(sheet, TITLED.assignments, TITLED.students)
    assert guessed is not None
    assert "Wer: the students" in str(guessed.question().prompt)
    chosen = parse_grade_columns(guessed.question().keep("yes"))
    assert [each.student for each in read_grades(sheet, TITLED, chosen).grades] == ["ada"]


def test_a_file_with_a_row_for_each_grade_can_have_german_columns() -> None:
    sheet = csv_files.read("Benutzername;Aufgabe;Punkte;Rückmeldung\nada;A1;7,5;Gut\n".encode())
    assert guess_columns(sheet, TITLED.assignments, TITLED.students) is None
    (grade,) = read_grades(sheet, TITLED).grades
    assert (grade.student, grade.earned, grade.feedback) == ("ada", 750, "Gut")


@pytest.mark.parametrize(
    ("header", "student"),
    [
        ("username", "ada"),
        ("SIS Login ID", "ada@uni.example"),
        ("Email", "Ada@uni.example"),
        ("LastName,FirstName", "Lovelace,Ada"),
        ("Name", "ada lovelace"),
        ("Student", '"Lovelace, Ada"'),
    ],
)
def test_the_student_of_a_row_is_found_by_what_it_has(header: str, student: str) -> None:
    assert scores(f"{header},A1", f"{student},8.5") == [("ada", "A1", 850)]


def test_the_schools_id_comes_first_as_in_canvas() -> None:
    assert scores("SIS User ID,SIS Login ID,A1", "007,somebody@uni.example,8") == [("ada", "A1", 800)]


def test_two_students_of_one_name_need_their_user_names() -> None:
    twins = replace(
        BOOK, students=(replace(ADA, display_name="Ann Lee"), replace(LINUS, display_name="Ann Lee"))
    )
    with pytest.raises(BadSheet, match="2 students are named Ann Lee; add a column username"):
        read("Name,A1\nAnn Lee,8\n", twins)


def test_grades_of_nobody_are_refused_once() -> None:
    assert problems("Room,A1\nx,8\ny,9\n") == ["line 1: no column has the students; add a column username"]


def test_every_mistake_is_named_by_its_line() -> None:
    assert problems(
        "SIS Login ID,X (A1),Y (A9)\nada,1001,1\nnobody,3,\n,4,\nada,good,\nlinus,1,\nlinus,2,\n"
    ) == [
        "line 1: there is no assignment A9",
        "line 2: Work A1: must be 0 to 1000, you sent 1001",
        "line 3: there is no student nobody",
        "line 4: the user name is missing",
        "line 5: Work A1: “good” is not a number",
        "line 7: linus already has a grade for Work A1 in line 6",
    ]


@pytest.mark.parametrize("points", ["-1", "1e3", "=1+1", "٣", "8.555", "999999", "NaN", "0x8", "8 8"])
def test_points_have_at_most_two_decimals_and_nothing_else(points: str) -> None:
    assert problems(f"username,assignment,points\nada,A1,{points}\n")[0].startswith("line 2: points: ")


@pytest.mark.parametrize("content", ["a,b\n1,2\n", "SIS Login ID,X (A1)\nada,\n", "username,points\nada,8\n"])
def test_a_file_without_grades_is_told_what_it_needs(content: str) -> None:
    with pytest.raises(BadValue, match="username, assignment and points"):
        read(content)


hostile = st.text(st.sampled_from("aA19,;\t\n\"'=+-@()x:é\0 "), max_size=80)


@given(hostile, st.sampled_from(["", "username,assignment,points\n", "SIS Login ID,X (A1),Y (A2)\n"]))
def test_no_text_breaks_the_reader_or_names_who_is_not_there(body: str, header: str) -> None:
    try:
        found = read(header + body)
    except BadValue as refused:
        assert str(refused)
    else:
        assert all(each.student in {"ada", "linus"} for each in found.grades)


def test_a_cell_of_the_workbook_has_the_digits_that_the_gradebook_shows() -> None:
    with ZipFile(BytesIO(write_workbook("Gradebook", [[94.15, 90.0, None, 7]]))) as workbook:
        sheet = workbook.read("xl/worksheets/sheet1.xml").decode()
    assert re.findall('t="n"><v>(.*?)</v>', sheet) == ["94.15", "90", "7"]


def test_the_workbook_has_numbers_and_can_be_imported_again() -> None:
    rows = workbook_rows(BOOK)
    scores = {cell for row in rows[2:] for cell in row[5:]}
    assert all(isinstance(cell, float) for cell in scores - {""})
    found = read(write_workbook("Gradebook", rows)).grades
    expected = read(csv_files.write(canvas_rows(BOOK))).grades
    assert [(each.student, each.score_hundredths) for each in found] == [
        (each.student, each.score_hundredths) for each in expected
    ]


def test_withdrawn_assignments_count_in_no_total() -> None:
    grades = (graded(ADA, "A1", 18), replace(graded(ADA, "A2", 7), withdrawn=True))
    withdrawn = replace(assignment("A2"), withdrawn=True)
    full = replace(book(*grades), assignments=(assignment("A1"), withdrawn))
    assert full.total_hundredths("ada") == (2500, 4000)
    shown = without_withdrawn(full)
    assert shown.total_hundredths("ada") == (1800, 2000)
    assert [each.id for each in shown.assignments] == ["A1"]


def test_a_column_with_a_title_that_looks_like_an_id_belongs_to_that_title() -> None:
    course = replace(BOOK, assignments=(assignment("A1"), replace(assignment("A2"), title="A1")))
    found = read("username,A1,Work A1 (A1)\nada,3,4", course).grades
    assert [(each.assignment_id, each.score_hundredths) for each in found] == [("A2", 300), ("A1", 400)]
    (chosen,) = read_grades(csv_files.read(b"username,HW\nada,3"), course, {"A1": "HW"}).grades
    assert chosen.assignment_id == "A1"


def test_a_row_with_a_title_that_looks_like_an_id_belongs_to_that_title_except_in_an_export() -> None:
    course = replace(BOOK, assignments=(assignment("A1"), replace(assignment("A2"), title="A1")))
    (typed,) = read("username,assignment,points\nada,A1,3", course).grades
    (exported,) = read("username,assignment,title,points\nada,A1,Work A1,3", course).grades
    assert (typed.assignment_id, exported.assignment_id) == ("A2", "A1")


def test_a_column_whose_name_is_a_very_long_number_gets_no_guess() -> None:
    sheet = csv_files.read(b"username,A1," + b"7" * 5000 + b"\nada,3,4")
    assert guess_columns(sheet, BOOK.assignments, BOOK.students) is None


def test_reading_a_workbook_writes_no_cell_to_the_log(recwarn: pytest.WarningsRecorder) -> None:
    workbook, content = openpyxl.Workbook(), io.BytesIO()
    workbook.active.append(["username", "A1", "born"])
    workbook.active.append(["ada", 3, 47110815])
    workbook.active["C2"].number_format = "yyyy-mm-dd"  # too large for a date
    workbook.save(content)
    assert [each.score_hundredths for each in read(content.getvalue()).grades] == [300]
    assert not [each for each in recwarn if "47110815" in str(each.message)]
