"""Whoever is named after "but" or "except" is left out, or the request is refused."""

import re

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


async def _apply(course: Course, staff: Person) -> None:
    (code,) = re.findall(r"/join (\w+)", await staff.say("/invite"))
    for name in ("Ana Ruiz", "Ken Ito", "Will Young"):
        applicant = Person(course, name)
        await applicant.say(f"/join {code}")
        await applicant.say(name)
    await staff.say("/assignments")


async def test_an_approval_with_an_exception_is_refused(course: Course, staff: Person) -> None:
    await _apply(course, staff)
    for words in (
        "approve everybody but ken",
        "let everybody in but ken",
        "approve the join requests but ken",
        "approve all join requests apart from ken",
    ):
        assert (await staff.say(words)).startswith("I cannot leave out “ken”"), words
        assert (staff.state.dialog, len(staff.replies)) == (None, 1)


@pytest.mark.parametrize("words", ["but not ken", "except ken"])
async def test_an_exception_below_the_card_is_refused(course: Course, staff: Person, words: str) -> None:
    await _apply(course, staff)
    assert (await staff.say("let them all in")).startswith("Let 3 students in?")
    assert "I cannot leave out “ken”" in await staff.say(words)


@pytest.mark.parametrize("mark", ["but", "except", "apart from", "other than", "but not"])
async def test_an_exception_counts_whatever_its_tag(say: Say, mark: str) -> None:
    card = await say(
        "grade",
        f"give [submission.student=all: everybody] {mark} [submission.student: Amara] and "
        "[submission.student: Bilal] [points: 10] on [submission.assignment: A3]",
    )
    assert "Carmen" in card
    assert "Amara" not in card
    assert "Bilal" not in card


async def test_but_can_also_join_two_grades(say: Say) -> None:
    card = await say(
        "grade",
        "on [submission.assignment: A3] give [submission.student: Amara] [points: 10] but "
        "[submission.student: Bilal] [points: 12]",
    )
    assert "Amara" in card
    assert "Bilal" in card


async def test_the_exception_from_those_present_is_absent(staff: Person) -> None:
    assert "Absent: Mei-Ling Chen" in await staff.say("everybody but mei was present today")
