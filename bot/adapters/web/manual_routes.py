"""Serves the manual to everybody. Its scripts are the generator's, so they get no access to the chat.

With an IPv6 address as the host, a content security policy cannot name a folder, and names the whole origin.
"""

import asyncio
import json
import re
from base64 import b64encode
from dataclasses import dataclass
from hashlib import sha256
from urllib.parse import quote

from aiohttp import web

from bot.adapters.web.settings import WebSettings
from bot.adapters.web.static import StaticFile
from bot.tools.manual import site
from bot.tools.manual.build import COMMAND_PAGES
from bot.tools.manual.pages import CommandPages

_INLINE_SCRIPT = re.compile(rb"<script>(.*?)</script>", re.DOTALL)


@dataclass(frozen=True, slots=True)
class _Manual:
    files: dict[str, StaticFile]
    commands: CommandPages
    script_hashes: str

    @classmethod
    def load(cls) -> _Manual:
        files = site.load()
        pages = (content for name, content in files.items() if name.endswith(".html"))
        digests = {sha256(script).digest() for page in pages for script in _INLINE_SCRIPT.findall(page)}
        return cls(
            # Without a site, a page's Markdown has the address of the page.
            {re.sub(r"\.md$", ".html", name): StaticFile.of(name, each) for name, each in files.items()},
            json.loads(files[COMMAND_PAGES]),
            " ".join(f"'sha256-{b64encode(digest).decode()}'" for digest in sorted(digests)),
        )


class ManualRoutes:
    def __init__(self, settings: WebSettings) -> None:
        self._settings = settings
        self._path = f"{settings.prefix}/manual/"
        self._loading: asyncio.Task[_Manual] | None = None

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.get("/manual")(self._add_slash)
        routes.get("/manual/help/{command:[a-z]+}")(self._find_command)
        routes.get("/manual/{path:.*}")(self._serve)

    async def _manual(self) -> _Manual:
        """The first reader waits for it, so that the chat's start does not."""
        self._loading = self._loading or asyncio.create_task(asyncio.to_thread(_Manual.load))
        return await asyncio.shield(self._loading)

    async def _add_slash(self, request: web.Request) -> web.Response:
        raise web.HTTPFound(self._path)

    async def _find_command(self, request: web.Request) -> web.Response:
        """/help links here, so that a link in an old message survives when pages move."""
        command = request.match_info["command"]
        pages = (await self._manual()).commands.get(command, {})
        own = (pages[guide] for guide in request.query.get("for", "").split(",") if guide in pages)
        raise web.HTTPFound(self._path + next(own, f"commands.html#{command}"))

    async def _serve(self, request: web.Request) -> web.Response:
        manual = await self._manual()
        file = manual.files.get(request.match_info["path"] or "index.html")
        if file is None:
            raise web.HTTPNotFound(text=f"The manual has no such page. It is at {self._settings.url}manual/")
        response, own = file.response(request), self._source(request)
        response.headers["Content-Security-Policy"] = (
            f"default-src 'none'; script-src {own} {manual.script_hashes}; style-src {own} 'unsafe-inline'; "
            f"img-src {own} data:; connect-src {own}; base-uri 'none'; form-action 'none'; "
            "frame-ancestors 'none'"
        )
        # It differs from the chat's, so neither page can reach into a window of the other.
        response.headers["Cross-Origin-Opener-Policy"] = "noopener-allow-popups"
        return response

    def _source(self, request: web.Request) -> str:
        """The manual's folder in a content security policy. `'self'` would include the chat's API."""
        origin = self._settings.origin
        if self._settings.is_local and not self._settings.is_behind_proxy:
            origin = f"{request.scheme}://{request.host}"  # any name of loopback
        if not re.fullmatch(r"https?://[a-zA-Z0-9.:-]+", origin):
            return "'self'"  # a policy cannot name an IPv6 address
        return origin + quote(self._path, safe="/%")
