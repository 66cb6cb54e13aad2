"""The tutor's quotes come first, and its short answer is added to the same message."""

from collections.abc import AsyncIterator
from contextlib import closing
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient, NewMaterial
from bot.commands.questions import ask
from bot.state.store import BotStore
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import GROUP, enter, link
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.held_writer import CRUST, SOURDOUGH, HeldWriter
from tests.solo.real_tutor import PAGE
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow

QUOTE = "Sourdough is a dough"
LINE = "In short: See Sourdough."


@pytest.fixture
def writer() -> HeldWriter:
    return HeldWriter()


@pytest_asyncio.fixture
async def classroom(writer: HeldWriter) -> AsyncIterator[SoloClassroom]:
    async with seated(tutor=writer.tutor) as classroom:
        grace = classroom.client.as_user(await sign_in(classroom.client, "grace"))
        file = await grace.upload("bread.md", "text/markdown", PAGE.encode())
        await grace.post("the-bread", NewMaterial(title="Bread", file=file))
        yield classroom


async def until_all_are_finished(folder: Path, person: Person) -> None:
    with closing(BotStore(folder / "bot.db", "telegram")) as store:
        await eventually(lambda: not store.unfinished(str(person.chat)))


@pytest.mark.usefixtures("chatting")
@pytest.mark.parametrize("is_notification", [False, True])
async def test_each_message_gets_its_own_short_answer_and_keeps_the_rest(
    ada: Person, writer: HeldWriter, monkeypatch: pytest.MonkeyPatch, is_notification: bool
) -> None:
    if is_notification:
        monkeypatch.setattr(ask, "ANSWER_SECONDS", 0.0)
    await enter(ada, "ada")
    ada.say(f"/ask tutor {SOURDOUGH}")
    first = await ada.hears(QUOTE)
    ada.say(f"/ask tutor {CRUST}")
    second = await ada.hears("brown outside")
    before, rows = first.text, first.rows
    writer.release.set()
    assert (await ada.sees(first, LINE)).replace(f"{LINE}\n", "") == before
    assert (first.rows, "In short" in before) == (rows, False)
    assert "Sourdough" not in await ada.sees(second, "In short: See Crust.")


@pytest.mark.usefixtures("chatting")
async def test_a_group_gets_a_short_answer_in_each_part_of_its_message(
    server: BotApiServer, grace: Person, writer: HeldWriter
) -> None:
    member = Person(server, 1002, group=GROUP)
    await link(grace, member)
    member.say(f"/ask {SOURDOUGH} {CRUST}")
    message = await member.hears(QUOTE)
    writer.release.set()
    text = await member.sees(message, LINE)
    assert f"1. {SOURDOUGH}\n{LINE}" in text
    assert f"2. {CRUST}\nIn short: See Crust." in text


@pytest.mark.usefixtures("time_to_correct")
async def test_a_short_answer_is_added_after_a_restart_without_the_buttons_that_were_used(
    server: BotApiServer, client: LmsClient, tmp_path: Path, ada: Person, writer: HeldWriter
) -> None:
    chatting = Chatting(server, client, tmp_path / "bot.db")
    async with running(chatting.converse(), server):
        await enter(ada, "ada")
        ada.say("/ask tutor What is sourdogh?")
        message = await ada.hears(QUOTE)
        await chatting.handled(ada.tap(message, "Ask as typed"))
    writer.release.set()
    async with running(Chatting(server, client, tmp_path / "bot.db").converse(), server):
        await ada.sees(message, LINE)
    labels = [label for row in message.rows for label, _ in row]
    assert ("Helpful" in labels, "Ask as typed" in labels) == (True, False)


async def test_a_deleted_message_does_not_come_back(
    chatting: Chatting, tmp_path: Path, ada: Person, writer: HeldWriter
) -> None:
    await enter(ada, "ada")
    await chatting.handled(ada.say(f"/ask tutor {SOURDOUGH}"))
    (await ada.hears(QUOTE)).deleted = True
    writer.release.set()
    await until_all_are_finished(tmp_path, ada)
    assert not any(LINE in message.text for message in ada.messages())


async def test_a_page_that_has_replaced_the_quotes_stays(
    chatting: Chatting, tmp_path: Path, ada: Person, writer: HeldWriter
) -> None:
    await enter(ada, "ada")
    await chatting.handled(ada.say(f"/ask tutor {SOURDOUGH}"))
    message = await ada.hears(QUOTE)
    await chatting.handled(ada.say("/help"))
    message.rows = ada.messages()[-1].rows  # these replace their message
    await chatting.handled(ada.tap(message, message.rows[0][0][0]))
    page = message.text
    writer.release.set()
    ada.say(f"/ask tutor {CRUST}")
    await ada.hears("In short: See Crust.")
    await until_all_are_finished(tmp_path, ada)
    assert (message.text, QUOTE in page) == (page, False)
