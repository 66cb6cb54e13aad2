"""/progress score=. Amara has 16 of 20 on A1, and Bilal has only a draft."""

import pytest

from tests.understanding.course import demo_course


@pytest.mark.slow
@pytest.mark.asyncio
async def test_a_supposed_score_counts_with_the_released_grades() -> None:
    async with demo_course() as course:
        instructor, amara, bilal = [await course.sign_in(name) for name in ("okonkwo", "amara", "bilal")]
        assert "have not defined a course total" in await amara.say("/progress score=20 on=A6")
        await instructor.say("/weights Homework 60: A1 A2; Essay 40: A6 others=none")
        await instructor.press("Confirm")
        for person, options, answer in (
            (amara, "score=20 on=A6", "would be 68%"),
            (amara, "score=50% on=A6", "would be 68%"),
            (amara, "score=5/10 on=A6", "would be 68%"),
            (amara, "score=0 on=A6", "would be 48%"),
            (amara, "score=80%", "would be 80%"),
            (amara, "score=20 on=A6 goal=80%", "you need 32 of 40"),
            (bilal, "score=20 on=A6", "would be 50%"),
            (instructor, "amara score=20 on=A6", "would be 68%"),
            (amara, "score=1 on=A3", "does not count"),
            (amara, "score=41 on=A6", "The highest score"),
            (amara, "score=1/0 on=A6", "is not a score"),
            (amara, "score=12", "which assignment"),
        ):
            assert answer in await person.say(f"/progress {options}"), options
