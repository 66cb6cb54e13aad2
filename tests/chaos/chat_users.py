"""Students who use the chat, in Telegram or in a browser, and keep all that it has shown them."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import aiohttp

from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer
from tests.bot.web.client import Page, Refused, buttons_of, text_of
from tests.bot.web.sheets import Sheet, words_in
from tests.waiting import eventually

RETRY_SECONDS = 0.5


@dataclass(frozen=True, slots=True)
class Shown:
    """One version of a message of the bot."""

    id: int
    text: str
    buttons: tuple[tuple[str, str], ...] = ()
    """Each has a label and data."""


class ChatUser(ABC):
    def __init__(self, name: str, username: str) -> None:
        self.name = name
        self.username = username

    @property
    @abstractmethod
    def messages(self) -> list[Shown]:
        """The latest version of each message of the bot, the oldest first."""

    @property
    def shown(self) -> list[str]:
        return [message.text for message in self.messages]

    @abstractmethod
    async def say(self, text: str) -> None: ...

    @abstractmethod
    async def press(self, message: Shown, label: str) -> None: ...

    async def hand_in_on_sheet(self, assignment: str, text: str) -> bool:
        """Hands in the text, and a file with the same content. Returns False without a sheet."""
        return False

    async def ask(self, text: str, words: str, seconds: float) -> bool:
        """Returns whether a new message with the words has come in time."""
        known = len(self.shown)
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.say(text)
                await eventually(lambda: any(words in each for each in self.shown[known:]), seconds)
                return True
        return False


class TelegramUser(ChatUser):
    def __init__(self, name: str, username: str, server: BotApiServer, number: int) -> None:
        super().__init__(name, username)
        self._person = Person(server, number)

    @property
    def messages(self) -> list[Shown]:
        return [
            Shown(message.id, message.text, tuple(button for row in message.rows for button in row))
            for message in self._person.messages()
        ]

    async def say(self, text: str) -> None:
        self._person.say(text)

    async def press(self, message: Shown, label: str) -> None:
        self._person.tap(next(each for each in self._person.messages() if each.id == message.id), label)


class BalancedPage(Page):
    """Uses the first process that is up, as a proxy with a backup does. Repeats requests as the page does."""

    def __init__(self, urls: Sequence[str], origin: str) -> None:
        super().__init__(urls[0], origin)
        self._urls = urls

    async def send(self, method: str, path: str, headers: Any = None, **options: Any) -> Any:
        while True:
            for self.url in self._urls:  # noqa: B020 -- where Page sends it
                with suppress(aiohttp.ClientError):
                    response, body = await super().send(method, path, headers, **options)
                    if response.status != 503:
                        return response, body
                    break
            await asyncio.sleep(RETRY_SECONDS)


class BrowserUser(ChatUser):
    def __init__(self, name: str, username: str, page: BalancedPage) -> None:
        super().__init__(name, username)
        self._page = page
        self._shown: dict[int, Shown] = {}

    @property
    def messages(self) -> list[Shown]:
        return list(self._shown.values())

    async def follow(self) -> None:
        """Until it is cancelled."""
        page = self._page
        while True:
            # After a reset, the page would also read older messages.
            known, more = page.messages, page.chat["more"]
            while more and (oldest := min(known)) not in self._shown:
                older = await page.request("GET", "api/messages", params={"before": oldest})
                known, more = {each["id"]: each for each in older["messages"]} | known, older["more"]
            for key, message in known.items():
                if not message["own"]:
                    buttons = tuple((each["label"], each.get("data", "")) for each in buttons_of(message))
                    self._shown[key] = Shown(key, text_of(message), buttons)
            await page.poll()

    async def say(self, text: str) -> None:
        with suppress(Refused):
            await self._page.post(text=text)

    async def press(self, message: Shown, label: str) -> None:
        with suppress(Refused):
            await self._page.post(press=dict(message.buttons)[label], pressedOn=message.id)

    async def hand_in_on_sheet(self, assignment: str, text: str) -> bool:
        sheet = Sheet(self._page, assignment, {"work.txt": text.encode()}, text)
        with suppress(Refused):
            await sheet.open()
            if not sheet.card:
                return False
            await sheet.press()
            result = {"lacksFiles": True}
            while result.get("lacksFiles") or result.get("card"):
                if result.get("lacksFiles"):
                    await sheet.upload()
                result = (await sheet.send()).get("result", {})
            if receipt := words_in(result.get("receipt")):
                key = -len(self._shown)  # no message has it
                self._shown[key] = Shown(key, receipt)
        return True
