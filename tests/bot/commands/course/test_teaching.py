"""/teach: one account for an administrator who also teaches."""

from collections.abc import AsyncIterator, Awaitable, Callable
from datetime import UTC, datetime
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient, LmsError, NewTeaching
from bot.core.engine import Engine
from bot.core.messages import Incoming, Reply, Role
from bot.core.registry import Registry
from bot.state.store import BotStore
from tests.bot.commands.chatting import Chat, labels
from tests.bot.place import Place
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
BOTH = frozenset({Role.INSTRUCTOR, Role.ADMINISTRATOR})


class Speaker:
    """Types lines into a chat of the whole bot."""

    def __init__(self, registry: Registry, store: BotStore) -> None:
        self.place = Place()
        self._engine = Engine(self.place, registry, store, lambda: datetime.now(UTC).timestamp())
        self._said = 0

    async def say(self, line: str, chat: str = "root's phone") -> Reply:
        self._said += 1
        await self._engine.handle(Incoming(self.place.name, chat, str(self._said), line))
        return self.place.said[-1][1]

    async def teach(self) -> Reply:
        await self.say("/teach")
        return await self.say("yes")

    async def sign_in(self, username: str, chat: str = "root's phone") -> Reply:
        await self.say(f"/login {username}", chat)
        return await self.say(PEOPLE[username].password, chat)


@pytest_asyncio.fixture
async def speaker(registry: Registry, tmp_path: Path) -> AsyncIterator[Speaker]:
    store = BotStore(tmp_path / "bot.db", Place.name)
    yield Speaker(registry, store)
    store.close()


async def test_the_chat_has_the_commands_of_both_roles_at_once(speaker: Speaker) -> None:
    welcome = await speaker.sign_in("root")
    assert "Teach this course" in labels(welcome)
    assert "Only instructors can use /announce." in (await speaker.say("/announce Hello!")).text.plain
    reply = await speaker.teach()
    assert "look up who asked" in reply.text.plain
    assert reply.text.plain.startswith("You can now teach this course, too.")
    assert (reply.menu, reply.saved) == (BOTH, True)
    assert {"To grade", "Users"} <= set(labels(reply))
    assert "Send this announcement" in (await speaker.say("/announce Hello!")).text.plain
    assert "User name: root\nRole: instructor, administrator" in (await speaker.say("/users root")).text.plain


async def test_every_place_names_both_roles(speaker: Speaker) -> None:
    await speaker.sign_in("root")
    await speaker.teach()
    names = "Signed in as root, instructor, administrator."
    assert names in (await speaker.say("/whoami")).text.plain
    again = await speaker.sign_in("root")
    assert (names in again.text.plain, again.menu) == (True, BOTH)


async def test_another_chat_of_the_account_follows_with_whoami(speaker: Speaker) -> None:
    await speaker.sign_in("root")
    await speaker.sign_in("root", "root's laptop")
    await speaker.teach()
    assert (await speaker.say("/whoami", "root's laptop")).menu == BOTH
    assert "Only instructors" not in (await speaker.say("/pending", "root's laptop")).text.plain


async def test_teaching_again_needs_no_confirmation(speaker: Speaker) -> None:
    await speaker.sign_in("root")
    await speaker.teach()
    again = await speaker.say("/teach")
    assert again.text.plain.startswith("Nothing has changed.")


@pytest.mark.parametrize("username", ["grace", "ada"])
async def test_only_administrators_can_use_it(speaker: Speaker, client: LmsClient, username: str) -> None:
    await speaker.sign_in(username)
    assert (await speaker.say("/teach")).text.plain == "Only administrators can use /teach."
    token = (await client.login(username, PEOPLE[username].password)).token
    with pytest.raises(LmsError) as refused:
        await client.as_user(token).post("r" * 32, NewTeaching())
    assert refused.value.reason == "WRONG_ROLE"
    assert not (await client.as_user(token).account()).administers
