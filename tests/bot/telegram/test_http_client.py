"""The connection to Telegram: through a proxy, and without the token in its errors."""

import asyncio
import traceback
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from telegram.error import NetworkError, TimedOut

from bot.adapters.telegram import http_client
from tests.bot.telegram.protocol import BOT
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.unreachable import UNREACHABLE


@pytest_asyncio.fixture
async def http(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[http_client.HttpClient]:
    for name in ("http_proxy", "https_proxy", "all_proxy", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
        monkeypatch.delenv(name.upper(), raising=False)
    http_client._proxy.cache_clear()
    async with http_client.HttpClient() as client:
        yield client
    http_client._proxy.cache_clear()


@pytest.mark.parametrize("variable", ["HTTP_PROXY", "ALL_PROXY"])
async def test_the_proxy_of_the_environment_is_used(
    http: http_client.HttpClient, server: BotApiServer, monkeypatch: pytest.MonkeyPatch, variable: str
) -> None:
    monkeypatch.setenv(variable, server.url)
    assert (await http.post(f"http://{UNREACHABLE}/bot{TOKEN}/getMe"))["id"] == BOT["id"]


@pytest.mark.parametrize(
    ("no_proxy", "is_direct"),
    [
        ("127.0.0.1", True),
        ("example.org, 127.0.0.1:{port}", True),
        ("http://127.0.0.1", True),
        ("http://127.0.0.1:{port}/", True),
        ("example.org,*", True),
        ("127.0.0.1:1", False),
        ("https://127.0.0.1", False),
    ],
)
async def test_no_proxy_names_a_host_a_port_or_a_url(
    http: http_client.HttpClient,
    server: BotApiServer,
    monkeypatch: pytest.MonkeyPatch,
    no_proxy: str,
    is_direct: bool,
) -> None:
    async with BotApiServer() as proxy:
        monkeypatch.setenv("HTTP_PROXY", proxy.url)
        monkeypatch.setenv("NO_PROXY", no_proxy.format(port=server.url.rpartition(":")[2]))
        await http.post(f"{server.url}/bot{TOKEN}/getMe")
    assert bool(server.called("getMe")) == is_direct


@pytest.mark.parametrize(
    "case",
    [
        ("socks5", "https", "", "ALL_PROXY names a socks5 proxy"),
        ("http", "https", "HTTP/1.1 407 No\r\n\r\n", "user name and password"),
        ("http", "http", "HTTP/1.1 407 No\r\n\r\n", "user name and password"),
        ("http", "https", "HTTP/1.1 403 No\r\n\r\n", "the proxy refuses"),
        ("http", "http", "Hello\r\n\r\n", "not HTTP"),
        ("http", "http", "", "closed the connection"),
    ],
)
async def test_a_failure_of_the_proxy_is_explained_without_secrets(
    http: http_client.HttpClient, monkeypatch: pytest.MonkeyPatch, case: tuple[str, str, str, str]
) -> None:
    proxy_scheme, scheme, answer, cause = case

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(answer.encode())
        writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as proxy:
        address = f"127.0.0.1:{proxy.sockets[0].getsockname()[1]}"
        monkeypatch.setenv("ALL_PROXY", f"{proxy_scheme}://bot:sesame@{address}")
        with pytest.raises(NetworkError, match=cause) as raised:
            await http.post(f"{scheme}://{address}/bot{TOKEN}/getMe")
    shown = "".join(traceback.format_exception(raised.value))
    assert TOKEN not in shown
    assert "sesame" not in shown


async def test_no_error_shows_the_token(http: http_client.HttpClient, server: BotApiServer) -> None:
    server.hang("getMe")
    for base, error in ((f"http://{UNREACHABLE}", NetworkError), (server.url, TimedOut)):
        with pytest.raises(error) as raised:
            await http.post(f"{base}/bot{TOKEN}/getMe", read_timeout=0.05)
        assert TOKEN not in "".join(traceback.format_exception(raised.value))
