"""Explanations, comparisons, lists, examples and code."""

from dataclasses import replace

import pytest

from tests.tutor.conftest import marks
from tutor.__main__ import WEIGHTS
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service.loading import load_pipeline
from tutor.types import Answer, Mode, Passage, Policy, Question
from tutor.units import BLOCK_CHARS_MAX

BREAD = Passage(
    "M1",
    "Baking",
    "section 1",
    "Sourdough",
    "Sourdough is bread that is raised by wild yeast and bacteria. Louis Pasteur described them in 1857. "
    "The baker feeds a starter with flour and water every day. The yeast in the starter makes gas, "
    "which raises the dough. The bacteria make acid, which gives the bread its taste.\n\n"
    "A loaf is made in three steps.\n\n"
    "1. Mix the starter with flour.\n2. Let it rest.\n3. Bake it in a hot oven.",
    3.0,
    offset=100,
)
OVENS = Passage(
    "M1",
    "Baking",
    "section 2",
    "Ovens",
    "A deck oven is an oven that heats the loaf from a stone below. "
    "A fan oven is an oven that blows hot air around the loaf. "
    "Most home bakers have neither.\n\n"
    "| Oven | Temperature | Minutes |\n|---|---|---|\n| Deck oven | 250 | 35 |\n| Fan oven | 220 | 40 |",
    2.0,
    offset=900,
)
EXAMPLE = Passage(
    "M2",
    "Sums",
    "section 4",
    "Worked example: hydration",
    "Take 500 grams of flour and 350 grams of water. The hydration is 350 divided by 500, or 70 percent.",
    1.5,
)
CODE = Passage(
    "M3",
    "Oven control",
    "section 2",
    "Setting the temperature",
    "The oven listens on the network. To set the temperature, connect first:\n\n"
    "oven = connect(address)\nif oven.ready:\n    oven.heat(220)\n\nThe oven beeps when it is hot.",
    1.0,
)
COURSE = (BREAD, OVENS, EXAMPLE, CODE)


@pytest.fixture(scope="module")
def tutor() -> Pipeline:
    return load_pipeline(None, WEIGHTS, Mode.QUOTED)


def ask(tutor: Pipeline, query: str, passages: tuple[Passage, ...] = COURSE) -> Answer:
    return tutor.answer(Question(query, passages), Stop())


@pytest.mark.slow
def test_an_explanation_is_a_whole_paragraph(tutor: Pipeline) -> None:
    made = ask(tutor, "Explain sourdough to me")
    assert made.text.startswith(BREAD.text.partition("\n\n")[0])
    assert {quote.passage for quote in made.quotes} == {0}


def test_numbered_steps_explain_how_something_is_done(tutor: Pipeline) -> None:
    assert "1. Mix the starter with flour.\n2. Let it rest." in ask(tutor, "Explain how a loaf is made").text


def test_explanations_do_not_mark_publication_dates(tutor: Pipeline) -> None:
    assert "Pasteur" not in " ".join(marks(ask(tutor, "Explain how sourdough works")))


def test_a_plain_question_marks_one_sentence(tutor: Pipeline) -> None:
    made = ask(tutor, "What is sourdough?")
    assert marks(made) == ["Sourdough is bread that is raised by wild yeast and bacteria."]


@pytest.mark.slow
@pytest.mark.parametrize(
    "query",
    ["difference between a deck oven and a fan oven", "deck vs fan oven", "Compare deck and fan ovens"],
)
def test_a_comparison_defines_both_sides(tutor: Pipeline, query: str) -> None:
    marked = " ".join(marks(ask(tutor, query)))
    assert "heats the loaf from a stone below" in marked
    assert "blows hot air around the loaf" in marked
    assert "neither" not in marked


@pytest.mark.slow
def test_a_comparison_with_an_unknown_side_is_not_answered(tutor: Pipeline) -> None:
    assert ask(tutor, "difference between sourdough and kimchi").mode is Mode.ABSTAINED


def test_a_question_in_another_language_is_marked(tutor: Pipeline) -> None:
    assert ask(tutor, "Was ist Sauerteig?").wrong_language
    assert not ask(tutor, "What is kimchi?").wrong_language


def test_a_list_is_quoted_with_its_introduction(tutor: Pipeline) -> None:
    (quote,) = ask(tutor, "What are the steps of making a loaf?").quotes
    assert quote.text.endswith(BREAD.text[BREAD.text.index("A loaf") :])


def test_finds_the_list_after_the_paragraph_that_announces_it(tutor: Pipeline) -> None:
    text = BREAD.text.replace("three steps.", "three steps. My aunt taught me all of this.")
    made = ask(tutor, "What are the steps of making a loaf?", (replace(BREAD, text=text),))
    assert made.text.endswith(text[text.index("A loaf") :])


def test_a_list_may_continue_in_the_next_passage(tutor: Pipeline) -> None:
    at = BREAD.text.index("\n2. Let")
    first = replace(BREAD, text=BREAD.text[:at])
    second = replace(BREAD, text=BREAD.text[at + 1 :], offset=BREAD.offset + at + 1, score=0.5)
    made = ask(tutor, "What are the steps of making a loaf?", (first, OVENS, second))
    assert [quote.passage for quote in made.quotes] == [0, 2]
    assert made.text.endswith("3. Bake it in a hot oven.")


def test_a_list_that_is_too_long_is_not_truncated(tutor: Pipeline) -> None:
    items = "\n".join(
        f"- Step {number} is to fold the dough {'again ' * 20}and wait." for number in range(30)
    )
    long = replace(BREAD, text=f"A loaf is made in thirty steps.\n\n{items}")
    assert len(long.text) > BLOCK_CHARS_MAX
    assert " ".join(marks(ask(tutor, "What are the steps of making a loaf?", (long,)))).count("Step") <= 3


def test_a_list_with_invisible_characters_is_not_quoted(tutor: Pipeline) -> None:
    hiding = replace(BREAD, text=BREAD.text.replace("Let it", "Let\u200b it"))
    assert "\u200b" not in ask(tutor, "What are the steps of making a loaf?", (hiding,)).text


def test_a_table_can_be_the_list(tutor: Pipeline) -> None:
    assert OVENS.text.partition("\n\n")[2] in ask(tutor, "Which ovens are there for a loaf?").text


def test_a_worked_example_is_quoted_completely(tutor: Pipeline) -> None:
    assert ask(tutor, "Give me an example of hydration").text == EXAMPLE.text


@pytest.mark.parametrize(
    "query", ["Which temperature does the fan oven need?", "how many minutes in a deck oven"]
)
def test_a_table_row_is_quoted_with_its_header(tutor: Pipeline, query: str) -> None:
    made = ask(tutor, query)
    header, row = (line for text in marks(made) for line in text.splitlines() if line.strip("|-"))
    assert header == "| Oven | Temperature | Minutes |"
    assert row == ("| Fan oven | 220 | 40 |" if "fan" in query else "| Deck oven | 250 | 35 |")


def test_the_heading_can_name_the_subject_of_an_example(tutor: Pipeline) -> None:
    text = "Anna has two bowls and five guests. She fills the first bowl and waits. Nobody goes hungry."
    headed = replace(EXAMPLE, heading="Worked example: overproofing", text=text)
    assert ask(tutor, "show me an example of overproofing", (BREAD, headed)).text == text


def test_falls_back_to_a_sentence_that_gives_an_example(tutor: Pipeline) -> None:
    text = "A preferment is dough that rests for a day. It adds taste. A poolish, for example, is half water."
    made = ask(tutor, "example of a preferment", (replace(BREAD, text=text),))
    assert marks(made) == ["A poolish, for example, is half water."]


def test_a_missing_table_row_is_not_replaced_by_another(tutor: Pipeline) -> None:
    assert ask(tutor, "Which temperature does the pizza oven need?").mode is Mode.ABSTAINED


def test_code_is_quoted_with_its_introduction(tutor: Pipeline) -> None:
    (quote,) = ask(tutor, "Show me the code for setting the temperature").quotes
    (marked,) = quote.marked
    assert marked == (
        "To set the temperature, connect first:\n\n"
        "oven = connect(address)\nif oven.ready:\n    oven.heat(220)"
    )


def test_long_code_is_quoted_completely(tutor: Pipeline) -> None:
    steps = "\n".join(f"    oven.heat({degrees})  # and wait" for degrees in range(100, 130))
    long = replace(CODE, text=CODE.text.replace("    oven.heat(220)", steps))
    assert steps in ask(tutor, "Show me the code for setting the temperature", (long,)).text


def test_an_explanation_includes_its_formula(tutor: Pipeline) -> None:
    text = (
        "The hydration of a dough says how wet it is. It is the water divided by the flour:\n\n"
        "hydration = water / flour\n\nA wet dough makes large holes. A dry dough is easy to shape."
    )
    made = ask(tutor, "Explain the hydration of a dough", (replace(BREAD, text=text),))
    assert "by the flour:\n\nhydration = water / flour" in made.text


@pytest.mark.parametrize(
    "query", ["Explain how sourdough works", "deck oven vs fan oven", "list the steps of a loaf"]
)
def test_a_hint_for_a_long_answer_has_no_quotes(tutor: Pipeline, query: str) -> None:
    made = tutor.answer(Question(query, COURSE, Policy.HINT), Stop())
    assert made.quotes
    assert not any(quote.text for quote in made.quotes)


def test_long_answers_work_without_the_reranker(tutor: Pipeline) -> None:
    made = tutor.answer_lexically(Question("What are the steps of making a loaf?", COURSE))
    assert made.lexical_only
    assert made.text.count("\n") >= 3
