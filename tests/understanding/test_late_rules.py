"""A late rule in the words of a syllabus gets the right card."""

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


def _rule(person: Person) -> dict[str, str]:
    assert person.state.dialog is not None
    return {
        name: word for name, word in person.state.dialog.words.items() if name in {"late", "cutoff", "due"}
    }


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("words", "late", "last_day"),
    [
        ("A3: 25% off if late, max 5 days late", "25% at once", 22),
        ("A3: 10% per day, up to 3 days", "10%/day", 20),
        ("for A3 late work loses 20%, not accepted after a week", "20% at once", 24),
        ("A3: half credit within 48 hours", "50% at once", 19),
        ("late penalty for A3: half credit within 48 hours", "50% at once", 19),
        ("A3 late penalty: 20% off for up to 2 days late", "20% at once", 19),
        ("A3 late penalty 10% per day for at most 5 days", "10%/day", 22),
        ("A3: 10% a day, zero after 3 days", "10%/day", 20),
        ("A3: 20% Abzug bei Verspätung, höchstens 3 Tage", "20% at once", 20),
        ("A3 late penalty: after 2 days 20%, not accepted after 5 days", "20% after 2 days", 22),
        ("late work on A3 gets 80% credit", "20% at once", None),
        (
            "A3 late penalty 10% after one day, 25% after three days",
            "10% after 1 day, 25% after 3 days",
            None,
        ),
    ],
)
async def test_a_limit_is_the_cutoff(staff: Person, words: str, late: str, last_day: int | None) -> None:
    assert "did not use" not in await staff.say(words)
    assert _rule(staff) == {"late": late} | ({"cutoff": f"2026-11-{last_day} 18:00"} if last_day else {})


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("words", "late"),
    [
        ("A3: late work loses 10% credit per day", "10%/day"),
        ("A3 late penalty: deduct 10% credit per day", "10%/day"),
        ("A3: late work gets 10% of the points deducted per day", "10%/day"),
        ("A3: late work gets 20% of the marks taken off", "20% at once"),
        ("late work on A3 gets 80% credit until the cut-off", "20% at once"),
        ("A3: 20% after 2 days with no exceptions", "20% after 2 days"),
        ("A3 late penalty 20% after 2 days not 3", "20% after 2 days"),
        ("A3: 10% after 1 day, 100% after 3 days no exceptions", "10% after 1 day, 100% after 3 days"),
        ("A3 late penalty 20% once it is 2 days late", "20% after 2 days"),
        ("A3 late penalty: no more than 15% per day", "15%/day"),
        ("bump the late penalty up to 15% per day", "15%/day"),
    ],
)
async def test_a_deduction_stays_as_it_was_said(staff: Person, words: str, late: str) -> None:
    await staff.say(words)
    assert _rule(staff) == {"late": late}


@pytest.mark.parametrize(
    "words", ["A3 late penalty should be 20% off instead of 10%", "A3 should cost 20% when late, not 10%"]
)
async def test_a_replaced_percentage_keeps_its_rate(staff: Person, words: str) -> None:
    await staff.say("A3: 10% per day")
    await staff.press("Confirm")
    await staff.say("/assignments")
    await staff.say(words)
    assert _rule(staff) == {"late": "20%/day"}


async def test_the_time_to_hand_in_new_work_is_its_due_date(staff: Person) -> None:
    await staff.say("add Lab 9, 10 points, 10% per day, hand in within 2 weeks")
    assert _rule(staff) == {"late": "10%/day", "due": "2026-11-17 23:59"}


async def test_the_cutoff_of_new_work_counts_from_its_due_date(staff: Person) -> None:
    await staff.say("add Lab 9 due Nov 20, 10 points, 25% off if late, max 5 days late")
    assert _rule(staff) == {"late": "25% at once", "due": "2026-11-20 23:59", "cutoff": "2026-11-25 23:59"}


async def test_the_default_of_the_course_ends_with_a_step(staff: Person) -> None:
    await staff.say("25% off if late, max 5 days late")
    assert _rule(staff) == {"late": "25% at once, 100% after 5 days"}


@pytest.mark.parametrize(
    ("rate", "rule"),
    [("per late day", "20%/day"), ("for each started hour", "20%/hour"), ("", "20% at once")],
)
async def test_a_rate_without_a_tag_is_not_deducted_only_once(
    staff: Person, say: Say, rate: str, rule: str
) -> None:
    await say("changeassignment", f"[assignment: A3] is penalized [late.percent: 20%] {rate}")
    assert _rule(staff) == {"late": rule}


async def test_a_limit_corrects_the_card_and_a_whole_rule_replaces_a_rate(staff: Person) -> None:
    await staff.say("A3: 10% per day")
    await staff.say("up to 3 days")
    assert _rule(staff) == {"late": "10%/day", "cutoff": "2026-11-20 18:00"}
    await staff.press("Confirm")
    await staff.say("/assignments")
    await staff.say("A3: 25% off if late")
    assert _rule(staff) == {"late": "25% at once"}


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("words", "start", "end"),
    [
        ("A3: 10% per day up to 30%", "10% at once, 20% after 1 day", "30% after 2 days"),
        ("late penalty for A3 is 10% per day, max 50%", "10% at once, 20% after 1 day", "50% after 4 days"),
        ("A3 late penalty: 10% off within 24 hours, 30% within 3 days", "10% at once", "30% after 1 day"),
        ("A3 late penalty: 1 day late 10%, 2 days late 20%", "10% at once", "20% after 1 day"),
        ("A3 late penalty 20% for the first two days", "20% at once", "20% at once"),
        (
            "A3 late: no penalty for the first 2 days, then 10% per day",
            "10% after 2 days",
            "100% after 11 days",
        ),
    ],
)
async def test_a_cap_a_grace_period_and_limits_are_steps(
    staff: Person, words: str, start: str, end: str
) -> None:
    await staff.say(words)
    assert _rule(staff)["late"].startswith(start) and _rule(staff)["late"].endswith(end)
