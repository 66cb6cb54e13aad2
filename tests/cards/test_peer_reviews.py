"""A review is saved with the rubric that its writer has seen, and a list with one useful row is skipped."""

import pytest

from bot.commands.peer_review.desk import ReviewField, TypedReview
from bot.commands.routing import actions
from bot.core.dispatch.action_runner import ActionCall
from tests.cards.course import mid_term
from tests.cards.scenes import A_REVIEW, MORE_POINTS, REVIEWING

pytestmark = pytest.mark.slow


def sending(proof_maximum: int) -> ActionCall:
    fields = ReviewField("clarity", 10, "5"), ReviewField("proof", proof_maximum, "6")
    return ActionCall(actions()["send_review"], TypedReview("B1", fields, "Fine."))


async def test_the_page_saves_a_review_only_with_the_current_rubric() -> None:
    async with mid_term() as course:
        await course.play(f"{REVIEWING}\nada: /review A2 | [Confirm]\n{MORE_POINTS}")
        before = course.rows()
        assert "has changed" in (await course.act("ada", sending(10))).reply.text.plain
        assert not course.change_since(before)
        outcome = await course.act("ada", sending(20))
        assert (outcome.reply.refused, outcome.effects) == (False, None)
        assert course.change_since(before)


async def test_a_student_gets_the_only_assignment_with_their_reviews() -> None:
    async with mid_term() as course:
        await course.play(f"grace: /changeassignment A7 reviews=1 | [Confirm]\n{REVIEWING}")
        await course.play(f"ada: {A_REVIEW} | [Send]")
        assert (await course.play("grace: /reviews"))[-1].text.plain.startswith("Peer reviews\n")
        assert "Written by you" in (await course.play("ada: /reviews"))[-1].text.plain
        await course.play("grace: /changeassignment A6 reviews=1 | [Confirm]")
        assert "Once · due" in (await course.play("ada: /reviews"))[-1].text.plain  # one to write there
