"""What the server refuses, and the headers that keep users' files from running."""

import asyncio
import re
from argparse import ArgumentParser
from pathlib import Path

import pytest
from aiohttp import web

from bot.adapters.web import limits, settings
from bot.adapters.web.limits import Concurrency, Rate
from bot.adapters.web.responses import Refusal
from bot.adapters.web.server import application
from bot.config import ConfigError
from tests.bot.web.client import Refused
from tests.bot.web.room import Room

pytestmark = pytest.mark.slow

OTHER = "https://elsewhere.example"


def api_routes(app: web.Application) -> list[tuple[str, str]]:
    """Every route of the API, also future ones."""
    paths = ((route.method, route.resource.canonical) for route in app.router.routes())
    return [(method, re.sub(r"\{\w+\}", "1", path[1:])) for method, path in paths if path.startswith("/api/")]


@pytest.mark.parametrize("prefix", ["", "telegram/"])
async def test_every_route_refuses_other_origins(room: Room, prefix: str) -> None:
    page = await room.open("grace")
    page.url += prefix
    foreign = [
        {"Origin": OTHER},
        {"Origin": "null"},
        {"Sec-Fetch-Site": "same-site"},
        {"Host": "rebound.example"},
    ]
    routes = api_routes(application(room.served.adapter))
    assert len(routes) > 6
    for method, path in routes:
        for headers in foreign + ([] if method == "GET" else [{"Origin": ""}]):
            response, body = await page.send(method, path, headers=headers)
            assert response.status == 403, (path, headers)
            assert method == "HEAD" or room.served.url.encode() in body


async def test_every_route_needs_a_cookie_and_the_viewer_a_session(room: Room) -> None:
    page = await room.open()
    for_visitors = {"api/chat", "api/events", "api/messages", "api/completions", "api/demo", "api/provider"}
    for_visitors.add("api/provider/sign-out")
    for method, path in api_routes(application(room.served.adapter)):
        if path not in for_visitors:
            assert (await page.send(method, path, json={}))[0].status == 403, path
        if path != "api/chat":
            assert (await page.send(method, path, {"Cookie": ""}, json={}))[0].status == 401, path


async def test_the_page_may_load_nothing_from_elsewhere(room: Room) -> None:
    page = await room.open()
    for path, caching in ("", "no-cache"), ("api/chat", "no-store"), ("static/../server.py", "no-store"):
        response, _body = await page.send("GET", path)
        policy = response.headers["Content-Security-Policy"]
        assert set(re.findall(r" (\S+?)(?=;|$| )", policy)) >= {"'none'", "'self'"}
        assert not re.search(r"unsafe|http|\*", policy)
        assert response.headers["Cache-Control"] == caching
    assert response.status == 404


async def test_the_prefix_may_be_passed_on_or_removed(room: Room) -> None:
    await room.restart(prefix="/os")
    page = await room.open("ada")
    page.url = room.served.url.removesuffix("os/")
    assert (await page.request("GET", "api/chat"))["user"] == "ada"
    response, _body = await page.send("GET", "os", allow_redirects=False)
    assert response.headers["Location"] == "/os/"


@pytest.mark.parametrize(
    ("name", "content", "media_type"),
    [
        ("page.html", b"<script>alert(1)</script>", "application/octet-stream"),
        ("fake.png", b"<script>alert(1)</script>", "application/octet-stream"),
        ("code.js", b"alert(1)", "application/octet-stream"),
        ('a"\r\nX: y.svg', b"<svg onload='alert(1)'/>", "image/svg+xml"),
    ],
)
async def test_an_uploaded_file_is_a_download_that_runs_nothing(
    room: Room, name, content, media_type
) -> None:
    ada = await room.open("ada")
    await ada.say(files=[await ada.upload(name, content)])
    (file,) = next(each for each in ada.messages.values() if each["own"])["files"]
    response, body = await ada.send("GET", file["url"])
    assert (body, response.content_type, response.content_disposition.type) == (
        content,
        media_type,
        "attachment",
    )
    assert response.headers["Content-Security-Policy"].startswith("sandbox;")
    assert response.headers["X-Content-Type-Options"] == "nosniff"


async def test_nobody_can_use_the_uploads_or_messages_of_another(room: Room) -> None:
    ada, linus = await room.open("ada"), await room.open("linus")
    key = await ada.upload("essay.txt", b"Mine")
    await ada.say(files=[key])
    own, reply = list(ada.messages.values())[-2:]
    with pytest.raises(Refused, match="410"):
        await linus.post(files=[key])
    with pytest.raises(Refused, match="404"):
        await linus.download(own["files"][0])
    await linus.say("/grades", replyTo=own["id"])
    await linus.post(press="help:page=2", pressedOn=reply["id"])
    await ada.load()
    assert [each["replyTo"] for each in linus.messages.values()] == [None] * 3
    assert ada.last == reply


async def test_a_file_over_the_limit_is_refused_before_it_is_sent(room: Room) -> None:
    page = await room.open("ada")
    reader, writer = await asyncio.open_connection("127.0.0.1", room.served.port)
    ((name, value),) = page.cookies.items()
    writer.write(
        f"POST /api/uploads?name=big.zip HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: {page.headers['Origin']}\r\n"
        f"Cookie: {name}={value}\r\nContent-Length: {100 * 2**20 + 1}\r\n\r\n".encode()
    )
    answer = await reader.readuntil(b"}")
    writer.close()
    assert answer.startswith(b"HTTP/1.1 413")
    assert b"big.zip is too large: the limit is 100 MB." in answer


async def test_an_upload_that_stalls_leaves_no_file(room: Room, monkeypatch) -> None:
    monkeypatch.setattr(limits, "STALL_SECONDS", 0.05)
    page = await room.open("ada")
    response, _body = await page.send("POST", "api/uploads?name=a.txt", {"Content-Length": "9"}, data=b"half")
    assert response.status == 408
    assert list((room.folder / "files").iterdir()) == []


async def test_malformed_requests_are_refused_and_change_nothing(room: Room) -> None:
    page = await room.open("ada")
    good, before = {"id": "d" * 16, "owner": page.chat["owner"], "text": "/grades"}, dict(page.messages)
    wrong = [
        *({"id": value} for value in ("", "short", 5, "e" * 65, "f" * 16 + "\n")),
        *({"text": value} for value in ("", 5, ["a"], "a" * 20_001, "a" * 300_000, "a \ud800 b")),
        *({"files": value} for value in ("a", [5], ["../bot.db"], ["0" * 32] * 51, [["a"]])),
        *({"replyTo": value} for value in ("x", -1, 10**30, [1], "²")),
        *({"press": value} for value in (5, "p" * 20_001)),
    ]
    bodies = [{"json": good | each} for each in wrong]
    bodies += [{"data": each} for each in (b"", b"[]", b"\xff", b"[" * 100_000, b'{"id":')]
    for body in bodies:
        assert (await page.send("POST", "api/messages", **body))[0].status in {400, 413}, str(body)[:200]
    for cursor in "", "-", "x-²", page.chat["cursor"] + "9" * 30:
        assert (await page.request("GET", "api/events", params={"after": cursor}))["reset"]
    await page.load()
    assert page.messages == before


async def test_an_address_can_open_only_so_many_chats(room: Room, monkeypatch) -> None:
    monkeypatch.setattr(limits, "NEW_BROWSERS_MAX", 2)
    await room.restart()
    first, _second = await room.open(), await room.open()
    with pytest.raises(Refused, match="429: Too many requests from your network"):
        await room.open(**{"X-Forwarded-For": "198.51.100.7"})  # without a proxy, the header means nothing
    await first.sign_in("ada")


def test_a_rate_forgets_old_counts_and_old_keys(monkeypatch) -> None:
    now = [0.0]
    monkeypatch.setattr(limits, "KEYS_MAX", 1)
    rate = Rate(2, lambda: now[0])
    for now[0] in 0.0, 100.0:
        rate.count("a")
    assert (rate.seconds_to_wait("a"), rate.seconds_to_wait("b")) == (limits.WINDOW_SECONDS - 100, 0)
    rate.count("b")
    assert rate.seconds_to_wait("a") == 0


def test_beyond_the_limit_of_running_requests_a_retry_is_offered() -> None:
    running = Concurrency(1)
    with (
        running.admitted("a"),
        running.admitted("b"),
        pytest.raises(Refusal) as refused,
        running.admitted("a"),
    ):
        pass
    assert (refused.value.status, refused.value.retry_seconds) == (503, limits.RETRY_SECONDS)
    with running.admitted("a"):
        pass


def parsed(*words: str) -> settings.WebSettings:
    parser = ArgumentParser()
    settings.add_arguments(parser)
    return settings.from_arguments(parser.parse_args(words), "")


@pytest.mark.parametrize(
    ("given", "url"),
    [
        ("https://Class.Example.org:443/os", "https://class.example.org/os/"),
        ("https://übung.example:8443", "https://xn--bung-zra.example:8443/"),
        ("http://[::1]:80/", "http://[::1]/"),
    ],
)
def test_the_address_is_written_as_browsers_write_their_origin(given: str, url: str) -> None:
    assert parsed("--url", given).url == url


@pytest.mark.parametrize(
    ("words", "why"),
    [
        ("--url http://class.example.org", "must begin with https"),
        ("--url class.example.org", "must be an address such as"),
        ("--url https://class.example.org/a/../b", "must be an address such as"),
        ("--url https://class.example.org/?a", "must be an address such as"),
        ("--listen 0.0.0.0:8080", "set --url"),
        ("--listen 8080", "HOST:PORT"),
        ("--certificate c.pem", "together"),
        ("--history-days 0", "from 1 to"),
        ("--demo-accounts ACCOUNTS --url https://class.example.org", "only on loopback"),
        ("--demo-accounts ACCOUNTS --url https://localhost", "without a proxy"),
        ("--demo-accounts ACCOUNTS --url http://localhost --listen 0.0.0.0:80", "only on loopback"),
    ],
)
def test_unsafe_or_wrong_settings_are_refused(words: str, why: str, tmp_path: Path) -> None:
    accounts = tmp_path / "accounts.json"
    accounts.write_text('[{"username": "a", "name": "A", "role": "student", "password": "p"}]')
    with pytest.raises(ConfigError, match=why):
        parsed(*words.replace("ACCOUNTS", str(accounts)).split())
