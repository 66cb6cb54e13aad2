"""Reads the bodies of requests, and builds responses: JSON, files, refusals and short pages."""

import asyncio
import json
import re
from html import escape
from typing import Any
from urllib.parse import quote

from aiohttp import web

from bot.adapters.web import static
from bot.core.i18n import AnyText, _, current_language
from bot.core.references import plain_titles
from documents.addresses import recording_type

BODY_BYTES_MAX = 100 * 1024
BODY_SECONDS = 30.0
COMPRESSED_BYTES_MIN = 1_400
"""A shorter body fits into one packet."""
IN_THREAD_BYTES_MIN = 64 * 1024
"""Compressing a shorter body costs less than handing it to a thread."""

FILE_POLICY = "sandbox; default-src 'none'; img-src data:; style-src 'unsafe-inline'; frame-ancestors 'none'"
"""If a browser shows a user's file after all, it has an origin of its own and runs no script."""

_PICTURES = {
    "image/png": re.compile(rb"\x89PNG\r\n"),
    "image/jpeg": re.compile(rb"\xff\xd8\xff"),
    "image/gif": re.compile(rb"GIF8[79]a"),
    "image/webp": re.compile(rb"RIFF....WEBP", re.DOTALL),
}
_SVG = "image/svg+xml"
_PAGE_HEADERS = {
    "Content-Security-Policy": (
        "default-src 'none'; style-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
    ),
    "Referrer-Policy": "no-referrer",
}
_PAGE = """<!doctype html>
<html lang="{language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="stylesheet" href="../{styles}">
<main class="placeholder"><h1>{title}</h1><p>{text}</p>{form}</main>
</html>
"""


class Refusal(Exception):
    """The request is refused. `retry_seconds`: the same request can succeed after this time."""

    def __init__(self, status: int, text: AnyText, retry_seconds: int = 0) -> None:
        super().__init__(text)
        self.status = status
        self.text = text
        self.retry_seconds = retry_seconds

    def response(self) -> web.Response:
        response = json_response({"error": plain_titles(str(self.text))}, self.status)
        if self.retry_seconds:
            response.headers["Retry-After"] = str(self.retry_seconds)
        return response

    def page(self, title: str) -> web.Response:
        return text_page(title, plain_titles(str(self.text)), self.status)


def bad_request() -> Refusal:
    return Refusal(400, _("The page sent a request that I cannot read. Please reload it."))


async def bytes_of(request: web.Request) -> bytes:
    """Reads the body. Raises Refusal."""
    try:
        async with asyncio.timeout(BODY_SECONDS):
            return await request.read()
    except web.HTTPRequestEntityTooLarge:
        raise Refusal(413, _("That text is too long. Please send it as a file.")) from None
    except TimeoutError:
        raise Refusal(408, _("The connection is too slow. Please try again."), 1) from None


async def body_of(request: web.Request) -> dict[str, Any]:
    """The JSON object in the request. Raises Refusal."""
    try:
        body = json.loads(await bytes_of(request))
    except ValueError, RecursionError:
        raise bad_request() from None
    if not isinstance(body, dict):
        raise bad_request()
    return body


def field_of[T](body: dict[str, Any], name: str, default: T) -> T:
    """The field, which must have the type of the default. Raises Refusal."""
    value = body.get(name)
    if value is None:
        return default
    if not isinstance(value, type(default)):
        raise bad_request()
    return value


def json_response(data: object, status: int = 200) -> web.Response:
    body = json.dumps(data, separators=(",", ":")).encode()
    response = web.Response(
        body=body, status=status, content_type="application/json", zlib_executor_size=IN_THREAD_BYTES_MIN
    )
    if len(body) >= COMPRESSED_BYTES_MIN:
        response.enable_compression()
    return response


def text_page(title: str, text: str, status: int, *, form: str = "") -> web.Response:
    """A page without scripts, for an address such as `download/CODE`, one folder deep. `form` is HTML."""
    page = _PAGE.format(
        language=current_language(),
        styles=static.path_of("base.css"),
        title=escape(title),
        text=escape(text),
        form=form,
    )
    return web.Response(text=page, status=status, content_type="text/html", headers=_PAGE_HEADERS)


def file_headers(name: str, beginning: bytes) -> dict[str, str]:
    """The file is a download, unless its first bytes are those of a picture. The sender's media type is never
    used. A drawing in SVG gets its type for `<img>`, in which it cannot run anything."""
    picture = next((kind for kind, start in _PICTURES.items() if start.match(beginning)), "")
    other = _SVG if name.lower().endswith(".svg") else recording_type(name) or "application/octet-stream"
    name = quote(name, safe="", errors="replace")
    return {
        "Content-Type": picture or other,
        "Content-Disposition": f"{'inline' if picture else 'attachment'}; filename*=UTF-8''{name}",
        "Content-Security-Policy": FILE_POLICY,
    }
