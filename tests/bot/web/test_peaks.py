"""Counts the work behind the start of a quiz and behind a hand-in, which a whole class does at once."""

import asyncio
import re
from datetime import UTC, datetime, timedelta

import pytest

from bot.adapters.web import adapter, overviews
from bot.client import NewQuizStart, Quiz, TimedAttempt
from bot.client.writing import post_request
from protos import lms_pb2
from storage.sqlite import Connection
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.panels import changed, hand_in, overview, record_calls
from tests.bot.web.room import Room, set_assignment
from tests.bot.web.timed_quizzes import QUESTIONS, publish
from tests.world import sign_in

pytestmark = pytest.mark.slow


async def timed_quiz(room: Room) -> str:
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    choices = [each for each in QUESTIONS if not each.essay]
    return await publish(staff, datetime.now(UTC) + timedelta(days=7), questions=choices)


async def start_card(page: Page, quiz: str) -> Json:
    """Returns the data of the action behind its button."""
    card = await page.say(f"/quiz {quiz}", blocks=True)
    (start,) = buttons_of(card)
    _question, attempt, version = map(int, re.findall(r"\d+", start["data"].partition("=")[2]))
    return {"shown": {"quiz": quiz, "attempt": attempt, "version": version}, "message": card["id"]}


async def test_start_takes_one_call_and_the_overview_none(room, monkeypatch) -> None:
    quiz, ada = await timed_quiz(room), await room.open("ada")
    data, before = await start_card(ada, quiz), await overview(ada)
    calls = record_calls(room, "ada", monkeypatch)
    await ada.act("start_quiz", data, id=(request_id := "0" * 32))
    after = await changed(ada, before)
    await ada.shows("Who elects a leader?")
    assert calls == ["quiz_start"]
    assert ada.last["id"] == data["message"]
    assert before["blocks"] != after["blocks"] == (await ada.request("GET", "api/overview?fresh=1"))["blocks"]
    lms = room.classroom.client.as_user(room.classroom.open_session("ada"))
    (attempt,) = await lms.get_all(TimedAttempt)
    assert "refusal" not in await ada.act("start_quiz", data, id=request_id)
    assert "refusal" not in await ada.act("start_quiz", data)
    assert [each.ends_at for each in await lms.get_all(TimedAttempt)] == [attempt.ends_at]


@pytest.mark.parametrize(
    ("change", "starts"), [("/changequiz A1 minutes=5", False), ("/changeassignment A1 title=Paxos", True)]
)
async def test_a_changed_quiz_brings_a_new_card_instead_of_the_start(room, change, starts) -> None:
    quiz, ada, grace = await timed_quiz(room), await room.open("ada"), await room.open("grace")
    data = await start_card(ada, quiz)
    await grace.say(change)
    if any(each["data"].startswith("confirm:") for each in buttons_of(grace.last)):
        await grace.say(press=buttons_of(grace.last)[0]["data"], pressedOn=grace.last["id"])
    assert grace.last["kind"] == "saved"
    await ada.act("start_quiz", data)
    await ada.load()
    shown = text_of(ada.messages[data["message"]])
    lms = room.classroom.client.as_user(room.classroom.open_session("ada"))
    assert bool(await lms.get_all(TimedAttempt)) == ("Who elects" in shown) == starts
    assert starts or ("You have 5 min" in shown and "Your time has not started yet" in shown)


async def test_a_post_is_confirmed_although_an_item_cannot_be_read_after_it(room) -> None:
    quiz, client = await timed_quiz(room), room.classroom.client
    ada = client.as_user(await sign_in(client, "ada"))
    request = post_request("start-of-ada-0001", lms_pb2.NewQuizStart(assignment_id=quiz, attempt=1))
    for id_ in (quiz, "A99"):
        request.then_read.add(kind=lms_pb2.KIND_QUIZ, id=id_)
    assert not (await ada._post(request)).read
    assert (await ada.get(Quiz, quiz)).timed_attempt


async def test_after_a_hand_in_the_overview_needs_no_read(room, monkeypatch) -> None:
    await set_assignment(await room.open("grace"))
    ada = await room.open("ada")
    before = await overview(ada)
    await hand_in(ada)
    calls = record_calls(room, "ada", monkeypatch)
    after = await changed(ada, before)
    assert calls == []
    assert "Essay" in text_of(before)
    assert "Nothing is left to do" in text_of(after)


async def test_reading_a_started_quiz_takes_few_statements(room, monkeypatch) -> None:
    client, quiz = room.classroom.client, await timed_quiz(room)
    ada = client.as_user(await sign_in(client, "ada"))
    await ada.post("start-of-ada-0001", NewQuizStart(assignment_id=quiz, attempt=1))
    readings: dict[Connection, list[list[str]]] = {}
    execute = Connection.execute_sql

    def recording(self, sql, *values):
        if sql == "BEGIN":
            readings.setdefault(self, []).append([])
        if self in readings:
            readings[self][-1].append(sql)
        return execute(self, sql, *values)

    monkeypatch.setattr(Connection, "execute_sql", recording)
    assert (await ada.get(Quiz, quiz)).timed_attempt
    of_quiz = (each for own in readings.values() for each in own if any('FROM "quiz"' in sql for sql in each))
    assert max(map(len, of_quiz)) <= 19


async def test_a_hand_in_takes_seven_calls(room, monkeypatch) -> None:
    await set_assignment(await room.open("grace"))
    ada = await room.open("ada")
    calls = record_calls(room, "ada", monkeypatch)
    await ada.say("/submit A1", files=[await ada.upload("essay.txt", b"My answer")])
    assert ada.chat["recipient"]["name"] == "Your work for Essay"
    assert calls == ["KIND_ASSIGNMENT A1", "GetDrafts", "preview", "KIND_SUBMISSION", "ChangeDraft"]
    calls.clear()
    assert "Handed in Essay" in text_of(await ada.press("Hand in"))
    assert calls == ["GetDrafts", "submission"]


async def test_a_page_gets_a_message_and_its_quick_reply_in_one_response(room, monkeypatch) -> None:
    monkeypatch.setattr(adapter, "QUICK_SECONDS", 60)
    ada = await room.open("ada")
    await asyncio.gather(ada.poll(), ada.post(text="/assignments"))
    own, reply = ada.chat["messages"]
    assert (text_of(own), reply["own"]) == ("/assignments", False)


async def test_a_rush_of_submissions_changes_the_overview_of_staff_once_more(room, monkeypatch) -> None:
    monkeypatch.setattr(overviews, "RUSH_SUBMISSIONS", 2)
    monkeypatch.setattr(overviews, "RUSH_SECONDS", 3600)
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    screen = await overview(grace)
    await hand_in(ada)
    screen = await changed(grace, screen)
    loop, ends_of_pauses, received = asyncio.get_running_loop(), [], asyncio.Queue[int]()
    call_later, engine = loop.call_later, room.served.adapter.engine
    on_event = engine.on_event

    def holding_pauses(seconds, callback, *rest, **options):
        if getattr(callback, "__name__", "") == "end_pause":
            return ends_of_pauses.append(callback)
        return call_later(seconds, callback, *rest, **options)

    def note_event(chat, event) -> None:
        on_event(chat, event)
        received.put_nowait(event.kind)

    monkeypatch.setattr(loop, "call_later", holding_pauses)
    engine.on_event = note_event
    for _attempt in range(3):
        await hand_in(ada)
        assert await asyncio.wait_for(received.get(), 60) == lms_pb2.EVENT_KIND_SUBMISSION_RECEIVED
    assert (await overview(grace))["version"] == screen["version"]
    (end_pause,) = ends_of_pauses
    end_pause()
    await changed(grace, screen)
