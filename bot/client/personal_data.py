"""The export and the erasure of a person's data."""

import asyncio
import json
from collections.abc import Sequence
from typing import Any

from bot.client.classmates import ANYBODY, note_classmates
from bot.client.coursework import CourseworkCalls
from bot.client.reading import READ_SECONDS
from bot.client.types import Receipt, from_message
from bot.client.values import Erasure
from bot.client.writing import post_request, receipt
from protos import lms_pb2
from protos.limits import ACCOUNT_PROOFS_MAX, CHAT_KEY_BYTES

ERASURE_SECONDS = 60.0
"""An erasure reads every text of the classroom."""
PREVIEW_SECONDS = 15.0

OwnData = dict[str, list[dict[str, Any]]]
"""Rows by table."""


class PersonalDataCalls(CourseworkCalls):
    async def own_data(self) -> OwnData:
        _file, content = await self._download(lms_pb2.DownloadRequest(own_data=True))
        data: OwnData = json.loads(content)
        note_classmates([ANYBODY])  # such as their reviews
        return data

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
        response = await self._post(post_request(request_id, new), ERASURE_SECONDS)
        return receipt(response, response.changed)

    async def last_erasure_ms(self) -> int:
        """The time of the last erasure. 0 if there was none, or no node answers."""
        for node_id in self._preferred_first():
            if (status := await self._nodes.identify(node_id)) and self._nodes.is_current(node_id):
                return status.last_erasure_ms
        return 0

    async def confirmed_erasure_ms(self) -> int:
        """The time of the last erasure, from a node that is not behind. Raises LmsError."""
        return (await self._find_accounts(())).last_erasure_ms

    async def remaining_accounts(self, proofs: Sequence[str]) -> set[str]:
        """Returns the proofs whose accounts are not erased. It needs no session."""
        remaining: set[str] = set()
        for start in range(0, len(proofs), ACCOUNT_PROOFS_MAX):
            found = await self._find_accounts(proofs[start : start + ACCOUNT_PROOFS_MAX])
            remaining.update(each.hex() for each in found.account_proofs)
        return remaining

    async def _find_accounts(self, proofs: Sequence[str]) -> lms_pb2.FindChatsResponse:
        request = lms_pb2.FindChatsRequest(
            key=bytes(CHAT_KEY_BYTES), account_proofs=map(bytes.fromhex, proofs)
        )
        return await self._call(lambda stub: stub.FindChats, request, READ_SECONDS)

    async def origin(self) -> tuple[frozenset[str], bool]:
        """The cluster's numbers, and whether it was restored or recovered. No numbers if no node can tell.

        It asks all nodes, because old ones that cannot reach a recovered node still serve. They are told,
        and get no further calls."""
        node_ids, known = self._preferred_first(), len(self.replaced_clusters)
        statuses = await asyncio.gather(*map(self._nodes.identify, node_ids))
        if len(self.replaced_clusters) > known:
            await asyncio.gather(*map(self._nodes.identify, node_ids))
        for node_id, status in zip(node_ids, statuses, strict=True):
            if status is None or (status.replaced_numbers and not status.leader_id):
                continue
            if status.cluster_numbers and self._nodes.is_current(node_id):
                return frozenset(status.cluster_numbers), status.restored
        return frozenset(), False

    @property
    def replaced_clusters(self) -> dict[str, str]:
        """The proofs of recoveries, by the replaced number. A bot adds those that it has stored."""
        return self._nodes.replaced

    @property
    def node_addresses(self) -> list[str]:
        return list(self._nodes.addresses.values())

    def _preferred_first(self) -> list[str]:
        return list(dict.fromkeys([self._nodes.preferred, *self._nodes.addresses]))
