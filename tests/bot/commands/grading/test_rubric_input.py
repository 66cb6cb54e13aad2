"""Points as a grader types them, with and without a rubric."""

from datetime import UTC, datetime

import pytest

from bot.client import Assignment, AssignmentRules, Placement, RubricLine, RubricScore
from bot.commands.grading.rubric_input import (
    Marks,
    apply_rubric,
    marks_continue,
    next_criterion,
    one_number_or_two,
    parse_marks,
    split_by_rubric,
)
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.i18n import N_, using_language
from bot.core.parsing import parser

RUBRIC = (RubricLine(criterion="clarity", points=8), RubricLine(criterion="Proof of it", points=12))
NOW = datetime(2026, 11, 3, tzinfo=UTC)


def assignment(*rubric: RubricLine) -> Assignment:
    return Assignment(
        id="A1",
        title="Clocks",
        instructions="",
        points=20,
        everybodys_due=NOW,
        submissions=0,
        rules=AssignmentRules(rubric=rubric),
        extended_due=None,
        placement=Placement(),
    )


@pytest.mark.parametrize(
    ("word", "marks"),
    [
        ("18", Marks(1800)),
        ("8.25", Marks(825)),
        ("20+2", Marks(2200, bonus=True)),
        ("8+0.5,9", Marks(None, (("", 850), ("", 900)), bonus=True)),
        ("excused", Marks(0, excused=True)),
        ("entschuldigt", Marks(0, excused=True)),
        ("7.5,9", Marks(None, (("", 750), ("", 900)))),
        ("clarity:7,5,proof:9", Marks(None, (("clarity", 750), ("proof", 900)))),
        ("8,9", Marks(None, (("", 800), ("", 900)))),
        ("8,", Marks(None, (("", 800),))),
        ("clarity:8, proof of it : 9", Marks(None, (("clarity", 800), ("proof of it", 900)))),
    ],
)
def test_points_are_one_number_or_one_for_each_line(word: str, marks: Marks) -> None:
    assert parse_marks(word) == marks


@pytest.mark.parametrize(
    ("so_far", "word", "is_more"),
    [
        ("8,", "10", True),
        ("8,", "10,", True),
        ("clarity:", "8,", True),
        ("clarity:8,", "proof:9", True),
        ("8", ",", True),
        ("8 ,", "9", True),
        ("8", ",9", True),
        ("clarity:8", ",proof:9", True),
        ("8", "10", True),
        ("8 10", "9", True),
        ("8", "10,", True),
        ("clarity:8", "proof:9", True),
        ("clarity: 8", "proof:", True),
        ("8", "2nd", False),
        ("8", "nice", False),
        ("clarity:8", "9", False),
        ("clarity:8,proof:9", "Note:", False),
        ("8,10", "9", False),
        ("8,", "ok", False),
        ("8,", "2nd", False),
        ("8", ",ok", False),
        ("8,", ",9", False),
        ("clarity:", "good", False),
        ("8,", "well done: 9", False),
    ],
)
def test_scores_go_on_behind_a_comma_a_colon_and_another_score(so_far: str, word: str, is_more: bool) -> None:
    assert marks_continue(so_far, word) == is_more


@pytest.mark.parametrize(
    ("word", "rubric", "marks"),
    [
        ("7 10", RUBRIC, Marks(None, (("", 700), ("", 1000)))),
        ("7 10, 3", RUBRIC, Marks(None, (("", 700), ("", 1000)), "3")),
        ("7 10", (*RUBRIC, RubricLine(criterion="style", points=5)), Marks(None, (("", 700), ("", 1000)))),
        ("18 10", (), Marks(1800, rest="10")),
        ("8,05", (), Marks(805)),
        ("20+2,5", (), Marks(2250, bonus=True)),
        ("8,5", (RubricLine(criterion="proof", points=20),), Marks(850)),
        ("7.5 10.25", RUBRIC, Marks(None, (("", 750), ("", 1025)))),
        ("clarity:7 proof of it: 10", RUBRIC, Marks(None, (("clarity", 700), ("proof of it", 1000)))),
        ("clarity:7 proof:10 Note:", RUBRIC, Marks(None, (("clarity", 700), ("proof", 1000)), "Note:")),
    ],
)
def test_between_spaces_the_rubric_tells_scores_from_the_beginning_of_the_feedback(
    word: str, rubric: tuple[RubricLine, ...], marks: Marks
) -> None:
    assert split_by_rubric(rubric, parse_marks(word)) == marks


@pytest.mark.parametrize(
    "word", ["", "many", "-1", "1001", "8,,9", "8,x", ":8,9", "clarity:8,999", "clarity:", "1," * 60, "8.555"]
)
def test_what_is_no_points_is_refused(word: str) -> None:
    with pytest.raises(BadValue):
        parse_marks(word)


@pytest.mark.parametrize("word", ["8,9", "proof of it:9,CLARITY:8"])
def test_scores_by_place_or_by_name_come_to_the_same(word: str) -> None:
    scores = (RubricScore(criterion="clarity", points=8), RubricScore(criterion="Proof of it", points=9))
    assert apply_rubric(parse_marks(word), assignment(*RUBRIC)) == (1700, scores)


def test_lines_that_differ_in_their_capitals_alone_each_get_their_own_score() -> None:
    rubric = (RubricLine(criterion="A", points=8), RubricLine(criterion="a", points=12))
    scores = (RubricScore(criterion="A", points=5), RubricScore(criterion="a", points=3))
    assert apply_rubric(parse_marks("A:5,a:3"), assignment(*rubric)) == (800, scores)
    with pytest.raises(BadValue, match="A:8, a:12"):
        apply_rubric(parse_marks("A:5,A:3"), assignment(*rubric))


def test_one_number_is_a_grade_as_a_whole_with_a_rubric_too() -> None:
    assert apply_rubric(Marks(1700), assignment(*RUBRIC)) == (1700, ())


@pytest.mark.parametrize(
    ("word", "why"),
    [
        ("8", None),
        ("8,9,1", "clarity:8, Proof of it:12"),
        ("clarity:8", "clarity:8, Proof of it:12"),
        ("clarity:8,style:9", "clarity:8, Proof of it:12"),
    ],
)
def test_scores_that_do_not_fit_say_what_would(word: str, why: str | None) -> None:
    if why is None:
        assert apply_rubric(parse_marks(word), assignment(*RUBRIC)) == (800, ())
        return
    with pytest.raises(BadValue, match=why):
        apply_rubric(parse_marks(word), assignment(*RUBRIC))


def test_scores_need_a_rubric() -> None:
    with pytest.raises(BadValue, match=r"Clocks.* has no rubric"):
        apply_rubric(parse_marks("8,9"), assignment())


def test_a_rubric_is_asked_for_line_by_line_until_it_is_complete() -> None:
    first = next_criterion(None, RUBRIC)
    assert first is not None
    assert str(first.prompt) == "clarity: how many points, 0 to 8? (1 of 2)"
    with pytest.raises(BadValue, match="0 to 8"):
        first.keep("9")
    second = next_criterion(parse_marks(first.keep("8")), RUBRIC)
    assert second is not None
    assert str(second.prompt) == "Proof of it: how many points, 0 to 12? (2 of 2)"
    whole = parse_marks(second.keep("9"))
    assert next_criterion(whole, RUBRIC) is None
    assert apply_rubric(whole, assignment(*RUBRIC))[0] == 1700


def test_the_first_question_may_be_answered_with_all_the_scores_at_once() -> None:
    first = next_criterion(None, RUBRIC)
    assert first is not None
    assert parse_marks(first.keep("8,9")) == Marks(None, (("", 800), ("", 900)))
    assert parse_marks(first.keep("8 9")) == Marks(None, (("", 800), ("", 900)))
    assert parse_marks(first.keep("clarity:8,proof of it:9")).scores[0] == ("clarity", 800)
    with pytest.raises(BadValue):
        first.keep("8,many")


def test_a_bonus_is_typed_after_a_plus_sign() -> None:
    with pytest.raises(BadValue, match=r"clarity must be 0 to 8, you sent 9\. For a bonus, type 8\+1\."):
        apply_rubric(parse_marks("9,9"), assignment(*RUBRIC))
    assert apply_rubric(parse_marks("8+1,9"), assignment(*RUBRIC))[0] == 1800
    first = next_criterion(None, RUBRIC)
    assert first is not None
    second = next_criterion(parse_marks(first.keep("8+1")), RUBRIC)
    assert second is not None
    assert parse_marks(second.keep("9")) == Marks(None, (("", 900), ("", 900)), bonus=True)


def test_in_german_a_comma_in_the_first_answer_is_a_decimal_comma() -> None:
    first = next_criterion(None, RUBRIC)
    assert first is not None
    with using_language("de"):
        assert first.keep("7,5") == "7.5,"


@pytest.mark.parametrize("word", ["18", "clarity:8", "excused"])
def test_who_gives_a_whole_or_names_a_line_is_not_asked_line_by_line(word: str) -> None:
    assert next_criterion(parse_marks(word), RUBRIC) is None
    assert next_criterion(None, ()) is None


@pytest.mark.parametrize(
    ("line", "points", "feedback"),
    [
        ("8 1/2", 850, None),
        ("8½ Good.", 850, "Good."),
        ("5 .5", 550, None),
        ("17 points", 1700, None),
        ("17 Punkte Gut.", 1700, "Gut."),
        ("17 /20 Good.", 1700, "Good."),
        ("17/20", 1700, None),
        ("17, well argued", 1700, "well argued"),
        ("17: 2 typos", 1700, "2 typos"),
        ("17 Punkte, gut", 1700, "gut"),
        ("17 out of 20 Good.", 1700, "Good."),
        ("17 von 20 Punkten", 1700, None),
        ("17 / 20 points", 1700, None),
        ("17,5 Punkte", 1750, None),
        ("8 1/2 points", 850, None),
        ("20 + 2 bonus", 2200, "bonus"),
        (".5", 50, None),
    ],
)
def test_points_are_read_as_people_write_them(line: str, points: int, feedback: str | None) -> None:
    args = (
        Arg("points", N_("How many?"), parse=parse_marks, goes_on=marks_continue),
        TextArg("feedback", N_("What?")),
    )
    words = parser.parse_arguments(line, args).words
    assert split_by_rubric((), parse_marks(words["points"])).points == points
    assert words.get("feedback") == feedback


@pytest.mark.parametrize(("answer", "total"), [("8.5", 850), ("8 5", 1300)])
def test_it_is_asked_whether_a_decimal_comma_or_two_scores_are_meant(answer: str, total: int) -> None:
    question = one_number_or_two(parse_marks("8,5"), RUBRIC)
    assert question is not None
    assert str(question.prompt).startswith(
        "Is this 8.5 points in all, or 8 for clarity and 5 for Proof of it?"
    )
    with pytest.raises(BadValue, match="can mean both"):
        question.keep("8,5")
    marks = parse_marks(question.keep(answer))
    assert one_number_or_two(marks, RUBRIC) is None
    assert apply_rubric(split_by_rubric(RUBRIC, marks), assignment(*RUBRIC))[0] == total
    assert one_number_or_two(parse_marks("8,9"), RUBRIC) is None


def test_a_plus_sign_in_a_criterion_is_no_bonus() -> None:
    assert not parse_marks("C++:80").bonus
    assert parse_marks("C++:8+2").bonus
