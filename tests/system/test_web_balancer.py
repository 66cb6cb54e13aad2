"""A hand-in in a real browser, while a balancer moves it between two processes of the web chat."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import suppress
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import expect

from bot.client import LmsClient
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import free_ports, is_listening
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, chromium, opened
from tests.bot.web.room import handed_in
from tests.system.forked import ForkedBot
from tests.system.handing_in import new_assignment
from tests.waiting import eventually

PARTS = (
    "My answer has three parts.",
    "A leader needs a majority of votes.",
    "Two majorities share a server.",
)


class Balancer:
    """Connects to the first process that listens."""

    def __init__(self, nodes: str, folder: Path) -> None:
        self.port, *self._ports = free_ports(3)
        self.url = f"http://127.0.0.1:{self.port}/"
        common = ("web", "--url", self.url, "--nodes", nodes)
        self.processes = [
            ForkedBot(
                name,
                "bot",
                (*common, "--listen", f"127.0.0.1:{port}", "--state", str(folder / name)),
                folder / "run",
            )
            for name, port in zip("ab", self._ports, strict=True)
        ]
        self._connections: list[asyncio.StreamWriter] = []

    async def start(self, place: int) -> None:
        self.processes[place].start()
        await eventually(lambda: is_listening(f"127.0.0.1:{self._ports[place]}"), 2 * SECONDS_MAX)
        self.disconnect()

    def disconnect(self) -> None:
        while self._connections:
            self._connections.pop().close()

    async def forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._connections.append(writer)
        for port in self._ports:
            with suppress(OSError):
                responses, requests = await asyncio.open_connection("127.0.0.1", port)
                await asyncio.gather(_copy(reader, requests), _copy(responses, writer))
                break
        writer.close()


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with suppress(OSError):
        while data := await reader.read(65_536):
            writer.write(data)
            await writer.drain()
    writer.close()


@pytest_asyncio.fixture
async def balancer(cluster: LocalCluster, tmp_path: Path) -> AsyncIterator[Balancer]:
    balancer = Balancer(",".join(cluster.config.addresses.values()), tmp_path)
    async with await asyncio.start_server(balancer.forward, "127.0.0.1", balancer.port):
        try:
            await asyncio.gather(balancer.start(0), balancer.start(1))
            yield balancer
        finally:
            balancer.disconnect()
            for process in balancer.processes:
                await asyncio.to_thread(process.kill)


@pytest.mark.parametrize("end", ["stop", pytest.param("kill", marks=pytest.mark.long)])
async def test_a_hand_in_goes_on_with_the_other_process_and_again_with_the_restarted_one(
    balancer: Balancer, client: LmsClient, end: str
) -> None:
    await new_assignment(client)
    phone = PHONE | {"viewport": {"width": 390, "height": 800}}
    async with chromium() as browser, opened(browser, balancer.url, **phone) as ada:
        ada.failures_allowed = "ERR_|410|503"
        await ada.sign_in("ada")
        await ada.attach("first.txt", b"first")
        await ada.say(f"/submit Essays {PARTS[0]}", "first.txt")
        await ada.attach("second.txt", b"second")
        await expect(ada.page.locator(".attachments small")).to_have_text("6 B")
        await ada.box.fill(PARTS[1])
        await asyncio.to_thread(getattr(balancer.processes[0], end))

        await ada.page.locator(".send").click()
        await ada.shows("second.txt")
        await ada.box.fill(PARTS[2])
        await balancer.start(0)

        await expect(await ada.shows("This is your earlier draft.")).to_contain_text(PARTS[1])
        await ada.screenshot("moved-back")
        await ada.page.locator(".send").click()
        await ada.shows(PARTS[2])
        await ada.press("Hand in", "Handed in Essays")
        await asyncio.to_thread(getattr(balancer.processes[0], end))

        await expect(ada.replies("I have moved")).to_have_count(2)
        await ada.say("/cancel", "There is nothing to cancel.")
        await expect(ada.button("Hand in")).to_have_count(0)
    assert await handed_in(client) == [("\n\n".join(PARTS), [b"first", b"second"])]
