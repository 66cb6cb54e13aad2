"""Quizzes with code and Markdown are kept as they were typed, and doubtful lines are asked about."""

import random
import re

import pytest

from bot.client import QuizQuestion
from bot.content.quiz_formats.markdown import formatted
from bot.content.quiz_formats.quiz_files import read_questions
from bot.content.quiz_formats.quiz_text import parse_choices, parse_questions, source
from bot.core.bad_values import BadValue
from bot.core.i18n import using_language
from bot.core.richtext import Style
from documents.language.typed_text import dedent

ANSWERS = "\n- no\n* yes"


@pytest.mark.parametrize(
    "choice",
    [
        *("sin(x) cos(x)", "O(n) space", "a) and b)", "**", "--", "*p", "-1", "x**2 + y**2", "__init__"),
        *("[]", "[x]", "[] + []", r"\*", "&lt;", "<b>", "# 1", "a  b", "`a`", "= 3", "> 3", "___"),
        "5\xa0km",
    ],
)
def test_a_choice_is_kept_as_typed(choice: str) -> None:
    for marks, right in (("*-", 0), ("-*", 1)):
        (question,) = parse_questions(f"Which?\n{marks[0]} {choice}\n{marks[1]} other")
        assert (question.choices, question.right, question.choose_all) == ((choice, "other"), (right,), False)


@pytest.mark.parametrize(
    "code",
    [
        "while n:\n    n -= 1\n\n\tprint(n)",
        "int *q = &k;\n*q = 7;",
        "*q = 7;\n*r = 8;\nputs(s);",
        "int k = 1;\n--k;",
        "x = 1\n# Twice\nx *= 2",
        "```yaml\n- a\n* b\n= 3\n---\n# Title\n\n> c\n```",
        "~~~\n```\n- a\n~~~",
        ">>> 1 + 1",
        "**Not** the first.\n*Hint:* none.",
        "___",
        "Is it 5\xa0km\xa0?",
        "*Hint:* none.\n*Note:* this.",
    ],
)
def test_the_lines_of_a_question_are_kept_as_typed(code: str) -> None:
    text = f"What happens?\n{code}"
    assert parse_questions(f"{text}{ANSWERS}\n\n{text}{ANSWERS}") == 2 * (
        QuizQuestion(text=text, points=1, choices=("no", "yes"), right=(1,)),
    )


@pytest.mark.parametrize(
    ("words", "left_out"),
    [
        ("**One?**{}\n\n**Two?**{}", ()),
        ("One?{}\n**2. Two?**{}", ()),
        ("# Birds\n\nOne?{}\n\n---\n\n## Trees\nTwo?{}\n***", ("line 1", "line 9")),
        ("___\n\nOne?{}\n\n___\n\nTwo?{}\n_____", ()),
        ("One?{}\n___\n## Two?{}", ()),
        ("Birds\n=====\nOne?\n---{}\n* * *\nTwo?{}", ("line 1",)),
        ("---\ntitle: Birds\n---\n### Q1. One?\n{}\n### Q2. Two?\n{}", ("line 2",)),
        ("# Birds\nGood luck!\n## Question 1\nOne?{}\n## Question 2\n\nTwo?{}", ("lines 1–2",)),
    ],
)
def test_markup_around_questions_is_not_part_of_them(words: str, left_out: tuple[str, ...]) -> None:
    read = read_questions(words.format(ANSWERS, ANSWERS))
    assert read.questions == tuple(
        QuizQuestion(text=text, points=1, choices=("no", "yes"), right=(1,)) for text in ("One?", "Two?")
    )
    assert tuple(each.partition(": ")[2].partition(" (")[0] for each in read.left_out) == left_out


@pytest.mark.parametrize(
    ("words", "choices"),
    [
        ("* It is long,\n  and goes on\n- no", ("It is long, and goes on", "no")),
        ("* if a:\n      b()\n  c()\n- no", ("if a:\n    b()\nc()", "no")),
        ("*\n  - a\n    b\n-\n  c", ("- a\n  b", "c")),
        ("* ```\n  a\n   b\n  ```\n- no", ("```\na\n b\n```", "no")),
        ("- [x] A\n\n```\n- a\n```\n\n- [ ] B\n\n```\nb\n```", ("A\n```\n- a\n```", "B\n```\nb\n```")),
        ("1. [x] a\n1. [ ] b", ("a", "b")),
        ("- [x] a\n- [] b", ("a", "b")),
        ("*a\n-b", ("a", "b")),
        ("*-a\n--b", ("-a", "-b")),
        ("*x = 1\n-x = 2", ("x = 1", "x = 2")),
    ],
)
def test_choices_are_read_in_the_ways_that_people_write_them(words: str, choices: tuple[str, ...]) -> None:
    first, second = parse_questions(f"Which?\n{words}\n\nNext?{ANSWERS}")
    assert (first.text, first.choices, first.right, second.text) == ("Which?", choices, (0,), "Next?")


def test_no_break_spaces_in_the_layout_count_as_spaces() -> None:
    typed = "## Question 1\nWhy? (2 points)\n- [ ] no\n- [x] if:\n      b\n> c\n\n2. Who?\n= 1 ± 2"
    assert parse_questions(typed.replace(" ", "\xa0")) == parse_questions(typed)


def test_code_after_a_blank_line_can_begin_a_question() -> None:
    _first, second = parse_questions(f"One?{ANSWERS}\n\n```\nf()\n```\nTwo?{ANSWERS}")
    assert second.text == "```\nf()\n```\nTwo?"


def test_text_below_the_answers_of_a_heading_explains_them() -> None:
    first, _second = parse_questions(f"## One?{ANSWERS}\n\nSee week 2.\n\n## Two?{ANSWERS}")
    assert first.explanation == "See week 2."


@pytest.mark.parametrize(
    ("words", "asked"),
    [
        ("What is it?\n*p\n- 3\n* 5", "Line 2: Is “*p” a choice"),
        ("How many?\n-4\n*5\n\nWho?\n- a\n* b", "Line 2: Is “-4” a choice"),
        ("Which?\n- a\n* b\n**kwargs", "Line 4: Is “**kwargs” a choice"),
        ("Which?\n- a\n* b\n\n*p = 5;\nAnd now?\n= 5", "Line 5: Is “*p = 5;” a choice"),
        ("Which?\n- a\n    - detail\n* b", "Line 3: Is “- detail” a choice"),
        ("Given:\n- a fact\n\n- [x] a\n- [ ] b", "Line 4: Is “- a fact” a choice"),
        ("Why?\n* It is long, and\ngoes on\n- b\n* c", "Line 3: Does “goes on” continue"),
        ("Why?\n- a\n* It is in\nParis\n\nWho?\n= 1", "Line 4: Does “Paris” continue"),
        (
            "Why?\n- a\n* b\n\n**Explanation:** b is.\n\nWho?\n= 1",
            "Line 5: Does “**Explanation:** b is.” explain",
        ),
        ("1. Why?\n- a\n* b\n\nBecause b is.\n\n2. Who?\n= 1", "Line 5: “Because b is.” has no answers"),
        ("Which?\n*x*y\n-z", "Line 2: Is “*x*y” a choice"),
        ("Which?\n*x*y\n-z\n*all", "Line 2: Is “*x*y” a choice"),
        ("Which?\n- a\n* b\n```\nf()\n```", "Line 4: Does this code belong"),
        ("Which?\n- a\n* b\n```\nf()\n```\nWho?\n= 1", "Line 4: Does this code belong"),
        ("Which?\n- a\n* b\n\n```\nf()\n```", "Line 5: Does this code belong"),
        ("1. Which?\n- a\n* b\n\n```\nf()\n```\n\n2. Who?\n= 1", "Line 5: Does this code belong"),
        (
            "Which?\n- a\n  ```\n  g()\n  ```\n- b\n* c\n\n```\nf()\n```\n\nWho?\n= 1",
            "Line 9: Does this code",
        ),
        ("Why? (1/2 point)\n= 1", "Line 1: “1/2” is not a number of points"),
    ],
)
def test_a_line_that_could_mean_two_things_is_asked_about(words: str, asked: str) -> None:
    with pytest.raises(BadValue) as bad:
        parse_questions(words)
    assert str(bad.value).startswith(asked)


@pytest.mark.parametrize(
    ("words", "hundredths"),
    [
        ("Why? (0.5 points)", 50),
        ("Why? (.25 pt)", 25),
        ("Why? [2 pts]", 200),
        ("Why? (1,5 Punkte)", 150),
        ("1. (3 marks) Why?", 300),
        ("**Why? (2 pts.)**", 200),
        ("**Why?** (2 pts)", 200),
        ("## Question 1 (2 points)\nWhy?", 200),
    ],
)
def test_points_are_read_and_leave_the_text(words: str, hundredths: int) -> None:
    (question,) = parse_questions(words + ANSWERS)
    assert (question.text, question.maximum) == ("Why?", hundredths)


@pytest.mark.parametrize(
    ("text", "shown", "code"),
    [
        ("Why?\n```c\nif (a)\n\n  b;\n```\nWhy not?", "Why?\nif (a)\n\n  b;\nWhy not?", ["if (a)\n\n  b;"]),
        ("Why? ```\na\n```", "Why?\na", ["a"]),
        ("Why?\nfor a in b:\n    c\n\nd(1)", None, ["for a in b:\n    c\n\nd(1)"]),
        ("Is `a` or `` `b` ``?", "Is a or `b`?", ["a", "`b`"]),
        (r"x**2 + y**2, __a__, \*, &amp; <b> and `", None, []),
        ("O(n)", None, []),
    ],
)
def test_only_code_is_formatted(text: str, shown: str | None, code: list[str]) -> None:
    found = formatted(text, with_bold=True)
    assert found.plain == (shown or text)
    assert [span.text for span in found.spans if span.style is not Style.PLAIN] == code


def test_a_typed_choice_is_the_one_with_the_same_case_and_needs_no_backticks() -> None:
    question = QuizQuestion(text="Which?", points=1, choices=("True", "true", "`nil`"), right=(0,))
    assert [parse_choices(question, typed) for typed in ("True", "true", "nil")] == [(0,), (1,), (2,)]


PIECES = (
    *(
        "word",
        "Why?",
        "f(x) y",
        "a) ",
        "1. ",
        "2.",
        "Q1. ",
        "(2 points)",
        "Answer: ",
        "x = 1;",
        "*p",
        "**",
        "`",
    ),
    *(
        "- ",
        "* ",
        "-",
        "[x]",
        "[ ] ",
        "[]",
        "= 2",
        "> ",
        ">>> ",
        "# ",
        "## ",
        "---",
        "___",
        "\xa0",
        "===",
        "```",
        "~~~",
        "\\",
    ),
    *(" ", "    ", "\t", "\n", "\n", "\n", "\n", "\n\n"),
)


def any_text(rng: random.Random) -> str:
    """Without white space at its ends and those of its lines, which a chat does not keep, and without
    no-break spaces in its margin."""
    text = "".join(rng.choices(PIECES, k=rng.choice([1, 2, 4, 12])))
    lines = (
        re.sub(r"^\s+", lambda margin: margin[0].replace("\xa0", " "), line)
        for line in text.strip().splitlines()
    )
    return "\n".join(line.rstrip() for line in lines) or "word"


def any_question(rng: random.Random) -> QuizQuestion:
    choices = tuple(dict.fromkeys(any_text(rng) for _ in range(rng.randrange(5))))
    text, explanation = any_text(rng), rng.choice(["", any_text(rng)])
    points, hundredths = rng.choice([(1, 0), (0, 0), (0, 50), (12, 5)])
    if len(choices) < 2:
        number, tolerance = rng.choice(["-3", "1.000", "9.81"]), rng.choice(["", "1.500"])
        return QuizQuestion(
            text=text,
            points=points,
            choices=(),
            right=(),
            number=number,
            tolerance=tolerance,
            choose_all=False,
            explanation=explanation,
            hundredths=hundredths,
        )
    right = tuple(sorted(rng.sample(range(len(choices)), rng.randint(1, 2))))
    return QuizQuestion(
        text=text,
        points=points,
        choices=choices,
        right=right,
        number="",
        tolerance="",
        choose_all=rng.random() < 0.5,
        explanation=explanation,
        hundredths=hundredths,
    )


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "de"])
def test_any_quiz_is_read_again_from_its_source(language: str) -> None:
    with using_language(language):
        for seed in range(400):
            rng = random.Random(f"{language} {seed}")
            questions = tuple(any_question(rng) for _ in range(rng.randint(1, 3)))
            assert parse_questions(source(questions).strip()) == questions, seed


@pytest.mark.slow
def test_any_text_is_refused_or_read_as_a_quiz_that_can_be_shown_and_changed() -> None:
    read = 0
    for seed in range(1_000):
        rng = random.Random(seed)
        try:
            questions = parse_questions(f"{any_text(rng)}{ANSWERS}{any_text(rng)}")
        except BadValue:
            continue
        read += 1
        assert all(formatted(text).spans for each in questions for text in (each.text, *each.choices)), seed
        assert parse_questions(source(questions)) == questions, seed
    assert read > 300


@pytest.mark.parametrize(
    ("typed", "kept"),
    [
        ("", ""),
        ("  a\n \n    b\n", "a\n\n  b\n"),
        (" \ta\n  b", "\ta\n b"),
        ("  \u3000a\n  \u3000b", "\u3000a\n\u3000b"),
        ("\xa0a", "\xa0a"),
    ],
)
def test_only_spaces_and_tabs_are_a_margin(typed: str, kept: str) -> None:
    assert dedent(typed) == kept
