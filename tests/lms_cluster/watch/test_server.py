"""The web server of the live view: what it serves, and whom it refuses."""

import json
from collections.abc import Iterator
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path
from threading import Thread

import pytest

from lms_cluster.watch import server as module
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import ActionRefused, WatchServer

KILL = json.dumps({"action": "kill", "node": 2})


class Button:
    """Accepts to kill node 2, nothing else."""

    def run(self, action: str, node: int | None, other: int | None) -> str:
        if (action, node, other) != ("kill", 2, None):
            raise ActionRefused("There is no such node.")
        return "Another node will lead."


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[WatchServer]:
    (tmp_path / "page").mkdir()
    (tmp_path / "page" / "index.html").write_text('<meta name="homeroom-token" content="{{token}}">')
    (tmp_path / "page" / "page.js").write_text("start()")
    (tmp_path / "secret").write_text("not part of the page")
    monkeypatch.setattr(module, "files", lambda package: tmp_path)
    recording = Recording("Distributed Systems", ["kill"])
    recording.publish("state", at=100.0, node=2, role="leader")
    with WatchServer(0, recording, Button(), lambda at: {"at": at}) as server:
        serving = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        serving.start()
        yield server
        server.shutdown()
        serving.join()


def ask(server: WatchServer, path: str, body: str | None = None, **headers: str) -> HTTPResponse:
    connection = HTTPConnection("127.0.0.1", server.server_port, timeout=30)
    sent = {"Cookie": f"{server.cookie}={server.key}", "X-Homeroom-Token": server.token}
    sent.update({name.replace("_", "-"): value for name, value in headers.items()})
    connection.request("GET" if body is None else "POST", path, body, sent)
    return connection.getresponse()


def test_the_printed_address_opens_the_page_and_its_cookie_the_rest(server: WatchServer) -> None:
    page = ask(server, server.url.partition(str(server.server_port))[2], Cookie="")
    assert (page.status, server.token in page.read().decode()) == (200, True)
    cookie = page.headers["Set-Cookie"]
    assert "HttpOnly" in cookie
    assert "SameSite=Strict" in cookie
    cookie = f'malformed="; {cookie.partition(";")[0]}'
    script = ask(server, "/static/page.js", Cookie=cookie)
    assert (script.read(), script.headers.get_content_type()) == (b"start()", "text/javascript")
    events = ask(server, "/events", Cookie=cookie)
    assert events.headers.get_content_type() == "text/event-stream"
    baseline = json.loads(events.readline().removeprefix(b"data: "))
    assert baseline["kind"] == "baseline"
    assert baseline["nodes"][0]["role"] == "leader"
    recorded = ask(server, "/recording?from=1&to=99e9", Cookie=cookie).read().splitlines()
    assert [json.loads(line)["kind"] for line in recorded] == ["baseline", "state"]
    assert json.loads(ask(server, "/incident?at=5.5", Cookie=cookie).read()) == {"at": 5.5}


def test_the_address_in_the_command_line_of_the_browser_works_once(server: WatchServer) -> None:
    path = server.url_for_browser.partition(str(server.server_port))[2]
    page = ask(server, path, Cookie="")
    assert [page.status, ask(server, path, Cookie="").status] == [200, 403]
    assert ask(server, path, Cookie=page.headers["Set-Cookie"].partition(";")[0]).status == 200


def test_an_action_returns_what_happens_next(server: WatchServer) -> None:
    assert json.loads(ask(server, "/actions", KILL).read()) == {"expected": "Another node will lead."}
    refused = ask(server, "/actions", KILL.replace("2", "7"))
    assert (refused.status, json.loads(refused.read())) == (409, {"error": "There is no such node."})


@pytest.mark.parametrize(
    ("path", "body", "headers", "status"),
    [
        ("/", None, {"Cookie": ""}, 403),  # another user of this machine
        ("/?key=guess", None, {"Cookie": ""}, 403),
        ("/", None, {"Host": "rebound.example"}, 403),
        ("/", None, {"Host": "["}, 400),
        ("/actions", KILL, {"Origin": "http://other.example"}, 403),
        ("/actions", KILL, {"X_Homeroom_Token": "guess"}, 403),
        ("/actions", "x" * 20_000, {}, 413),
        ("/actions", '{"action": "kill", "node": "2"}', {}, 400),
        ("/actions", "[" * 9_000, {}, 400),
        ("/recording?from=nan", None, {}, 400),
        ("/incident", None, {}, 400),
        ("/static/../secret", None, {}, 404),
        ("/static/%2e%2e/secret", None, {}, 404),
        ("/static/", None, {}, 404),
    ],
)
def test_other_callers_and_bad_input_are_refused(
    server: WatchServer, path: str, body: str | None, headers: dict[str, str], status: int
) -> None:
    answer = ask(server, path, body, **headers)
    assert (answer.status, list(json.loads(answer.read()))) == (status, ["error"])
