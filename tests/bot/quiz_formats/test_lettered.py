"""Questions with lettered choices, in Markdown."""

import pytest

from bot.content.quiz_formats.quiz_files import read_questions
from bot.content.quiz_formats.quiz_text import parse_questions, source

LOOP = "```python\nwhile n:\n    b.pop()\n\n    # Next\n1. x\n---\nanswer: int = 2\n```"
OTHER = "```\npass\n```"
NEXT = "\n\n2. Next?\nA. x\nB. y\nANSWER: B"


@pytest.mark.parametrize(
    ("typed", "choices"),
    [
        (f"A)\n{OTHER}\n*B)\n{LOOP}", (OTHER, LOOP)),
        (f"A)\n\n{OTHER}\n\nB)\n\n{LOOP}\n\nANSWER: B", (OTHER, LOOP)),
        (f"A. {OTHER}\n*B. {LOOP}", (OTHER, LOOP)),
        (f"A. This:\n\n{OTHER}\n\n*B. That:\n\n{LOOP}", (f"This:\n\n{OTHER}", f"That:\n\n{LOOP}")),
        ("A. 1\n   2\n*B. 1 2", ("1\n2", "1 2")),
        ("A. if x:\n  f()\n*B. if x:\n        f()\n    c.g()", ("if x:\n  f()", "if x:\n    f()\nc.g()")),
        ("A. x\n*B. One.\n\n   Two.", ("x", "One.\n\nTwo.")),
        (f"A. x\n*B. {'word ' * 8}\n   end", ("x", f"{'word ' * 8}end")),
    ],
)
def test_choices_keep_their_lines(typed, choices):
    quiz = read_questions(f"1. Which?\n{LOOP}\n{typed}{NEXT}")
    assert [(each.text, each.choices, each.right) for each in quiz.questions] == [
        (f"Which?\n{LOOP}", choices, (1,)),
        ("Next?", ("x", "y"), (1,)),
    ]
    assert not quiz.left_out
    assert parse_questions(source(quiz.questions)) == quiz.questions


def test_output_and_explanations_keep_their_lines():
    assert parse_questions("Output?\n- 1\n  2\n* 1 2")[0].choices == ("1\n2", "1 2")
    quiz = read_questions(f"1. Which?\nA. x\nB. y\nANSWER: A\nExplanation: See\n{LOOP}{NEXT}")
    assert quiz.questions[0].explanation == f"See\n{LOOP}"


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        (f"1. Which?\nA. x\n*B. y\n\n{LOOP}", "Does this code belong"),
        ("1. Which?\nA. x\n*B. y\n\nBecause.\n\nC. z", "cannot place line 5"),
        (f"Which?\n```\nf()\nA. x\nB. y\nANSWER: A\n\nAnd?\n{OTHER}\nA. x\n*B. y", "inside its code"),
        ("Type: MT\n1. Match\na. x = f(1)\n   g(2)\nb. y = 2", "blocks of code"),
    ],
)
def test_a_question_whose_lines_are_unclear_is_left_out(typed, why):
    quiz = read_questions(typed + NEXT)
    assert [each.text for each in quiz.questions] == ["Next?"]
    assert why in quiz.left_out[0]


@pytest.mark.parametrize(
    "first", ["{text}", "**Q{n}.** {text}", "### {n}. {text}", "## Question {n}\n{text}"]
)
@pytest.mark.parametrize("choices", ["A) x\nB) y\nANSWER: B", "a. x\n*b. y"])
@pytest.mark.parametrize("between", ["\n\n---\n\n", "\n---\n", "\n\n***\n## Part two\n\n"])
def test_headings_and_rules_are_part_of_no_question(first, choices, between):
    questions = (f"{first.format(n=n, text='Which?')}\n\n{choices}" for n in (1, 2))
    quiz = read_questions(f"# Quiz\n## Loops\n\n> Take your time.\n\n---\n\n{between.join(questions)}\n\n---")
    assert [(each.text, each.choices) for each in quiz.questions] == [("Which?", ("x", "y"))] * 2
    assert all(line.startswith("Not part of a question") for line in quiz.left_out)


def test_a_number_in_another_style_is_part_of_the_text() -> None:
    quiz = read_questions(f"1. Which?\nQ1: 5\nQ2: 7\nA. x\n*B. y{NEXT}")
    assert [each.text for each in quiz.questions] == ["Which?\nQ1: 5\nQ2: 7", "Next?"]


@pytest.mark.parametrize(("wrong", "is_named"), [("x", True), ("x\n\n   And z.", False)])
def test_a_paragraph_that_only_the_right_choice_has_is_named(wrong: str, is_named: bool) -> None:
    quiz = read_questions(f"1. Which?\nA. {wrong}\n*B. y\n\n   Right, well done.{NEXT}")
    assert any("looks like a comment" in each for each in quiz.remarks) == is_named


def test_a_paragraph_below_the_last_choice_is_named() -> None:
    quiz = read_questions(f"1. Which?\n*A. x\nB. y\n\n   The answer is A.{NEXT}")
    assert "looks like an answer" in quiz.left_out[0]
    quiz = read_questions(f"1. Which?\n*A. x\nB. y\n\n   Only x fits.{NEXT}")
    assert any("looks like a comment" in each for each in quiz.remarks)
