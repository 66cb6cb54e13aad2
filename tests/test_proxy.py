"""Calls within the cluster ignore https_proxy, and calls to the web use it."""

import asyncio
import ssl
import sys
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import grpc
import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from lms_cluster.config import CLUSTER_FILE, RosterField, SignInConfig, write_config
from lms_cluster.openid.check import provider_problems
from protos.shared.tls import CLIENT, Certificate, open_blocking_channel, open_channel, start_server
from tests.certificates import issue
from tests.lms_cluster.mail.sending import send
from tests.mail_server import HOST, SECONDS, WEB_URL, self_signed
from tests.microsoft_365 import microsoft_365
from tests.tutor.chat_server import ChatServer
from tests.unreachable import UNREACHABLE
from tests.web_proxy import OUTSIDE, web_proxy
from tutor.backends import openai
from tutor.backends.base import ServerUnavailable
from tutor.cancellation import Stop

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("has_tls", [False, True])
@pytest.mark.parametrize("variable", ["https_proxy", "http_proxy", "grpc_proxy"])
async def test_channels_use_a_proxy_only_with_grpc_proxy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, variable: str, has_tls: bool
) -> None:
    async def echo(request: bytes, context: object) -> bytes:
        return request

    write_config(tmp_path / CLUSTER_FILE, "Raft", [UNREACHABLE], "secret", {"n1": UNREACHABLE}, tls="tls")
    folder = issue(tmp_path)
    node, client = (Certificate(folder, name) if has_tls else None for name in ("n1", CLIENT))
    server, methods = grpc.aio.server(), {"Echo": grpc.unary_unary_rpc_method_handler(echo)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Test", methods)])
    port = (await start_server(server, f"{HOST}:0", node)).port
    address, unshared = f"{HOST}:{port}", [("grpc.use_local_subchannel_pool", 1)]
    try:
        async with web_proxy(monkeypatch, port, variable) as requests:
            async with open_channel(address, client, unshared) as channel:
                await channel.unary_unary("/Test/Echo")(b"", timeout=SECONDS)
            with open_blocking_channel(address, client, unshared) as blocking:
                await asyncio.to_thread(blocking.unary_unary("/Test/Echo"), b"", SECONDS)
    finally:
        await server.stop(None)
    assert requests == ([address] * 2 if variable == "grpc_proxy" else [])


@pytest.fixture
def outside_tls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> ssl.SSLContext:
    (folder := tmp_path / "outside").mkdir()
    context, file = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH), self_signed(folder, OUTSIDE, 1)
    context.load_cert_chain(file)
    monkeypatch.setenv("SSL_CERT_FILE", str(file))
    return context


async def test_the_token_comes_through_the_proxy_and_the_mail_goes_directly(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, outside_tls: ssl.SSLContext
) -> None:
    async with microsoft_365(tmp_path, outside_tls) as server:
        assert server.config.oauth
        oauth = replace(server.config.oauth, token_url=server.config.oauth.token_url.replace(HOST, OUTSIDE))
        async with web_proxy(monkeypatch, urlsplit(oauth.token_url).port) as requests:
            assert await send(replace(server.config, oauth=oauth), "ann@example.org") == ["sent"]
    assert requests == [urlsplit(oauth.token_url).netloc]


async def test_the_provider_is_called_through_the_proxy_whose_faults_are_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    address = UNREACHABLE.replace(HOST, OUTSIDE)
    config = SignInConfig(f"https://{address}", "homeroom", tmp_path, WEB_URL, RosterField.EMAIL, "email")
    async with web_proxy(monkeypatch, None) as requests:
        assert "the proxy in https_proxy refuses" in (await provider_problems(config, tests_secret=False))[0]
    assert requests == [address]
    monkeypatch.setenv("https_proxy", f"ftp://user:hidden@{UNREACHABLE}")
    (problem,) = await provider_problems(config, tests_secret=False)
    assert ("must be http://HOST:PORT" in problem, "hidden" in problem) == (True, False)


async def explained_by(url: str) -> str:
    return await asyncio.to_thread(openai.OpenAIBackend(url, "large").explain, "Why?", ["Because."], Stop())


@pytest.mark.slow
async def test_a_hosted_model_is_called_through_the_proxy_whose_faults_are_named(
    monkeypatch: pytest.MonkeyPatch, outside_tls: ssl.SSLContext
) -> None:
    monkeypatch.setattr(openai, "PAUSES_SECONDS", ())
    async with ChatServer(outside_tls) as chat:
        chat.reply, url = "A counter.", chat.url.replace(HOST, OUTSIDE)
        async with web_proxy(monkeypatch, urlsplit(url).port) as requests:
            assert await explained_by(url) == chat.reply
        assert requests == [urlsplit(url).netloc]
        with pytest.raises(ServerUnavailable, match="nothing listens at https_proxy"):
            await explained_by(url)
        async with web_proxy(monkeypatch, None):
            with pytest.raises(ServerUnavailable, match="the proxy in https_proxy refuses"):
                await explained_by(url)
        monkeypatch.setenv("https_proxy", f"socks5://user:hidden@{UNREACHABLE}")
        with pytest.raises(openai.ServerUnusable, match=r"^https_proxy must be like http://HOST:PORT$"):
            await explained_by(url)


@pytest.mark.parametrize(
    ("url", "is_direct"),
    [
        ("https://llm.example.org", False),
        ("https://llm.example.edu/openai", True),
        ("http://llm.example.org", True),
        ("https://localhost:8000", True),
        ("https://127.0.0.1:8000", True),
        ("https://[::1]:8000", True),
    ],
)
def test_a_model_on_loopback_in_no_proxy_or_without_https_is_called_directly(
    monkeypatch: pytest.MonkeyPatch, url: str, is_direct: bool
) -> None:
    monkeypatch.setenv("http_proxy", UNREACHABLE)
    monkeypatch.setenv("https_proxy", UNREACHABLE)
    monkeypatch.setenv("no_proxy", "example.edu")
    assert openai._proxy_for(url) == (None if is_direct else f"http://{UNREACHABLE}")


@pytest.mark.long
async def test_models_come_through_the_proxy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, outside_tls: ssl.SSLContext
) -> None:
    async def serve(request: web.BaseRequest) -> web.Response:
        return web.Response(body=b"{}", headers={"X-Repo-Commit": "0" * 40, "ETag": '"1"'})

    hub = RawTestServer(serve, host=HOST)
    await hub.start_server(ssl=outside_tls)
    # The hub's client reads these when it is imported, so it needs a process of its own.
    monkeypatch.setenv("HF_ENDPOINT", f"https://{OUTSIDE}:{hub.port}")
    monkeypatch.setenv("HF_HOME", str(tmp_path))
    monkeypatch.delenv("HF_HUB_OFFLINE", raising=False)
    code = "from tutor.backends.hub import HubModel; HubModel('a/b', 'main', (), 1, 'b', print).download()"
    async with hub, web_proxy(monkeypatch, hub.port) as requests:
        assert await (await asyncio.create_subprocess_exec(sys.executable, "-c", code)).wait() == 0
        assert set(requests) == {f"{OUTSIDE}:{hub.port}"}
