"""What the tutor quotes from slides."""

import pytest

from tests.solo.real_tutor import pipeline_of_words
from tests.tutor.conftest import marks
from tutor.cancellation import Stop
from tutor.question_type import term_asked
from tutor.study.definitions import introduces
from tutor.types import Answer, Passage, Place, Question, Step, Study, Turn


def answer(message: str, *slides: tuple[str, str], step: Step | None = None, after: str = "") -> Answer:
    """`after`: an earlier question, which the first line of RATE has answered."""
    start = 1_000 * slides.index(RATE) if after else 0
    first_line = Place("M1", start, start + RATE[1].index("\n"))
    turns = (Turn(after, (first_line,), is_sure=True),) if after else ()
    passages = tuple(
        Passage("M1", "Herons", f"page {at + 1}", heading, text, 1.0, 1_000 * at)
        for at, (heading, text) in enumerate(slides)
    )
    return pipeline_of_words().answer(Question(message, passages, step=step, turns=turns), Stop())


@pytest.mark.parametrize(
    "pointer", [("", "Next time: Solving observer bias."), ("Plan", "Last time\nSolving observer bias")]
)
def test_a_pointer_to_another_lecture_answers_only_a_question_about_the_plan(
    pointer: tuple[str, str],
) -> None:
    assert not answer("how do we solve observer bias", pointer).quotes
    assert answer("when do we solve observer bias", pointer).quotes


def test_a_slide_with_only_a_title_is_no_answer() -> None:
    slides = ("Observer bias", "Observer bias"), ("Errors", "Tired people count too few: an observer bias.")
    assert [each.passage for each in answer("observer bias", *slides).quotes] == [1]


def test_a_pointer_answers_a_question_on_how_the_course_is_run() -> None:
    slide = "Schedule", "Upcoming: The heron survey must be handed in by Friday."
    assert answer("what is the deadline of the heron survey", slide).quotes


@pytest.mark.parametrize("message", ["what is a CMR", "what does CMR stand for?", "what is cmr short for"])
def test_an_abbreviation_is_looked_up_where_it_is_spelled_out(message: str) -> None:
    used = "Costs", "A CMR study costs more, and each CMR visit needs two people."
    defined = "Counting", "Many birds on a large lake are counted by capture, mark and recapture (CMR)."
    assert "recapture" in marks(answer(message, used, defined))[0]


def test_other_brackets_spell_out_nothing() -> None:
    term = term_asked("what is CMR")
    assert introduces("CMR (capture, mark, recapture) takes two visits.", term)
    assert not introduces("Two visits are enough (CMR).", term)


def test_captions_and_keywords_give_an_outline_of_sections() -> None:
    slides = [("Fog", "- posts in the mist\n- two observers"), ("Three ponds", "Three ponds")]
    slides += [("Banks", "- north bank first"), ("Banks", "- then the south bank")]
    outline = answer("Herons", *slides, step=Step(Study.OUTLINE))
    assert [(each.passage, each.text) for each in outline.quotes] == [(0, ""), (2, "")]


def test_a_result_of_the_student_gets_the_method_without_the_number_of_an_example() -> None:
    method = "The density of herons is their count divided by the area. It needs a calm day."
    slide = "Density", f"{method} For the mill pond, the density is 38 herons."
    shown = answer("I got a density of 190 herons", slide, step=Step(Study.OWN_RESULT)).text
    assert ("divided by the area" in shown, "38" in shown) == (True, False)


def test_examples_that_are_closer_to_a_result_do_not_displace_the_method() -> None:
    examples = [
        (f"{pond} pond", f"The density of herons on the {pond} pond with reeds is 38.")
        for pond in ("Mill", "Ash")
    ]
    method = "Counting", "The density is the count of herons divided by the area."
    message = "I got a density of 190 herons on the pond with reeds"
    assert answer(message, *examples, method, step=Step(Study.OWN_RESULT)).text == method[1]


RATE = (
    "Definitions",
    "- The sighting rate is the share of the herons that an observer sees\n- It falls in bad light\n"
    "- For example, it is low at dusk",
)
BETWEEN = "Why we need it", "- Counts of two ponds cannot be compared without it\n- Funders ask for it"
WORKED = "- Imagine that ten birds stand in the reeds\n- Ann sees seven of them"


@pytest.mark.parametrize(("title", "quoted"), [("A simple sighting example", {2}), ("Examples", set())])
def test_the_example_is_a_later_slide_that_names_the_subject(title: str, quoted: set[int]) -> None:
    shown = answer("example", RATE, BETWEEN, (title, WORKED), after="What is the sighting rate?")
    assert {each.passage for each in shown.quotes} == quoted


def test_an_example_before_the_answer_needs_a_word_of_the_subject() -> None:
    asked, on_subject = "What is the sighting rate?", ("Examples", f"{WORKED}\n- Each sighting is noted")
    assert answer("example", on_subject, RATE, after=asked).quotes[0].passage == 0
    assert not answer("example", ("Examples", WORKED), RATE, after=asked).quotes


def test_a_later_example_comes_before_nothing_more_and_the_same_slide_never() -> None:
    slides, unclear = (RATE, BETWEEN, ("A simple sighting example", WORKED)), Step(Study.UNCLEAR)
    shown = answer("I don't understand", *slides, step=unclear, after="Why is it a share?")
    assert (shown.study, shown.quotes[0].passage) == (Study.EXAMPLE, 2)
    assert not answer("example", RATE, BETWEEN, after="What is the sighting rate?").quotes


@pytest.mark.parametrize("selected", ["Guess: nˆ j = cj/pj", "nˆ j = cj/pj", "shrink with each new visit"])
def test_a_selected_line_that_nothing_explains_leads_to_a_person(selected: str) -> None:
    slide = "Estimates", "- Guess: n̂_j = c_j /p_j\n- Errors shrink with each new visit"
    shown = answer(f"What does this mean?\n“{selected}”", slide, step=Step(Study.UNCLEAR))
    assert (shown.study, shown.quotes) == (Study.PERSON, ())
