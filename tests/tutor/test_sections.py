"""The section decides between sentences that match a question equally well."""

from dataclasses import replace

from tests.solo.real_tutor import pipeline_of_words
from tutor.cancellation import Stop
from tutor.sections import closest_sections, sections_in
from tutor.types import Passage, Question

RULE = Passage("M1", "", "", "Gases", "A dough rises because yeast gives off gas.", 1.0)
EXAMPLE = replace(RULE, heading="Example", text="This dough rises because Ann has added yeast.", offset=100)


def first_mark(query: str, *passages: Passage) -> str:
    return pipeline_of_words().answer(Question(query, passages), Stop()).quotes[0].marked[0]


def test_passages_are_grouped_in_reading_order_and_ranked_together() -> None:
    passages = EXAMPLE, replace(RULE, text="Gluten holds it.", offset=50), RULE
    assert [each.numbers for each in sections_in(passages)] == [(2, 1), (0,)]
    assert closest_sections("yeast and gluten", passages, None)[0][0].heading == "Gases"


def test_a_why_gets_the_rule_unless_it_asks_about_the_example() -> None:
    assert first_mark("Why does dough rise?", EXAMPLE, RULE) == RULE.text
    assert first_mark("Why does dough rise in the example?", EXAMPLE, RULE) == EXAMPLE.text


def test_a_comparison_begins_with_the_sentence_that_tells_the_two_apart() -> None:
    both = replace(RULE, heading="Shop", text="Rye and wheat are sold in paper bags of two kilograms.")
    apart = replace(EXAMPLE, heading="Gluten", text="Wheat makes an elastic dough, whereas rye sticks.")
    assert first_mark("rye vs wheat", both, apart) == apart.text
