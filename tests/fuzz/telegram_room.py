"""The surroundings of cases that go through Telegram: the whole bot, and a Bot API server on loopback."""

import asyncio
import re
from collections.abc import Iterator, Sequence
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from types import TracebackType
from unittest.mock import patch
from zoneinfo import ZoneInfo

from bot.adapters.telegram import TelegramAdapter, double_taps, incoming, rate_limits, replies
from bot.app import Classroom, menus, run_adapter
from bot.client import LmsError
from bot.commands.registry import build_registry
from bot.core.chat_state import Session
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Incoming, Role
from bot.core.turn.conversation import ChatConversation
from bot.state.store import BotStore
from lms_cluster.api.auth import digest
from lms_cluster.config import HourlyLimits
from tests.bot.telegram.protocol import Json
from tests.bot.telegram.server import BotApiServer
from tests.fuzz.ledger import Ledger
from tests.fuzz.room import Commands, listening
from tests.fuzz.telegram_watched import Heard, Turn, WatchedAdapter, WatchedInbox
from tests.solo.classroom import seated
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import PEOPLE

CHATS = {username: number for number, username in enumerate(PEOPLE, start=7001)}
STRANGER = 7999
GROUP = -7000
"""A chat that several people read, where edsger is signed in."""
PLACES = (*CHATS.values(), STRANGER, GROUP)
PATIENCE_SECONDS = 120.0

# Files and messages that are gone, buttons that are removed already, groups where the bot has no rights, and
# damaged pictures, which the bot then sends as files.
_EXPECTED = re.compile(
    r"wrong file_id|file is too big|IMAGE_PROCESS_FAILED|PHOTO_INVALID_DIMENSIONS"
    r"|message (?:to (?:delete|react|edit) not found|is not modified|can't be deleted)"
)


@dataclass(frozen=True, slots=True)
class Round:
    """What came of some things done at once."""

    heard: Sequence[Heard]
    troubles: list[str] = field(default_factory=list)
    """Of which it is not known whose they are."""


class TelegramRoom:
    """Open while it is entered: a bot at work, its people signed in. `commands` may add to the registry, for
    tests of what is noticed."""

    def __init__(self, commands: Commands = lambda registry: registry) -> None:
        self._commands = commands

    async def __aenter__(self) -> TelegramRoom:
        async with AsyncExitStack() as stack:
            folder = Path(stack.enter_context(TemporaryDirectory(prefix="fuzz-")))
            self._troubles: list[str] = []
            self._newcomers = 0
            stack.enter_context(listening(self._troubles))
            for place, name, value in (
                (incoming, "TOGETHER_SECONDS", 0.01),
                (double_taps, "DOUBLE_TAP_SECONDS", 0.0),
                (rate_limits, "IN_A_SECOND", 100_000),
                (rate_limits, "DRAFTS_IN_A_SECOND", 100_000),
                (rate_limits, "CHAT_AT_ONCE", 100_000),
                (rate_limits, "GROUP_AT_ONCE", 100_000),
                (replies, "DRAFT_INTERVAL_SECONDS", 0.0),
                (replies, "EDIT_INTERVAL_SECONDS", 0.0),
            ):
                stack.enter_context(patch.object(place, name, value))
            self.server = await stack.enter_async_context(BotApiServer())
            self.server.privacy_mode = False
            self.classroom = await stack.enter_async_context(
                seated(
                    lambda: datetime.now(UTC),
                    quoting_tutor,
                    HourlyLimits(submissions=1_000_000, upload_mb=1_000_000),
                )
            )
            calendar, shown_answers = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC")), ShownAnswers()
            self.registry = self._commands(build_registry(self.classroom.client, calendar, shown_answers))
            room = Classroom(self.classroom.client, self.registry, shown_answers, calendar)
            self.store = BotStore(folder / "bot.db", TelegramAdapter.name)
            stack.callback(self.store.close)
            await self.see_signed_in()
            self._inbox = WatchedInbox(folder / "inbox.db")
            self.adapter = WatchedAdapter(self.server, menus(self.registry), self._inbox)
            self._work = asyncio.create_task(
                run_adapter(self.adapter, room, self.store, with_engine=self._watch)
            )
            stack.push_async_callback(self._end)
            self._ledger = Ledger(self.classroom)
            self._stack = stack.pop_all()
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self._stack.aclose()

    async def _end(self) -> None:
        self._work.cancel()
        with suppress(asyncio.CancelledError):
            await self._work

    async def see_signed_in(self) -> None:
        """See that somebody is signed in in every chat, the stranger's apart."""
        for username, chat in (*CHATS.items(), ("edsger", GROUP)):
            if self.store.load(str(chat)).session is None:
                await self._sign_in(username, chat)

    async def _sign_in(self, username: str, chat: int) -> None:
        person = PEOPLE[username]
        try:
            session = await self.classroom.client.login(username, person.password)
        except LmsError:
            # Disabled, or with another password: somebody new takes the place.
            self._newcomers += 1
            username = f"{person.role}{self._newcomers}"
            self.classroom.seat(username, username.capitalize(), person.role, person.password)
            session = await self.classroom.client.login(username, person.password)
        own = Session(session.token, username, Role(session.user.role))
        self.store.save(str(chat), replace(self.store.load(str(chat)), session=own))

    async def hear(self, things: Sequence[Sequence[Json]], redelivered: bool = False) -> Round:
        """Deliver the updates of each thing done, no two of them in one chat, all at once; and observe."""
        by_chat = {chat_of(updates[0]): updates for updates in things}
        seen = Round([Heard(chat, updates, [self._session(chat)]) for chat, updates in by_chat.items()])
        self._ledger.clear()
        self.adapter.hearing = {heard.chat: heard for heard in seen.heard}
        updates = [update for heard in seen.heard for update in heard.updates]
        if redelivered:
            self._deliver_again(updates)
        else:
            self._deliver(updates)
        try:
            async with asyncio.timeout(PATIENCE_SECONDS):
                while not all(self._is_done(heard) for heard in seen.heard):
                    await self._some_progress()
        except TimeoutError:
            for heard in seen.heard:
                if not self._is_done(heard):
                    heard.troubles.append("never done with")
        self.adapter.hearing = {}
        for heard in seen.heard:
            self._end_turn(heard)
        seen.troubles.extend(self._new_troubles())
        if tables := self._ledger.rest():
            seen.troubles.append(f"rows in {', '.join(sorted(tables))} were written by nobody who was heard")
        return seen

    def _watch(self, engine: Engine) -> None:
        """Notes where each message begins, once the engine has finished the chat's previous one."""
        handle = engine._handle

        async def in_turn(incoming: Incoming) -> None:
            if heard := self.adapter.hearing.get(int(incoming.chat)):
                if heard.turns[-1].incoming:
                    self._end_turn(heard)
                    heard.turns.append(Turn())
                heard.turns[-1].incoming = incoming
            await handle(incoming)

        engine._handle = in_turn  # type: ignore[method-assign]

    def _end_turn(self, heard: Heard) -> None:
        # Who has signed in by it has written as who they are now.
        heard.sessions.append(self._session(heard.chat))
        heard.turns[-1].written = self._ledger.take(*heard.sessions)

    def _deliver(self, updates: Sequence[Json]) -> None:
        for update in updates:
            update.update(self.server.deliver(update))

    def _deliver_again(self, updates: Sequence[Json]) -> None:
        """As if their confirmation had been lost."""
        self._inbox.done -= {update["update_id"] for update in updates}
        for update in updates:
            self.server.deliver_again(update)

    def _is_done(self, heard: Heard) -> bool:
        return {update["update_id"] for update in heard.updates} <= self._inbox.done

    async def _some_progress(self) -> None:
        self._inbox.progress.clear()
        waiting = asyncio.create_task(self._inbox.progress.wait())
        try:
            await asyncio.wait({waiting, self._work}, return_when=asyncio.FIRST_COMPLETED)
        finally:
            waiting.cancel()
        if self._work.done():
            self._work.result()
            raise AssertionError("the bot has ended")

    def _new_troubles(self) -> Iterator[str]:
        """Since it was asked last: a notice may well be told when all is done with."""
        yield from self._troubles
        yield from self.adapter.troubles
        for method, why in self.server.refused:
            if not _EXPECTED.search(why):
                yield f"{method} was refused: {why}"
        for noted in (self._troubles, self.adapter.troubles, self.server.refused):
            noted.clear()

    def _session(self, chat: int) -> bytes:
        """Of whoever is signed in there, as the cluster knows it; empty for nobody."""
        session = self.store.load(str(chat)).session
        return digest(session.token) if session is not None else b""

    def conversation(self, chat: int) -> ChatConversation:
        incoming = Incoming(TelegramAdapter.name, str(chat), "")
        return ChatConversation(self.registry, self.adapter, incoming, self.store.load(str(chat)))


def chat_of(update: Json) -> int:
    message = update.get("message") or update["callback_query"].get("message")
    return int(message["chat"]["id"]) if message else int(update["callback_query"]["from"]["id"])
