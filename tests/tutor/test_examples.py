"""Requests for an example, code or a formula on the subject of a conversation."""

from dataclasses import replace

import pytest

from tests.solo.real_tutor import pipeline_of_words
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.examples import select_example
from tutor.moves import EXAMPLE, move_called, named_move
from tutor.study.methods import select_without_results
from tutor.types import Answer, Mode, Passage, Place, Question, Turn

DEFINITION = "A stack is a collection that returns its newest item first."
CODE = "plates = []\nplates.append(3)"
WORKED = "Ann puts a red plate on a blue one. Bob takes the red one."
ELSEWHERE = Passage("M2", "Style", "", "Example: comments", "Good code has comments.\n\nwidth = 80", 1.0)


def replies(sections: dict[str, str], *messages: str) -> list[Answer]:
    """The messages follow the definition, with which the first section begins."""
    passages = [Passage("M1", "Notes", "", *each, 1.0, 500 * at) for at, each in enumerate(sections.items())]
    first = Turn("what is a stack", (Place("M1", 0, len(DEFINITION)),), True)
    question, answers = Question("", (ELSEWHERE, *passages), turns=(first,)), []
    for message in messages:
        answers.append(made := pipeline_of_words().answer(replace(question, query=message), Stop()))
        assert made.continues
        turn = Turn(message, tuple(Place("M1", each.start, each.end) for each in made.quotes), True)
        question = replace(question, turns=(*question.turns, turn))
    return answers


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        ("example please", WORKED),
        ("e.g.?", WORKED),
        ("I don't get it, could I get a quick example of that?", WORKED),
        ("explain it with an example", WORKED),
        ("is there an example with that somewhere", WORKED),
        ("stack example", WORKED),
        ("what does that look like", WORKED),
        ("Kannst du mir dafür ein Beispiel geben?", WORKED),
        ("code?", CODE),
        ("got any sample code", CODE),
        ("show me the code for a stack", CODE),
        ("python example", CODE),
        ("how would I write that", CODE),
        ("Wie sieht das im Code aus?", CODE),
    ],
)
def test_a_request_gets_what_belongs_to_the_last_answer(message: str, shown: str) -> None:
    (made,) = replies({"Stacks": f"{DEFINITION}\n\n{CODE}", "Worked example": WORKED}, message)
    assert made.mode is Mode.QUOTED
    assert made.text.endswith(shown)


def test_an_example_that_a_reply_has_highlighted_does_not_come_again() -> None:
    example = "Only the top is free. For example, plates are kept like this."
    sections = {"Stacks": f"{DEFINITION} Older items must wait. {example}"}
    more, again = replies(sections, "more", "example")
    assert (example in more.text, again.quotes) == (True, ())
    first, second = replies(sections, "example", "example")
    assert (first.text.endswith(example), second.quotes) == (True, ())


@pytest.mark.parametrize(
    "example", ["For example, plates are kept like this.", "A pile of 12 plates is one."]
)
@pytest.mark.parametrize("message", ["example", "like what?"])
def test_an_example_that_was_quoted_but_no_highlight_is_shown(example: str, message: str) -> None:
    text = f"{DEFINITION} {example}"
    turn = Turn("what is a stack", (Place("M1", 0, len(text)),), True, (Place("M1", 0, len(DEFINITION)),))
    question = Question(message, (Passage("M1", "Notes", "", "Stacks", text, 1.0),), turns=(turn,))
    assert pipeline_of_words().answer(question, Stop()).text.endswith(example)


def test_each_example_is_shown_once() -> None:
    sections = {"Stacks": f"{DEFINITION}\n\n{CODE}", "Worked example": WORKED}
    first, second, third = replies(sections, "example", "another one", "one more")
    assert (first.text, second.text.endswith(CODE), third.quotes) == (WORKED, True, ())


@pytest.mark.parametrize("wanted", ["example", "code", "formula"])
def test_neither_an_exercise_nor_another_subject_stands_in(wanted: str) -> None:
    sections = {"Stacks": f"{DEFINITION}\n\nExercise 1: Fix this program.\n\n{CODE}", "Queues": "line = []"}
    (made,) = replies(sections, f"{wanted} please")
    assert made.text.startswith(f"I found no {wanted} ")


def test_the_next_example_is_not_shown_if_its_heading_names_something_else() -> None:
    (made,) = replies({"Stacks": DEFINITION, "Example: queues": WORKED}, "example")
    assert not made.quotes


@pytest.mark.parametrize(
    "message",
    [
        "what is the dress code",
        "what is a sample",
        "what is a syntax error",
        "what does this code do",
        "can I use code from the lecture",
        "do we need the formula",
        "thanks for the example",
        "example of a queue",
        "my code is wrong",
    ],
)
def test_other_messages_with_these_words_are_no_requests(message: str) -> None:
    assert named_move(message, "stack") is None


@pytest.mark.parametrize("is_sure", [True, False])
def test_an_example_is_no_surer_than_its_answer(is_sure: bool) -> None:
    passages = [Passage("M1", "Notes", "", "Stack", f"{DEFINITION}\n\n{CODE}", 1.0)]
    first = Turn("what is a stack", (Place("M1", 0, len(DEFINITION)),), is_sure)
    example = select_example(Conversation([first], passages), move_called(EXAMPLE))
    assert (bool(example.spans), example.is_sure) == (True, is_sure)


def test_the_method_for_an_own_result_keeps_its_rules_but_no_other_result() -> None:
    rules = ["The chances of heads and tails obey p + q = 1.", "Both chances of a coin obey p > 0 and q > 0."]
    text = " ".join(["A coin has two chances.", *rules, "For our coin p = 0.7."])
    passages = [Passage("M1", "Notes", "", "Chances of a coin", text, 1.0)]
    spans = select_without_results(
        pipeline_of_words().asking(Stop()), "chances of my coin: I got 3", passages
    )
    shown = " ".join(text[each.start : each.end] for each in spans)
    assert [each in shown for each in (*rules, "0.7")] == [True, True, False]
