"""Receives files, whole or in parts. The nodes get them when a command needs them."""

import asyncio
import mimetypes
import os
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.responses import Refusal, bad_request, json_response
from bot.adapters.web.visitors import signed_in
from bot.core.chat_state import ChatState
from bot.core.i18n import _
from bot.core.messages import MB, FileRef, Role, file_too_large
from bot.core.parsing.parser import UNKNOWN_TYPE, safe_file
from bot.state.kept_files import NoRoom
from protos.limits import FILE_BYTES_MAX

_NUMBER = re.compile(r"[0-9]{1,15}")


async def file_bytes_max(adapter: WebAdapter, state: ChatState) -> int:
    if state.session is None:
        return FILE_BYTES_MAX
    limit = await adapter.client.as_user(state.token).file_bytes_max(state.session.role)
    return limit if state.session.role is Role.STUDENT else max(limit, limits.STAFF_FILE_BYTES_MIN)


class UploadRoutes:
    """What a response acknowledges is on the disk."""

    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._files = adapter.store.files

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.post("/api/uploads")(self._begin)
        routes.post("/api/uploads/{key:[0-9a-f]+}")(self._continue)

    async def _begin(self, request: web.Request) -> web.Response:
        chat, began = signed_in(request), time.monotonic()
        name, length = request.query.get("name", ""), request.content_length
        if length is None or length > (size := _number(request.query.get("size", str(length)))):
            raise bad_request()
        media_type = request.content_type
        if media_type == UNKNOWN_TYPE:
            media_type = mimetypes.guess_type(name)[0] or UNKNOWN_TYPE
        file = safe_file(FileRef(name, media_type, size, "", photo=request.query.get("photo") == "1"))
        if size > MB and size > (bytes_max := await file_bytes_max(self._adapter, chat.state)):
            raise Refusal(413, file_too_large(file.name, bytes_max))
        with _explained(file):
            key = self._adapter.add_file(chat.incoming.chat, chat.username, file)
            try:
                with self._files.create(key) as opened:
                    idle_seconds = await self._receive(request, opened, 0, length)
            except BaseException:
                self._files.remove(key)
                raise
        await self._adapter.store.sync()
        self._adapter.arrivals.note_upload(key, time.monotonic() - began - idle_seconds)
        return json_response({"id": key})

    async def _continue(self, request: web.Request) -> web.Response:
        key, began = request.match_info["key"], time.monotonic()
        if (file := self._files.find(key, signed_in(request).username)) is None:
            raise _gone()
        offset, length = _number(request.query.get("offset", "")), request.content_length
        before = self._files.received(key)
        if length is None or offset + length > file.size or offset > before:
            raise bad_request()
        with _explained(file), self._files.append_to(key) as opened:
            self._files.require_room(length)
            idle_seconds = await self._receive(request, opened, offset, offset + length)
        if (received := self._files.received(key)) > before:
            self._adapter.arrivals.note_upload(key, time.monotonic() - began - idle_seconds)
        return json_response({"received": received})

    async def _receive(self, request: web.Request, file: BinaryIO, position: int, end: int) -> float:
        """Returns the seconds in which this process has only waited for the sender. Raises TimeoutError, and
        ConnectionError if the body ends early."""
        began, busy = time.monotonic(), self._adapter.arrivals.busy_seconds()
        async with asyncio.timeout(limits.UPLOAD_SECONDS_MAX):
            while position < end:
                async with asyncio.timeout(limits.STALL_SECONDS):
                    chunk = (await request.content.readany())[: end - position]
                if not chunk:
                    raise ConnectionError("the upload has ended early")
                # A request that the page has given up can still run. No byte is written twice, or changed.
                file.write(chunk[os.fstat(file.fileno()).st_size - position :])
                file.flush()
                position += len(chunk)
        idle_seconds = time.monotonic() - began - (self._adapter.arrivals.busy_seconds() - busy)
        await asyncio.to_thread(os.fsync, file.fileno())
        return max(0.0, idle_seconds)


def _number(text: str) -> int:
    if not _NUMBER.fullmatch(text):
        raise bad_request()
    return int(text)


def _gone() -> Refusal:
    return Refusal(410, _("The upload was interrupted. Attach the file again."))


@contextmanager
def _explained(file: FileRef) -> Iterator[None]:
    try:
        yield
    except TimeoutError, ConnectionError, web.RequestPayloadError:
        raise Refusal(408, _("The connection is too slow. Please try again."), 1) from None
    except FileNotFoundError:
        raise _gone() from None
    except (NoRoom, OSError) as error:
        why = _("The server has no room for {name}. Please tell an administrator.", name=file.name)
        raise Refusal(507, why) from error
