"""A line that a grader types is a grade, a comment, or refused: never a grade that they did not mean."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest

from bot.client import Assignment, AssignmentRules, Comment, Deduction, GivenGrade, RubricLine
from bot.commands.grading_queue.typed_lines import read_line
from bot.core.command import BadValue


def assignment(*rubric: RubricLine) -> Assignment:
    return Assignment("A1", "Lab", "", 20, datetime.now(UTC), 0, AssignmentRules(rubric=rubric), None)


PLAIN = assignment()
WITH_RUBRIC = assignment(RubricLine("Code style", 8), RubricLine("proof", 12))


@pytest.mark.parametrize(
    ("line", "text", "criterion", "amount"),
    [
        ("-2 proof: Say why.", "Say why.", "proof", 200),
        ("−0,5 pts style: Names!", "Names!", "Code style", 50),
        ("–.5 proof is incomplete", "proof is incomplete", "proof", 50),
        ("code style: -1 Tabs", "Tabs", "Code style", 100),
        ("Say why (proof −2)", "Say why", "proof", 200),
        ("Say why (-2)", "Say why", "", 200),
        ("Off by one -1.5", None, None, None),
        ("- 2 proofread it", "proofread it", "", 200),
        ("-1 Note: 2 cases\nare missing", "Note: 2 cases\nare missing", "", 100),
        ("Try n = -1 here", None, None, None),
        ("Look at f(-1)", None, None, None),
        ("2nd loop never ends", None, None, None),
        ("Line:12 never runs", None, None, None),
        ('"Majority is not half', None, None, None),
    ],
)
def test_comments(line: str, text: str | None, criterion: str, amount: int) -> None:
    expected = Comment(line) if text is None else Comment(text, (Deduction(criterion, amount),))
    assert read_line(line, WITH_RUBRIC) == expected


@pytest.mark.parametrize(
    ("line", "of", "earned", "feedback"),
    [
        ("7 12 Good, but n = -1?", WITH_RUBRIC, 1900, "Good, but n = -1?"),
        ("7,5 9,5", WITH_RUBRIC, 1700, ""),
        ("7,5 9 Gut, danke", WITH_RUBRIC, 1650, "Gut, danke"),
        ("8 12+1", WITH_RUBRIC, 2100, ""),
        ("17/20 Fine", WITH_RUBRIC, 1700, "Fine"),
        ("excused", WITH_RUBRIC, 0, ""),
        ("8,5 Fine", PLAIN, 850, "Fine"),
        ("18 2 typos", PLAIN, 1800, "2 typos"),
    ],
)
def test_grades(line: str, of: Assignment, earned: int, feedback: str) -> None:
    given = read_line(line, of)
    assert isinstance(given, GivenGrade)
    assert (given.earned, given.feedback) == (earned, feedback)


@pytest.mark.parametrize(
    "line", ["7", "2 loops are enough", "9 12", "7,5", "-2", "+1 elegant", "85%", "x" * 1001]
)
def test_what_could_be_misread_is_refused(line: str) -> None:
    with pytest.raises(BadValue):
        read_line(line, WITH_RUBRIC)
