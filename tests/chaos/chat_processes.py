"""Two web processes and two Telegram bots, each with its own state, and the stand-in for Telegram."""

import asyncio
import shutil
import time
from collections.abc import Mapping
from pathlib import Path

from aiohttp import web

from lms_cluster.dev_cluster.process import free_ports, is_listening
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.chaos import timed_bot
from tests.chaos.bot_turns import Request
from tests.system.forked import ForkedBot
from tests.waiting import eventually

BOTS = ("bot1", "bot2")
WEBS = ("web1", "web2")
ORIGIN = "https://class.example.org"
"""As behind a proxy. Nothing connects to it."""


class WatchedTelegram(BotApiServer):
    """Each bot has its own port, which shows who calls."""

    def __init__(self) -> None:
        super().__init__()
        self.ports = dict(zip(BOTS, free_ports(len(BOTS)), strict=True))
        self.requests: list[Request] = []

    async def listen_for_each(self) -> None:
        assert self._runner is not None
        for port in self.ports.values():
            await web.TCPSite(self._runner, "127.0.0.1", port).start()

    async def _called(self, request: web.Request) -> web.Response:
        bot = next(bot for bot, port in self.ports.items() if port == request.url.port)
        begun_at = float(request.headers[timed_bot.BEGUN_AT])
        self.requests.append(Request(bot, request.match_info["method"], begun_at, time.monotonic()))
        return await super()._called(request)

    @property
    def acting(self) -> str:
        return max(self.requests, key=lambda request: request.begun_at).bot


class ChatProcesses:
    def __init__(self, folder: Path, nodes: Mapping[str, str], telegram: WatchedTelegram) -> None:
        self._folder = folder
        self._telegram = telegram
        self.addresses = {name: f"127.0.0.1:{port}" for name, port in zip(WEBS, free_ports(2), strict=True)}
        kinds = dict.fromkeys(BOTS, ("telegram",))
        kinds |= {name: ("web", "--url", ORIGIN, "--listen", at) for name, at in self.addresses.items()}
        self.all = {
            name: ForkedBot(
                name,
                timed_bot.__name__ if name in BOTS else "bot",
                (*kind, "--nodes", ",".join(nodes.values()), "--state", str(folder / name)),
                folder / "run",
            )
            for name, kind in kinds.items()
        }

    def start(self, name: str) -> None:
        url = f"http://127.0.0.1:{self._telegram.ports[name]}" if name in BOTS else ""
        variables = {"TELEGRAM_BOT_TOKEN": TOKEN, "TELEGRAM_BASE_URL": url, "TELEGRAM_STANDBY": "1"}
        self.all[name].start({**variables, "TELEGRAM_WEBHOOK_URL": ""})

    async def until_listening(self, name: str, seconds: float) -> None:
        await eventually(lambda: is_listening(self.addresses[name]), seconds)

    async def kill(self, name: str, *, loses_disk: bool = False) -> None:
        await asyncio.to_thread(self.all[name].kill)
        if loses_disk:
            shutil.rmtree(self._folder / name, ignore_errors=True)
