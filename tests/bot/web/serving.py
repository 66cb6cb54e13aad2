"""The web chat on loopback, in the test's own process."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, closing, suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.server import serving as serve
from bot.adapters.web.settings import DemoAccount, WebSettings
from bot.app import STORE_FILE, Classroom, forget_erased, run_adapter
from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.memory.shown_answers import ShownAnswers
from bot.state.store import BotStore
from lms_cluster.dev_cluster.process import free_ports
from tests.waiting import eventually
from tests.world import PEOPLE

PUBLIC = "https://class.example.org"
"""An origin as behind a proxy. Nothing connects to it."""
TITLE = "Distributed systems"
DEMO_ACCOUNTS = tuple(DemoAccount(p.username, p.display_name, p.role, p.password) for p in PEOPLE.values())


@dataclass(frozen=True)
class Served:
    url: str
    """Where it listens, with the path prefix and a slash."""
    port: int
    adapter: WebAdapter


@asynccontextmanager
async def serving(
    client: LmsClient,
    folder: Path,
    *,
    port: int = 0,
    prefix: str = "",
    url: str = "",
    demo: bool = False,
    title: str = TITLE,
    clock: Callable[[], float] = time.time,
    moves_calendar: bool = False,
    ways: SignInWays = PASSWORDS_AND_LINKS,
    follows_erasures: bool = False,
    **settings,
) -> AsyncIterator[Served]:
    """`client` is that of any classroom. `folder` has the bot's state: the same folder and port again are a
    restart. `url` is the public address, if that is another one. With `moves_calendar`, dates
    follow `clock`."""
    port = port or free_ports(1)[0]
    local = f"{'https' if settings.get('certificate') else 'http'}://127.0.0.1:{port}{prefix}/"
    settings.setdefault("demo_accounts", DEMO_ACCOUNTS if demo else ())
    web = WebSettings(url or local, "127.0.0.1", port, **settings)
    seconds = clock if moves_calendar else time.time
    calendar, shown = (
        Calendar(
            lambda: datetime.fromtimestamp(seconds(), UTC), ZoneInfo("UTC"), client.course_details.time_zone
        ),
        ShownAnswers(),
    )
    registry = build_registry(client, calendar, shown, title, web.url, ways)
    with closing(BotStore(folder / STORE_FILE, WebAdapter.name)) as store:
        adapter = WebAdapter(store, registry, client, web, serve, clock)
        room = Classroom(client, registry, shown, calendar, ways)
        erased = await forget_erased(room, store, folder) if follows_erasures else None
        running = asyncio.create_task(
            run_adapter(
                adapter,
                room,
                store,
                clock=seconds,
                erased=erased,
                with_engine=adapter.attach,
                keeper=adapter.records.keeper,
            )
        )
        try:
            await _until_listening(port, running)
            yield Served(local, port, adapter)
        finally:
            running.cancel()
            with suppress(asyncio.CancelledError):
                await running


async def _until_listening(port: int, running: asyncio.Task[None]) -> None:
    async def listens_or_has_ended() -> bool:
        try:
            _reader, writer = await asyncio.open_connection("127.0.0.1", port)
        except OSError:
            return running.done()
        writer.close()
        return True

    await eventually(listens_or_has_ended)
