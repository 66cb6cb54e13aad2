"""Which student a row of grades or teams is about."""

import pytest

from bot.client import User
from bot.content.tables.student_rows import StudentRows
from bot.core.bad_values import BadValue
from documents.tables import Row

STUDENTS = StudentRows(
    {"sourced_id": 0, "username": 1, "email": 2},
    [
        User(username="ann", display_name="Ann Kim", role="student", sourced_id="1"),
        User(username="alee", display_name="Ann Lee", role="student", email="Ann@b.example"),
    ],
)


def test_a_known_address_counts_more_than_its_first_part() -> None:
    assert STUDENTS.username(Row(2, ("", "", "ann@b.example"))) == "alee"


def test_the_number_of_one_student_with_the_user_name_of_another_is_refused() -> None:
    with pytest.raises(BadValue, match="1 belongs to ann"):
        STUDENTS.username(Row(2, ("1", "alee", "")))


def test_a_number_without_its_leading_zeros_gets_a_hint_unless_a_name_decides() -> None:
    students = [
        User(username="ann", display_name="Ann Kim", role="student", sourced_id="0047"),
        User(username="bo", display_name="Bo Lee", role="student"),
    ]
    rows = StudentRows({"sourced_id": 0, "name": 1}, students)
    with pytest.raises(BadValue, match=r"0047 belongs to ann\. Spreadsheets drop the leading zeros"):
        rows.username(Row(2, ("47", "")))
    with pytest.raises(BadValue, match="there is no student 470"):
        rows.username(Row(2, ("470", "")))
    assert rows.username(Row(2, ("47", "Ann Kim"))) == rows.username(Row(2, ("0047", ""))) == "ann"


def test_a_number_without_its_leading_zeros_gets_the_hint_in_the_column_of_user_names() -> None:
    students = [
        User(username="ann", display_name="Ann Kim", role="student", sourced_id="0047"),
        User(username="0048", display_name="Bo Lee", role="student"),
    ]
    for typed, meant in ("47", "0047 belongs to ann"), ("48", "0048 belongs to 0048"):
        assert StudentRows({"username": 0}, students).not_found(typed).startswith(meant)


@pytest.mark.parametrize(
    "cells", [("Ann", "", "Ann Lee"), ("", "Lee", "Lee, Ann"), ("Ann", "", "Lee"), ("Ann", "Lee", "Ann")]
)
def test_a_whole_name_counts_more_than_a_part(cells: tuple[str, ...]) -> None:
    students = [
        User(username="ann", display_name="Ann", role="student"),
        User(username="alee", display_name="Ann Lee", role="student"),
    ]
    rows = StudentRows({"given_name": 0, "family_name": 1, "name": 2}, students)
    assert rows.username(Row(2, cells)) == "alee"
