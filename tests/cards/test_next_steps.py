"""What a reply names can be reached from it."""

import pytest

from tests.cards.course import mid_term

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("hiding", ["/unpublish A6 | [Unpublish]", "/withdrawassignment A6 | [confirm:]"])
async def test_the_title_of_hidden_work_opens_the_grade_that_a_student_keeps(hiding: str) -> None:
    async with mid_term() as course:
        await course.play('grace: /changeassignment A6 title="Only once" | [Confirm]')
        await course.play(f"grace: {hiding}")
        (reply,) = await course.play("ada: /grades Only once")
        assert "3 / 5" in reply.text.plain


async def test_a_closed_regrade_request_stays_with_its_submission() -> None:
    async with mid_term() as course:
        await course.play("grace: /release S5 | /resolve R1 It stays. | [Confirm] | /submissions S5")
        (reply,) = await course.play("grace: [Regrade request by Ada]")
        assert "closed" in reply.text.plain
        assert "It is all there." in reply.text.plain
        assert "Regrade request" not in (await course.play("grace: /submissions S2"))[-1].text.plain


async def test_an_extension_offers_another_attempt_only_once_it_is_granted() -> None:
    async with mid_term() as course:
        (card,) = await course.play("grace: /extend A6 ada 2026-11-20")
        assert "no attempts left" in card.text.plain
        assert "/allowattempt" not in card.text.plain
        await course.play("grace: [Confirm] | [Allow another attempt] | [Allow]")
        assert "20 Nov" in (await course.play("ada: /submit A6 Again."))[-1].text.plain


@pytest.mark.parametrize(("attempts", "first"), [(1, "Pair"), (2, "Hand in")])
async def test_after_leaving_a_team_hand_in_needs_an_attempt(attempts: int, first: str) -> None:
    async with mid_term() as course:
        (reply,) = await course.play(f"""
            grace: /newassignment Pair 10 +7d attempts={attempts} Go. | [Confirm] | /setteams A8 2 | [Confirm]
            ada: /team A8 linus
            linus: /team T2 join | /submit A8 Ours. | [Hand in] | /team T2 leave
        """)
        assert reply.buttons[0][0].label == first
