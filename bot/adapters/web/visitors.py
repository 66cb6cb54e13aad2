"""Who has sent a request: their cookie, their network address, their language, and their session."""

import asyncio
import hmac
from base64 import b64encode
from contextlib import suppress
from dataclasses import replace
from ipaddress import IPv6Address, ip_address, ip_network
from typing import Any

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.browsers import Browser, digest
from bot.adapters.web.responses import Refusal
from bot.adapters.web.settings import WebSettings
from bot.client import LmsError, User
from bot.core.declarations.running_chat import Host
from bot.core.i18n import LANGUAGES, _
from bot.core.messages import MINI_APP_PATH, Incoming
from bot.core.turn.conversation import ChatConversation

ADAPTER = web.AppKey("adapter", WebAdapter)
BROWSER = web.RequestKey("browser", Browser)
"""Missing if the request has no valid cookie."""
MINI_APP_PREFIX = "/" + MINI_APP_PATH.rstrip("/")
CHECK_SECONDS = 3.0
CURSOR_CHARACTERS_MAX = 64


def cookie_name(settings: WebSettings) -> str:
    """Browsers send a cookie to all ports of a host, so each course has its own name."""
    protection = ("__Secure-" if settings.prefix else "__Host-") if settings.is_encrypted else ""
    return f"{protection}homeroom-{digest(settings.url)[:8]}"


def cookie_attributes(settings: WebSettings) -> dict[str, Any]:
    path = f"{settings.prefix}/"
    return {"path": path, "secure": settings.is_encrypted, "httponly": True, "samesite": "Strict"}


def page_prefixes(settings: WebSettings) -> dict[str, bool]:
    """The paths at which the page is served, each with whether it is the Mini App's. A proxy may pass the
    course's prefix on, or remove it."""
    return {MINI_APP_PREFIX: True, settings.prefix + MINI_APP_PREFIX: True, "": False, settings.prefix: False}


def is_mini_app(request: web.Request) -> bool:
    prefixes = page_prefixes(request.app[ADAPTER].settings)
    fitting = [prefix for prefix in prefixes if request.path.startswith(f"{prefix}/")]
    return prefixes[max(fitting, key=len, default="")]


def chat_cookie_name(request: web.Request) -> str:
    """The Mini App has a cookie of its own, so it changes nothing for the ordinary page."""
    return cookie_name(request.app[ADAPTER].settings) + ("-telegram" if is_mini_app(request) else "")


def marker_name(request: web.Request) -> str:
    """This cookie outlives the browser, and names the chat of a short session. It can only end that."""
    return f"{chat_cookie_name(request)}-closed"


def set_cookie(
    request: web.Request, response: web.StreamResponse, cookie: str, *, in_own_app: bool = False
) -> None:
    """The cookie of a short session ends with the browser. So does the Mini App's unless it is `in_own_app`:
    somebody who signs out of Telegram's web client cannot know that it has stayed."""
    adapter, name, chat = request.app[ADAPTER], chat_cookie_name(request), browser_of(request).chat
    settings, seconds = adapter.settings, int(limits.SESSION_SECONDS_MAX)
    if not is_mini_app(request):
        is_short, attributes = adapter.browsers.is_short(chat), cookie_attributes(settings)
        response.set_cookie(name, cookie, max_age=None if is_short else seconds, **attributes)
        if is_short:
            response.set_cookie(marker_name(request), chat, max_age=int(limits.DAY_SECONDS), **attributes)
        return
    # A frame gets no other cookie.
    response.set_cookie(
        name,
        cookie,
        max_age=seconds if in_own_app else None,
        path=f"{settings.prefix}/",
        secure=True,
        httponly=True,
        samesite="None",
        partitioned=True,
    )


async def renew_cookie(request: web.Request, response: web.Response, *, in_own_app: bool = False) -> None:
    """Sets a new cookie if somebody has signed in or out, and saves the chat's record."""
    adapter, chat = request.app[ADAPTER], browser_of(request).chat
    with adapter.store.transaction():
        if cookie := adapter.browsers.renew(chat, is_own=in_own_app):
            adapter.records.seal(chat, cookie)
            set_cookie(request, response, cookie, in_own_app=in_own_app)
    await adapter.records.keeper.save_briefly(chat)


def language_of(request: web.Request) -> str:
    """The first language of the browser that the bot speaks; empty if there is none."""
    wanted = (each.strip()[:2].lower() for each in request.headers.get("Accept-Language", "").split(","))
    return next((each for each in wanted if each in LANGUAGES), "")


def page_cursor(request: web.Request) -> str:
    """That of the page's snapshot; empty while the page is being opened."""
    return request.headers.get("Homeroom-Cursor", "")[:CURSOR_CHARACTERS_MAX]


def address_of(request: web.Request) -> str:
    """The network address, for limits. One subscriber has a whole /64 of IPv6."""
    try:
        address = ip_address(request.remote or "")
    except ValueError:
        return ""
    if request.app[ADAPTER].settings.is_behind_proxy and address.is_private:
        # The proxy has added the last one. The client can have written the others.
        forwarded = ",".join(request.headers.getall("X-Forwarded-For", ())).rpartition(",")[2]
        with suppress(ValueError):
            address = ip_address(forwarded.strip())
    if isinstance(address, IPv6Address):
        return str(address.ipv4_mapped or ip_network((int(address), 64), strict=False))
    return str(address)


def browser_of(request: web.Request) -> Browser:
    """Raises Refusal without a valid cookie."""
    if BROWSER not in request:
        raise Refusal(401, _("This page has expired. Please reload it, and allow its cookie."))
    return request[BROWSER]


def conversation_of(request: web.Request) -> ChatConversation:
    """The browser's chat, for reading. Raises Refusal."""
    adapter, chat = request.app[ADAPTER], browser_of(request).chat
    host = Host(converted=adapter.store.converted)
    return ChatConversation(
        adapter.registry, adapter, Incoming(adapter.name, chat, ""), adapter.store.load(chat), host
    )


async def check_session(adapter: WebAdapter, chat: str) -> User | None:
    """Asks the nodes whose session the chat has, and gives it that user's history or nobody's. Raises
    LmsError if they cannot tell."""
    session = adapter.store.load(chat).session
    if session is None:
        if (browser := adapter.browsers.of(chat)) and browser.username:  # the bot stopped during a sign-out
            await adapter.engine.report_ended(chat, "")
        return None
    try:
        user = await adapter.client.as_user(session.token).account()
    except LmsError as error:
        if error.code != "UNAUTHENTICATED":
            raise
        if (browser := adapter.browsers.of(chat)) and browser.username:
            await adapter.engine.report_ended(chat, session.token)
        return None
    if (browser := adapter.browsers.of(chat)) and browser.username != session.username:
        async with adapter.engine.turn(chat):  # the bot stopped during a sign-in
            if adapter.store.load(chat).session == session:
                adapter.browsers.follow(chat, replace(session, former_usernames=user.former_usernames))
    return user


async def check_session_briefly(adapter: WebAdapter, chat: str, *, with_record: bool = False) -> None:
    """If the nodes do not answer, the session counts as before: without a majority nobody can end it, and the
    chat must still tell what is wrong."""
    with suppress(TimeoutError, LmsError):
        async with asyncio.timeout(CHECK_SECONDS):
            await check_session(adapter, chat)
            if with_record:
                await adapter.records.note_opening(chat)


def session_key(token: str) -> str:
    """Replaces `storage_key` while the nodes do not answer."""
    return b64encode(hmac.digest(token.encode(), b"unsent text", "sha256")).decode() if token else ""


async def storage_key(adapter: WebAdapter, token: str) -> str:
    """In Base64. Empty unless the nodes confirm the session."""
    with suppress(TimeoutError, LmsError):
        async with asyncio.timeout(CHECK_SECONDS):
            return b64encode(await adapter.client.as_user(token).storage_key()).decode() if token else ""
    return ""


def signed_in(request: web.Request) -> ChatConversation:
    """Raises Refusal, also if the classroom is known to have ended the session."""
    chat = conversation_of(request)
    if not (chat.signed_in and browser_of(request).username):
        raise sign_in_first()
    return chat


def sign_in_first() -> Refusal:
    return Refusal(403, _("Please sign in first."))
