"""The page as Telegram's Mini App: the same API below another path, and the sign-in by initData."""

import asyncio
import re
import secrets
from functools import cache

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.responses import Refusal, bad_request, body_of, field_of, json_response
from bot.adapters.web.static import StaticFile, file_at
from bot.adapters.web.visitors import ADAPTER, browser_of, language_of, renew_cookie
from bot.client import LmsError, Session
from bot.core.messages import Frontend, Incoming, MiniAppLaunch

WEB_CLIENT = "https://web.telegram.org"
"""The origin that may show the Mini App in a frame."""
_MANIFEST = re.compile(rb'<link rel="manifest"[^>]*>')


def routes_from(ordinary: web.RouteTableDef) -> list[web.RouteDef]:
    """Telegram's window cannot be installed, so it gets neither the manifest nor the service worker."""
    shared = (
        route
        for route in ordinary
        if isinstance(route, web.RouteDef) and route.path.startswith(("/api/", "/static/", "/projector"))
    )
    return [*shared, web.get("/", _page), web.get("/open", _launcher), web.post("/api/launch", _launch)]


@cache
def _html(name: str, web_client: str) -> StaticFile:
    content = _MANIFEST.sub(b"", file_at(name).content)
    return StaticFile.of(name, content.replace(b"<html ", f'<html data-telegram="{web_client}" '.encode()))


async def _page(request: web.Request) -> web.Response:
    return _html("index.html", WEB_CLIENT).response(request)


async def _launcher(request: web.Request) -> web.Response:
    return _html("launch.html", WEB_CLIENT).response(request)


async def _launch(request: web.Request) -> web.Response:
    """Signs in only the `user` whom the page has named to the person."""
    adapter, chat, body = request.app[ADAPTER], browser_of(request).chat, await body_of(request)
    launch = field_of(body, "bot", ""), field_of(body, "initData", "")
    if not "".join(launch).isascii():
        raise bad_request()
    found = await _checked(request, launch)
    if not found.is_already_open and field_of(body, "user", "") == found.user.username:
        if adapter.running(chat) or adapter.is_stopping:
            raise limits.too_busy()
        start = Incoming(
            adapter.name,
            chat,
            secrets.token_hex(16),
            press="start",
            language=language_of(request),
            frontend=Frontend.PAGE,
            credential=MiniAppLaunch(*launch),
        )
        await asyncio.shield(adapter.receive(start))
        found = await _checked(request, launch)
    user = found.user
    response = json_response(
        {"user": user.username, "name": user.display_name, "isOpen": found.is_already_open}
    )
    if found.is_already_open:
        await renew_cookie(request, response, in_own_app=field_of(body, "inOwnApp", False))
    return response


async def _checked(request: web.Request, launch: tuple[str, str]) -> Session:
    """Raises Refusal, and LmsError while the nodes do not answer."""
    adapter = request.app[ADAPTER]
    token = adapter.store.load(browser_of(request).chat).token
    try:
        return await adapter.client.as_user(token).check_launch(*launch)
    except LmsError as error:
        if error.code == "UNAUTHENTICATED":
            raise Refusal(403, error.message) from None
        raise
