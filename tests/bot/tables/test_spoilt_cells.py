"""A cell that a spreadsheet has spoilt is repaired if that is certain, and otherwise named."""

from dataclasses import replace
from datetime import date

import pytest
from openpyxl import Workbook

from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.tables import csv_files
from bot.content.tables.csv_files import BadSheet
from bot.content.tables.grade_files import read_grades
from bot.content.tables.roster_files import Roster, read_roster
from bot.content.tables.roster_identities import listed_twice
from tests.bot.commands.gradebook.sample_book import TITLED
from tests.documents.office_files import saved

pytestmark = pytest.mark.slow

ANN = {"username": "ann", "name": "Ann Lee", "student number": "7", "email": "a@x.org", "section": "Lab"}


def roster(*rows: dict[str, str]) -> Roster:
    return read_roster(csv_files.write([[*ANN], *([*(ANN | row).values()] for row in rows)]))


def workbook(*rows: list[object]) -> Workbook:
    book = Workbook()
    for row in rows:
        book.active.append(row)
    return book


@pytest.mark.parametrize(
    "cell",
    [
        "410231.0",
        "410231,00",
        "410,231",
        "410,231.00",
        "410'231",
        "4.10231E+05",
        "4.10231E5",
        "'410231'",
        '="410231"',
        "'410231",
    ],
)
def test_a_number_with_all_its_digits_is_repaired(cell: str) -> None:
    (row,) = roster({"username": cell, "student number": cell}).rows
    assert (row.username, row.sourced_id) == ("410231", "410231")
    book = replace(TITLED, students=[replace(TITLED.students[0], username="410231", sourced_id="410231")])
    for rows in (
        [["student number", "A1"], [cell, "3"]],
        [["username", "assignment", "points"], [cell, "A1", "3"]],
    ):
        assert read_grades(csv_files.read(csv_files.write(rows)), book).grades[0].student == "410231"


@pytest.mark.parametrize("column", ANN)
@pytest.mark.parametrize(
    "cell", ["#DIV/0!", "#NAME?", "#BEZUG!", "Err:502", "######", "4.1E+05", "4.1E5", "#ЗНАЧ!"]
)
def test_a_roster_with_a_lost_value_is_refused(column: str, cell: str) -> None:
    with pytest.raises(BadSheet, match=f"line 2: {column}: a spreadsheet has"):
        roster({column: cell})


@pytest.mark.parametrize(
    ("column", "cell"),
    [
        ("student number", "410.000"),
        ("email", "#N/A"),
        ("section", "2-Jan"),
        ("username", "1-Jan"),
        ("name", "ZoÃ«"),
        ("name", "Zo√´"),
        ("name", "Иван".encode().decode("cp1252")),
        ("name", "Wa??sa"),
        ("student number", "12345678901234500"),
    ],
)
def test_a_doubtful_cell_of_a_roster_is_named(column: str, cell: str) -> None:
    assert (
        f"Line 2: A spreadsheet may have spoilt “{cell}”. Please check it." in roster({column: cell}).remarks
    )


@pytest.mark.parametrize(
    "name", ["JOÃO", "Zoë Größe", "Dvořák", "Иван", "Nguyễn", "René d’Été", "Tomáš Šíša"]
)
def test_a_sound_name_is_not_named(name: str) -> None:
    assert roster({"name": name}).remarks == roster({}).remarks


@pytest.mark.parametrize(
    ("second", "is_named"),
    [
        ({"student number": "8", "name": "A. Lee"}, True),
        ({"student number": "", "name": "Lee, Ann", "email": ""}, True),
        ({"student number": "007", "name": "A. Lee", "email": ""}, True),
        ({"student number": "8", "email": "b@x.org"}, False),
    ],
)
def test_a_person_in_two_rows_is_named(second: dict[str, str], is_named: bool) -> None:
    lines = listed_twice(roster({}, {"username": "alee", **second}), [])
    assert [line[:6] for line in lines] == ["line 3"] * is_named


@pytest.mark.parametrize(
    ("points", "code", "feedback", "named"),
    [
        (0.85, "0%", "", "85%"),
        ("=3+4", "0", "", "=3"),
        (date(2026, 5, 7), "d.m", "", "2026"),
        (3, "0", "#NAME?", "#NAME"),
    ],
)
def test_no_grade_is_made_of_a_spoilt_cell(points: object, code: str, feedback: str, named: str) -> None:
    book = workbook(["username", "assignment", "points", "feedback"], ["ada", "A1", points, feedback])
    book.active["C2"].number_format = code
    with pytest.raises(BadSheet, match=f"line 2: .*{named}"):
        read_grades(csv_files.read(saved(book)), TITLED)


def test_a_quiz_names_spoilt_cells_and_shows_no_hidden_ones() -> None:
    book = workbook(
        ["Question", "Option 1", "Option 2", "Correct"],
        ["A half?", 0.25, date(2026, 1, 2), "2.0"],
        ["For the exam?", "x", "y", 1],
    )
    book.active["B2"].number_format = "0%"
    book.active.row_dimensions[3].hidden = book.active.column_dimensions["D"].hidden = True
    quiz = read_quiz_file("quiz.xlsx", saved(book))
    assert [(each.choices, each.right) for each in quiz.questions] == [(("25%", "2026-01-02"), (1,))]
    assert quiz.remarks == ("Line 2: A spreadsheet may have spoilt “2026-01-02”. Please check it.",)
    assert "hidden in the workbook" in quiz.left_out[0]


@pytest.mark.parametrize("name", ["TRUE", "FALSCH", "24", "24 opiskelijaa"])
def test_a_truth_value_or_a_number_in_place_of_a_name_is_named(name: str) -> None:
    assert f"“{name}”" in str(roster({"name": name}).remarks[0])


STRAY_ROWS = [
    [*ANN],
    ["User Name", "NAME", "Student number", "", ""],
    ["Total", "2", "", "", ""],
    ["Summe:", "2 Personen", "2", "", ""],
    ["", "Grand total", "2", "", ""],
    ["Count: 2", "", "", "", ""],
]


@pytest.mark.parametrize("stray", STRAY_ROWS)
def test_a_second_header_or_a_total_becomes_no_user(stray: list[str]) -> None:
    read = roster({}, dict(zip(ANN, stray, strict=True)), {"username": "bob"})
    assert [row.username for row in read.rows] == ["ann", "bob"]
    assert "Skipped lines with column names or a total: 3" in read.remarks
    assert read.left_out == 0


@pytest.mark.parametrize(("username", "name"), [("sum", "Sum Wong"), ("total", "Al Tot"), ("name", "Name")])
def test_a_person_may_be_called_like_a_column_or_a_total(username: str, name: str) -> None:
    assert len(read_roster(csv_files.write([["username", "name"], [username, name]])).rows) == 1


@pytest.mark.parametrize(
    "rows",
    [
        [["username", "A1"], ["ada", "3"], ["username", "A1"]],
        [["username", "assignment", "points"], ["ada", "A1", "3"], ["username", "assignment", "points"]],
    ],
)
def test_a_second_header_among_grades_is_named(rows: list[list[str]]) -> None:
    with pytest.raises(BadSheet, match="line 3: "):
        read_grades(csv_files.read(csv_files.write(rows)), TITLED)


@pytest.mark.parametrize(
    "rows",
    [
        [["username", "A1"], ["ada", "3"], ["Total", "3"]],
        [["username", "assignment", "points"], ["ada", "A1", "3"], ["Total", "", "3"]],
    ],
)
def test_a_total_among_grades_is_skipped_and_named(rows: list[list[str]]) -> None:
    assert read_grades(csv_files.read(csv_files.write(rows)), TITLED).summaries == {3: "Total"}
