"""What a student reads about the forum while their time limit runs."""

import pytest

from tests.cards.course import mid_term
from tests.cards.scenes import WRITING

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("line", ["/post It is 4711.", "/questions Q5"])
async def test_the_chat_says_why_the_class_is_out_of_reach(line: str) -> None:
    async with mid_term() as course:
        await course.play(WRITING)
        await course.play("linus: /post The first one is 4711. | [Send]")
        reply = (await course.play(f"ada: {line}"))[-1]
    assert reply.refused
    assert "you cannot post to the class or read its new posts" in reply.text.plain
