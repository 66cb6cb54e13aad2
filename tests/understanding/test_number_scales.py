"""A sentence or an answer with a number scale gives one card with all of it."""

import pytest

from bot.arguments.number_scales import is_number_scale, numbers_text, parse_numbers
from bot.core.bad_values import BadValue
from tests.understanding.course import Course

SCALE = "From 1 (worst) to 10 (best), in steps of 0.1. The pass mark is 5.5."


@pytest.mark.parametrize(
    ("words", "scale"),
    {
        "pass mark 5.5, from 1 to 10": "1 to 10 step 0.1 pass 5.5",
        "1-10, 6 is a pass, in steps of 0.5": "1 to 10 step 0.5 pass 6",
        "1 to 10 in 0.5 steps, you need a 6 to pass.": "1 to 10 step 0.5 pass 6",
        "1 to 10 with one decimal": "1 to 10 step 0.1",
        "5 to 1 pass 4 at 50% step=0.1": "5 to 1 step 0.1 pass 4 at 50%",
        "von 1 bis 6 in Schritten von 0,25, bestanden ab 4": "1 to 6 step 0.25 pass 4",
    }.items(),
)
def test_the_parts_come_in_any_order(words: str, scale: str) -> None:
    assert numbers_text(parse_numbers(words)) == scale


@pytest.mark.parametrize(
    "words",
    [
        "pass 5.5",
        "1 to 6, 1 is the best",
        "1 to 6, lower is better",
        "1-10 pass 50%",
        "1-10, 5 is not a pass",
    ],
)
def test_words_that_could_change_the_meaning_are_refused(words: str) -> None:
    with pytest.raises(BadValue):
        parse_numbers(words)


def test_a_table_of_named_grades_is_no_number_scale() -> None:
    assert not is_number_scale("A 90-100, Pass 50")


@pytest.mark.slow
async def test_a_sentence_has_one_scale(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for sentence in (
        "we grade from 1 to 10 here, 5.5 is a pass",
        "grade from 1 to 10 with pass mark 5.5",
        "set the grade scale to 1-10, pass mark 5.5",
        "we grade 1-10, 5.5 passes",
    ):
        reply = await staff.say(sentence)
        assert (reply.count("Use these number grades?"), SCALE in reply) == (1, True), (sentence, reply)
        assert "I did not" not in reply
        await staff.press("Cancel")
    await staff.say("we grade from 1 to 10, 11 is a pass")
    assert (await staff.say("1 to 10 with pass mark 5.5")).count("Use these number grades?") == 1
    await staff.press("Confirm")
    assert SCALE in await staff.say("/scale")
