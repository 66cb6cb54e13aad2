"""The text format of quizzes, and typed answers."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.client import QuizQuestion
from bot.content.quiz_formats.display import describe
from bot.content.quiz_formats.quiz_text import parse_choices, parse_questions, source
from bot.content.quiz_formats.typed_answers import parse_number
from bot.core.bad_values import BadValue
from bot.core.i18n import using_language

pytestmark = pytest.mark.slow

ONE = QuizQuestion(text="Who elects a leader?", points=1, choices=("the client", "a majority"), right=(1,))
ALL = QuizQuestion(
    text="What has a term?",
    points=2,
    choices=("a number", "two leaders", "a leader"),
    right=(0, 2),
    choose_all=True,
)
NUMBER = QuizQuestion(
    text="What is g?", points=1, number="9.81", tolerance="0.01", explanation="M1\nMeasured in Paris"
)


@pytest.mark.parametrize(
    "words",
    [
        "Who elects a leader?\n- the client\n* a majority",
        "Who elects a leader?\n\n- the client\n\n* a majority\n",
        "1. Who elects a leader? (1 point)\n– the client\n*a majority",
        "1) Who elects a leader?\na) the client\n*b) a majority",
        "Who elects a leader?\n- a) the client\n* b) a majority",
    ],
)
def test_the_usual_ways_to_write_a_question_are_read(words: str) -> None:
    assert parse_questions(words) == (ONE,)


def test_questions_need_no_blank_line_between_them() -> None:
    words = """Who elects a leader?
- the client
* a majority
What has a term? (2 points)
[x] a number
[ ] two leaders
- [X] a leader
What is g?
= 9,81 +- 0,01
> M1
> Measured in Paris"""
    assert parse_questions(words) == (ONE, ALL, NUMBER)


def test_the_source_is_read_as_the_same_questions() -> None:
    for language in ("en", "de"):
        with using_language(language):
            assert parse_questions(source([ONE, ALL, NUMBER])) == (ONE, ALL, NUMBER)


@pytest.mark.parametrize(
    ("words", "problem"),
    [
        ("", "There are no questions."),
        pytest.param("Who?\n" + "~" * 2_001, "Line 2: The limit is 1000", id="long line"),
        pytest.param("Who?\n" * 3_001, "The text has 3001 lines", id="many lines"),
        ("Who?", "Line 1: “Who?” has no answers"),
        ("- a\n* b", "Line 1: Write the question above its answers."),
        ("\nWho?\n- a\n- b", "Line 2: No choice is marked as right"),
        ("Who?\na\n* b", "Line 1: This question has 1 choice"),
        ("Who?\n* a\n- a", "Line 1: The choices must be different"),
        ("Who?\n* a\n- b\n= 3", "Line 4: This question already has an answer."),
        ("How many?\n= 2n", "Line 2: Is “2n” a number or a text?"),
        ("How many?\n= 1,000", "Line 2: “1,000” is ambiguous. Type 1000 or 1.000."),
        ("Who? (5000 points)\n* a\n- b", "Line 1: Enter a number from 0 to 1000; you sent 5000."),
    ],
)
def test_errors_name_the_line(words: str, problem: str) -> None:
    with pytest.raises(BadValue) as bad:
        parse_questions(words)
    assert str(bad.value).startswith(problem)
    assert len(str(bad.value).splitlines()) == 1


def test_the_card_says_how_two_right_choices_count() -> None:
    for marks, line in (
        ("**", "Students choose one, and each right one counts:"),
        ("[x][x]", "Students select all"),
    ):
        first, second = marks[: len(marks) // 2], marks[len(marks) // 2 :]
        questions = parse_questions(f"Which?\n{first} a\n{second} b")
        assert any(each.startswith(line) for each in describe(questions).text.plain.splitlines())


@given(st.text(alphabet="ab1 .,=*-[]x()?\n±", max_size=60))
def test_any_text_is_read_or_refused(words: str) -> None:
    try:
        questions = parse_questions(words)
    except BadValue:
        return
    assert questions


@pytest.mark.parametrize("typed", ["b", "B)", " b. ", "a majority", "A  Majority"])
def test_a_choice_is_typed_as_its_letter_or_text(typed: str) -> None:
    assert parse_choices(ONE, typed) == (1,)


@pytest.mark.parametrize("typed", ["a c", "a and c", "A und C", "c, a", "a;c", "a a c", "ac"])
def test_several_choices_are_typed_in_any_order(typed: str) -> None:
    assert parse_choices(ALL, typed) == (0, 2)


@pytest.mark.parametrize("typed", ["c", "ab", "a b", "3", "?"])
def test_other_answers_are_refused(typed: str) -> None:
    with pytest.raises(BadValue, match="Type one letter, a to b"):
        parse_choices(ONE, typed)


def test_choices_that_are_numbers_are_typed_as_they_are() -> None:
    assert parse_choices(QuizQuestion(text="2 + 1?", points=1, choices=("3", "2", "1"), right=(0,)), "3") == (
        0,
    )


def test_a_number_chooses_unless_the_choices_have_numbers() -> None:
    assert parse_choices(ONE, "2") == (1,)
    assert parse_choices(ALL, "1, 3") == (0, 2)
    for typed in ("0", "12"):
        with pytest.raises(BadValue):
            parse_choices(ONE, typed)
    with pytest.raises(BadValue, match="Type one letter, a to b"):
        parse_choices(
            QuizQuestion(text="How many?", points=1, choices=("1 server", "3 servers"), right=(0,)), "2"
        )


@pytest.mark.parametrize(
    ("typed", "number"), [("9.81", "9.81"), ("9,81", "9.81"), ("−3", "-3"), ("1.000", "1.000")]
)
def test_numbers_are_typed_in_any_language(typed: str, number: str) -> None:
    assert parse_number(typed) == number


def test_a_star_ticks_a_box() -> None:
    (question,) = parse_questions("Who votes?\n[ ] clients\n[*] followers\n[*] candidates")
    assert (question.right, question.choose_all) == ((1, 2), True)
