"""Serves the files of the page, compressed once."""

import re
import zlib
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from pathlib import Path

from aiohttp import web

from bot.adapters.web import minifying
from bot.adapters.web.texts import PAGE

_GZIP_BITS = 31
_IMPORT = re.compile(rb'^@import "([\w./-]+)";$', re.MULTILINE)
_MEDIA_TYPES = {
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".mjs": "text/javascript; charset=utf-8",
    ".css": "text/css; charset=utf-8",
    ".json": "application/json",
    ".svg": "image/svg+xml",
    ".png": "image/png",
    ".woff2": "font/woff2",
}
_TEXT_TYPE = "text/plain; charset=utf-8"


@dataclass(frozen=True, slots=True)
class StaticFile:
    media_type: str
    content: bytes
    compressed: bytes
    tag: str

    @classmethod
    def of(cls, name: str, content: bytes) -> StaticFile:
        compressed = zlib.compress(content, zlib.Z_BEST_COMPRESSION, _GZIP_BITS)
        media_type = _MEDIA_TYPES.get(Path(name).suffix, _TEXT_TYPE)
        return cls(media_type, content, compressed, sha256(content).hexdigest()[:16])

    def response(self, request: web.Request) -> web.Response:
        """Browsers keep the file, and ask each time whether it has changed."""
        headers = {"ETag": f'W/"{self.tag}"', "Cache-Control": "no-cache", "Vary": "Accept-Encoding"}
        if self.tag in request.headers.get("If-None-Match", ""):
            return web.Response(status=304, headers=headers)
        headers["Content-Type"] = self.media_type
        if "gzip" not in request.headers.get("Accept-Encoding", ""):
            return web.Response(body=self.content, headers=headers)
        return web.Response(body=self.compressed, headers={**headers, "Content-Encoding": "gzip"})


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get("/")(_serve)
    routes.get("/projector")(_serve_projector)
    routes.get("/static/{path:.+}")(_serve)


async def _serve(request: web.Request) -> web.Response:
    file = file_at(request.match_info.get("path", "index.html"))
    if file is None:
        raise web.HTTPNotFound
    return file.response(request)


async def _serve_projector(request: web.Request) -> web.Response:
    return _read(_paths()["projector.html"]).response(request)


def file_at(name: str) -> StaticFile | None:
    path = _paths().get(name)
    return _read(path) if path else None


@cache
def page_version() -> str:
    """Returns a digest of the page's files, by which an open tab notices an upgrade."""
    files = [path for path in sorted(_paths().values()) if path.suffix in {".js", ".css"}]
    return sha256(b"".join(path.read_bytes() for path in files)).hexdigest()[:16]


@cache
def _paths() -> dict[str, Path]:
    """A request can only choose among these."""
    return {path.relative_to(PAGE).as_posix(): path for path in PAGE.rglob("*") if path.is_file()}


@cache
def _read(path: Path) -> StaticFile:
    """A stylesheet gets those that it imports."""
    content = path.read_bytes()
    if path.suffix == ".js" and "vendor" not in path.relative_to(PAGE).parts:
        content = minifying.script(content)
    if path.suffix == ".css":
        content = _IMPORT.sub(lambda found: _read(path.parent / found[1].decode()).content, content)
        content = minifying.stylesheet(content)
    return StaticFile.of(path.name, content)
