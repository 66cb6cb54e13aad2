"""Serves the page and the events over HTTP, for the user who started it.

Any web page that the user visits can send requests to this machine, and so can its other users. So the
address has a key, which becomes a cookie, and actions need a token that only our own page contains.
"""

import hmac
import json
import math
import mimetypes
import secrets
import sys
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib.resources import files
from threading import BoundedSemaphore
from typing import Any, Final, Protocol
from urllib.parse import parse_qs, urlsplit

from lms_cluster.watch.recording import Event, Recording

HOSTS: Final = frozenset({"127.0.0.1", "localhost", "::1"})
"""With any other name in the address, the page would belong to a foreign site (DNS rebinding)."""
BODY_BYTES_MAX: Final = 10_000
FOLLOWERS_MAX: Final = 50
IDLE_SECONDS: Final = 5.0
SOCKET_SECONDS: Final = 30.0
TOKEN_HEADER: Final = "X-Homeroom-Token"  # noqa: S105 - its name
TOKEN_PLACE: Final = b"{{token}}"
SECURITY_HEADERS: Final = {
    "Content-Security-Policy": "default-src 'self'; img-src 'self' data: blob:; frame-ancestors 'none'",
    "X-Content-Type-Options": "nosniff",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Referrer-Policy": "no-referrer",
    "Cache-Control": "no-store",
}


class ActionRefused(Exception):
    """The message says what is wrong and what to do."""


class Actions(Protocol):
    def run(self, action: str, node: int | None, other: int | None) -> str:
        """Starts the action, and returns what will happen next. Raises ActionRefused."""
        ...


class WatchServer(ThreadingHTTPServer):
    """Listens on 127.0.0.1. `incident` returns what the nodes recorded around a time, in Unix seconds."""

    def __init__(
        self,
        port: int,
        recording: Recording,
        actions: Actions | None,
        incident: Callable[[float], Event],
    ) -> None:
        """Port 0: any free one. Raises OSError."""
        super().__init__(("127.0.0.1", port), _Handler)
        self.recording = recording
        self.actions = actions
        self.incident = incident
        self.key = secrets.token_urlsafe(16)
        self._key_for_browser = secrets.token_urlsafe(16)
        self.token = secrets.token_urlsafe(16)
        self.followers = BoundedSemaphore(FOLLOWERS_MAX)

    def handle_error(self, request: object, client_address: object) -> None:
        """A browser that closes a connection is no error."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)  # type: ignore[arg-type]

    @property
    def cookie(self) -> str:
        """Cookies do not distinguish ports, so the name does."""
        return f"homeroom-watch-{self.server_port}"

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_port}/?key={self.key}"

    @property
    def url_for_browser(self) -> str:
        """Works once: all users of this machine can read the command line with which a browser is started."""
        return f"http://127.0.0.1:{self.server_port}/?key={self._key_for_browser}"

    def admits(self, key: str) -> bool:
        if _equal(key, self._key_for_browser):
            self._key_for_browser = secrets.token_urlsafe(16)
            return True
        return _equal(key, self.key)


class _Refused(Exception):
    def __init__(self, status: HTTPStatus, message: str) -> None:
        super().__init__(message)
        self.status = status


class _Handler(BaseHTTPRequestHandler):
    server: WatchServer
    timeout = SOCKET_SECONDS

    def do_GET(self) -> None:
        self._answer(self._get)

    def do_POST(self) -> None:
        self._answer(self._post)

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002 - as in the base class
        """The log would have the key."""

    def _answer(self, answer: Callable[[], None]) -> None:
        try:
            self._check_caller()
            answer()
        except _Refused as refused:
            self._send_json({"error": str(refused)}, refused.status)
        except ValueError:
            self._send_json({"error": "This request is malformed."}, HTTPStatus.BAD_REQUEST)
        except OSError:
            self.close_connection = True  # the browser has gone

    def _check_caller(self) -> None:
        """Raises _Refused."""
        host = urlsplit(f"//{self.headers.get('Host', '')}").hostname
        if host not in HOSTS:
            raise _Refused(HTTPStatus.FORBIDDEN, "Open this page at http://127.0.0.1.")
        origin = self.headers.get("Origin")
        if origin is not None and origin != f"http://{self.headers['Host']}":
            raise _Refused(HTTPStatus.FORBIDDEN, "Other sites cannot use this page.")
        query = parse_qs(urlsplit(self.path).query)
        # Not SimpleCookie: it reads none if another program on this machine has set a malformed one.
        cookies = dict(each.strip().partition("=")[::2] for each in self.headers.get("Cookie", "").split(";"))
        keys = (*query.get("key", ()), cookies.get(self.server.cookie, ""))
        if not any(map(self.server.admits, keys)):
            raise _Refused(HTTPStatus.FORBIDDEN, "Open the whole address that the command has printed.")

    def _get(self) -> None:
        """Raises _Refused."""
        url = urlsplit(self.path)
        query = {key: values[-1] for key, values in parse_qs(url.query).items()}
        if url.path == "/":
            self._send_page()
        elif url.path.startswith("/static/"):
            self._send_file(url.path.removeprefix("/static/"))
        elif url.path == "/events":
            self._send_events()
        elif url.path == "/recording":
            begin, end = _seconds(query, "from", 0.0), _seconds(query, "to", math.inf)
            lines = self.server.recording.between(begin, end)
            self._send("".join(f"{line}\n" for line in lines).encode(), "application/x-ndjson")
        elif url.path == "/incident":
            self._send_json(self.server.incident(_seconds(query, "at", None)))
        else:
            raise _Refused(HTTPStatus.NOT_FOUND, "There is no such page.")

    def _post(self) -> None:
        """Raises _Refused."""
        body = self._read_body()  # also of a request that is refused, so that the browser gets the answer
        if urlsplit(self.path).path != "/actions":
            raise _Refused(HTTPStatus.NOT_FOUND, "There is no such page.")
        if not _equal(self.headers.get(TOKEN_HEADER, ""), self.server.token):
            raise _Refused(HTTPStatus.FORBIDDEN, "Reload the page, then try again.")
        if self.server.actions is None:
            raise _Refused(HTTPStatus.FORBIDDEN, "This cluster can only be watched.")
        action, node, other = _parse_action(body)
        try:
            expected = self.server.actions.run(action, node, other)
        except ActionRefused as refused:
            raise _Refused(HTTPStatus.CONFLICT, str(refused)) from None
        self._send_json({"expected": expected})

    def _read_body(self) -> bytes:
        """Raises _Refused."""
        length = self.headers.get("Content-Length", "")
        if not length.isascii() or not length.isdigit() or int(length) > BODY_BYTES_MAX:
            raise _Refused(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, "Send a short JSON object.")
        return self.rfile.read(int(length))

    def _send_page(self) -> None:
        page = _read_static("index.html").replace(TOKEN_PLACE, self.server.token.encode())
        cookie = f"{self.server.cookie}={self.server.key}; HttpOnly; SameSite=Strict; Path=/"
        self._send(page, "text/html; charset=utf-8", headers={"Set-Cookie": cookie})

    def _send_file(self, name: str) -> None:
        """Raises _Refused."""
        kind = mimetypes.guess_type(name)[0] or "application/octet-stream"
        self._send(_read_static(name), f"{kind}; charset=utf-8" if kind.startswith("text/") else kind)

    def _send_events(self) -> None:
        """Until the browser closes the connection. Raises _Refused."""
        if not self.server.followers.acquire(blocking=False):
            raise _Refused(HTTPStatus.SERVICE_UNAVAILABLE, "Too many pages are open. Close some of them.")
        try:
            with self.server.recording.followed() as follower:
                self._begin(HTTPStatus.OK, "text/event-stream", {})
                while True:
                    event = follower.next(IDLE_SECONDS)
                    # A comment shows whether the browser is still there.
                    self.wfile.write(f"data: {event}\n\n".encode() if event else b":\n\n")
        finally:
            self.server.followers.release()

    def _send_json(self, content: Event, status: HTTPStatus = HTTPStatus.OK) -> None:
        self._send(json.dumps(content).encode(), "application/json", status)

    def _send(
        self,
        content: bytes,
        kind: str,
        status: HTTPStatus = HTTPStatus.OK,
        headers: dict[str, str] | None = None,
    ) -> None:
        self._begin(status, kind, {"Content-Length": str(len(content)), **(headers or {})})
        self.wfile.write(content)

    def _begin(self, status: HTTPStatus, kind: str, headers: dict[str, str]) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": kind, **SECURITY_HEADERS, **headers}.items():
            self.send_header(name, value)
        self.end_headers()


def _parse_action(body: bytes) -> tuple[str, int | None, int | None]:
    """Raises _Refused."""
    try:
        request = json.loads(body)
    except ValueError, RecursionError:
        request = None
    if isinstance(request, dict):
        action, node, other = (request.get(key) for key in ("action", "node", "other"))
        if isinstance(action, str) and all(each is None or type(each) is int for each in (node, other)):
            return action, node, other
    raise _Refused(HTTPStatus.BAD_REQUEST, 'Send a JSON object such as {"action": "kill", "node": 2}.')


def _read_static(name: str) -> bytes:
    """A file of the page. Raises _Refused."""
    parts = name.split("/")
    if not any(part in ("", ".", "..") or "\\" in part or "\0" in part for part in parts):
        file = files("lms_cluster.watch").joinpath("page", *parts)
        if file.is_file():
            return file.read_bytes()
    raise _Refused(HTTPStatus.NOT_FOUND, "There is no such file.")


def _seconds(query: dict[str, str], name: str, default: float | None) -> float:
    """Raises _Refused."""
    try:
        value = float(query[name]) if name in query or default is None else default
    except KeyError, ValueError:
        value = math.nan
    if math.isnan(value):
        raise _Refused(HTTPStatus.BAD_REQUEST, f"{name} must be a time in Unix seconds.")
    return value


def _equal(left: str, right: str) -> bool:
    return hmac.compare_digest(left.encode(), right.encode())
