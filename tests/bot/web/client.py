"""A page of the web chat without a browser: it speaks the protocol, and keeps what a page would show."""

import asyncio
import mimetypes
from collections.abc import Callable
from typing import Any
from uuid import uuid4

import aiohttp
from yarl import URL

from tests.world import PEOPLE

Json = dict[str, Any]
PATIENCE_SECONDS = 120


class Refused(Exception):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status}: {text}")
        self.status, self.text = status, text


def text_of(message: Json) -> str:
    return "".join(span["text"] for span in message["spans"])


def buttons_of(message: Json) -> list[Json]:
    return [button for row in message["buttons"] for button in row]


class Page:
    """One browser. Use it with `async with`."""

    def __init__(self, url: str, origin: str = "", **headers: str) -> None:
        self.url = url
        self.headers = {"Origin": origin or str(URL(url).origin()), **headers}
        self.cookies: dict[str, str] = {}
        self.chat: Json = {}
        """The snapshot, with the fields of the latest events."""
        self.messages: dict[int, Json] = {}

    async def __aenter__(self) -> Page:
        self.http = aiohttp.ClientSession(cookie_jar=aiohttp.DummyCookieJar())
        try:
            await self.load()
        except BaseException:
            await self.http.close()
            raise
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.http.close()

    async def send(self, method: str, path: str, headers: Json | None = None, **options: Any):
        """The response, already read, and its body."""
        cookie = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        headers = {
            **self.headers,
            "Cookie": cookie,
            "Homeroom-Cursor": self.chat.get("cursor"),
            **(headers or {}),
        }
        sent = {name: value for name, value in headers.items() if value}
        async with self.http.request(method, self.url + path, headers=sent, **options) as response:
            self.cookies |= {name: morsel.value for name, morsel in response.cookies.items()}
            return response, await response.read()

    async def request(self, method: str, path: str, **options: Any) -> Json:
        """Raises Refused."""
        response, _body = await self.send(method, path, **options)
        if response.status >= 400:
            raise Refused(response.status, (await response.json())["error"])
        return {**await response.json(), "status": response.status}

    async def download(self, file: Json) -> bytes:
        response, body = await self.send("GET", file["url"])
        if response.status != 200:
            raise Refused(response.status, (await response.json())["error"])
        return body

    async def load(self) -> None:
        self.chat = await self.request("GET", "api/chat")
        self.messages = {message["id"]: message for message in self.chat["messages"]}

    async def poll(self) -> None:
        """Waits for the next change."""
        try:
            events = await self.request("GET", "api/events", params={"after": self.chat["cursor"]})
        except Refused as refused:
            if refused.status != 401:
                raise
            events = {"reset": True}
        if events.get("reset"):
            await self.load()
        elif "cursor" in events:
            self.chat |= events
            changed = self.messages | {message["id"]: message for message in events["messages"]}
            self.messages = {key: changed[key] for key in sorted(changed) if key not in events["deleted"]}

    async def until(self, holds: Callable[[], object]) -> None:
        async with asyncio.timeout(PATIENCE_SECONDS):
            while not holds():
                await self.poll()

    async def shows(self, words: str) -> Json:
        """Waits for a message with the words."""
        await self.until(lambda: any(words in text for text in self.texts))
        return next(each for each in reversed(self.messages.values()) if words in text_of(each))

    @property
    def texts(self) -> list[str]:
        return [text_of(message) for message in self.messages.values()]

    @property
    def last(self) -> Json:
        """The latest reply."""
        return next(
            m for m in reversed(self.messages.values()) if not m["own"] and m["kind"] != "notification"
        )

    async def post(self, **fields: Any) -> None:
        """Returns when the message is handled."""
        body = {"id": str(uuid4()), "owner": self.chat["owner"], **fields}
        while (await self.request("POST", "api/messages", json=body))["status"] == 202:
            pass

    async def act(self, name: str, data: object, **fields: Any) -> Json:
        """Returns the outcome of an action or a query. Raises Refused."""
        body = {"id": str(uuid4()), "owner": self.chat["owner"], "data": data, **fields}
        while (outcome := await self.request("POST", f"api/actions/{name}", json=body)).pop("status") == 202:
            pass
        return outcome

    async def say(self, text: str = "", **fields: Any) -> Json:
        """Returns the latest reply. The end of a message is always an event, so the poll does not wait."""
        await self.post(text=text, secret=bool(self.chat["secret"]), **fields)
        await self.poll()
        return self.last

    async def press(self, label: str) -> Json:
        newest_first = reversed(self.messages.values())
        found = ((each, b) for each in newest_first for b in buttons_of(each) if b["label"].startswith(label))
        message, button = next(found)
        await self.post(press=button["data"], pressedOn=message["id"])
        await self.poll()
        return self.last

    async def upload(self, name: str, content: bytes) -> str:
        headers = {"Content-Type": mimetypes.guess_type(name)[0] or "application/octet-stream"}
        options = {"params": {"name": name}, "data": content, "headers": headers}
        return (await self.request("POST", "api/uploads", **options))["id"]

    async def sign_in(self, username: str, password: str = "") -> Json:
        await self.say(f"/login {username}")
        return await self.say(password or PEOPLE[username].password)
