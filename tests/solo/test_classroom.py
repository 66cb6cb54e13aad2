"""What a classroom in one process lets a test hold in its hands: people, the clock, the tutor."""

import asyncio
from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

import pytest

from bot.client import Announcement, Answer, LmsError, NewAnnouncement
from bot.core.call_options import PressTimes
from lms_cluster.tutor_client.client import TutorUnavailable
from protos import lms_pb2
from protos.tutor_pb2 import Passage
from storage.state import idempotency
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom, seated
from tests.world import sign_in

NOON = datetime(2026, 11, 3, 12, 0, tzinfo=UTC)


async def test_two_classrooms_know_nothing_of_each_other() -> None:
    async with seated() as one, seated() as other:
        grace = await sign_in(one.client, "grace")
        await one.client.as_user(grace).post("announcement", NewAnnouncement(text="Only here."))
        assert not await other.client.as_user(await sign_in(other.client, "ada")).get_all(Announcement)
        with pytest.raises(LmsError):
            await other.client.as_user(grace).account()


async def test_what_happens_happens_at_the_time_of_the_clock() -> None:
    now = NOON
    async with seated(lambda: now) as classroom:
        grace = await sign_in(classroom.client, "grace")
        for _ in range(2):
            said = await classroom.client.as_user(grace).post(
                f"announced {now:%H:%M}", NewAnnouncement(text="It is late.")
            )
            assert said.item.announced_at == now
            now += timedelta(hours=1)


async def test_a_button_cannot_repeat_a_request_whose_outcome_is_forgotten(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(idempotency, "OUTCOME_LIFETIME", 5)
    now = NOON
    async with seated(lambda: now) as classroom:
        grace = await sign_in(classroom.client, "grace")
        await classroom.client.as_user(grace).post("announcement", NewAnnouncement(text="Once."))
        repeating = classroom.client.as_user(grace).with_times(PressTimes(first_sent=NOON.timestamp()))
        await repeating.post("announcement", NewAnnouncement(text="Once."))
        for number in range(5):
            now += timedelta(days=1)
            await classroom.client.as_user(grace).post(f"news of day {number}", NewAnnouncement(text="News."))
        with pytest.raises(LmsError, match="too old to repeat safely") as refused:
            await repeating.post("announcement", NewAnnouncement(text="Once."))
        assert refused.value.reason == "REQUEST_TOO_OLD"


async def test_nobody_is_seated_before_an_administrator() -> None:
    async with SoloClassroom() as classroom:
        with pytest.raises(ValueError, match="administrator"):
            classroom.seat("ada", "Ada", "student", "correct horse ada")


@pytest.mark.slow
async def test_a_question_waits_for_a_tutor_that_is_away_and_its_asker_is_told_of_the_delay() -> None:
    now = NOON
    async with seated(lambda: now) as classroom:
        ada = await sign_in(classroom.client, "ada")
        events = classroom.client.as_user(ada).watch("")
        await anext(events)
        asked = await classroom.client.as_user(ada).ask_tutor("question", "Why do clocks drift?")
        now += timedelta(minutes=5)
        assert (await anext(events)).kind == lms_pb2.EVENT_KIND_TUTOR_DELAYED
        classroom.set_tutor(_brief)
        assert (await anext(events)).kind == lms_pb2.EVENT_KIND_QUERY_ANSWERED
        (answer,) = (await Queries(classroom.client.as_user(ada)).query(asked.item.id)).answers
        assert (answer.text, answer.by_tutor) == ("Because.", True)


@pytest.mark.slow
async def test_a_tutor_that_was_busy_adds_nothing_to_what_an_instructor_has_answered() -> None:
    tries: Counter[str] = Counter()
    tried = asyncio.Event()

    def busy(question: str, passages: Sequence[Passage]) -> Answer:
        """Answers the second question when it is asked for the third time, and the first one never."""
        tries[question] += 1
        tried.set()
        if question == "Who sets them?" and tries[question] == 3:
            return _brief(question, passages)
        raise TutorUnavailable("busy")

    async with seated(lambda: NOON, busy) as classroom:
        client = classroom.client
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        first = await client.as_user(ada).ask_tutor("question-1", "Why do clocks drift?")
        await tried.wait()
        await Queries(client.as_user(ada)).follow_up("pass-on-1", first.item.id, "")
        await Queries(client.as_user(grace)).answer("answer-1", first.item.id, "They are warm.")
        before = tries["Why do clocks drift?"]
        events = client.as_user(ada).watch("")
        await anext(events)
        await client.as_user(ada).ask_tutor("question-2", "Who sets them?")
        while (await anext(events)).kind != lms_pb2.EVENT_KIND_QUERY_ANSWERED or tries["Who sets them?"] < 3:
            pass
        assert tries["Why do clocks drift?"] <= before + 1, "one try may have been under way"


def _brief(question: str, passages: Sequence[Passage]) -> Answer:
    return Answer(
        text="Because.",
        author="",
        by_tutor=True,
        citations=(),
        model="brief",
        abstained=False,
        generated=False,
    )
