"""Links with which Telegram's app fetches a file for the page. It has no cookie, so the link is the proof."""

import secrets
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from urllib.parse import parse_qsl

from aiohttp import web
from cachetools import TTLCache

from bot.adapters.web import limits, mini_app_routes
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.browsers import access_of
from bot.adapters.web.downloads import MESSAGE_FILE, send_message_file
from bot.adapters.web.responses import Refusal, bad_request, body_of, field_of, json_response
from bot.adapters.web.visitors import BROWSER, browser_of, language_of, signed_in
from bot.core.i18n import _, set_language, set_time_zone

Sender = Callable[[web.Request, Mapping[str, str]], Awaitable[web.StreamResponse]]

ADDRESS_CHARACTERS_MAX = 300
_IS_LINKED = web.RequestKey("is_linked", bool)
IN_BROWSER = web.RequestKey("in_browser", bool)
"""A person has opened the link in a browser, so a refusal is a page instead of JSON."""


@dataclass(frozen=True, slots=True)
class _Link:
    chat: str
    access: str
    """The digest of the session that has asked for the link."""
    send: Sender
    arguments: Mapping[str, str]


class DownloadLinks:
    """The nodes decide at each use whether the session may read the file."""

    def __init__(self, adapter: WebAdapter, send_item_file: Sender) -> None:
        self._adapter, self._send_item_file = adapter, send_item_file
        self._links = TTLCache[str, _Link](limits.KEYS_MAX, limits.LINK_SECONDS, adapter.clock)
        self._made = limits.Rate(limits.LINKS_MAX, adapter.clock)
        self._running = limits.Concurrency(limits.BROWSER_REQUESTS_MAX)

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.post("/api/download-link")(self._make)
        # With HEAD, by which some of Telegram's apps ask for the size.
        routes.get("/download/{code:[0-9a-f]{48}}")(self._open)

    async def _make(self, request: web.Request) -> web.Response:
        username, chat = signed_in(request).username, browser_of(request).chat
        send, arguments = self._file_at(field_of(await body_of(request), "address", ""))
        if self._made.seconds_to_wait(username):
            raise limits.too_busy()
        self._made.count(username)
        code = secrets.token_hex(24)
        self._links[code] = _Link(chat, access_of(self._adapter.store.load(chat)), send, arguments)
        return json_response({"url": f"{self._adapter.settings.url}download/{code}"})

    def _file_at(self, address: str) -> tuple[Sender, Mapping[str, str]]:
        path, _mark, query = address.partition("?")
        if len(address) <= ADDRESS_CHARACTERS_MAX:
            if path == "api/view/download":
                return self._send_item_file, dict(parse_qsl(query, keep_blank_values=True))
            if found := MESSAGE_FILE.fullmatch(path):
                return send_message_file, found.groupdict()
        raise bad_request()

    async def _open(self, request: web.Request) -> web.StreamResponse:
        request[IN_BROWSER] = request.headers.get("Sec-Fetch-Mode") == "navigate"
        expired = Refusal(410, _("This link has expired. Download the file again in the course."))
        if (link := self._links.get(request.match_info["code"])) is None:
            raise expired
        browser, state = self._adapter.browsers.of(link.chat), self._adapter.store.load(link.chat)
        if browser is None or access_of(state) != link.access:
            raise expired
        request[BROWSER], request[_IS_LINKED] = browser, True
        set_language(state.settings.language, language_of(request))
        set_time_zone(state.time_zone, knows_browser=bool(state.browser_zone))
        with self._running.admitted(link.chat):
            return await link.send(request, link.arguments)


async def add_headers(request: web.Request, response: web.StreamResponse) -> None:
    """Those that Telegram asks for: https://core.telegram.org/bots/webapps#downloadfileparams."""
    if _IS_LINKED in request:
        response.headers["Access-Control-Allow-Origin"] = mini_app_routes.WEB_CLIENT
        if disposition := response.headers.get("Content-Disposition"):
            response.headers["Content-Disposition"] = "attachment;" + disposition.partition(";")[2]
