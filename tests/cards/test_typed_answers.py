"""A typed answer costs nobody a grade or their words."""

import pytest

from tests.cards.course import mid_term

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("word", ["yes", "overwrite"])
async def test_a_typed_answer_overwrites_only_the_grade_that_was_shown(word):
    async with mid_term() as course:
        await course.play("grace: /grade S5 1\ngrace.2: /grade S5 2 replaces=v2")
        assert "This grade is now 2 / 5" in (await course.play(f"grace: {word}"))[-1].text.plain
        assert "Graded Ada · Once: 1 / 5" in (await course.play(f"grace: {word}"))[-1].text.plain


async def test_a_yes_below_another_reply_overwrites_nothing():
    async with mid_term() as course:
        assert "Overwrite it?" in (await course.play("grace: /grade S5 1 | /pending | yes"))[-1].text.plain
        assert "Graded Ada · Once: 1 / 5" in (await course.play("grace: yes"))[-1].text.plain


@pytest.mark.parametrize(
    "work",
    [
        "Show my grades.",
        "I was ill last week and I need more time to finish the second part of this",
    ],
)
async def test_prose_is_kept_as_work_before_its_assignment_is_chosen(work):
    async with mid_term() as course:
        assert work in (await course.play(f"ada: /submit | {work} | Diary"))[-1].text.plain
