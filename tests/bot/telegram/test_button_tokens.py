"""Data that is too long for a button of Telegram travels as a token."""

from collections.abc import AsyncIterator, Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient
from bot.core.messages import Button, Poll, Reply
from bot.core.richtext import plain
from bot.replies import card
from bot.state import store as store_module
from bot.state.store import BotStore
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import GROUP, enter, link
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BotMessage
from tests.bot.telegram.running import Listener, adapter_for, running
from tests.bot.telegram.server import BotApiServer
from tests.markers import markers_below

LONG = "materials:page=2:" + "é" * 24
"""65 bytes."""
OPEN = card("Results", buttons=[Button("Open", LONG)])


@pytest.fixture
def store(tmp_path: Path) -> Iterator[BotStore]:
    with closing(BotStore(tmp_path / "bot.db", "telegram")) as store:
        yield store


@pytest_asyncio.fixture
async def listener(server: BotApiServer, store: BotStore, tmp_path: Path) -> AsyncIterator[Listener]:
    listener = Listener(adapter_for(server, tmp_path, sent=store))
    async with running(listener.adapter.run(listener.handle), server):
        yield listener


async def show(listener: Listener, person: Person, reply: Reply) -> BotMessage:
    await listener.adapter.send(str(person.chat), reply)
    return person.messages()[-1]


async def press(person: Person, message: BotMessage, label: str) -> str:
    """Returns the data that the core gets."""
    person.tap(message, label)
    return (await person.hears("heard ")).text.removeprefix("heard ")


def sent_data(message: BotMessage) -> str:
    return message.rows[0][0][1]


async def test_data_that_fits_is_sent_as_it_is_without_a_write(
    listener: Listener, store: BotStore, ada: Person
) -> None:
    data, writes = "materials:" + "é" * 27, store.database.total_changes
    message = await show(listener, ada, card("Results", buttons=[Button("Open", data)]))
    assert sent_data(message) == await press(ada, message, "Open") == data
    assert store.database.total_changes == writes


async def test_long_data_arrives_whole_from_a_message_an_edit_and_a_poll(
    listener: Listener, ada: Person
) -> None:
    message = await show(listener, ada, OPEN)
    assert await press(ada, message, "Open") == LONG
    edited = card("Page 2", buttons=[Button("Next", f"{LONG}2")])
    await listener.adapter.edit(str(ada.chat), str(message.id), edited)
    assert await press(ada, message, "Next") == f"{LONG}2"
    poll = Poll(plain("Quiz"), "Who leads?", ("One", "All"), buttons=((Button("Skip", f"{LONG}3"),),))
    message = await show(listener, ada, Reply(plain("Who leads?"), poll=poll))
    assert message.poll
    assert await press(ada, message, "Skip") == f"{LONG}3"


async def test_long_buttons_are_folded_and_removed_by_their_data(
    server: BotApiServer, listener: Listener, ada: Person
) -> None:
    actions = [Button(name, f"{LONG}:{name}") for name in "abcde"]
    message = await show(listener, ada, card("Results", buttons=actions))
    assert message.labels == [*"abc", "More…"]
    await ada.unfold(message)
    await show(listener, ada, card("Next", buttons=actions[:1]))
    await server.until(lambda: message.labels_now == [*"bcde"])
    assert await press(ada, message, "e") == f"{LONG}:e"


async def test_after_a_restart_a_token_works_and_its_dialog_loses_its_buttons(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    buttons = [Button("Yes", f"pick:{LONG}"), Button("No", f"cancel:{LONG}"), Button("Open", LONG)]
    with closing(BotStore(tmp_path / "bot.db", "telegram")) as store:
        first = Listener(adapter_for(server, tmp_path, sent=store))
        async with running(first.adapter.run(first.handle), server):
            message = await show(first, ada, card("Which?", buttons=buttons))
    with closing(BotStore(tmp_path / "bot.db", "telegram")) as store:
        second = Listener(adapter_for(server, tmp_path, sent=store))
        async with running(second.adapter.run(second.handle), server):
            assert await press(ada, message, "Yes") == f"pick:{LONG}"
            await server.until(lambda: message.labels_now == ["Open"])
            assert await press(ada, message, "Open") == LONG


async def test_a_token_works_only_in_its_chat(listener: Listener, ada: Person, grace: Person) -> None:
    message = await show(listener, ada, OPEN)
    assert await press(grace, replace(message, chat=grace.chat), "Open") == sent_data(message) != LONG


async def test_a_chat_keeps_only_its_latest_tokens(
    listener: Listener, ada: Person, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(store_module, "LONG_BUTTONS_KEPT_MAX", 2)
    hers = await show(listener, grace, OPEN)
    messages = {}
    for name in "abac":  # a button that is shown again counts as new
        messages[name] = await show(listener, ada, card("🔔 News", buttons=[Button("Open", LONG + name)]))
    assert await press(ada, messages["a"], "Open") == f"{LONG}a"
    assert await press(ada, messages["b"], "Open") == sent_data(messages["b"])
    assert await press(grace, hers, "Open") == LONG


async def test_an_old_token_ends_and_is_deleted(
    listener: Listener, store: BotStore, ada: Person, grace: Person
) -> None:
    message = await show(listener, ada, OPEN)
    age = store_module.LONG_BUTTON_SECONDS
    store.database.execute("UPDATE long_button SET expires_at = expires_at - ?", (age,))
    assert await press(ada, message, "Open") == sent_data(message)
    await show(listener, grace, OPEN)
    assert store.database.execute("SELECT chat FROM long_button").fetchall() == [(str(grace.chat),)]


async def test_an_erasure_deletes_the_data_of_all_tokens(
    listener: Listener, store: BotStore, grace: Person, tmp_path: Path
) -> None:
    message = await show(listener, grace, card("List", buttons=[Button("Open", f"{LONG} zqxuser")]))
    assert markers_below(tmp_path)
    store.finish_erasure(1)
    assert markers_below(tmp_path) == {}
    assert await press(grace, message, "Open") == sent_data(message)


async def test_a_group_keeps_its_tokens_when_it_gets_a_new_id(
    server: BotApiServer, listener: Listener, store: BotStore
) -> None:
    message = await show(listener, Person(server, 1001, group=GROUP), OPEN)
    store.move(str(GROUP), "-1002")
    assert await press(Person(server, 1001, group=-1002), replace(message, chat=-1002), "Open") == LONG


@pytest.mark.slow
async def test_a_long_button_runs_its_command_until_another_bot_takes_over(
    server: BotApiServer, client: LmsClient, grace: Person, tmp_path: Path
) -> None:
    section = "Introduction to distributed systems and networks on Monday morning"
    bot = Chatting(server, client, tmp_path / "bot.db")
    async with running(bot.converse(), server):
        await enter(grace, "grace")
        await bot.handled(grace.say(f'/sections "{section}" add=ada'))
        await bot.handled(grace.say("/sections"))
        message = grace.messages()[-1]
        label = message.labels[0]
        assert sent_data(message).startswith("long:")
        await bot.handled(grace.tap(message, label))
        assert section in grace.messages()[-1].text
        assert "Ada" in grace.messages()[-1].text
    (tmp_path / "other").mkdir()
    other = Chatting(server, client, tmp_path / "other" / "bot.db")
    async with running(other.converse(), server):
        in_group = Person(server, grace.chat, group=GROUP)
        await link(grace, in_group)
        for person in (grace, in_group):
            server.notices.clear()
            await other.handled(person.tap(replace(message, chat=person.chat), label))
            said = [person.messages()[-1].text, *(text for _query, text in server.notices)]
            assert any(text.startswith("This button no longer works.") for text in said)
