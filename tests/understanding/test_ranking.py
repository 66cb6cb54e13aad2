"""How the course weighs the tagger's likeliest intents. The tests give the probabilities."""

from unittest.mock import patch

import pytest

from bot.understanding.message import Message
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


async def test_a_question_on_the_own_record_does_not_go_to_the_tutor(course: Course, say: Say) -> None:
    amara = await course.sign_in("amara")
    for shares, message, command in (
        ({"grades": 0.55, "tutor": 0.45}, "tell me my standing gradewise", "grades"),
        ({"grades": 0.55, "tutor": 0.45}, "verdict on [assignment: hw1]", "grades"),
        ({"grades": 0.45, "progress": 0.4, "tutor": 0.15}, "current tally", "grades"),
        ({"grades": 0.7, "regrade": 0.2, "tutor": 0.1}, "points on [assignment: hw1]", "grades"),
        ({"none": 0.7, "assignments.due": 0.3}, "what is due on [when: wednesday]", "assignments"),
        ({"help": 0.85, "assignments": 0.15}, "what am i supposed to do here", "help"),
        ({"news": 0.6, "none": 0.4}, "happenings since i last looked", "news"),
        ({"news": 1.0}, "been away for [since: 4 days], what have i missed", "news"),
        ({"news": 0.7, "submissions": 0.2, "tutor": 0.1}, "parcels in the last [since: 3 hours]", "ask"),
        ({"grades": 0.55, "tutor": 0.45}, "grades of steel", "ask"),
        ({"grades": 0.3, "tutor": 0.7}, "how do i compute the grade of a slope", "ask"),
    ):
        await say(shares, message, by=amara)
        assert course.begun[-1].command == command, message


async def test_what_may_be_personal_or_a_password_is_not_stored(course: Course, say: Say) -> None:
    amara = await course.sign_in("amara")
    for rival, question in ("ask_instructor.personal", "Who is this for?"), ("password", "What do you mean?"):
        reply = await say({"grades": 0.7, rival: 0.3}, "i am locked out and worried about my marks", by=amara)
        assert reply.startswith(question)
    assert course.asked == []


async def test_a_write_gives_way_only_to_a_close_rival_that_uses_all_words(staff: Person, say: Say) -> None:
    message = "[assignment: hw2] by [due: 20 nov]"
    for share, command in (0.4, "changeassignment"), (0.2, "extend"):
        await say({"extend": 0.6, "changeassignment.due": share}, message)
        assert staff.state.dialog.command == command
        await staff.say("/cancel")


async def test_a_sure_request_is_filled_once(say: Say) -> None:
    with patch.object(Message, "with_values", autospec=True, side_effect=Message.with_values) as fill:
        await say({"stats": 0.94, "pending": 0.03, "students": 0.03}, "statistics of [assignment: hw1]")
    assert fill.call_count == 1
