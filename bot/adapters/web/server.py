"""The HTTP server of the web chat, and the guards that every request passes."""

import asyncio
import logging  # noqa: TID251
import resource
import ssl
from contextlib import nullcontext, suppress
from pathlib import Path
from typing import NoReturn

from aiohttp import web
from aiohttp.typedefs import Handler, Middleware
from yarl import URL

from bot.adapters.web import (
    app_routes,
    download_links,
    downloads,
    limits,
    lti_routes,
    mini_app_routes,
    provider_routes,
    retention,
    static,
    unsubscribe_routes,
)
from bot.adapters.web.action_routes import ActionRoutes
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.browsers import Browser
from bot.adapters.web.calendar_routes import CalendarRoutes
from bot.adapters.web.chat_routes import ChatRoutes
from bot.adapters.web.limits import Concurrency
from bot.adapters.web.manual_routes import ManualRoutes
from bot.adapters.web.responses import BODY_BYTES_MAX, Refusal
from bot.adapters.web.settings import WebSettings
from bot.adapters.web.upload_routes import UploadRoutes
from bot.adapters.web.viewer.routes import PanelRoutes
from bot.adapters.web.visitors import (
    ADAPTER,
    BROWSER,
    chat_cookie_name,
    is_mini_app,
    language_of,
    page_cursor,
    page_prefixes,
)
from bot.client import LmsError
from bot.config import ConfigError
from bot.core.bad_values import BadValue
from bot.core.i18n import _, set_language, set_time_zone
from bot.state.store import DiskFull
from protos.shared.logs import Logger
from protos.shared.web_addresses import is_loopback

log = Logger(__name__)

IDLE_SECONDS = 75.0
"""An unused connection is closed after this time."""
SHUTDOWN_SECONDS = 1.0
BACKLOG = 1_024
OPEN_FILES = 16_384
CERTIFICATE_SECONDS = 60.0

_POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; font-src 'self'; "
    "manifest-src 'self'; "
    "media-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
)
_HEADERS = {
    "Content-Security-Policy": _POLICY,
    "Cache-Control": "no-store",
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
}
"""Every response has these, unless it sets its own."""
_STATUS_OF_CODE = {"UNAUTHENTICATED": 403, "PERMISSION_DENIED": 403, "NOT_FOUND": 404}


async def serving(adapter: WebAdapter) -> None:
    """Serves until it is cancelled. Raises OSError if it cannot listen, and ConfigError."""
    settings = adapter.settings
    tls = _Certificate(settings.certificate, settings.key) if settings.certificate and settings.key else None
    _allow_open_files()
    # The library's own log would quote malformed requests, with their cookies.
    silent = logging.Logger("aiohttp", logging.CRITICAL)
    runner = web.AppRunner(
        application(adapter),
        access_log=None,
        logger=silent,
        handler_cancellation=True,
        auto_decompress=False,
        keepalive_timeout=IDLE_SECONDS,
        shutdown_timeout=SHUTDOWN_SECONDS,
    )
    await runner.setup()
    try:
        site = web.TCPSite(
            runner, settings.host, settings.port, ssl_context=tls.context if tls else None, backlog=BACKLOG
        )
        try:
            await site.start()
        except OSError as error:
            where = f"{settings.host}:{settings.port}"
            raise OSError(f"cannot listen on {where}: {error.strerror}. Choose another --listen.") from None
        log.info(f"the web chat is at {settings.url}")
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(adapter.arrivals.keep_ticking())
            tasks.create_task(retention.keep_sweeping(adapter))
            tasks.create_task(retention.follow_erasures(adapter))
            if tls is not None:
                tasks.create_task(tls.keep_current())
    finally:
        await adapter.prepare_stop()
        adapter.timelines.reset_all()
        await runner.cleanup()


def application(adapter: WebAdapter) -> web.Application:
    routes = web.RouteTableDef()
    routes.get("/healthz")(_healthy)
    app_routes.add_routes(routes)
    static.add_routes(routes)
    ChatRoutes(adapter).add_to(routes)
    ActionRoutes(adapter).add_to(routes)
    UploadRoutes(adapter).add_to(routes)
    downloads.add_routes(routes)
    ManualRoutes(adapter.settings).add_to(routes)
    provider_routes.add_routes(routes)
    lti_routes.add_routes(routes)
    panel = PanelRoutes()
    panel.add_to(routes)
    download_links.DownloadLinks(adapter, panel.send_item_file).add_to(routes)
    CalendarRoutes(adapter).add_to(routes)
    unsubscribe_routes.add_routes(routes)
    app = web.Application(middlewares=[_guard(adapter)], client_max_size=BODY_BYTES_MAX)
    app[ADAPTER] = adapter
    app.on_response_prepare.extend([_add_headers, download_links.add_headers])
    for prefix, is_for_telegram in page_prefixes(adapter.settings).items():
        table = mini_app_routes.routes_from(routes) if is_for_telegram else routes
        app.add_routes(
            web.route(route.method, prefix + route.path, route.handler, **route.kwargs)
            for route in table
            if isinstance(route, web.RouteDef)
        )
    if adapter.settings.prefix:
        app.router.add_get(adapter.settings.prefix, _add_slash)
    return app


def _guard(adapter: WebAdapter) -> Middleware:
    requests, of_browser = Concurrency(limits.REQUESTS_MAX), Concurrency(limits.BROWSER_REQUESTS_MAX)

    of_visitors = Concurrency(limits.VISITOR_REQUESTS_MAX)

    async def find(request: web.Request, cookie: str) -> Browser | None:
        if browser := adapter.browsers.find(cookie):
            return browser
        with of_visitors.admitted():
            return await adapter.records.restore(cookie, page_cursor(request))

    async def admit(request: web.Request, handler: Handler) -> web.StreamResponse:
        _require_own_origin(request, adapter.settings)
        cookie = request.cookies.get(chat_cookie_name(request), "")
        browser = await find(request, cookie) if cookie and _is_api(request, adapter.settings) else None
        if browser is None:
            with of_visitors.admitted():
                return await handler(request)
        request[BROWSER], state = browser, adapter.store.load(browser.chat)
        set_language(state.settings.language, language_of(request))
        set_time_zone(state.time_zone, knows_browser=bool(state.browser_zone))
        with of_browser.admitted(browser.chat), nullcontext() if browser.username else of_visitors.admitted():
            await adapter.records.note_page(browser.chat, page_cursor(request))
            return await handler(request)

    @web.middleware
    async def guard(request: web.Request, handler: Handler) -> web.StreamResponse:
        set_language(language_of(request))
        set_time_zone("")
        try:
            with requests.admitted():
                return await admit(request, handler)
        except web.HTTPException:
            raise
        except DiskFull as error:
            log.error("a request is refused", why=str(error))
            refusal = Refusal(
                507, _("The server's disk is full. Tell an administrator, and try again later.")
            )
        except Exception as error:
            refusal = _refusal(error)
        is_page = request.get(download_links.IN_BROWSER)
        return refusal.page(_("The file was not downloaded")) if is_page else refusal.response()

    return guard


def _is_api(request: web.Request, settings: WebSettings) -> bool:
    return request.path.startswith(tuple(f"{prefix}/api/" for prefix in page_prefixes(settings)))


def _require_own_origin(request: web.Request, settings: WebSettings) -> None:
    """Other sites may link to the page, and nothing else. Raises Refusal."""
    elsewhere = Refusal(403, _("Please open the chat at {address}", address=settings.url))
    origins = {settings.origin}
    if settings.is_local and not settings.is_behind_proxy:
        # Any site can give its own name the address of loopback. Any name of loopback itself is fine.
        try:
            host = URL(f"//{request.host}").host or ""
        except ValueError:
            raise elsewhere from None
        if not is_loopback(host):
            raise elsewhere
        origins.add(f"{request.scheme}://{request.host}")
    if not _is_api(request, settings):
        return
    origin = request.headers.get("Origin", settings.origin if request.method == "GET" else "")
    if origin not in origins or request.headers.get("Sec-Fetch-Site", "none") not in {"same-origin", "none"}:
        raise elsewhere


def _refusal(error: Exception) -> Refusal:
    match error:
        case Refusal():
            return error
        case BadValue():
            return Refusal(400, str(error))
        case LmsError(code="UNAUTHENTICATED"):
            return Refusal(403, _("Your session ended. To continue, use /login."))
        case LmsError(code="UNAVAILABLE" | "UNKNOWN" | "RESOURCE_EXHAUSTED"):
            text = _("The course servers are not available right now. Please try again in a moment.")
            text = str(error.message) if error.reason in {"NODES_OUTDATED", "PREPARING_COPY"} else text
            return Refusal(503, text, limits.RETRY_SECONDS)
        case LmsError() if error.code != "INTERNAL":
            return Refusal(_STATUS_OF_CODE.get(error.code, 400), str(error))
    log.error("a request failed", exc_info=error)
    return Refusal(500, _("Something went wrong on our side. If it happens again, tell an administrator."))


async def _add_headers(request: web.Request, response: web.StreamResponse) -> None:
    if is_mini_app(request):
        policy = _POLICY.replace("frame-ancestors 'none'", f"frame-ancestors {mini_app_routes.WEB_CLIENT}")
        response.headers.setdefault("Content-Security-Policy", policy)
    for name, value in _HEADERS.items():
        response.headers.setdefault(name, value)
    response.headers["Server"] = "Homeroom"


async def _healthy(request: web.Request) -> web.Response:
    request.app[ADAPTER].store.database.require_room()
    return web.Response(text="ok\n")


async def _add_slash(request: web.Request) -> web.Response:
    raise web.HTTPFound(f"{request.app[ADAPTER].settings.prefix}/")


def _allow_open_files() -> None:
    """Each open page needs a connection, and the usual limit is 1,024, or 256 on macOS."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = OPEN_FILES if hard == resource.RLIM_INFINITY else min(OPEN_FILES, hard)
    if 0 <= soft < wanted:
        with suppress(ValueError, OSError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))


class _Certificate:
    """The server's own certificate. A renewed one is used without a restart. Raises ConfigError."""

    def __init__(self, chain: Path, key: Path) -> None:
        self._files = chain, key
        self.context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        self._load()

    async def keep_current(self) -> NoReturn:
        while True:
            await asyncio.sleep(CERTIFICATE_SECONDS)
            try:
                self._load()
            except ConfigError as error:
                log.warning("the earlier certificate stays in use", why=str(error))

    def _load(self) -> None:
        try:
            # A context that fails to load a key has lost its certificate, so a new one tries first.
            for context in (ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), self.context):
                context.load_cert_chain(*self._files, password=lambda: "")
        except OSError as error:
            chain, key = self._files
            problem = "they must be PEM files that belong together, and the key must have no password"
            why = problem if isinstance(error, ssl.SSLError) else error.strerror
            raise ConfigError(f"cannot use {chain} and {key}: {why}") from None
