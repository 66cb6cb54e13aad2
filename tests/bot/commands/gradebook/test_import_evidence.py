"""An import needs evidence to match a column with an assignment, and to skip a row."""

from dataclasses import replace

import pytest

from bot.client import User
from bot.content.tables import csv_files
from bot.content.tables.csv_files import BadSheet
from bot.content.tables.grade_columns import guess_columns
from tests.bot.commands.gradebook.sample_book import ADA, BOOK, LINUS, assignment, read

CLASS = replace(BOOK, students=(ADA, LINUS, User(username="sean", display_name="Sean Park", role="student")))
WIDE = "username,A1,A2\nada,7,8\nlinus,5,9\n"
LONG = "username,assignment,points\nada,A1,7\nlinus,A1,5\nada,A2,8\nlinus,A2,9\n"


def proposed(columns: str, titles: str, **options) -> list[str]:
    numbered = enumerate(titles.split(","), start=1)
    assignments = [replace(assignment(f"A{number}"), title=title) for number, title in numbered]
    sheet = csv_files.read(f"username,{columns}\nada{',7' * len(columns.split(','))}".encode())
    guessed = guess_columns(sheet, assignments, BOOK.students, **options)
    assert guessed is not None
    return [each.title for each in guessed.grades.values() if each]


@pytest.mark.parametrize(
    ("columns", "titles"),
    [
        ("WeBWorK 1,WeBWorK 2", "Clocks on paper,Retry lab"),
        ("WeBWorK 1", "Work 1"),
        ("PS 1", "Loops 1"),
        ("1", "Lab 1"),
        ("Final project", "Final exam"),
        ("Reading quiz 1", "Lab quiz 1"),
        ("Lab 1b", "Lab 1a"),
        ("Project 1 report", "Project 1 proposal"),
        ("Assignment: Lab 1 (Real)", "Assignment 1"),
        ("Lab", "Lab 1,Lab 2"),
        ("Quiz 1,Quiz 2", "Quiz"),
    ],
)
def test_no_assignment_is_proposed_without_evidence(columns: str, titles: str) -> None:
    assert proposed(columns, titles) == []


@pytest.mark.parametrize(
    ("column", "title"),
    [
        ("HW01", "Homework 1: Clocks and logs"),
        ("Problem set 3", "PS 3"),
        ("Midterm exam", "Midterm"),
        ("Lab 2 Points Grade <Numeric MaxPoints:5>", "Lab 2"),
        ("Lab 2 Points Grade <Numeric MaxPoints:5 Weight:10>", "Lab 2: Clocks"),
        ("Assignment: HW 1 (Real)", "Homework 1"),
        ("External tool: WeBWorK 1 (Real)", "WW 1"),
        ("HW 1 (10 pts)", "Homework 1: Clocks"),
    ],
)
def test_a_shorter_or_longer_title_is_proposed(column: str, title: str) -> None:
    assert proposed(column, f"Homework 2,Lab 1,{title}") == [title]


@pytest.mark.parametrize(
    ("content", "skipped"),
    [
        (WIDE + "Moyenne,6,8.5\n合計,12,17", {4: "Moyenne", 5: "合計"}),
        (WIDE + ",12,17", {4: ""}),
        (WIDE + "sean,1,\nPromedio,4.33,5.7", {5: "Promedio"}),
        (WIDE + "Class average,61%,80%\nMax,7,9", {4: "Class average", 5: "Max"}),
        ("Name,username,A1\nSnitt,,6\nAda,ada,7\nLinus,linus,5", {2: "Snitt"}),
        (LONG + "Moyenne,A1,6\nSomme,,29", {6: "Moyenne", 7: "Somme"}),
    ],
)
def test_totals_and_averages_are_skipped_and_named(content: str, skipped: dict[int, str]) -> None:
    assert read(content, CLASS).summaries == skipped


@pytest.mark.parametrize(
    "label", ["Average", "Mean", "Median", "Total", "Summe", "Min", "Section 1 average", "Std dev"]
)
def test_similar_names_in_other_sections_do_not_refuse_a_total(label: str) -> None:
    names = "avery", "megan", "medina", "tal", "summer", "mina", "max"
    book = replace(BOOK, students=(ADA, LINUS, *(User(username=f"{each}.lee") for each in names)))
    assert read(f"{WIDE}{label},6,9", book).summaries == {4: label}
    with pytest.raises(BadSheet):
        read(f"{WIDE}Max,6,9", book)


@pytest.mark.parametrize(
    "content",
    [
        WIDE + "saen,6,8.5",
        WIDE + "spark,12,17",
        WIDE + "Mean Park,3,4",
        WIDE + "Max Weber,3,4",
        WIDE + "zoe,6,9",
        WIDE + "zoe@uni.example,6,8.5",
        WIDE + "4711,6,8.5",
        WIDE + "std-017,6,8.5",
        WIDE + ",3,4",
        LONG + "saen,A1,6",
        "username,A1\nada,7\nzoe,6\nlinus,5",
        "username,A1\nada,20\nlinus,20\nzoe,20",
    ],
)
def test_a_row_that_may_be_a_student_is_an_error(content: str) -> None:
    with pytest.raises(BadSheet):
        read(content, CLASS)
