"""The command lines that the quiz page of 0.6.0 sends. They run the actions of today's page."""

import asyncio
import json
import secrets
import time

import pytest

from bot.adapters.web import chat_routes
from bot.client import LmsError, NewQuizAnswer
from bot.core.context import MADE_AT
from bot.core.parsing.parser import quote
from protos import limits
from tests.bot.client.intercepting import Proceed, intercept
from tests.bot.web.client import Json, Page, text_of
from tests.bot.web.quizzes import opened

pytestmark = pytest.mark.slow


async def send(page: Page, message: Json, place: int, rest: str, **more: object) -> Json:
    (block,) = (each for each in message["blocks"] if each["kind"] == "QuizPage")
    line = f"/{block['questions'][place]['call'].replace(':', ' ')} {rest}"
    body = {"id": secrets.token_hex(8), "owner": page.chat["owner"], "line": line, "pressedOn": message["id"]}
    result: Json = (await page.request("POST", "api/messages", json=body | more))["result"]
    return result


async def test_a_save_adds_no_message_and_shows_no_key(room) -> None:
    ada, page = await opened(room)
    results = [await send(ada, page, 0, "field=one a"), await send(ada, page, 1, "field=line word")]
    results.append(await send(ada, page, 0, "field=read"))
    assert [each["words"] for each in results[-1]["answers"]] == ["a", "word", "", ""]
    await ada.load()
    assert ada.last["id"] == page["id"]
    shown = json.dumps([results, page["blocks"], page["spans"]]).lower()
    assert not [key for key in ("hidden", '4711"', "right", "wrong") if key in shown]


async def test_a_message_beside_the_page_is_an_answer_only_after_a_press(room) -> None:
    ada, page = await opened(room)
    await ada.say("b", blocks=True)
    assert "Not saved yet" in text_of(await ada.say("Any two majorities share a server.", blocks=True))
    assert not any(each["words"] for each in (await send(ada, page, 0, "field=read"))["answers"])


async def test_a_practice_page_shows_a_key_only_with_its_final_answer(room) -> None:
    ada, page = await opened(room, options="practice=yes")
    assert "idden" not in json.dumps(page)
    checked = (await send(ada, page, 0, "field=one step=show a"))["answer"]
    assert "".join(each["text"] for each in checked["feedback"]) == "Wrong: one. Right: two\n> Hidden reason."
    assert (checked["tone"], checked["solution"]) == ("bad", [1])
    assert (await send(ada, page, 0, f"field=one replaces={checked['revision']} b"))["refusal"]
    assert "hiddenword" not in json.dumps(await send(ada, page, 0, "field=read"))


async def test_an_answer_is_not_called_saved_without_a_majority(room, monkeypatch) -> None:
    ada, page = await opened(room)

    async def refuse(*_arguments: object, **_options: object) -> None:
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "No majority.")

    with monkeypatch.context() as patch:
        intercept(patch, "post", NewQuizAnswer, refuse)
        result = await send(ada, page, 0, "field=one a")
    assert (result["repeats"], result["answer"]) == (True, None)
    assert result["refusal"]


async def test_an_answer_is_dated_back_by_the_wait_that_the_server_can_believe(room, monkeypatch) -> None:
    ada, page = await opened(room)
    made: list[float] = []

    async def refuse(*_arguments: object, **_options: object) -> None:
        made.append(MADE_AT.get())
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "No majority.")

    intercept(monkeypatch, "post", NewQuizAnswer, refuse)
    for waited_ms in (10_000, 3_600_000, 3_600_000):
        await send(ada, page, 3, "field=essay Why", waitedMs=waited_ms)
        room.ahead_seconds += 5
    assert made[0] <= time.time() - 10
    # While the nodes do not answer, the limit stays where it was.
    assert made[1:] == pytest.approx([made[0] - 5] * 2, abs=1)
    room.ahead_seconds += 60
    await send(ada, page, 3, "field=essay Why", waitedMs=3_600_000)
    assert made[-1] >= made[0] + 65, "an earlier outage gives no time"


async def test_an_answer_keeps_its_time_behind_a_slow_message(room, monkeypatch) -> None:
    ada, page = await opened(room)
    adapter, made = room.served.adapter, []

    async def note_time(answer: Proceed) -> object:
        made.append(MADE_AT.get())
        return await answer()

    intercept(monkeypatch, "post", NewQuizAnswer, note_time)
    (chat,) = (each for each in adapter.store.chats() if adapter.store.username(each) == "ada")
    slow = {"id": "s" * 16, "owner": ada.chat["owner"], "text": "/whoami"}
    attempts_ended = []
    async with adapter.engine.turn(chat):
        with monkeypatch.context() as patch:
            patch.setattr(chat_routes, "ANSWER_SECONDS", 0.01)
            for _attempt in range(2):
                assert (await ada.request("POST", "api/messages", json=slow))["status"] == 202
                with pytest.raises(KeyError, match="result"):
                    await send(ada, page, 0, "field=one a", id="a" * 16)
                attempts_ended.append(time.time())
    assert not (await send(ada, page, 0, "field=one a", id="a" * 16, wasOffline=True))["refusal"]
    assert made[0] <= attempts_ended[0]


async def test_a_quiz_that_has_changed_is_not_handed_in_unseen(room) -> None:
    ada, page = await opened(room)
    revision = (await send(ada, page, 0, "field=one a"))["answer"]["revision"]
    grace = await room.open("grace")
    await grace.say("/changeassignment Raft attempts=2")
    await grace.press("Confirm")
    await send(ada, page, 0, f'step=handin revisions="{revision} 0 0 0"', blocks=True)
    await ada.load()
    assert "Not handed in: the quiz has changed" in text_of(ada.last)
    await send(ada, ada.last, 0, f'step=handin revisions="{revision} 0 0 0"', blocks=True)
    await ada.load()
    assert "Receipt" in text_of(ada.last)


async def test_a_quiz_at_its_limits_is_one_page(room) -> None:
    choices = "".join(
        f"{'-' if at else '*'} {at:02} {'word ' * 39}\n" for at in range(limits.QUIZ_CHOICES_MAX)
    )
    questions = "".join(f"{'Why ' * 240}{at}?\n{choices}\n" for at in range(limits.QUIZ_QUESTIONS_MAX - 1))
    ada, page = await opened(room, f"{questions}Why?\n[essay]")
    essay = "Long. " * 3_300
    assert not (await send(ada, page, 48, "field=one l"))["refusal"]
    assert not (await send(ada, page, 49, f"field=essay {quote(essay)}"))["refusal"]
    assert [each["words"] for each in (await send(ada, page, 0, "field=read"))["answers"][48:]] == [
        "l",
        essay,
    ]


async def test_an_answer_whose_response_was_lost_is_called_saved_after_the_hand_in(room) -> None:
    ada, page = await opened(room)
    lines = list(enumerate(["field=one a", "field=line word", "field=number 1.50", "field=essay Why"]))
    revisions = [str((await send(ada, page, *each))["answer"]["revision"]) for each in lines]
    await send(ada, page, 0, f"step=handin revisions={quote(' '.join(revisions))}", blocks=True)
    assert [(await send(ada, page, *each))["refusal"] for each in lines] == [""] * 4
    assert "Your instructors have it" in (await send(ada, page, 0, "field=one b"))["refusal"]
    assert (await send(ada, page, 3, "field=essay How"))["refusal"].endswith("decide whether it counts.")


async def test_an_outage_counts_although_the_request_has_not_waited_for_its_error(room, monkeypatch) -> None:
    ada, page = await opened(room)
    made, asked, given_up = [], asyncio.Event(), asyncio.Event()

    async def refuse(*_arguments: object, **_options: object) -> None:
        made.append(MADE_AT.get())
        asked.set()
        await given_up.wait()
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "No majority.")

    intercept(monkeypatch, "post", NewQuizAnswer, refuse)
    with monkeypatch.context() as patch:
        patch.setattr(chat_routes, "ANSWER_SECONDS", 0.01)
        with pytest.raises(KeyError, match="result"):
            await send(ada, page, 0, "field=one a")
    await asyncio.wait_for(asked.wait(), 60)
    room.ahead_seconds += 40
    given_up.set()
    await send(ada, page, 0, "field=one a", waitedMs=3_600_000)
    assert made[1] <= made[0]
