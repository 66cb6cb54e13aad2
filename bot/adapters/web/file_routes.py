"""The routes for downloads."""

from __future__ import annotations

import asyncio
import os
from typing import IO

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.responses import file_headers
from bot.adapters.web.visitors import message_file, signed_in

CHUNK_BYTES = 64 * 1024


class FileRoutes:
    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._files = adapter.store.files
        self._downloads = asyncio.Semaphore(limits.DOWNLOADS_MAX)

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.get("/api/messages/{message:[0-9]{1,18}}/files/{number:[0-9]{1,3}}", allow_head=False)(
            self._download
        )

    async def _download(self, request: web.Request) -> web.StreamResponse:
        visitor = signed_in(request)
        message, number = int(request.match_info["message"]), int(request.match_info["number"])
        async with limits.turn(limits.DOWNLOAD_TURN_SECONDS, self._downloads):
            file = await message_file(self._adapter, visitor, message, number)
            headers = file_headers(file)
            content = await asyncio.to_thread(self._files.temporary, file.content)
            del file
        return await send_from_disk(request, headers, content)


async def send_from_disk(
    request: web.Request, headers: dict[str, str], content: IO[bytes]
) -> web.StreamResponse:
    """Sends a temporary file, and closes it. So slow connections hold no memory."""
    response = web.StreamResponse(headers=headers)
    with content:
        response.content_length = content.seek(0, os.SEEK_END)
        content.seek(0)
        await response.prepare(request)
        try:
            while chunk := content.read(CHUNK_BYTES):
                async with asyncio.timeout(limits.STALL_SECONDS):
                    await response.write(chunk)
        except (TimeoutError, ConnectionError):
            if request.transport is not None:
                request.transport.abort()
    return response
