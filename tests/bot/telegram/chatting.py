"""The whole bot as it serves Telegram, over a classroom in one process; and what it has handled so far."""

import asyncio
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.adapters.telegram import Inbox, Receiver, TelegramAdapter
from bot.app import Classroom, menus, run_adapter
from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.dispatch.prompts import DATE_STEP_SECONDS
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Handler, Incoming
from bot.state.attempts import NodeAttempts
from bot.state.store import BotStore
from tests.bot.telegram.protocol import Json
from tests.bot.telegram.running import Remembered
from tests.bot.telegram.server import TOKEN, BotApiServer


class WatchedAdapter(TelegramAdapter):
    """Tells which updates the core has handled."""

    def __init__(self, base_url: str, room: Classroom, inbox: Inbox, receiving: Receiver | None) -> None:
        super().__init__(
            TOKEN,
            base_url,
            menus(room.registry),
            Remembered(),
            inbox,
            receiving,
        )
        self.handled: list[str] = []
        self.has_one_screen = False
        """Each line was written after the last reply, as in a transcript. Telegram cannot say so."""
        self.progress = asyncio.Condition()

    async def run(self, handle: Handler) -> None:
        async def watched(incoming: Incoming) -> None:
            if self.has_one_screen and incoming.view:
                # A date in whole seconds can be earlier than an edit that came before the line.
                sent = replace(incoming.view.sent, time=incoming.view.sent.time + DATE_STEP_SECONDS)
                incoming = replace(incoming, view=replace(incoming.view, sent=sent, began=sent))
            await handle(incoming)
            async with self.progress:
                self.handled.extend(incoming.parts or (incoming.request_id,))
                self.progress.notify_all()

        await super().run(watched)


class Chatting:
    def __init__(
        self,
        server: BotApiServer,
        client: LmsClient,
        store: Path,
        receiving: Receiver | None = None,
        web_url: str = "",
    ) -> None:
        shown_answers = ShownAnswers()
        calendar = Calendar(
            lambda: datetime.fromtimestamp(server.clock(), UTC),
            ZoneInfo("UTC"),
            client.course_details.time_zone,
        )
        self._room = Classroom(
            client, build_registry(client, calendar, shown_answers, web_url=web_url), shown_answers, calendar
        )
        self._store = store
        self._clock = server.clock
        inbox = Inbox(store.with_name("inbox.db"), server.clock)
        self._adapter = WatchedAdapter(server.url, self._room, inbox, receiving)

    def assume_one_screen(self) -> None:
        self._adapter.has_one_screen = True

    async def converse(self) -> None:
        """Until it is cancelled."""
        store = BotStore(self._store, TelegramAdapter.name)
        try:
            absences = self._adapter.absences.report
            client, registry = self._room.client, self._room.registry
            attempts = NodeAttempts(client, store, registry, self._adapter, self._clock)
            await run_adapter(
                self._adapter,
                self._room,
                store,
                absences=absences,
                clock=self._clock,
                with_engine=attempts.attach,
            )
        finally:
            store.close()

    async def handled(self, update: Json, times: int = 1) -> None:
        """Returns when the core has handled `update`, as many times as it was delivered."""
        request_id = str(update["update_id"])
        async with asyncio.timeout(120), self._adapter.progress:
            await self._adapter.progress.wait_for(lambda: self._adapter.handled.count(request_id) >= times)
