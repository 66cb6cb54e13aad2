"""Tables with headings above the names of their columns."""

import io

import pytest
from openpyxl import Workbook

from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.tables.csv_files import BadSheet, read
from bot.content.tables.roster_files import read_roster


@pytest.mark.parametrize(
    ("header", "columns"),
    [
        ("Student,,Homework\nname,username,Clocks", "name,username,Clocks"),
        ("Student,Student,Homework\nname,username,Clocks", "name,username,Clocks"),
        ("Student,Homework\nusername,Clocks", "username,Clocks"),
        (",Homework,Exam\nStudent,Clocks,Final", "Student,Clocks,Final"),
        ("Name,Login,Homework,,Exam\n,,Clocks,Logs,", "Name,Login,Clocks,Logs,Exam"),
        ("Name,Login,Lab,,Exam\n,,1,2,100", "Name,Login,Lab 1,Lab 2,Exam"),
        ("Biology\nName,,Email,Lab\nFirst,Last,,", "First,Last,Email,Lab"),
        ("Login,Lab,,,,\n,1,2,3,4,5", "Login,Lab 1,Lab 2,Lab 3,Lab 4,Lab 5"),
        (",Lab,,Quiz,\nLogin,1,2,1,2", "Login,Lab 1,Lab 2,Quiz 1,Quiz 2"),
        (",Lab,,Quiz,\nLogin,Score,Late,Score,Late", "Login,Lab Score,Lab Late,Quiz Score,Quiz Late"),
    ],
)
def test_both_rows_name_the_columns(header: str, columns: str) -> None:
    cells = ("ada", *"7" * columns.count(","))
    sheet = read(f"{header}\n{','.join(cells)}\n".encode())
    assert (",".join(sheet.columns), [row.cells for row in sheet.rows]) == (columns, [cells])
    assert f"and {sheet.header_line} as column names" in sheet.remark


def test_merged_cells_of_a_workbook_are_read() -> None:
    book, content = Workbook(), io.BytesIO()
    for row in (["Login", "Name", None, "Status"], [None, "First", "Last"], ["ada", "Ada", "Orr", "active"]):
        book.active.append(row)
    for cells in "A1:A2", "B1:C1", "D1:D2":
        book.active.merge_cells(cells)
    book.save(content)
    assert [(x.username, x.display_name) for x in read_roster(content.getvalue()).rows] == [
        ("ada", "Ada Orr")
    ]


@pytest.mark.parametrize(
    "text",
    [
        "Account,Name\nsid,Sid Orr\nada,Ada Paz",
        "Who,Lab\nsid,7\nada,8",
        "Who,Role\nada,student\nbob,teacher",
        "Student,ID,Lab\nPoints Possible,,10\nAda,1,7",
        "Course:,Biology\nusername,1,2,3,4\nada,7,7,7,7\nbob,7,7,7,7",
    ],
)
def test_no_other_row_is_taken_for_names(text: str) -> None:
    sheet = read(text.encode())
    assert (len(sheet.rows), sheet.remark) == (2, "")


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("username,,Lab\nada,Ada,7\nbob,Bob,8", "Column 2 has no name.$"),
        ("username,name,\nada,Ada,student\nbob,Bob,teacher", "line 2: The row has 3 cells"),
        ("email,username,,Lab\n,ada,Ada,7\nb@x.example,bob,Bob,8", "Column 3 has no name.$"),
        ("Grades,,Lab\n,Points,10\nLast name,First name\nOrr,Ada,7", "If line 3 has column names too"),
        ("Wer,,Lab\nKonto,Person,Eins\nada,Ada,7", "If line 2 has column names too, put all names into one"),
    ],
)
def test_a_doubtful_row_is_not_lost(text: str, problem: str) -> None:
    with pytest.raises(BadSheet, match=problem):
        read(text.encode())


@pytest.mark.parametrize("heading", ["Options", "Answers"])
def test_the_choices_of_a_quiz_can_have_a_heading(heading: str) -> None:
    quiz = read_quiz_file("a.csv", f"Question,{heading},,Correct\n,A,B,\nWho hoots?,gull,owl,B\n".encode())
    assert [(each.choices, each.right) for each in quiz.questions] == [(("gull", "owl"), (1,))]
    assert not quiz.left_out
