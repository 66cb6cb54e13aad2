"""Corrected spelling is shown, and a button undoes it."""

import secrets
from collections.abc import AsyncIterator
from pathlib import Path

import grpc
import pytest
import pytest_asyncio

from bot.arguments import spelling
from bot.client import LmsClient, NewMaterial, Spelling
from bot.commands.questions import ask
from bot.core.chat_state import ChatState
from bot.core.engine import Engine
from bot.core.messages import Incoming, Reply
from bot.core.registry import Registry
from bot.core.richtext import Style
from bot.state.store import BotStore
from lms_cluster.classroom.questions.tutoring import pending_tutor_queries
from tests.bot.client.scripted_node import Answer, ScriptedNode, broken_off, refused, silent
from tests.bot.place import Place
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

QUESTION = "What does a Lampotr clock count?"
READ = "What does a Lamport clock count?"


class Talk:
    """Ada's, with the whole bot."""

    def __init__(self, classroom: SoloClassroom, registry: Registry, folder: Path) -> None:
        self._classroom = classroom
        self._registry = registry
        self.store = BotStore(folder / "bot.db", "place")
        self.restart()

    def restart(self) -> None:
        self.place = Place()
        self._engine = Engine(self.place, self._registry, self.store, lambda: 0.0)

    async def hear(self, incoming: Incoming) -> Reply:
        """The last reply."""
        await self._engine.handle(incoming)
        return self.place.said[-1][1]

    async def say(self, line: str) -> Reply:
        return await self.hear(Incoming("place", "c1", secrets.token_hex(8), line))

    async def press(self, reply: Reply, label: str) -> Reply:
        (data,) = (button.data for row in reply.buttons for button in row if button.label == label)
        return await self.hear(Incoming("place", "c1", secrets.token_hex(8), press=data))

    def for_tutor(self) -> list[str]:
        with self._classroom.reading():
            return [query.text for query in pending_tutor_queries()]

    async def questions(self) -> list[str]:
        ada = await sign_in(self._classroom.client, "ada")
        return [query.text for query in await Queries(self._classroom.client.as_user(ada)).queries()]


@pytest_asyncio.fixture
async def ada(
    classroom: SoloClassroom,
    registry: Registry,
    tmp_path: Path,
    time_to_correct: None,
    monkeypatch: pytest.MonkeyPatch,
) -> AsyncIterator[Talk]:
    """Signed in, in a course that knows Lamport clocks. Nobody waits for the tutor, which is away."""
    monkeypatch.setattr(ask, "ANSWER_SECONDS", 0.0)
    grace = await sign_in(classroom.client, "grace")
    file = await classroom.client.as_user(grace).upload(
        "clocks.md", "text/markdown", b"A Lamport clock counts events."
    )
    await classroom.client.as_user(grace).post("material-1", NewMaterial(title="Clocks", file=file))
    talk = Talk(classroom, registry, tmp_path)
    await talk.say("/login ada")
    await talk.say(PEOPLE["ada"].password)
    yield talk
    talk.store.close()


def bold(reply: Reply) -> list[str]:
    return [span.text for span in reply.text.spans if span.style is Style.BOLD]


async def test_the_instructors_get_the_typed_words(ada: Talk) -> None:
    for line in (f"/ask instructor {QUESTION}", f"/followup Q1 {QUESTION}"):
        assert "Lamport" not in (await ada.say(line)).text.plain
    await ada.press(await ada.say(f"/personal {QUESTION}"), "Send")
    assert await ada.questions() == [QUESTION, QUESTION]
    assert (await ada.say("/questions Q1")).text.plain.count(QUESTION) == 2


async def test_the_tutor_gets_the_question_as_it_was_read_and_a_tap_asks_it_as_typed(ada: Talk) -> None:
    asked = await ada.say(f"/ask tutor {QUESTION}")
    assert f"Corrected spelling: {READ}" in asked.text.plain
    assert "Lamport" in bold(asked)
    as_typed = await ada.press(asked, "Ask as typed")
    assert "Corrected spelling" not in as_typed.text.plain
    assert await ada.questions() == [QUESTION, QUESTION]
    assert ada.for_tutor() == [READ, QUESTION]
    assert (await ada.press(asked, "Ask as typed")).refused
    assert len(await ada.questions()) == 2


async def test_a_question_without_a_slip_is_asked_without_a_word_about_it(ada: Talk) -> None:
    asked = await ada.say(f"/ask tutor {READ}")
    assert "Corrected spelling" not in asked.text.plain
    assert "Ask as typed" not in [button.label for row in asked.buttons for button in row]


async def test_similar_questions_are_found_for_what_was_meant(ada: Talk, classroom: SoloClassroom) -> None:
    grace = await sign_in(classroom.client, "grace")
    linus = await sign_in(classroom.client, "linus")
    known = await Queries(classroom.client.as_user(linus)).ask_staff("question-1", "What is a Lamport clock?")
    await Queries(classroom.client.as_user(grace)).answer(
        "answer-1", known.item.id, "A counter.", publish=True
    )
    card = await ada.say("/ask instructor What is a lampotr clock?")
    assert "What is a Lamport clock?" in card.text.plain
    await ada.press(card, "Send")
    assert await ada.questions() == ["What is a lampotr clock?"]


async def test_a_question_that_is_delivered_again_is_the_same_whatever_is_read_now(
    ada: Talk, monkeypatch: pytest.MonkeyPatch
) -> None:
    save, question = ada.store.save, Incoming("place", "c1", "1", f"/ask tutor {QUESTION}")

    def die(chat: str, state: ChatState) -> None:
        if question.request_id in state.handled:
            raise KeyboardInterrupt
        save(chat, state)

    monkeypatch.setattr(ada.store, "save", die)
    with pytest.raises(KeyboardInterrupt):
        await ada.hear(question)
    monkeypatch.setattr(ada.store, "save", save)
    monkeypatch.setattr(spelling, "SECONDS_MAX", 0.0)
    ada.restart()
    assert f"Corrected spelling: {READ}" in (await ada.hear(question)).text.plain
    assert ada.for_tutor() == [READ]


@pytest.mark.parametrize("command", ["materials", "faq"])
async def test_a_search_that_finds_nothing_is_repeated_as_it_was_meant(
    ada: Talk, classroom: SoloClassroom, command: str
) -> None:
    grace, linus = await sign_in(classroom.client, "grace"), await sign_in(classroom.client, "linus")
    known = await Queries(classroom.client.as_user(linus)).ask_staff("question-1", "What is a Lamport clock?")
    await Queries(classroom.client.as_user(grace)).answer(
        "answer-1", known.item.id, "A counter.", publish=True
    )
    found = await ada.say(f"/{command} lampotr")
    assert "Corrected spelling: Lamport" in found.text.plain
    assert "Lamport" in bold(found)
    as_typed = await ada.press(found, "Search as typed")
    assert "“lampotr”" in as_typed.text.plain
    assert "Read as" not in (await ada.say(f"/{command} lamport")).text.plain
    assert "Read as" not in (await ada.say(f"/{command} zzyzx")).text.plain


@pytest.mark.parametrize(
    "answer",
    [
        silent,
        broken_off,
        refused(grpc.StatusCode.UNAUTHENTICATED, "SESSION_ENDED", "Your session ended."),
        refused(grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED", "This node is busy.", retry_seconds=1.0),
    ],
)
async def test_whatever_goes_wrong_the_text_stays_as_typed(
    answer: Answer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(spelling, "SECONDS_MAX", 0.5)
    node = ScriptedNode([answer])
    await node.start()
    client = LmsClient({"n1": node.address})
    try:
        assert await spelling.corrected(client.as_user("token"), QUESTION) == Spelling(QUESTION)
    finally:
        await client.close()
        await node.stop()
