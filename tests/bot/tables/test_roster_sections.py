"""Sections and assistants in rosters, as school systems write them."""

import pytest

from bot.content.tables.roster_files import read_roster
from bot.core.bad_values import BadValue
from tests.bot.commands.people.rosters import complaints, read


@pytest.mark.parametrize(
    ("columns", "cells", "sections"),
    [
        ("Section", "CS101-01", ["CS101-01"]),
        ("Section Name,Section ID,Groups", "Lab 1,8842,Team 3", ["Lab 1"]),
        ("Child Course ID", "CS101.02", ["CS101.02"]),
        ("Groups", '"Group A, Group B"', ["Group A", "Group B"]),
        ("Groups", "No groups", []),
        ("group1,group2", "A,B", ["A", "B"]),
        ("Lab,Discussion", "1,1", ["Lab 1", "Discussion 1"]),
        ("Übungsgruppe", '"Mo, 10-12; Di, 14:15"', ["Mo 10-12", "Di 14:15"]),
        ("Section", '"Lab (Mon, room 2)"', ["Lab (Mon room 2)"]),
        ("Section", "CS101 Lab 1 and CS101 Lecture", ["CS101 Lab 1", "CS101 Lecture"]),
        ("Section", '"Honors, Lab 1, and Lecture"', ["Honors", "Lab 1", "Lecture"]),
        ("Section", "Logic and Sets 2", ["Logic and Sets 2"]),
        ("Section", "-", []),
    ],
)
def test_sections_are_read(columns: str, cells: str, sections: list[str]) -> None:
    (row,) = read(f"username,name,{columns}", f"ada,Ada,{cells}").rows
    assert list(row.sections) == sections


def test_rows_that_differ_only_in_the_section_are_one_person() -> None:
    head, first = "username,name,role,section", "tom,Tom,TA,1"
    roster = read(head, first, "ada,Ada,Student,1", "tom,Tom,TA,2")
    assert [(row.role, row.sections) for row in roster.rows] == [
        ("assistant", ("1", "2")),
        ("student", ("1",)),
    ]
    assert roster.lines == (2, 3)
    assert complaints(head, first, "tom,Tomas,TA,2") == ["line 3: username: tom is already in line 2"]


def test_the_column_can_be_chosen_or_left_out() -> None:
    table = b"username,name,Section,Kurs\nada,Ada,1,Red"
    assert read_roster(table, {"section": "kurs"}).rows[0].sections == ("Red",)
    assert read_roster(table, {"section": "-"}).rows[0].sections == ()
    with pytest.raises(BadValue, match="no column Lab"):
        read_roster(table, {"section": "Lab"})
