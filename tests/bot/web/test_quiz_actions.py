"""The actions of a quiz's page."""

import asyncio
import json
import time
from functools import partial

import pytest

from bot.adapters.web import action_routes
from bot.client import LmsError, NewQuizAnswer, Quiz, Submission
from protos.limits import QUIZ_CHOICES_MAX, QUIZ_POOL_MAX, QUIZ_QUESTIONS_MAX
from tests.bot.client.intercepting import intercept
from tests.bot.quiz_formats.exams import pool
from tests.bot.web.client import Json, Page, Refused, text_of
from tests.bot.web.quizzes import SHOWN, essay, opened

pytestmark = pytest.mark.slow


async def save(page: Page, question: int, kind: str, words: str, **more: object) -> Json:
    return await page.act("save_answer", essay(words) | {"question": question, "kind": kind} | more)


async def saved_words(page: Page) -> list[str]:
    return [each["words"] for each in (await page.act("quiz_attempt", SHOWN))["result"]["answers"]]


async def test_a_save_passes_a_slow_message_and_hides_the_password(room) -> None:
    ada, _page = await opened(room)
    adapter = room.served.adapter
    (chat,) = (each for each in adapter.store.chats() if adapter.store.username(each) == "ada")
    async with asyncio.timeout(60), adapter.engine.turn(chat):
        assert (
            "in place of a password"
            in (await ada.act("save_answer", essay("See correct horse ada")))["result"]["note"]
        )
    assert (await ada.act("quiz_attempt", SHOWN))["result"]["answers"][3]["words"] == "See •••"


async def test_a_save_and_a_hand_in_can_be_repeated_after_a_lost_response(room) -> None:
    ada, page = await opened(room)
    await ada.act("save_answer", essay("Why"), id="a" * 16)
    again = await ada.act("save_answer", essay("Why"), id="a" * 16, waitedMs=900, wasOffline=True)
    assert "refusal" not in again
    data = {
        "shown": SHOWN,
        "revisions": [0, 0, 0, again["result"]["answer"]["revision"]],
        "message": page["id"],
    }
    for _attempt in range(2):
        await ada.act("hand_in_quiz", data, id="b" * 16)
        await ada.load()
        assert "Receipt" in text_of(ada.messages[page["id"]])


@pytest.mark.parametrize("hangs", [False, True])
async def test_a_page_dates_an_answer_back_only_by_seconds_and_by_an_outage(room, monkeypatch, hangs) -> None:
    ada, _page = await opened(room)
    made: list[float] = []

    async def refuse(post: partial[object]) -> None:
        made.append(post.args[0].options.times.made_at)
        room.ahead_seconds += 20
        if hangs and len(made) == 1:
            await asyncio.Future()
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "No majority.")

    intercept(monkeypatch, "post", NewQuizAnswer, refuse)
    monkeypatch.setattr(action_routes, "ANSWER_SECONDS", 0.05)
    monkeypatch.setattr(room.served.adapter.arrivals, "age_seconds", lambda: 0.0)
    before = time.time()
    for pause in (0, 0, 60):
        room.ahead_seconds += pause
        with pytest.raises(Refused, match="not available"):
            await ada.act("save_answer", essay("Why"), waitedMs=3_600_000)
    assert before - 15 <= made[0] == made[-2] <= time.time() - 15
    assert made[-1] >= made[0] + 100


async def test_a_late_answer_replaces_its_predecessor_although_it_claims_an_earlier_time(room) -> None:
    ada, page = await opened(room)
    revision = (await ada.act("save_answer", essay("Why")))["result"]["answer"]["revision"]
    await ada.act("hand_in_quiz", {"shown": SHOWN, "revisions": [0, 0, 0, revision], "message": page["id"]})
    room.ahead_seconds += 5
    for field, versions in (
        (essay(""), ("Half", "Whole")),
        (essay("") | {"question": 0, "kind": "one"}, "ab"),
    ):
        for words, waited_ms in zip(versions, (0, 60_000), strict=True):
            outcome = await ada.act(
                "save_answer", field | {"words": words}, waitedMs=waited_ms, wasOffline=True
            )
            field["replaces"] = outcome["result"]["heldRevision"]
    staff = room.classroom.client.as_user(room.classroom.open_session("grace"))
    (held,) = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    text = (await staff.get(Submission, held.id)).text
    assert [each in text for each in ("1. two", "Whole", "Half")] == [True, True, False]


async def test_the_largest_pool_is_published_answered_and_corrected(room) -> None:
    ada, page = await opened(room, pool(QUIZ_POOL_MAX, 3))
    revisions = []
    drawn = (
        await room.classroom.client.as_user(room.classroom.open_session("ada")).get(Quiz, "A1")
    ).questions
    for place, question in enumerate(drawn):
        half = str(int(question.text.split()[-1].rstrip("?")) // 2)
        saved = await ada.act("save_answer", essay(half) | {"question": place, "kind": "number"})
        revisions.append(saved["result"]["answer"]["revision"])
    await ada.act("hand_in_quiz", {"shown": SHOWN, "revisions": revisions, "message": page["id"]})
    grace = await room.open("grace")
    quiz = (await grace.act("quiz_to_edit", {"assignment": "A1"}))["result"]["quiz"]
    for each in quiz["questions"]:
        if each["text"] in [question.text for question in drawn]:
            each["text"] += " Think."
    edits = {"assignment": "A1", "version": 0, "quiz": quiz, "setsSettings": False}
    preview = (await grace.act("preview_quiz", edits))["result"]
    await grace.act("save_quiz", edits, effects=preview["effects"])
    assert f"Question {QUIZ_POOL_MAX}" in text_of(await grace.say("/quiz Raft"))
    result = text_of(await ada.say("/quiz Raft"))
    assert ("3 / 3" in result, result.count("Think.")) == (True, 3)


async def test_a_save_adds_no_message_and_shows_no_key(room) -> None:
    ada, page = await opened(room)
    results = [await save(ada, 0, "one", "a"), await save(ada, 1, "line", "word")]
    results.append(await ada.act("quiz_attempt", SHOWN))
    assert await saved_words(ada) == ["a", "word", "", ""]
    await ada.load()
    assert ada.last["id"] == page["id"]
    shown = json.dumps([results, page["blocks"], page["spans"]]).lower()
    assert not [key for key in ("hidden", '4711"', "right", "wrong") if key in shown]


async def test_a_message_beside_the_page_is_an_answer_only_after_a_press(room) -> None:
    ada, _page = await opened(room)
    await ada.say("b", blocks=True)
    assert "Not saved yet" in text_of(await ada.say("Any two majorities share a server.", blocks=True))
    assert not any(await saved_words(ada))


async def test_a_practice_page_shows_a_key_only_with_its_final_answer(room) -> None:
    ada, page = await opened(room, options="practice=yes")
    assert "idden" not in json.dumps(page)
    checked = (await save(ada, 0, "one", "a", checks=True))["result"]["answer"]
    assert "".join(each["text"] for each in checked["feedback"]) == "Wrong: one. Right: two\n> Hidden reason."
    assert (checked["tone"], checked["solution"]) == ("bad", [1])
    assert (await save(ada, 0, "one", "b", replaces=checked["revision"]))["refusal"]
    assert "hiddenword" not in json.dumps(await ada.act("quiz_attempt", SHOWN))


async def test_a_quiz_that_has_changed_is_not_handed_in_unseen(room) -> None:
    ada, page = await opened(room)
    revisions = [(await save(ada, 0, "one", "a"))["result"]["answer"]["revision"], 0, 0, 0]
    grace = await room.open("grace")
    await grace.say("/changeassignment Raft attempts=2")
    await grace.press("Confirm")
    for version, reply in (0, "Not handed in: the quiz has changed"), (1, "Receipt"):
        data = {"shown": SHOWN | {"version": version}, "revisions": revisions, "message": page["id"]}
        await ada.act("hand_in_quiz", data)
        await ada.load()
        page = ada.last
        assert reply in text_of(page)


async def test_a_quiz_at_its_limits_is_one_page(room) -> None:
    choices = "".join(f"{'-' if at else '*'} {at:02} {'word ' * 39}\n" for at in range(QUIZ_CHOICES_MAX))
    questions = "".join(f"{'Why ' * 240}{at}?\n{choices}\n" for at in range(QUIZ_QUESTIONS_MAX - 1))
    ada, _page = await opened(room, f"{questions}Why?\n[essay]")
    text = "Long. " * 3_300
    assert "refusal" not in await save(ada, 48, "one", "l")
    assert "refusal" not in await save(ada, 49, "essay", text)
    assert (await saved_words(ada))[48:] == ["l", text]


async def test_an_answer_whose_response_was_lost_is_called_saved_after_the_hand_in(room) -> None:
    ada, page = await opened(room)
    answers = [(0, "one", "a"), (1, "line", "word"), (2, "number", "1.50"), (3, "essay", "Why")]
    revisions = [(await save(ada, *each))["result"]["answer"]["revision"] for each in answers]
    await ada.act("hand_in_quiz", {"shown": SHOWN, "revisions": revisions, "message": page["id"]})
    assert [(await save(ada, *each)).get("refusal") for each in answers] == [None] * 4
    assert "Your instructors have it" in (await save(ada, 0, "one", "b"))["refusal"]
    assert (await save(ada, 3, "essay", "How"))["refusal"].endswith("decide whether it counts.")
