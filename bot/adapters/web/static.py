"""Serves the page's bundle, which Vite has built. Each file is compressed once."""

import json
import zlib
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any

from aiohttp import web

BUNDLE = Path(__file__).parent / "bundle"

_GZIP_BITS = 31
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
_FOR_A_YEAR = "max-age=31536000, immutable"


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

    def response(self, request: web.Request, *, is_named_by_digest: bool = False) -> web.Response:
        """Browsers keep the file. Unless its address has its digest, they ask whether it has changed."""
        caching = _FOR_A_YEAR if is_named_by_digest else "no-cache"
        headers = {"ETag": f'W/"{self.tag}"', "Cache-Control": caching, "Vary": "Accept-Encoding"}
        if self.tag in request.headers.get("If-None-Match", ""):
            return web.Response(status=304, headers=headers)
        headers["Content-Type"] = self.media_type
        if "gzip" not in request.headers.get("Accept-Encoding", ""):
            return web.Response(body=self.content, headers=headers)
        return web.Response(body=self.compressed, headers={**headers, "Content-Encoding": "gzip"})


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get("/")(_serve_page)
    routes.get("/projector")(_serve_projector)
    routes.get("/static/{name}")(_serve)


async def _serve_page(request: web.Request) -> web.Response:
    return file_at("index.html").response(request)


async def _serve_projector(request: web.Request) -> web.Response:
    return file_at("projector.html").response(request)


async def _serve(request: web.Request) -> web.Response:
    path = f"static/{request.match_info['name']}"
    if path not in _paths(BUNDLE):
        raise web.HTTPNotFound
    return file_at(path).response(request, is_named_by_digest=path in _named_by_digest(BUNDLE))


def file_at(path: str) -> StaticFile:
    return _read(BUNDLE, path)


def manifest() -> dict[str, Any]:
    """Vite's description of each built file, by the path of its source."""
    return _manifest(BUNDLE)


def path_of(source: str) -> str:
    """Returns the path of the file that is built from this module or stylesheet of the page."""
    return str(manifest()[source]["file"])


@cache
def page_version() -> str:
    """Returns a digest of the page's files, by which an open tab notices an upgrade."""
    return sha256(b"".join((BUNDLE / path).read_bytes() for path in sorted(_paths(BUNDLE)))).hexdigest()[:16]


@cache
def _paths(folder: Path) -> frozenset[str]:
    """A request can only choose among these."""
    return frozenset(path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file())


@cache
def _manifest(folder: Path) -> dict[str, Any]:
    return dict(json.loads((folder / "manifest.json").read_bytes()))


@cache
def _named_by_digest(folder: Path) -> frozenset[str]:
    built = _manifest(folder).values()
    return frozenset(
        path for each in built for path in (each["file"], *each.get("css", ()), *each.get("assets", ()))
    )


@cache
def _read(folder: Path, path: str) -> StaticFile:
    return StaticFile.of(path, (folder / path).read_bytes())
