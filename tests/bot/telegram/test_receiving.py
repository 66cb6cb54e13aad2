"""Asked for or sent, an update is heard once: whoever else takes long, and whenever the bot is killed."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.adapters.telegram import receiver
from bot.core.messages import Incoming
from lms_cluster.dev_cluster.process import free_ports
from tests.bot.telegram import delivery
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import Listener, MakeListener, adapter_for, received, running, webhook_at
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow


@pytest.fixture(params=["asked for", "sent"])
def another(request: pytest.FixtureRequest, server: BotApiServer, tmp_path: Path) -> MakeListener:
    """Makes bots, each of which finds what the one before it has left."""
    (port,) = free_ports(1)

    def make() -> Listener:
        receiving = webhook_at(port) if request.param == "sent" else None
        return Listener(adapter_for(server, tmp_path, receiving))

    return make


@pytest_asyncio.fixture
async def listener(server: BotApiServer, another: MakeListener) -> AsyncIterator[Listener]:
    listener = another()
    async with running(listener.adapter.run(listener.handle), server):
        yield listener


@pytest.fixture
def killed(another: MakeListener, ada: Person, monkeypatch: pytest.MonkeyPatch) -> Listener:
    """It never comes to an end with what Ada says, and is not given time to."""
    monkeypatch.setattr("bot.adapters.telegram.adapter.STOP_SECONDS", 0.0)
    killed = another()

    async def answer(incoming: Incoming) -> None:
        if incoming.chat == str(ada.chat):
            await asyncio.Event().wait()
        await killed.echo(incoming)

    killed.answer = answer
    return killed


def held_up(listener: Listener, person: Person) -> asyncio.Event:
    """What `person` says is worked on until this is set; others are answered at once."""
    done = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        if incoming.chat == str(person.chat):
            await done.wait()
        await listener.echo(incoming)

    listener.answer = answer
    return done


async def test_whoever_speaks_behind_a_slow_answer_is_heard(
    listener: Listener, server: BotApiServer, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(delivery, "PAGE_MAX", 5)
    done = held_up(listener, ada)
    ada.say("a question for the tutor")
    await server.until(lambda: listener.heard)
    others = [Person(server, 5000 + number) for number in range(12)]
    for person in others:
        person.say("hello")
    for person in others:
        await person.hears("heard hello")
    done.set()
    await ada.hears("heard a question for the tutor")


async def test_what_a_killed_bot_was_working_on_is_heard_by_the_next(
    killed: Listener,
    another: MakeListener,
    server: BotApiServer,
    ada: Person,
    grace: Person,
    tmp_path: Path,
) -> None:
    async with running(killed.adapter.run(killed.handle), server):
        ada.say("/submit A1")
        grace.say("hello")
        await server.until(lambda: len(killed.heard) == 2 and len(received(tmp_path)) == 1)
    following = another()
    async with running(following.adapter.run(following.handle), server):
        await ada.hears("heard /submit A1")
    (again,) = following.heard
    assert again in killed.heard


async def test_an_album_that_a_killed_bot_was_working_on_is_heard_whole_by_the_next(
    killed: Listener, another: MakeListener, server: BotApiServer, ada: Person
) -> None:
    async with running(killed.adapter.run(killed.handle), server):
        ada.send_file("1.md", b"one", album="7")
        ada.send_file("2.md", b"two", caption="/submit A1", album="7")
        await server.until(lambda: killed.heard)
    following = another()
    async with running(following.adapter.run(following.handle), server):
        await ada.hears("heard /submit A1")
    assert following.heard == killed.heard
    assert len(following.heard[0].files) == 2


async def test_an_album_that_comes_as_the_bot_ends_is_heard_whole_by_the_next(
    another: MakeListener, server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    ending, following = another(), another()
    async with running(ending.adapter.run(ending.handle), server):
        ada.send_file("1.md", b"one", caption="/submit A1", album="7")
        ada.say("done")
        await server.until(lambda: len(received(tmp_path)) == 2)
    assert not ending.heard
    ada.send_file("2.md", b"two", album="7")
    async with running(following.adapter.run(following.handle), server):
        await ada.hears("heard done")
    album, word = following.heard
    assert [file.name for file in album.files] == ["1.md", "2.md"]
    assert word.text == "done"


async def test_what_comes_again_while_it_is_worked_on_is_heard_once(
    listener: Listener, server: BotApiServer, ada: Person, grace: Person
) -> None:
    done = held_up(listener, ada)
    ada.say("a question for the tutor")
    await server.until(lambda: listener.heard)
    ada.redeliver()
    grace.say("hello")
    await grace.hears("heard hello")
    done.set()
    await ada.hears("heard a question for the tutor")
    assert len(listener.heard) == 2


async def test_more_than_can_be_worked_on_is_left_with_telegram(
    listener: Listener,
    server: BotApiServer,
    ada: Person,
    grace: Person,
    monkeypatch: pytest.MonkeyPatch,
    caplog: pytest.LogCaptureFixture,
) -> None:
    monkeypatch.setattr(receiver, "UPDATES_MAX", 1)
    done = held_up(listener, ada)
    ada.say("a question for the tutor")
    await server.until(lambda: listener.heard)
    grace.say("hello")
    await server.until(lambda: "new ones are rejected" in caplog.text)
    assert len(listener.heard) == 1
    done.set()
    await grace.hears("heard hello")


async def test_what_the_disk_does_not_take_is_left_with_telegram(
    listener: Listener, server: BotApiServer, ada: Person, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with sqlite3.connect(tmp_path / "inbox.db") as disk:
        disk.execute("ALTER TABLE received RENAME TO unreachable")
    ada.say("hello")
    await server.until(lambda: "updates could not be stored" in caplog.text)
    with sqlite3.connect(tmp_path / "inbox.db") as disk:
        disk.execute("ALTER TABLE unreachable RENAME TO received")
    await ada.hears("heard hello")


async def test_what_the_disk_did_not_let_go_of_goes_with_the_next(
    listener: Listener, server: BotApiServer, ada: Person, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with sqlite3.connect(tmp_path / "inbox.db") as disk:
        disk.execute(
            "CREATE TRIGGER full BEFORE DELETE ON received"
            " BEGIN SELECT RAISE(ABORT, 'database or disk is full'); END"
        )
    ada.say("correct horse")
    await server.until(lambda: "could not be deleted yet" in caplog.text)
    assert len(received(tmp_path)) == 1
    with sqlite3.connect(tmp_path / "inbox.db") as disk:
        disk.execute("DROP TRIGGER full")
    ada.say("hello")
    await ada.hears("heard hello")
    await server.until(lambda: not received(tmp_path))


async def test_nothing_that_was_typed_stays_on_the_disk_while_others_are_answered(
    listener: Listener, server: BotApiServer, ada: Person, grace: Person, tmp_path: Path
) -> None:
    def written(words: bytes) -> bool:
        return any(words in path.read_bytes() for path in tmp_path.glob("inbox.db*"))

    done = held_up(listener, ada)
    ada.say("a question for the tutor")
    await server.until(lambda: listener.heard)
    assert written(b"a question for the tutor")
    assert (tmp_path / "inbox.db").stat().st_mode & 0o777 == 0o600
    grace.say("correct horse")
    await grace.hears("heard correct horse")
    await server.until(lambda: len(received(tmp_path)) == 1)
    assert not written(b"correct horse")
    done.set()
    await server.until(lambda: not written(b"a question for the tutor"))
