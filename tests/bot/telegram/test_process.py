"""`python -m bot telegram`, as it is started: the process, its environment, its signals."""

import asyncio
import os
import signal
import sys
from asyncio.subprocess import PIPE
from contextlib import AbstractAsyncContextManager
from multiprocessing.process import BaseProcess
from pathlib import Path

import pytest

from bot.__main__ import main
from lms_cluster.dev_cluster.process import free_ports
from tests import programs
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import flood
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.unreachable import UNREACHABLE

pytestmark = pytest.mark.slow

# The bot must answer people even while the course servers are away.
NO_NODE = UNREACHABLE


def words(folder: Path) -> tuple[str, ...]:
    return "telegram", "--nodes", NO_NODE, "--state", str(folder / "state")


def bot_process(
    token: str, base_url: str, folder: Path, **variables: str
) -> AbstractAsyncContextManager[BaseProcess]:
    """It writes the files `output` and `log` into the folder."""
    streams = Path(os.devnull), folder / "output", folder / "log"
    variables |= {"TELEGRAM_BOT_TOKEN": token, "TELEGRAM_BASE_URL": base_url}
    return programs.running(main, *words(folder), streams=streams, **variables)


def printed(folder: Path) -> str:
    return (folder / "output").read_text() + (folder / "log").read_text()


def webhook_places() -> dict[str, str]:
    (port,) = free_ports(1)
    return {
        "TELEGRAM_WEBHOOK_URL": f"http://127.0.0.1:{port}/homeroom",
        "TELEGRAM_WEBHOOK_LISTEN": f"127.0.0.1:{port}",
    }


async def test_it_answers_and_ends_cleanly_when_told_to(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    """The only process that is not forked, so that it imports everything itself."""
    ada.say("/start")
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "bot", *words(tmp_path)),
        env={**os.environ, "TELEGRAM_BOT_TOKEN": TOKEN, "TELEGRAM_BASE_URL": server.url},
        stdout=PIPE,
        stderr=PIPE,
    )
    try:
        welcome = await ada.hears("Welcome to Homeroom")
        ada.tap(welcome, "Sign in")
        await ada.hears("What is your user name?")
    finally:
        process.send_signal(signal.SIGTERM)
        output, log = await process.communicate()
    assert process.returncode == 0
    assert TOKEN.encode() not in output + log


async def test_told_where_to_it_is_sent_updates_and_shows_no_secret(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    async with bot_process(TOKEN, server.url, tmp_path, **webhook_places()) as process:
        await server.until(lambda: server.delivery.webhook)
        ada.say("/start")
        await ada.hears("Welcome to Homeroom")
        process.terminate()
        assert await programs.exit_status(process) == 0
    assert not server.called("getUpdates")
    told = server.delivery.webhook
    for secret in (TOKEN, told["secret_token"], told["url"].rpartition("/")[2]):
        assert secret not in printed(tmp_path)


@pytest.mark.parametrize("sent", [False, True], ids=["asking", "sent"])
async def test_killed_before_it_could_answer_it_answers_when_it_is_back(
    sent: bool, server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    places = webhook_places() if sent else {}
    ada.say("/start")
    # Its first answer is turned away for longer than it will live.
    server.fail("sendMessage", flood(600))
    async with bot_process(TOKEN, server.url, tmp_path, **places) as process:
        await server.until(lambda: server.called("sendMessage"))
        process.kill()
    assert not ada.messages()
    async with bot_process(TOKEN, server.url, tmp_path, **places):
        await ada.hears("Welcome to Homeroom")


async def test_a_token_that_telegram_does_not_know_is_said_plainly(
    server: BotApiServer, tmp_path: Path
) -> None:
    async with bot_process("4242:AAwrong", server.url, tmp_path) as process:
        assert await programs.exit_status(process) == 2
    assert "Telegram knows no bot with this token" in (tmp_path / "log").read_text()
    assert "Traceback" not in printed(tmp_path)
    assert "AAwrong" not in printed(tmp_path)
