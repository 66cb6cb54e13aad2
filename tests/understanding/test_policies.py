"""A policy in the words of a syllabus opens its card or form with all that was understood, also in a course
that is still empty."""

from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest
import pytest_asyncio

from bot.core.dialogs.forms import Form
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.understanding.course import Clock, Course, Person, password_of
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow

REPLACES = "a [rules.kind=lower: better] [rules.source: exam] overrides the [rules.name: test]"
PER_DAY = "[late.percent: 20%] [late.per=day: a day]"


@pytest_asyncio.fixture
async def staff(tmp_path: Path) -> AsyncIterator[Person]:
    clock = Clock()
    async with SoloClassroom(clock, quoting_tutor) as classroom:
        for name, role in (("admin", "administrator"), ("grace", "instructor")):
            classroom.seat(name, name.title(), role, password_of(name))
        course = Course(classroom, clock, tmp_path)
        yield await course.sign_in("grace")
        course.store.close()


def _words(person: Person) -> dict[str, str]:
    assert person.state.dialog is not None
    return dict(person.state.dialog.words)


def _form(person: Person) -> Form:
    (form,) = (part for reply in person.replies for part in reply.text.parts if isinstance(part, Form))
    return form


def _with_forms(person: Person) -> None:
    place = person.course.place
    place.capabilities = replace(place.capabilities, draws_forms=True)


async def test_a_chat_asks_for_each_missing_cell(staff: Person, say: Say) -> None:
    reply = await say("set_weights", REPLACES)
    assert "With the percentage of: exam" in reply and "Still missing: test · Weight (%)" in reply
    assert "Still missing: exam · Weight (%)" in await staff.say("20")
    reply = await staff.say("50%")
    assert "you sent 70" in reply and "Group: test · Weight (%): 20" in reply
    await say("correction", "and [groups.name: labs] [groups.number: 30%]")
    assert _words(staff)["groups"] == '"test" 20:\n"exam" 50:\n"labs" 30:'
    assert "The percentage of exam counts instead" in await staff.press("Confirm")


async def test_a_form_has_the_unfinished_rows_and_the_other_words(staff: Person, say: Say) -> None:
    _with_forms(staff)
    await say("set_weights", f"{REPLACES} [unused: for seniors]")
    groups, rules = (field.grid for field in _form(staff).fields if field.grid)
    assert [row.cells[:2] for row in groups.rows] == [["test", ""], ["exam", ""]]
    assert [(row.cells[0], row.cells[1], row.cells[5]) for row in rules.rows] == [
        ("replace", "@test", "@exam")
    ]
    assert "“for seniors”" in _form(staff).note


async def test_a_sentence_after_the_weights_is_shown_if_nothing_takes_it(staff: Person, say: Say) -> None:
    weights = (
        "Here is my plan. [groups.name: Labs] [groups.number: 40%], [groups.name: Exam] [groups.number: 60%]"
    )
    for gap, rule in (
        (". ", "Improvement will be rewarded"),
        ("\n", "I round up"),
        ("; ", "effort counts too"),
    ):
        card = await say("set_weights", f"{weights}{gap}{rule}. Many thanks!")
        assert f"“{rule}”" in card and "plan" not in card and "thanks" not in card
        await staff.say("/cancel")


async def test_an_offered_policy_keeps_its_unfinished_rows(staff: Person, say: Say) -> None:
    await say({"none": 0.4, "set_weights": 0.3, "weights": 0.3}, REPLACES)
    assert "Still missing: test · Weight (%)" in await staff.press("Change the course total")


async def test_weights_in_the_ways_of_a_syllabus(staff: Person, say: Say) -> None:
    labs, exam = "[groups.name: Labs]", "[groups.name: Exam]"
    for marked, groups in (
        (
            f"[groups.count: four] {labs} at [groups.each: 10%], the {exam} [groups.number=rest: the rest]",
            (40, 60),
        ),
        (f"{labs} [groups.points: 100] points, {exam} [groups.points: 300] points", (25, 75)),
        (f"[groups.name: Part] | Share\nLabs | 30%\n{exam} | [groups.number: 70%]", (30, 70)),
        (f"{labs} [groups.number: 30%] less the two [groups.drop=1: worst]; Exam 70%", ("30 drop 2", 70)),
        (f"{labs} [groups.number: a quarter], {exam} [groups.number: 75%]", (25, 75)),
        (f"| {labs} | [groups.number: 30%] |\n| **Exam** | 70% |\n| Total | 100% |", (30, 70)),
        (
            f"{labs} [groups.number: 30%] (best [groups.best: 8] of [groups.count: 10]); Exam 70%",
            ("30 drop 2", 70),
        ),
    ):
        await say("set_weights", marked)
        assert _words(staff)["groups"] == '"Labs" {}:\n"Exam" {}:'.format(*groups), marked
        await staff.say("/cancel")


async def test_minimums_in_the_ways_of_a_syllabus(staff: Person, say: Say) -> None:
    await staff.say("/weights Labs 40:; Exam 60:")
    await staff.press("Confirm")
    labs, exam = "[rules.name: labs]", "[rules.name: exam]"
    for marked, rules in (
        (f"the {exam} is [rules.kind=taken: mandatory], else [rules.otherwise: F]", "missed Exam: 0"),
        (f"the {exam} [rules.kind=passed: must be passed]", "passed Exam: all"),
        (
            f"[rules.kind=passed: pass] [rules.number: six] {labs} with [rules.each: 60%]",
            "passed Labs: 6 at 60%",
        ),
        (
            f"[rules.number: half] [rules.kind=minimum_each: in both] {labs} and {exam}",
            "minimum Labs: 50%\nminimum Exam: 50%",
        ),
    ):
        await say("set_weights", marked)
        assert _words(staff)["rules"] == rules, marked
        await staff.say("/cancel")
    assert "Still missing: At least" in await say(
        "set_weights", f"a [rules.kind=minimum: hurdle] on the {exam}"
    )
    assert "At least 45% is needed" in await staff.say("45%")


async def test_a_whole_scale_replaces_the_usual_one(staff: Person, say: Say) -> None:
    first, last = "[scale.name: A+] [scale.number: 96]", "[scale.name: D] [scale.number: 55]"
    for marked, scale in (
        (f"[scale=standard: usual] scale: {first}, A 90, B 80, {last}", "A+ 96; A 90; B 80; D 55; F 0"),
        (f"{first}, A 93, …, B 83, B- 80, C 73, C- 70, D+ 62, {last}", "A+ 96; A 93; A- 90; B+ 87; B 83"),
        (f"{first}-100\nB | 95.9 – 80\n{last}-79\nF below 55", "A+ 96; B 80; D 55; F 0"),
        (f"{first}, {last}, and under [scale.number: 55] is an [scale.name: E]", "A+ 96; D 55; E 0"),
        (f"{first} or so, {last} or so, [scale.name: F below] [scale.number: 50]", "A+ 96; D 55; F 0"),
        ("a [scale.plain=yes: ten-point] scale", "A 90; B 80; C 70; D 60; F 0"),
    ):
        await say("set_letters", marked)
        assert _words(staff)["scale"].startswith(scale), marked
        await staff.say("/cancel")
    reply = await say(
        "set_letters", "[scale.name: Merit] [scale.number: 70], [scale.name: Pass] [scale.number: 50]"
    )
    assert "Still missing: Letter" in reply
    await staff.say("Fail")
    assert _words(staff)["scale"] == "Merit 70; Pass 50; Fail 0"


async def test_a_late_rule_becomes_a_rate_or_steps(staff: Person, say: Say) -> None:
    for marked, late in (
        (f"{PER_DAY} for up to [late.within: 2 days]", "20% at once, 40% after 1 day, 100% after 2 days"),
        (f"{PER_DAY}, nothing after [late.until: a week]", "20%/day"),
        (f"up to [late.within: a day] late at {PER_DAY}", "20% at once, 100% after 1 day"),
        (f"{PER_DAY}, capped at [late.cap: 50%]", "20% at once, 40% after 1 day, 50% after 2 days"),
        ("a [late.grace: 15-minute] grace period, then [late.percent: 30%]", "30% after 15 minutes"),
        ("a [late.grace: one hour] grace period, then half credit", "50% after 1 hour"),
        ("late work earns [late.credit: 75%] of its score", "25% at once"),
        ("late work [late.percent=100: is not graded]", "100% at once"),
        (
            "[late.percent: 5%] [late.within: first day], [late.percent: 25%] [late.within: second day]",
            "5% at once, 25% after 1 day",
        ),
    ):
        assert "did not use" not in await say("set_latedays", marked), marked
        assert _words(staff)["late"] == late, marked
        await staff.say("/cancel")
    reply = await say("set_latedays", "[unused: one letter] [late.per=day: a day]")
    assert "Still missing: Percent off" in reply and "“one letter”" in reply


async def test_teams_wait_for_the_first_assignment(staff: Person, say: Say) -> None:
    reply = await say("setteams", "the [assignment: capstone] is done in [teams.size=2: pairs]")
    assert _words(staff)["title"] == "Capstone" and "After this comes: “the capstone" in reply
    for answer in ("10", "2026-12-01", "Build something."):
        await staff.say(answer)
    assert "Students can form teams of up to 2" in await staff.press("Confirm")


async def test_the_form_for_an_unknown_assignment_has_the_size_of_its_teams(staff: Person, say: Say) -> None:
    await staff.say("/newassignment Lab 10 2026-12-01 Build something.")
    await staff.press("Confirm")
    _with_forms(staff)
    await say("setteams", "the [assignment: capstone] is done in [teams.size=2: pairs]")
    assert {field.name: field.value for field in _form(staff).fields}["size"] == "2"
