"""Sentences that have code in them, or are about the student's code."""

import pytest

from documents.language.code_in_prose import read_code_in_prose


@pytest.mark.parametrize(
    ("message", "needs_program", "is_searchable"),
    [
        ("why does for i in range(10) print(i) fail", True, False),
        ("my x = int(input()) gives an error", True, False),
        ("why does x = y + 1 give an error", True, False),
        ('print("age: " + 5) doesnt work', True, False),
        ("my loop doesn’t work", True, False),
        ("this code is not working", True, False),
        ("Meine Schleife funktioniert nicht", True, False),
        ("why does my while loop never stop", True, True),
        ("my script fails with connection refused", True, True),
        ("int(input()) fails with a ValueError", False, True),
        ("what does x += 1 mean", False, True),
        ("what does if not done() mean", False, True),
        ("what does for i in range(3): print(i) do", False, True),
    ],
)
def test_a_failure_needs_the_program(message: str, needs_program: bool, is_searchable: bool) -> None:
    code = read_code_in_prose(message)
    assert code is not None
    assert (code.needs_program, code.is_searchable) == (needs_program, is_searchable)


@pytest.mark.parametrize(
    "message",
    [
        "do I get points if my code doesn't compile",
        "my access code doesn't work",
        "this course is not part of my program",
        "why is my function not continuous",
        "Warum ist meine Funktion nicht stetig?",
        "can my function return two values",
        "why does F = m * a fail near the speed of light",
        "why is log_2(n) wrong",
    ],
)
def test_formulas_and_rules_are_no_code(message: str) -> None:
    assert read_code_in_prose(message) is None
