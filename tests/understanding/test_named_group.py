"""Sentences that name an assignment's group in the course total."""

from datetime import timedelta

import pytest

from bot.client import Assignment, NewSectionDue, NewSections, NewStaffChange, NewUser
from tests.understanding.course import Course, Person, password_of

pytestmark = pytest.mark.slow

WITH_GROUP = {
    "new assignment Lab 4 in the group Labs, 20 points, due Friday": {"title": "Lab 4", "group": "Labs"},
    "create Poster, 20 points, due Friday, counts towards homework": {"title": "Poster", "group": "Homework"},
    "create Lab 5, 20 points, due Friday, without a group": {"title": "Lab 5", "group": "none"},
    "new assignment Safety in Labs, 20 points, due Friday": {"title": "Safety in Labs", "group": None},
    "neue Aufgabe Blatt 4 in der Gruppe Labs, 20 Punkte, bis Freitag": {"title": "Blatt 4", "group": "Labs"},
    "new quiz Trees in the Labs category, closes Friday": {"title": "Trees", "group": "Labs"},
    "copy Lab 3 as Lab 6 in the group Homework, due Friday": {"assignment": "A7", "group": "Homework"},
    "put Lab 3 into Labs": {"assignment": "A7", "group": "Labs"},
    "Five logs should count in Labs": {"assignment": "A3", "group": "Labs"},
    "take Five logs out of Homework": {"assignment": "A3", "group": "none"},
    "add Lab 9 to Labs": {"title": "Lab 9", "group": "Labs"},
}


async def _with_groups(course: Course) -> Person:
    staff = await course.sign_in("okonkwo")
    for line in (
        '/newassignment "Lab 3: Trees" 10 +9d Grow.',
        "/weights Homework 60: A1 A2 A3; Labs 40 drop 1: others=none",
    ):
        await staff.say(line)
        await staff.press("Confirm")
    return staff


async def test_a_sentence_gives_the_group(course: Course) -> None:
    staff = await _with_groups(course)
    for sentence, expected in WITH_GROUP.items():
        await staff.say(sentence)
        dialog = staff.state.dialog
        assert {name: dialog.words.get(name) for name in expected} == expected, sentence
        assert not dialog.unused, sentence
        await staff.say("/cancel")


async def test_the_proposed_group_can_be_corrected_before_and_after_it_is_saved(course: Course) -> None:
    staff = await _with_groups(course)
    assert "Counts in: Labs" in await staff.say("new assignment Lab 4, 20 points, due Friday")
    assert "Counts in: Homework" in await staff.say("no, put it into Homework")
    assert "Counts in: Homework" in await staff.press("Confirm")
    assert "Counts in: Homework → Labs" in await staff.say("move it to Labs")
    assert "Changed Lab 4" in await staff.press("Confirm")
    assert "Change Lab 3: Trees? Counts in: does not count → Labs" in await staff.say("put Lab 3 into Labs")


async def test_several_assignments_move_together(course: Course) -> None:
    staff = await _with_groups(course)
    assert (await staff.say("put homework 1 and homework 2 into Labs")).count("Homework → Labs") == 2


async def test_an_unknown_group_is_asked_for(course: Course) -> None:
    staff = await _with_groups(course)
    reply = await staff.say("create Essay 2 in the group Posters, 20 points, due Friday")
    assert "There is no group “Posters”. The course total has these: Homework, Labs." in reply
    assert "Counts in: Labs" in await staff.press("Labs")


async def test_an_assistant_needs_only_the_permission_for_assignments(course: Course) -> None:
    await _with_groups(course)
    classroom = course.classroom
    administrator = classroom.client.as_user(classroom.open_session("admin"))
    await administrator.post(
        "request-add-tom",
        NewUser(username="tom", display_name="Tom", role="assistant", password=password_of("tom")),
    )
    lms = classroom.client.as_user(classroom.open_session("okonkwo"))
    await lms.post(
        "request-staff", NewStaffChange(username="tom", allow=["assignments"], forbid=["extensions"])
    )
    await lms.post("request-sections", NewSections(usernames=["mei"], sections=["Tuesday"]))
    due = (await lms.get(Assignment, "A1")).due
    await lms.post(
        "request-section-due",
        NewSectionDue(assignment_id="A1", sections=["Tuesday"], due=due + timedelta(days=1)),
    )
    tom = await course.sign_in("tom")
    assert "The due dates of sections are not copied" in await tom.say("/copyassignment A1 Again +7d")
    assert "Counts in: Homework" in await tom.press("Confirm")
    assert "the course totals are recalculated" in await tom.say("put Clocks on paper into Labs")
    assert "Homework → Labs" in await tom.press("Confirm")
