"""Finds the files of messages, and sends files as streams, with ranges for players and resumed downloads."""

import asyncio
import os
import re
from collections.abc import AsyncGenerator, Callable, Mapping
from contextlib import aclosing
from dataclasses import replace
from typing import IO

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.kept_archives import decoded_members
from bot.adapters.web.responses import Refusal, file_headers
from bot.adapters.web.timelines import NEWEST
from bot.adapters.web.visitors import ADAPTER, check_session, sign_in_first, signed_in
from bot.content.files.sent_archives import streamed_archive
from bot.core.i18n import _
from bot.core.messages import OutgoingFile, StoredFile, Stream
from bot.core.turn.conversation import ChatConversation
from bot.state.kept_files import KeptFiles
from protos.shared.logs import Logger

log = Logger(__name__)

PIECE_BYTES = 128 * 1024
MESSAGE_FILE = re.compile(r"api/messages/(?P<message>[0-9]{1,18})/files/(?P<number>[0-9]{1,3})")


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get("/api/messages/{message:[0-9]{1,18}}/files/{number:[0-9]{1,3}}", allow_head=False)(_download)
    routes.get("/api/uploads/{key:[0-9a-f]+}", allow_head=False)(_own_upload)


async def _own_upload(request: web.Request) -> web.StreamResponse:
    """Lets the page show a picture that it has uploaded before a reload."""
    adapter, visitor, key = request.app[ADAPTER], signed_in(request), request.match_info["key"]
    if await check_session(adapter, visitor.incoming.chat) is None:
        raise sign_in_first()
    if (file := adapter.store.files.find(key, visitor.username)) is None:
        raise Refusal(410, _("The upload was interrupted. Attach the file again."))
    kept = _open_kept(adapter.store.files, key)
    return await send_from_disk(request, file_headers(file.name, kept.read(16)), kept)


async def _download(request: web.Request) -> web.StreamResponse:
    return await send_message_file(request, request.match_info)


async def send_message_file(request: web.Request, place: Mapping[str, str]) -> web.StreamResponse:
    message, number = int(place["message"]), int(place["number"])
    file = await message_file(request.app[ADAPTER], signed_in(request), message, number)
    return await send_file(request, file)


async def message_file(
    adapter: WebAdapter, visitor: ChatConversation, message_id: int, number: int
) -> OutgoingFile:
    """A file of a message, counted from 0. The nodes decide each time. Raises Refusal, LmsError."""
    chat, lms = visitor.incoming.chat, visitor.lms
    message = adapter.timelines.get(chat, message_id) if 0 <= message_id < NEWEST else None
    if message is None or not 0 <= number < len(message.files):
        raise Refusal(404, _("This message is no longer in the chat."))
    file = message.files[number]
    if "stored" in file:
        stored: OutgoingFile = await lms.streamed_file(StoredFile(**file["stored"]))
        return replace(stored, name=file["name"])
    if await check_session(adapter, chat) is None:
        raise sign_in_first()
    with _open_kept(adapter.store.files, file["key"]) as kept:
        if file.get("listsMembers"):
            members = await asyncio.to_thread(lambda: decoded_members(kept.read()))
            return streamed_archive(lms, file["name"], members)
        size = kept.seek(0, os.SEEK_END)

    def read(start: int = 0, end: int = size) -> AsyncGenerator[bytes]:
        return _from_disk(_open_kept(adapter.store.files, file["key"]), start, end)

    return OutgoingFile(file["name"], file["mediaType"], b"", stream=Stream(size, read, file["key"]))


def _open_kept(files: KeptFiles, key: str) -> IO[bytes]:
    try:
        return files.open(key)
    except FileNotFoundError:
        gone = _("The chat keeps its copy of a file for a few days only. Ask me for the file again.")
        raise Refusal(410, gone) from None


async def send_file(request: web.Request, file: OutgoingFile) -> web.StreamResponse:
    """Raises LmsError if not even the beginning can be read."""
    response, start, end, pieces = web.StreamResponse(), 0, file.size, file.pieces()
    if file.stream and file.stream.version:
        tag = f'"{file.stream.version}"'
        response.headers.update({"Accept-Ranges": "bytes", "ETag": tag})
        if wanted := _range(request, tag, file.size):
            (start, end), pieces = wanted, file.stream.read(*wanted)
            response.set_status(206)
            response.headers["Content-Range"] = f"bytes {start}-{end - 1}/{file.size}"
    response.content_length = end - start
    return await _send(
        request, response, pieces, lambda first: file_headers(file.name, b"" if start else first)
    )


def _range(request: web.Request, tag: str, size: int) -> tuple[int, int] | None:
    """The start and the end. None means the whole file, which HTTP allows for any range."""
    if "Range" not in request.headers or request.headers.get("If-Range", tag) != tag:
        return None
    try:
        start, end, _step = request.http_range.indices(size)
    except ValueError:
        return None
    if start >= end:
        raise web.HTTPRequestRangeNotSatisfiable(headers={"Content-Range": f"bytes */{size}"})
    return start, end


async def send_from_disk(
    request: web.Request, headers: dict[str, str], content: IO[bytes]
) -> web.StreamResponse:
    """Sends a temporary file, and closes it. So slow connections hold no memory."""
    response = web.StreamResponse()
    response.content_length = size = content.seek(0, os.SEEK_END)
    return await _send(request, response, _from_disk(content, 0, size), lambda _first: headers)


async def _from_disk(file: IO[bytes], start: int, end: int) -> AsyncGenerator[bytes]:
    with file:
        file.seek(start)
        while piece := file.read(min(PIECE_BYTES, end - file.tell())):
            yield piece
            await asyncio.sleep(0)  # a fast connection never makes the writer wait


async def _send(
    request: web.Request,
    response: web.StreamResponse,
    pieces: AsyncGenerator[bytes],
    headers_for: Callable[[bytes], dict[str, str]],
) -> web.StreamResponse:
    """A failure after the first piece cuts the connection, so that nobody takes a part for the whole."""
    async with aclosing(pieces):
        piece: bytes | None = await anext(pieces, b"")
        response.headers.update(headers_for(piece or b""))
        # Otherwise nginx would read a whole video onto its disk, after each jump.
        response.headers["X-Accel-Buffering"] = "no"
        try:
            await response.prepare(request)
            while piece is not None and request.method != "HEAD":
                for start in range(0, len(piece), PIECE_BYTES):
                    async with asyncio.timeout(limits.STALL_SECONDS):
                        await response.write(piece[start : start + PIECE_BYTES])
                del piece  # the next one may have to wait
                piece = await anext(pieces, None)
        except Exception as error:
            if not isinstance(error, TimeoutError | ConnectionError):
                log.warning("a download was cut off", reason=getattr(error, "reason", type(error).__name__))
            if request.transport is not None:
                request.transport.abort()
    return response
