"""Running the adapter for as long as a test needs it."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Mapping
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any

from bot.adapters.telegram import Inbox, Receiver, SentFiles, TelegramAdapter, Webhook
from bot.core.messages import Incoming, Reply
from bot.core.richtext import plain
from tests.bot.telegram.server import TOKEN, BotApiServer

FIRST_MENU = [("help", "What I can do"), ("login", "Sign in")]


def adapter_for(
    server: BotApiServer, folder: Path, receiving: Receiver | None = None, sent: SentFiles | None = None
) -> TelegramAdapter:
    """What it has received and not handled lies in `folder`, where the next one finds it."""
    inbox = Inbox(folder / "inbox.db", server.clock)
    return TelegramAdapter(TOKEN, server.url, lambda role: FIRST_MENU, sent or Remembered(), inbox, receiving)


class Remembered(dict[str, str]):
    """What the adapter has sent and created, for as long as a test runs."""

    def topic(self, chat: str, topic_id: str) -> int | None:
        thread = self.get(f"{chat} {topic_id}")
        return int(thread) if thread else None

    def keep_topic(self, chat: str, topic_id: str, thread: int) -> None:
        self[f"{chat} {topic_id}"] = str(thread)

    def sent_file(self, key: str) -> str:
        return self.get(key, "")

    def keep_sent_file(self, key: str, file_id: str) -> None:
        self[key] = file_id

    def forget_sent_file(self, key: str) -> None:
        self.pop(key, None)

    def long_button(self, chat: str, token: str) -> str:
        return self.get(f"{chat} {token}", "")

    def keep_long_buttons(self, chat: str, data_by_token: Mapping[str, str]) -> None:
        for token, data in data_by_token.items():
            self[f"{chat} {token}"] = data


def webhook_at(port: int) -> Webhook:
    return Webhook(f"http://127.0.0.1:{port}/homeroom/", "127.0.0.1", port)


def received(folder: Path) -> list[int]:
    """The ids of what is received and not handled."""
    with sqlite3.connect(folder / "inbox.db") as disk:
        return [update_id for (update_id,) in disk.execute("SELECT id FROM received")]


@asynccontextmanager
async def running(work: Coroutine[Any, Any, None], server: BotApiServer) -> AsyncIterator[None]:
    """Run `work`, which runs an adapter, from when it receives updates until the block ends."""
    before = server.delivery.asked
    task = asyncio.create_task(work)
    try:
        receiving = asyncio.create_task(server.until(lambda: server.delivery.asked > before))
        await asyncio.wait({task, receiving}, return_when=asyncio.FIRST_COMPLETED)
        if task.done():
            receiving.cancel()
            task.result()
        yield
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task


MakeListener = Callable[[], "Listener"]


class Listener:
    """Stands for the core: keeps what is heard, and answers as it is told."""

    def __init__(self, adapter: TelegramAdapter) -> None:
        self.adapter = adapter
        self.heard: list[Incoming] = []
        self.answer: Callable[[Incoming], Awaitable[None]] = self.echo

    async def handle(self, incoming: Incoming) -> None:
        self.heard.append(incoming)
        await self.answer(incoming)

    async def echo(self, incoming: Incoming) -> None:
        await self.adapter.send(
            incoming.chat, Reply(plain(f"heard {incoming.text or incoming.press or '-'}"))
        )
