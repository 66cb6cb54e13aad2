"""The export and the erasure of a person's data."""

from __future__ import annotations

import json
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import grpc

from bot.client.connection import Unreachable
from bot.client.coursework import CourseworkCalls
from bot.client.types import Receipt, from_message
from bot.client.values import Erasure
from protos import lms_pb2

ERASURE_SECONDS = 60.0
"""An erasure reads every text of the classroom."""
PREVIEW_SECONDS = 15.0
STATUS_SECONDS = 1.0

OwnData = dict[str, list[dict[str, Any]]]
"""Rows by table."""


class PersonalDataCalls(CourseworkCalls):
    async def own_data(self) -> OwnData:
        _file, content = await self._download(lms_pb2.DownloadRequest(own_data=True))
        data: OwnData = json.loads(content)
        return data

    async def own_file(self, sha256: str) -> bytes:
        """Downloads a file that a row of `own_data` names in "file_sha256"."""
        _file, content = await self._download(lms_pb2.DownloadRequest(own_data=True, sha256=sha256))
        return content

    async def preview_erasure(self, *, username: str = "", past_term: int = 0) -> Erasure | None:
        """Previews the erasure of one person, or of a past term's students. None if none of them is left."""
        wanted = lms_pb2.Filter(person=username, past_term=past_term)
        request = lms_pb2.GetRequest(kind=lms_pb2.KIND_ERASURE, filter=wanted)
        response = await self._get(request, PREVIEW_SECONDS)
        if not response.items:
            return None
        found = response.items[0].erasure
        return from_message(Erasure, found, request=found.request.SerializeToString().hex())

    async def erase(self, request_id: str, request: str) -> Receipt[int]:
        """Returns the number of people. Raises LmsError ABORTED if they are not those of the preview."""
        new = lms_pb2.NewErasure.FromString(bytes.fromhex(request))
        response = await self._post(lms_pb2.PostRequest(request_id=request_id, erasure=new), ERASURE_SECONDS)
        return Receipt(response.changed, response.index, response.term)

    async def last_erasure_ms(self) -> int:
        """The time of the last erasure. 0 if there was none, or no node answers."""
        return (await self._first_status(lambda status: True)).last_erasure_ms

    async def origin(self) -> tuple[frozenset[str], bool]:
        """The cluster's numbers, and whether it began with a backup. No numbers if no node can tell."""
        status = await self._first_status(lambda status: bool(status.cluster_numbers))
        return frozenset(status.cluster_numbers), status.restored

    async def _first_status(
        self, is_useful: Callable[[lms_pb2.GetClusterStatusResponse], bool]
    ) -> lms_pb2.GetClusterStatusResponse:
        for node_id in dict.fromkeys([self._nodes.preferred, *self._nodes.addresses]):
            with suppress(Unreachable, grpc.aio.AioRpcError):
                await self._nodes.connected(node_id)
                request = lms_pb2.GetClusterStatusRequest()
                status = await self._nodes.admin(node_id).GetClusterStatus(request, timeout=STATUS_SECONDS)
                if is_useful(status):
                    return status
        return lms_pb2.GetClusterStatusResponse()
