"""The routes of the panel, and the turns that bound their memory."""

import asyncio
import re
import zlib
from collections.abc import Mapping
from contextlib import AbstractAsyncContextManager
from dataclasses import replace
from typing import Any
from weakref import WeakValueDictionary

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.downloads import message_file, send_file, send_from_disk
from bot.adapters.web.responses import (
    Refusal,
    bad_request,
    body_of,
    field_of,
    file_headers,
    json_response,
)
from bot.adapters.web.viewer import drafts, items
from bot.adapters.web.viewer.comments import comments_on
from bot.adapters.web.viewer.jobs import Place
from bot.adapters.web.viewer.workers import WORKERS
from bot.adapters.web.visitors import ADAPTER, signed_in
from bot.client import Submission
from bot.content.commented_pdf import commented_pdf
from bot.content.files.covered_names import covered_paper
from bot.content.files.office_pages import NOT_READY, WAIT_SECONDS, Converting
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import StoredFile
from bot.core.turn.conversation import ChatConversation
from documents.errors import ExtractionError
from protos.tutor_index import INDEXED_CHARS_MAX

TURNS = WORKERS + 1
"""So many views are made at once: one file is downloaded while the workers are busy."""
TURN_SECONDS = 20.0
"""A request waits so long for its turn."""
PIXELS_MAX = 3_200
QUOTES_MAX = 10
QUOTE_CHARACTERS_MAX = 2_000

_GZIP_BITS = 31
_NUMBER_MAX = 2**62
_SHA256 = re.compile(r"(?:[0-9a-f]{64})?")
_ENDING = re.compile(r"\.(?:[a-z0-9]{1,4}|ipynb)$", re.IGNORECASE)
_ID = re.compile(r"[A-Z][0-9]{1,9}")


class PanelRoutes:
    def __init__(self) -> None:
        self._turns = asyncio.Semaphore(TURNS)
        self._users: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.post("/api/view/item")(self.item)
        routes.post("/api/view/content")(self.content)
        routes.get("/api/view/download", allow_head=False)(self.download)

    async def item(self, request: web.Request) -> web.Response:
        chat, body = signed_in(request), await body_of(request)
        async with self._turn(chat):
            if (draft := field_of(body, "item", "")).startswith(drafts.PREFIX):
                return json_response(await drafts.describe(chat, draft))
            described = await items.describe(chat, item_id := _matching(_ID, body, "item"))
            if field_of(body, "comments", False):
                described["comments"] = await comments_on(chat, item_id)
            return json_response(described)

    async def content(self, request: web.Request) -> web.StreamResponse:
        chat, body = signed_in(request), await body_of(request)
        deadline = asyncio.get_running_loop().time() + WAIT_SECONDS
        while True:
            try:
                return await self._send_content(request, chat, body)
            except Converting as conversion:
                if field_of(body, "polls", False):
                    return json_response({"isConverting": True})
                if not await conversion.ends_before(deadline):
                    raise Refusal(503, str(NOT_READY)) from None

    async def _send_content(
        self, request: web.Request, chat: ChatConversation, body: dict[str, Any]
    ) -> web.StreamResponse:
        headers = {"Content-Type": "application/json"}
        async with self._turn(chat):
            try:
                view = await _view(request.app[ADAPTER], chat, body)
            except ExtractionError:
                raise Refusal(422, _("This file is too large or too complex to show. Download it.")) from None
            if "gzip" in request.headers.get("Accept-Encoding", ""):
                view = await asyncio.to_thread(_compressed, view)
                headers["Content-Encoding"] = "gzip"
            waiting = await asyncio.to_thread(request.app[ADAPTER].store.files.temporary, view)
            del view
        return await send_from_disk(request, headers, waiting)

    async def download(self, request: web.Request) -> web.StreamResponse:
        return await self.send_item_file(request, request.query)

    async def send_item_file(self, request: web.Request, arguments: Mapping[str, str]) -> web.StreamResponse:
        chat, query = signed_in(request), dict(arguments)
        item_id, sha256 = _matching(_ID, query, "item"), _matching(_SHA256, query, "sha256")
        if "comments" in query:
            return await self._download_commented(request, chat, item_id)
        if "covered" in query:
            return await self._download_covered(request, chat, item_id)
        file = await chat.lms.streamed_file(StoredFile(item_id, sha256, as_student="student" in query))
        name = item_id + "".join(_ENDING.findall(file.name)) if "unnamed" in query else file.name
        return await send_file(request, replace(file, name=name))

    async def _download_covered(
        self, request: web.Request, chat: ChatConversation, item_id: str
    ) -> web.StreamResponse:
        async with self._turn(chat):
            try:
                file = await covered_paper(chat.lms, await chat.lms.get(Submission, item_id))
            except BadValue as error:
                raise Refusal(422, str(error)) from None
            if file is None:
                raise bad_request()
            headers = file_headers(file.name, file.content)
            waiting = await asyncio.to_thread(request.app[ADAPTER].store.files.temporary, file.content)
            del file
        return await send_from_disk(request, headers, waiting)

    async def _download_commented(
        self, request: web.Request, chat: ChatConversation, item_id: str
    ) -> web.StreamResponse:
        """These PDFs have a queue of their own, so those who wait in it take no turn from other readers."""
        async with limits.turn(TURN_SECONDS, self._users.setdefault(chat.username, asyncio.Lock())):
            try:
                file, _notes = await commented_pdf(chat, item_id)
            except BadValue as error:
                raise Refusal(503, str(error)) from None
            headers = file_headers(file.name, file.content)
            waiting = await asyncio.to_thread(request.app[ADAPTER].store.files.temporary, file.content)
            del file
        return await send_from_disk(request, headers, waiting)

    def _turn(self, chat: ChatConversation) -> AbstractAsyncContextManager[None]:
        """A user has one turn at a time, so nobody's files keep all workers busy."""
        own = self._users.setdefault(chat.username, asyncio.Lock())
        return limits.turn(TURN_SECONDS, own, self._turns)


def _compressed(view: bytes) -> bytes:
    """A JPEG has few repetitions, and looking for them would take a quarter of the time for a page."""
    strategy = zlib.Z_HUFFMAN_ONLY if b'"data:image/jpeg;' in view else zlib.Z_DEFAULT_STRATEGY
    packer = zlib.compressobj(zlib.Z_BEST_SPEED, wbits=_GZIP_BITS, strategy=strategy)
    return packer.compress(view) + packer.flush()


async def _view(adapter: WebAdapter, chat: ChatConversation, body: dict[str, Any]) -> bytes:
    if key := field_of(body, "draftFile", "") or field_of(body, "upload", ""):
        unsent = (
            adapter.store.files.find(key, chat.username) if "upload" in body else drafts.file_of(chat, key)
        )
        return await drafts.file_view(chat, unsent, _place(body))
    if (draft := field_of(body, "item", "")).startswith(drafts.PREFIX):
        return await drafts.part_view(chat, draft, _matching(_SHA256, body, "sha256"), _place(body))
    if "message" in body:
        place = _place(body)
        message, number = _number(body, "message"), _number(body, "file")
        file = await message_file(adapter, chat, message, number)
        return await items.file_view(chat, file, place, f"api/messages/{message}/files/{number}")
    item_id = _matching(_ID, body, "item")
    if view := field_of(body, "report", ""):
        return await items.tests_view(chat, item_id, view)
    return await items.part_view(chat, item_id, _matching(_SHA256, body, "sha256"), _place(body))


def _place(body: dict[str, Any]) -> Place:
    position = body.get("position", 0)
    if not (isinstance(position, int | float) and 0 <= position <= 1):
        raise bad_request()
    return Place(
        member=None if body.get("member") is None else _number(body, "member"),
        page=max(1, _number(body, "page")),
        sheet=_number(body, "sheet"),
        quotes=tuple(quote[:QUOTE_CHARACTERS_MAX] for quote in _texts(body, "quotes")[:QUOTES_MAX]),
        position=position,
        source=field_of(body, "source", False),
        as_text=field_of(body, "asText", False),
        pixels=min(_number(body, "pixels"), PIXELS_MAX),
        layer=field_of(body, "layer", False),
        find=field_of(body, "find", "")[:QUOTE_CHARACTERS_MAX],
        excerpt=field_of(body, "excerpt", "")[:INDEXED_CHARS_MAX].encode(errors="replace").decode(),
    )


def _matching(pattern: re.Pattern[str], body: dict[str, Any], name: str) -> str:
    if not pattern.fullmatch(text := field_of(body, name, "")):
        raise bad_request()
    return text


def _number(body: dict[str, Any], name: str) -> int:
    if not 0 <= (number := field_of(body, name, 0)) < _NUMBER_MAX:
        raise bad_request()
    return number


def _texts(body: dict[str, Any], name: str) -> tuple[str, ...]:
    texts: list[object] = field_of(body, name, [])
    if not all(isinstance(each, str) for each in texts):
        raise bad_request()
    return tuple(str(each).encode(errors="replace").decode() for each in texts)
