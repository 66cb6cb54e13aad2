"""A quiz with a time limit in a chat that has no countdown."""

from datetime import UTC, datetime, timedelta

import pytest
import pytest_asyncio

from bot.client import QuizQuestion, Submission, TimedAttempt
from bot.core.chat_state import ChatState, Session, Settings
from bot.core.messages import Role
from bot.notifications import time_warnings
from bot.state.store import BotStore
from lms_cluster.classroom.quizzes import outages
from protos.rules.topics import TOPICS
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running
from tests.bot.web.timed_quizzes import publish
from tests.solo.classroom import seated

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def classroom(server, tmp_path, monkeypatch, ada, grace):
    """The nodes' clock stands at `classroom.now[0]`. Both have muted all notifications."""
    monkeypatch.setattr(time_warnings, "CHECK_SECONDS", 0.05)
    now = [datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(hours=1)]
    async with seated(lambda: now[0]) as classroom:
        store = BotStore(tmp_path / "bot.db", "telegram")
        classroom.now, classroom.staff = now, classroom.client.as_user(classroom.open_session("grace"))
        since = await classroom.staff.latest_cursor()
        for person, name, role in ((ada, "ada", Role.STUDENT), (grace, "grace", Role.INSTRUCTOR)):
            session = Session(classroom.open_session(name), name, role, since=since)
            store.save(str(person.chat), ChatState(session=session, settings=Settings(muted=tuple(TOPICS))))
        store.close()
        classroom.bot = lambda: running(
            Chatting(server, classroom.client, tmp_path / "bot.db").converse(), server
        )
        yield classroom


async def test_warnings_follow_added_time_and_outlive_the_bot(classroom, ada, grace, monkeypatch) -> None:
    monkeypatch.setattr(outages, "OUTAGE_MIN_MS", 10**9)
    monkeypatch.setattr(time_warnings, "RETRY_SECONDS", 3600)
    await publish(classroom.staff, classroom.now[0] + timedelta(days=1))
    async with classroom.bot():
        ada.say("/quiz A1 question=1/1 a")
        ada.tap(await ada.hears("You have 20 min."), "Start")
        ada.vote(await ada.hears("20 min left"), 1)
        second = await ada.hears("How many of 5")
        classroom.now[0] += timedelta(minutes=15)
        assert "Saved answers: 1." in (await ada.hears("Raft: 5 min left")).text
        grace.say("/addtime Raft 10 Ada")
        grace.tap(await grace.hears("Add 10 min for Ada?"), "Confirm")
        await ada.hears("You have more time for Raft")
    monkeypatch.setattr(time_warnings, "RETRY_SECONDS", 0.05)
    async with classroom.bot():
        for minutes, words in ((10, "Raft: 5 min left"), (4, "Raft: 1 min left"), (1.1, "for Raft is up")):
            classroom.now[0] += timedelta(minutes=minutes)
            await ada.hears(words)
        ada.vote(second, 1)
        await ada.hears("counts only if an instructor accepts it")
        (held,) = await classroom.staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
        grace.say(f"/submissions {held.id}")
        assert "Sent in time" not in (await grace.hears("after the time was up.\nIt arrived")).text
    assert sum("🔔" in each.text for each in ada.messages()) == 5
    assert [each.answered for each in await classroom.staff.get_all(TimedAttempt)] == [1]


@pytest.mark.parametrize(("decision", "minutes"), [("Give the time back", 20), ("Do not give it back", 13)])
async def test_staff_read_who_lost_time_and_decide_with_one_press(
    classroom, ada, grace, decision, minutes
) -> None:
    await publish(classroom.staff, classroom.now[0] + timedelta(days=1))
    async with classroom.bot():
        ada.say("/quiz Raft")
        ada.tap(await ada.hears("You have 20 min."), "Start")
        await ada.hears("20 min left")
        classroom.now[0] += timedelta(minutes=7)
        classroom.run_scheduled()
        notice = await grace.hears("Ada: lost 7 min")
        grace.tap(notice, decision)
        grace.tap(await grace.hears("lost time"), "Who is writing")
        await grace.hears(f"Ada · {minutes} min left · 0 answers")
        grace.tap(notice, "Give the time back")
        await grace.hears("No open attempt")


async def test_the_start_names_extra_time_and_an_earlier_close(classroom, ada, grace) -> None:
    await publish(classroom.staff, classroom.now[0] + timedelta(minutes=59))
    async with classroom.bot():
        grace.say("/extratime Ada 50%")
        await grace.hears("Give a factor from 1 to 5")
        grace.say("/extratime Ada")
        grace.tap(await grace.hears("Ada: No extra time"), "1.5 times the limit")
        await grace.hears("Ada: 1.5 times")
        ada.say("/quiz Raft")
        await ada.hears("You have 30 min, including your extra time.")
        classroom.now[0] += timedelta(minutes=62)
        ada.say("/quiz Raft")
        await ada.hears("only 7 min 59 s instead of 30 min")
    assert not await classroom.staff.get_all(TimedAttempt)


@pytest.mark.parametrize(
    ("minutes", "reply"), [(23, "Given 3 min after"), (30, "I have not used this message")]
)
async def test_an_essay_after_the_end_is_never_called_saved(
    classroom, ada, monkeypatch, minutes, reply
) -> None:
    monkeypatch.setattr(outages, "OUTAGE_MIN_MS", 10**9)
    await publish(
        classroom.staff,
        classroom.now[0] + timedelta(days=1),
        20,
        [QuizQuestion(text="Why?", points=1, essay=True)],
    )
    async with classroom.bot():
        ada.say("/quiz Raft")
        ada.tap(await ada.hears("You have 20 min."), "Start")
        await ada.hears("Why?")
        classroom.now[0] += timedelta(minutes=minutes)
        await ada.hears("for Raft is up")
        classroom.run_scheduled()
        ada.say("Any two majorities overlap in one node.")
        assert "already saved" not in (await ada.hears(reply)).text


async def test_staff_read_who_could_not_start(classroom, grace) -> None:
    await publish(classroom.staff, classroom.now[0] + timedelta(minutes=25))
    async with classroom.bot():
        classroom.now[0] += timedelta(minutes=15)
        classroom.run_scheduled()
        notice = await grace.hears("have not started")
        assert "Ada" in str(notice)
        assert "Give the time back" not in str(notice)
        grace.tap(notice, "Dates and rules")
        await grace.hears("change")
