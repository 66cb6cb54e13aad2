"""A line that a grader types is a grade, a comment, or refused: never a grade that they did not mean."""

from datetime import UTC, datetime
from operator import attrgetter

import pytest

from bot.client import (
    Assignment,
    AssignmentRules,
    Comment,
    Deduction,
    GivenGrade,
    PiecePart,
    Placement,
    RubricLine,
)
from bot.commands.grading_queue.typed_lines import Doubt, read_line, read_line_for_part
from bot.core.bad_values import BadValue

pytestmark = pytest.mark.slow


def assignment(*rubric: RubricLine) -> Assignment:
    return Assignment(
        id="A1",
        title="Lab",
        instructions="",
        points=20,
        everybodys_due=datetime.now(UTC),
        submissions=0,
        rules=AssignmentRules(rubric=rubric),
        extended_due=None,
        placement=Placement(),
    )


PLAIN = assignment()
WITH_RUBRIC = assignment(
    RubricLine(criterion="Code style", points=8), RubricLine(criterion="proof", points=12)
)


@pytest.mark.parametrize(
    ("line", "text", "criterion", "amount"),
    [
        ("-2 proof: Say why.", "Say why.", "proof", 200),
        ("−0,5 pts style: Names!", "Names!", "Code style", 50),
        ("–.5 proof is incomplete", "proof is incomplete", "proof", 50),
        ("code style: -1 Tabs", "Tabs", "Code style", 100),
        ("Say why (proof −2)", "Say why", "proof", 200),
        ("-1/2 proof: sign", "sign", "proof", 50),
        ("-2/12 proof: sign", "sign", "proof", 200),
        ("-100% copied", "copied", "", 2000),
        ("Try n = -1 here", None, None, None),
        ("Proof + 2 examples are missing", None, None, None),
        ("Look at f(-1)", None, None, None),
        ("2nd loop never ends", None, None, None),
        ("Line:12 never runs", None, None, None),
        ('"Majority is not half', None, None, None),
    ],
)
def test_comments(line: str, text: str | None, criterion: str, amount: int) -> None:
    expected = (
        Comment(text=line)
        if text is None
        else Comment(text=text, deductions=(Deduction(criterion=criterion, amount=amount),))
    )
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
        ("18/20 2 typos", PLAIN, 1800, "2 typos"),
        ("18 Well done", PLAIN, 1800, "Well done"),
        ("3/20: tests fail", PLAIN, 300, "tests fail"),
        ("17/20: -3 for the tests", PLAIN, 1700, "-3 for the tests"),
        ("20+2 Lovely", PLAIN, 2200, "Lovely"),
        ("80%", PLAIN, 1600, ""),
        ("82,5 % Good", WITH_RUBRIC, 1650, "Good"),
    ],
)
def test_grades(line: str, of: Assignment, earned: int, feedback: str) -> None:
    given = read_line(line, of)
    assert isinstance(given, GivenGrade)
    assert (given.earned, given.feedback) == (earned, feedback)


@pytest.mark.parametrize(
    ("line", "text", "amount"),
    [
        ("-10% no tests", "no tests", 200),
        ("-12,5 % no tests", "no tests", 250),
        ("no tests (-10%)", "no tests", 200),
        ("-1/2 wrong sign", "wrong sign", 50),
        ("-½ wrong sign", "wrong sign", 50),
        ("-1½ wrong sign", "wrong sign", 150),
        ("-1 1/2 wrong sign", "wrong sign", 150),
        ("-3/20 wrong sign", "wrong sign", 300),
        ("minus 0,25 Punkte Vorzeichen", "Vorzeichen", 25),
        ("Say why (-2)", "Say why", 200),
        ("- 2 proofread it", "proofread it", 200),
        ("-1 Note: 2 cases\nare missing", "Note: 2 cases\nare missing", 100),
    ],
)
def test_deductions(line: str, text: str, amount: int) -> None:
    assert read_line(line, PLAIN) == Comment(text=text, deductions=(Deduction(criterion="", amount=amount),))


@pytest.mark.parametrize(
    ("line", "of", "meanings"),
    [
        ("3 tests fail", PLAIN, [300, ()]),
        ("3 Tests schlagen fehl", PLAIN, [300, ()]),
        ("2 points off for style", PLAIN, [("", 200), ()]),
        ("10 points off", PLAIN, [("", 1000), ()]),
        ("5 off for style", PLAIN, [("", 500), ()]),
        ("5 off for style", WITH_RUBRIC, [("Code style", 500), ("proof", 500), ()]),
        ("2 Punkte Abzug", PLAIN, [("", 200), ()]),
        ("deduct 2 for style", PLAIN, [("", 200), ()]),
        ("30 off for style", PLAIN, [()]),
        ("5 offsets are wrong", PLAIN, [500, ()]),
        ("1. Good start", PLAIN, [100, ()]),
        ("17/20 tests pass", PLAIN, [1700, ()]),
        ("10/20 Tests schlagen fehl", PLAIN, [1000, ()]),
        ("18/20 -2 late", PLAIN, [1800, ()]),
        ("18 -2", PLAIN, [1800, ()]),
        ("8 12 -2 late", WITH_RUBRIC, [2000, ()]),
        ("20/20 +2 for the sketch", PLAIN, [2000]),
        ("20/20: Lovely (+2)", PLAIN, [2000]),
        ("50%+2", PLAIN, [1000]),
        ("80% of it works", PLAIN, [1600, ()]),
        ("404 is returned", PLAIN, [()]),
        ("2 loops are enough", WITH_RUBRIC, [()]),
        ("Lovely (+2)", PLAIN, [()]),
        ("line 1 -2 off by one", PLAIN, [()]),
        ("Seite 2 +1 schön", PLAIN, [()]),
        ("adjust -1 late", PLAIN, [()]),
        ("bonus 1 for elegance", PLAIN, [()]),
        ("Fine, but -2 for style", PLAIN, [()]),
        ("Off by one -1.5", PLAIN, [("", 150), ()]),
        ("-2 no tests\n-1 no names", PLAIN, [("", 200)]),
        (
            "-1/2 proof: sign",
            assignment(RubricLine(criterion="proof", points=2)),
            [("proof", 50), ("proof", 100)],
        ),
        ("-10% proof: gap", WITH_RUBRIC, [("proof", 120), ("proof", 200)]),
        ("-2 gap", WITH_RUBRIC, [("Code style", 200), ("proof", 200)]),
    ],
)
def test_what_has_another_meaning_is_asked_about(line: str, of: Assignment, meanings: list[object]) -> None:
    """A meaning is written as the points of a grade, or as the deduction of a comment."""
    doubt = read_line(line, of)
    assert isinstance(doubt, Doubt)
    assert meanings == [
        each.earned
        if isinstance(each, GivenGrade)
        else sum(map(attrgetter("criterion", "amount"), each.deductions), ())
        for each in doubt.meanings
    ]


@pytest.mark.parametrize(
    "line",
    [
        *("7", "9 12", "7,5", "17/50", "120%", "½", "x" * 1001),
        *("-2", "-9 style: tabs", "-21 all", "-1/3 sign", "-1,000 sign", "-2x sign", "-⅓ sign", "-1-2 sign"),
        *("+1", "+1x elegant", "+900 elegant"),
    ],
)
def test_what_could_be_misread_is_refused(line: str) -> None:
    with pytest.raises(BadValue):
        read_line(line, WITH_RUBRIC)


@pytest.mark.parametrize(
    ("line", "of", "expected"),
    [
        ("sort.py:12", PLAIN, Comment(text="sort.py:12")),
        ("sort.py:12 3 tests fail", PLAIN, Comment(text="sort.py:12 3 tests fail")),
        ("“2 proof”:12 Why?", WITH_RUBRIC, Comment(text="“2 proof”:12 Why?")),
        ("proof.tex:3 is short", WITH_RUBRIC, Comment(text="proof.tex:3 is short")),
        (
            "src/a.py:1 a.py:4 -2 Twice",
            PLAIN,
            Comment(text="src/a.py:1 a.py:4 Twice", deductions=(Deduction(criterion="", amount=200),)),
        ),
        (
            "-2 sort.py:12 Slow",
            PLAIN,
            Comment(text="sort.py:12 Slow", deductions=(Deduction(criterion="", amount=200),)),
        ),
        (
            "sort.py:12 -2 proof: Why?",
            WITH_RUBRIC,
            Comment(text="sort.py:12 Why?", deductions=(Deduction(criterion="proof", amount=200),)),
        ),
        (
            "-2 sort.py:12 Slow",
            assignment(RubricLine(criterion="sort.py", points=20)),
            Comment(text="sort.py:12 Slow", deductions=(Deduction(criterion="sort.py", amount=200),)),
        ),
    ],
)
def test_a_line_of_the_work_is_neither_points_nor_a_criterion(line, of, expected) -> None:
    assert read_line(line, of) == expected


@pytest.mark.parametrize("name", ["Point.java", "p.py", "percent.py", "punkte/a.py", "proof-1.tex"])
@pytest.mark.parametrize("before", ["-2", "proof -2", "5"])
@pytest.mark.parametrize("of", [PLAIN, WITH_RUBRIC])
def test_the_name_of_a_file_does_not_change_the_points_before_it(before, name, of) -> None:
    read = read_line(f"{before} {name}:7 Why?", of)
    assert repr(read).replace(name, "main.py") == repr(read_line(f"{before} main.py:7 Why?", of))


@pytest.mark.parametrize("line", ["sort.py:7 style:5 Slow", "style:5 sort.py:7 Slow"])
def test_a_line_of_a_file_that_is_also_a_criterion_is_asked_about(line: str) -> None:
    grade, comment = read_line(
        line, assignment(RubricLine(criterion="sort.py", points=10), RubricLine(criterion="style", points=10))
    ).meanings
    assert (grade.earned, comment) == (1200, Comment(text=line))


@pytest.mark.parametrize(
    ("amount", "hundredths"), [("+1", 100), ("+10%", 200), ("+½", 50), ("+ 2 points:", 200)]
)
def test_a_plus_sign_begins_a_bonus(amount: str, hundredths: int) -> None:
    assert read_line(f"{amount} Elegant.", PLAIN) == Comment(
        text="Elegant.", bonuses=(Deduction(amount=hundredths),)
    )


@pytest.mark.parametrize("line", ["+1 proof: Elegant.", "proof +1 Elegant.", "proof: +1 Elegant."])
def test_a_bonus_names_its_criterion_as_a_deduction_does(line: str) -> None:
    bonus = Deduction(criterion="proof", amount=100)
    assert read_line(line, WITH_RUBRIC) == Comment(text="Elegant.", bonuses=(bonus,))


@pytest.mark.parametrize(
    "line",
    [
        *("-2 style: tabs", "-9 style: tabs", "-25% style: tabs", "+9 style: neat", "style -9 tabs"),
        *("a.py:1 -9 style: tabs", "Tabs (style -9)", "style:5", "10 7"),
    ],
)
def test_points_for_another_part_never_count_for_the_open_one(line: str) -> None:
    with pytest.raises(BadValue, match="only proof"):
        read_line_for_part(line, WITH_RUBRIC, PiecePart(name="proof", maximum=1200))
