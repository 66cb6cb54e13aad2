"""Staff accept the answers that have just missed a time limit with one press."""

from datetime import UTC, datetime, timedelta
from secrets import token_hex

import pytest

from bot.client import Grade, NewQuizAnswer, NewQuizStart, Submission
from lms_cluster.classroom.quizzes import outages
from tests.bot.web.client import buttons_of
from tests.bot.web.timed_quizzes import QUESTIONS, publish
from tests.bot.web.timely_notes import room  # noqa: F401 -- a fixture

# ruff: noqa: F811
pytestmark = pytest.mark.slow


@pytest.mark.parametrize("has_ended", [False, True])
async def test_one_press_accepts_what_the_list_had_and_nothing_else(room, monkeypatch, has_ended) -> None:
    monkeypatch.setattr(outages, "OUTAGE_MIN_MS", 10**9)
    classroom, students = room.classroom, {}
    staff = classroom.client.as_user(classroom.open_session("grace"))
    await publish(staff, datetime.now(UTC) + timedelta(days=1), 20, QUESTIONS[:2])
    for name in ("ann", "ben", "overtime", "offline", "afterwards"):
        classroom.seat(name, name, "student", "correct horse battery")
        students[name] = classroom.client.as_user(classroom.open_session(name))
        await students[name].post(token_hex(16), NewQuizStart(assignment_id="A1", attempt=1))
    room.ahead_seconds += 20 * 60 + 5

    async def answer(name: str, seconds_ago: int) -> None:
        typed_at = datetime.now(UTC) + timedelta(seconds=room.ahead_seconds - seconds_ago)
        await students[name].post(
            token_hex(16),
            NewQuizAnswer(
                assignment_id="A1", attempt=1, question=0, choices=(1,), replaces=0, typed_at=typed_at
            ),
        )

    for name, seconds_ago in {"ann": 90, "overtime": 0, "offline": 600, "ben": 90}.items():
        await answer(name, seconds_ago)
    grace = await room.open("grace")
    await grace.say("/submissions waiting=yes")
    offer = next(
        each for each in buttons_of(await grace.shows("2 of them")) if each["label"] == "Accept these 2"
    )
    await answer("afterwards", 90)
    if has_ended:
        room.ahead_seconds += 120
        classroom.run_scheduled()
    await grace.say(press=offer["data"])
    await grace.shows("Accepted 2 submissions")
    waiting = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    assert {each.student for each in waiting} == {"overtime", "offline", "afterwards"}
    grades = {each.student: each for each in await staff.get_for(Grade, ["ann", "ben"], assignment_id="A1")}
    assert [(each.score_hundredths, each.released) for each in grades.values()] == [(100, False)] * 2
