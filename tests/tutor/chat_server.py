"""A fake OpenAI-compatible server on loopback, which can fail in many ways."""

import asyncio
import json
import math
import ssl
from collections.abc import Awaitable, Callable
from typing import Any, Self

from aiohttp import web

Play = Callable[[web.StreamResponse], Awaitable[None]]
"""Writes the body of a reply."""


class ChatServer:
    """Streams `reply` in small pieces, unless `plays` or `statuses` has something else for the next
    request."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        self._tls = tls
        self.reply = ""
        self.finish_reason = "stop"
        self.plays: list[Play] = []
        self.statuses: list[tuple[int, dict[str, str]]] = []
        """Error statuses for the next requests of any kind."""
        self.context_bytes = math.inf
        """Longer prompts are rejected, as by llama.cpp and vLLM."""
        self.context_length: int | None = None
        """Reported like in Ollama's API."""
        self.loaded = asyncio.Event()
        """The server ignores prompts until then, like Ollama while it loads a model."""
        self.loaded.set()
        self.one_at_a_time = False
        """Concurrent requests all fail, as in llama.cpp when their shared context is full. The first one
        lasts until another arrives."""
        self._in_work: list[asyncio.Event] = []
        self.errors: dict[str, tuple[int, object]] = {}
        """A request that has one of these parameters gets its status and JSON."""
        self.asked: list[dict[str, Any]] = []
        self.authorized: list[str] = []
        self.closed = asyncio.Event()
        """The client closed the connection before the end of a reply."""
        self.url = ""
        self._runner: web.AppRunner | None = None

    async def __aenter__(self) -> Self:
        application = web.Application()
        application.router.add_get("/v1/models", self._models)
        application.router.add_get("/api/ps", self._running)
        application.router.add_post("/v1/chat/completions", self._completions)
        self._runner = web.AppRunner(
            application, access_log=None, shutdown_timeout=0.1, handler_cancellation=True
        )
        await self._runner.setup()
        site = web.TCPSite(self._runner, "127.0.0.1", 0, ssl_context=self._tls)
        await site.start()
        self.url = f"{'https' if self._tls else 'http'}://127.0.0.1:{self._runner.addresses[0][1]}"
        return self

    async def __aexit__(self, *_: object) -> None:
        assert self._runner is not None
        await self._runner.cleanup()

    async def _models(self, request: web.Request) -> web.StreamResponse:
        self.authorized.append(request.headers.get("Authorization", ""))
        return self._refusal() or web.json_response({"object": "list", "data": [{"id": "large"}]})

    async def _running(self, _: web.Request) -> web.StreamResponse:
        if self.context_length is None:
            raise web.HTTPNotFound
        model = {"name": "large:latest", "context_length": self.context_length}
        return web.json_response({"models": [model]})

    async def _completions(self, request: web.Request) -> web.StreamResponse:
        self.asked.append(await request.json())
        self.authorized.append(request.headers.get("Authorization", ""))
        try:
            await self.loaded.wait()
        except asyncio.CancelledError:
            self.closed.set()
            raise
        if refusal := self._refusal():
            return refusal
        for name, (status, body) in self.errors.items():
            if name in self.asked[-1]:
                return web.json_response(body, status=status)
        if self.one_at_a_time and not await self._alone():
            return web.json_response({"error": {"message": "Context size has been exceeded."}}, status=500)
        if len(self.prompts[-1].encode()) > self.context_bytes:
            return web.json_response({"error": {"message": f"too long: {self.prompts[-1]}"}}, status=400)
        if not self.asked[-1].get("stream"):
            choice = {"message": {"content": self.reply}, "finish_reason": self.finish_reason}
            return web.json_response({"object": "chat.completion", "choices": [choice]})
        response = web.StreamResponse(headers={"Content-Type": "text/event-stream; charset=utf-8"})
        await response.prepare(request)
        play = self.plays.pop(0) if self.plays else self._whole
        try:
            await play(response)
        except asyncio.CancelledError, ConnectionError:
            self.closed.set()
            raise
        return response

    @property
    def prompts(self) -> list[str]:
        """The prompts of all requests so far."""
        return ["\n".join(message["content"] for message in asked["messages"]) for asked in self.asked]

    async def _alone(self) -> bool:
        crowded = asyncio.Event()
        self._in_work.append(crowded)
        if len(self._in_work) > 1:
            for each in self._in_work:
                each.set()
        if len(self.asked) == 1:
            await crowded.wait()
        await asyncio.sleep(0.05)  # the work
        self._in_work.remove(crowded)
        return not crowded.is_set()

    def _refusal(self) -> web.Response | None:
        if not self.statuses:
            return None
        status, headers = self.statuses.pop(0)
        said = {"error": {"message": "Refused for sk-secret"}}
        return web.json_response(said, status=status, headers=headers)

    async def _whole(self, response: web.StreamResponse) -> None:
        await response.write(b": a comment\n\n" + event({"role": "assistant", "content": ""}))
        for at in range(0, len(self.reply), 7):
            await response.write(event({"content": self.reply[at : at + 7]}))
        last = event({}, self.finish_reason).replace(b"\n", b"\r\n")
        await response.write(last + b"data: [DONE]\n\n")


def event(delta: dict[str, Any], finish_reason: str | None = None) -> bytes:
    """An event with a piece of a reply."""
    chunk = {
        "object": "chat.completion.chunk",
        "choices": [{"index": 0, "delta": delta, "finish_reason": finish_reason}],
    }
    return f"data: {json.dumps(chunk)}\n\n".encode()


async def cut_off(response: web.StreamResponse) -> None:
    """Closes the connection in the middle of a sentence."""
    await response.write(event({"content": "A Lamport clock is"}))
    transport = _transport(response)
    assert transport is not None
    transport.abort()


async def ended_early(response: web.StreamResponse) -> None:
    """Ends the body before the reply is complete."""
    await response.write(event({"content": "A Lamport clock is"}))


async def silent(response: web.StreamResponse) -> None:
    """Sends nothing more, but keeps the connection open."""
    await response.write(event({"content": "A Lamport"}))
    await asyncio.Event().wait()  # the server cancels its handler when the client disconnects


async def endless(response: web.StreamResponse) -> None:
    """Repeats the same words without end."""
    while True:
        await response.write(event({"content": "The clocks agree with one another. "}))


async def endless_comments(response: web.StreamResponse) -> None:
    """Sends a lot of data without any text."""
    while True:
        await response.write(b": still thinking\n" * 1000)


def raw(content: bytes) -> Play:
    async def play(response: web.StreamResponse) -> None:
        await response.write(content)

    return play


def _transport(response: web.StreamResponse) -> asyncio.WriteTransport | None:
    """The connection's transport, which aiohttp does not expose; None if it is closed."""
    assert response._req is not None
    transport = response._req.transport
    assert transport is None or isinstance(transport, asyncio.WriteTransport)
    return transport
