"""Numbers and short texts, from the instructor's line to the grade of the nodes."""

import pytest

from bot.client.quizzes import new_quiz
from bot.content.quiz_formats.quiz_text import parse_questions, source
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_number
from bot.core.bad_values import BadValue
from bot.core.i18n import using_language
from lms_cluster.classroom.quiz_content.quiz_questions import is_right, without_right_answers
from lms_cluster.classroom.quiz_content.typed_answers import is_number, is_tolerance
from lms_cluster.classroom.rules_versions import RULES_VERSION


@pytest.mark.parametrize(
    ("key", "right", "wrong"),
    [
        ("6.02e23 ± 1%", ["6,0 × 10^23", "6.0802E+23", "6*10²³"], ["6.0803e23", "6.02"]),
        ("-200 ± 5 %", ["−190", "-210"], ["200", "-189.99"]),
        ("3/2", ["1.5", "1 1/2", "1½", "6/4", "15e-1"], ["1/2", "1.5000001"]),
        ("12345.6789", ["12 345,678 9", "12\u202f345.6789"], ["12 345"]),
        (
            "1/3",
            ["2/6", "0.333", "0,3333", "0.333333333333333333", "3.33e-1"],
            ["0.3", "0.33", "0.334", "0.3330001"],
        ),
        ("-2/3", ["-0.667", "-0.66667"], ["0.667", "-0.666", "-0.67", "0"]),
        ("1000/3", ["333", "333.3"], ["330", "333.4"]),
        ("1/300", ["0.00333"], ["0.003", "0.0033"]),
        ("100/333", ["0.300"], ["0.301"]),
        ("2999/3000", ["1.00", "0.9997"], ["0.999"]),
        ("1/3 ± 0", ["1/3"], ["0.333"]),
        ("1/32", ["0.03125"], ["0.0313"]),
        ("3.1416", ["3.1416"], ["3.14", "3.142"]),
        ("0.3 +- 0.1", [".2", "0.4"], ["0.40000000000000001"]),
        ("1e-999", ["10^-999"], ["0"]),
        ("9.81 ± 0.01 m/s²", ["9.8", "9.82 m/s^2", "9.81m/s2"], ["9.83 m/s²"]),
        ("50 % ± 2", ["52%", "48"], ["0.5"]),
        ("Straße\n= l'été", ["STRASSE.", "L’e\u0301te\u0301"], ["Strase", "l'ete"]),
        ("Maße", ["maße", "MASSE", "MAẞE"], ["Masse", "masse"]),
        ("Masse", ["MASSE"], ["Maße", "MAẞE"]),
        ("`--amend`", ["—amend"], ["-amend", "—Amend"]),
        ("`a >> b...`", ["a » b…"], ["a > b..."]),
        ('"007"', ["007"], ["7"]),
        ("`x = None`", ["x  = None"], ["x = none", "x = None."]),
    ],
)
def test_an_answer_is_graded_by_its_meaning(key: str, right: list[str], wrong: list[str]) -> None:
    (question,) = parse_questions(f"What?\n= {key}")
    assert parse_questions(source([question])) == (question,)
    (stored,) = new_quiz([question], practice=False).questions
    for typed in [*right, *wrong]:
        answer = typed if question.short_text else parse_number(typed, question.unit)
        assert is_right(stored, answer, RULES_VERSION) == (typed in right), typed
    shown = without_right_answers(stored)
    assert not (shown.number or shown.tolerance or shown.texts)
    assert (shown.unit, shown.short_text) == (question.unit, question.short_text)


@pytest.mark.parametrize(
    "typed", ["5 MW", "5 W", "1/0", "1e1000", "2^10", "1 00", "1 0000", "1,000", "9" * 30, "5 or 6"]
)
def test_what_is_no_number_in_the_unit_is_refused(typed: str) -> None:
    with pytest.raises(BadValue):
        parse_number(typed, "mW")


def test_earlier_rules_know_only_decimals() -> None:
    for version, known in ((8, False), (9, True)):
        assert is_number("1/3", version) == is_number("1e3", version) == is_tolerance("1%", version) == known


def test_a_point_before_three_digits_is_ambiguous_in_german() -> None:
    assert parse_answer_number("13.500", "") == "13.500"
    with using_language("de"):
        with pytest.raises(BadValue, match="13500 oder 13,5000"):
            parse_answer_number("13.500", "")
        assert parse_answer_number("13,5000", "") == "13.5000"
        assert parse_answer_number("6.022e23", "") == parse_answer_number("6,022·10²³", "") == "6.022e23"
        with pytest.raises(BadValue, match="13500e3"):
            parse_answer_number("13.500e3", "")
