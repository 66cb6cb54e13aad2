"""What makes the page an app: its manifest and its service worker. Neither takes a cookie."""

import json
from functools import cache

from aiohttp import web

from bot.adapters.web import static
from bot.adapters.web.offline_files import PAGE_NAME, TEXTS_NAME, all_texts, offline_files, offline_page
from bot.adapters.web.static import StaticFile
from bot.adapters.web.visitors import ADAPTER

_ICONS = [
    {"src": f"static/icon-{size}.png", "sizes": f"{size}x{size}", "type": "image/png", "purpose": purpose}
    for size in (192, 512)
    for purpose in ("any", "maskable")
]


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get("/manifest.json")(_serve_manifest)
    # A worker's scope is the folder of its script.
    routes.get("/worker.js")(_serve_worker)
    routes.get(f"/static/{PAGE_NAME}")(_serve_offline_page)
    routes.get(f"/static/{TEXTS_NAME}")(_serve_texts)


async def _serve_offline_page(request: web.Request) -> web.Response:
    return offline_page().response(request)


async def _serve_texts(request: web.Request) -> web.Response:
    return all_texts().response(request)


async def _serve_manifest(request: web.Request) -> web.Response:
    services = request.app[ADAPTER].registry.services
    manifest = {
        "name": (services.course_title if services else "") or "Homeroom",
        "start_url": "./",
        "scope": "./",
        "display": "standalone",
        "background_color": "#f3f5f8",
        "theme_color": "#ffffff",
        "icons": _ICONS,
    }
    return StaticFile.of("manifest.json", json.dumps(manifest).encode()).response(request)


async def _serve_worker(request: web.Request) -> web.Response:
    return _worker(static.page_version(), with_reader="reader" in request.query).response(request)


@cache
def _worker(version: str, *, with_reader: bool) -> StaticFile:
    """A browser installs the worker again whenever this text changes."""
    release = {"version": version, "files": offline_files(with_reader=with_reader)}
    script = static.file_at(static.path_of("worker/index.ts")).content
    return StaticFile.of("worker.js", f"const RELEASE = {json.dumps(release)};\n".encode() + script)
