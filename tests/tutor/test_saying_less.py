"""What a reply leaves out: exercises, the old subject, unrelated passages, and others' feedback."""

import pytest

from protos import tutor_pb2
from tests.solo.real_tutor import pipeline_of_words
from tutor.cancellation import Stop
from tutor.service.codec import cache_key
from tutor.types import Answer, Passage, Place, Question, Turn

RECURSION = Passage(
    "M1",
    "Notes",
    "",
    "Recursion",
    "Recursion is a function that calls itself. It does not work without a base case.",
    1.0,
)
KEYS = Passage("M2", "Notes", "", "Dictionaries", "Looking up a missing key raises a KeyError.", 1.0)
FILES = Passage("M3", "Notes", "", "Files", "A file stays open until the block ends.", 1.0)


def answer(message: str, *passages: Passage, turns: tuple[Turn, ...] = ()) -> Answer:
    return pipeline_of_words().answer(
        Question(message, (*passages, RECURSION, KEYS, FILES), turns=turns), Stop()
    )


@pytest.mark.parametrize(
    ("heading", "text"),
    [
        ("Tuples", "1. Why are tuples immutable?\n2. What is a set?"),
        ("Tuples", "Explain why tuples are immutable."),
        ("Tuples", "Exercise 3: Why are tuples immutable? Think of hashing."),
        ("4.2 Review questions", "State why tuples are immutable."),
        ("Exercises", "Why are tuples immutable? Give two reasons."),
        ("Exercises", "1. This program forgets that tuples are immutable. Fix it."),
        ("Exercises", "1. Fix this program.\n\nn = 1\n\ntuples = immutable(n)\n2. What is a set?"),
        ("Exercises", "tuples = immutable(n)\n\n2. What is a set?"),
        ("Challenge", "Unlike lists, tuples are immutable. Can you say why?"),
    ],
)
def test_an_exercise_that_asks_the_question_is_not_its_answer(heading: str, text: str) -> None:
    exercise = Passage("M4", "Notes", "", heading, text, 1.0)
    assert answer("Why are tuples immutable?", exercise).quotes == ()
    reason = Passage("M5", "Notes", "", "Tuples", "Tuples are immutable so that they can be hashed.", 1.0)
    assert answer("Why are tuples immutable?", exercise, reason).text == reason.text


@pytest.mark.parametrize(
    ("message", "heading", "text"),
    [
        ("Why are tuples immutable?", "Tuples", "Why are tuples immutable? So that they can be hashed."),
        ("Why are tuples immutable?", "Exercises", "Why are tuples immutable? Answer: they can be hashed."),
        ("Which exercise is about tuples?", "Exercises", "Explain why tuples are immutable."),
        ("Must I explain my steps?", "Rules", "Explain all your steps."),
    ],
)
def test_solutions_and_rules_are_no_exercises(message: str, heading: str, text: str) -> None:
    assert text in answer(message, Passage("M4", "Notes", "", heading, text, 1.0)).text


@pytest.mark.parametrize(
    "message",
    [
        "`for i in range(5) print(i)` why does this not work",
        "why is this wrong: len(5)",
        "it says KeyError",
        "where is the cafeteria",
    ],
)
def test_a_new_subject_ends_the_old_one(message: str) -> None:
    made = answer(message, turns=(Turn("what is recursion", (Place("M1", 0, 42),), True),))
    assert not made.continues


@pytest.mark.parametrize(
    ("message", "continues"),
    [("who calls the plumber", False), ("and who calls the plumber", True), ("who calls it", True)],
)
def test_a_word_shared_with_the_last_answer_is_not_enough_to_continue(message: str, continues: bool) -> None:
    turns = (Turn("what is recursion", (Place("M1", 0, 42),), True),)
    assert answer(message, turns=turns).continues == continues


@pytest.mark.parametrize("asked", ["为什么元组不可变？", "لماذا لا تتغير الصفوف؟"])
def test_an_exercise_is_recognised_by_the_question_mark_of_any_script(asked: str) -> None:
    assert answer(asked, Passage("M4", "Notes", "", "", f"1. {asked}", 1.0)).quotes == ()


def test_a_passage_that_may_help_comes_without_unrelated_ones() -> None:
    made = answer("my word counter stops with KeyError: 'the' after lunch")
    assert [quote.text for quote in made.quotes] == [KEYS.text]


def test_a_passage_that_may_help_ends_before_an_exercise() -> None:
    text = "Tuples are sorted by a copy.\n\nExercise 1: Can tuples be sorted in place?"
    made = answer("Can tuples be sorted in place?", Passage("M4", "Notes", "", "Tuples", text, 1.0))
    assert [quote.text for quote in made.quotes] == ["Tuples are sorted by a copy."]


@pytest.mark.parametrize("between", ["Solution:", "We now return to the lecture."])
def test_code_after_the_end_of_an_exercise_is_quoted(between: str) -> None:
    code = "tuples = immutable(n)"
    passage = Passage("M4", "Notes", "", "Sets", f"Exercise 1: What is a set?\n\n{between}\n\n{code}", 1.0)
    assert any(code in quote.text for quote in answer("Are tuples immutable?", passage).quotes)


def test_a_bare_request_for_an_example_means_the_opened_item() -> None:
    rule = Passage("M4", "Sets", "", "Sets", "A set has no duplicates. " * 30, 1.0)
    example = Passage("M4", "Sets", "", "Uses", "Suppose that two guests have the same name.", 1.0, 800)
    elsewhere = Passage("M5", "Loops", "", "Example", "This example counts to ten.", 1.0)
    made = pipeline_of_words().answer(
        Question("example please", (elsewhere,), opened=(rule, example)), Stop()
    )
    assert ([quote.text for quote in made.quotes], made.refers_to_opened) == ([example.text], True)


def test_a_question_about_the_purpose_of_a_long_material_gets_its_beginning() -> None:
    rule = Passage("M4", "Sets", "", "Sets", "A set has no duplicates. " * 30, 1.0)
    task = Passage("M4", "Sets", "", "Tasks", "Count the guests without a loop.", 1.0, 800)
    made = pipeline_of_words().answer(Question("what is it for", (), opened=(rule, task)), Stop())
    assert made.quotes[0].text.startswith("A set has no duplicates.")


@pytest.mark.parametrize("message", ["IndexError: pop from empty list", "my robot stops with IndexError"])
def test_an_error_message_is_quoted_with_the_example_that_causes_it(message: str) -> None:
    text = "The last plate can be taken only once.\n\n>>> plates.pop()\nIndexError: pop from empty list"
    made = answer(message, Passage("M4", "Notes", "", "Stacks", text, 1.0))
    assert [quote.text for quote in made.quotes] == [text]


@pytest.mark.parametrize(
    ("message", "quotes"),
    [
        ("KeyError: 'blue whale'", [KEYS.text]),
        ('KeyError: "blue whale"', [KEYS.text]),
        ("AssertionError: 'blue whale' != 'b'", []),
        ('NumberFormatException: For input string: "blue whale"', []),
        ("ValueError: can't convert 'blue whale'", []),
    ],
)
def test_the_values_in_an_error_message_are_not_its_subject(message: str, quotes: list[str]) -> None:
    whales = Passage("M4", "Notes", "", "Whales", "The blue whale is the largest animal.", 1.0)
    assert [quote.text for quote in answer(message, whales).quotes] == quotes
    turns = (Turn("what is recursion", (Place("M1", 0, 42),), True),)
    assert [quote.text for quote in answer(message, whales, turns=turns).quotes] == quotes


@pytest.mark.parametrize(
    "message",
    [
        "ModuleNotFoundError: No module named 'pandas'",
        "NameError: name 'pandas' is not defined",
        "AttributeError: module 'pandas' has no attribute 'read'",
    ],
)
def test_the_names_in_an_error_message_are_its_subject(message: str) -> None:
    setup = Passage("M4", "Notes", "", "Pandas", "Run pip install pandas, and then import pandas.", 1.0)
    assert [quote.text for quote in answer(message, setup).quotes] == [setup.text]


@pytest.mark.parametrize(
    "message", ["NameError: name 'b' is not defined", "AttributeError: 'B' object has no attribute 'c'"]
)
def test_a_single_letter_in_an_error_message_is_not_its_subject(message: str) -> None:
    nodes = Passage("M4", "Notes", "", "Node B", "Node B sends its clock to node C.", 1.0)
    assert nodes.text not in answer(message, nodes).text


def test_students_with_different_feedback_share_no_cached_answer() -> None:
    def key(feedback: str) -> bytes:
        opened = tutor_pb2.Context(passages=[tutor_pb2.Passage(text=feedback)])
        return cache_key(tutor_pb2.GetLLMAnswerRequest(query="what does this mean", opened=opened))

    assert key("Too short.") != key("Too long.")
