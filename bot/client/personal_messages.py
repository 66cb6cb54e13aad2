"""Decisions on requests for more time, and the contact for students in distress."""

import asyncio
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

import grpc

from bot.client.derived import Extension, Thread
from bot.client.errors import exhausted
from bot.client.failover import Unreachable
from bot.client.reading import item_of
from bot.client.types import Receipt, to_timestamp
from bot.client.writing import Calls, post_request, receipt
from bot.core.errors import LmsError
from protos import lms_pb2

CONTACT_SECONDS = 2.0
"""For all nodes together: the reply to a student in distress waits for it."""


@dataclass(frozen=True, slots=True)
class TimeDecision:
    thread: Thread
    extension: Extension | None
    """None if the request was declined, or the student already had the time."""


class PersonalMessageCalls(Calls):
    async def decide_time_request(
        self, request_id: str, query_id: str, *, grant: bool, due: datetime | None = None
    ) -> Receipt[TimeDecision]:
        """`due` is granted instead of the requested date."""
        new = lms_pb2.NewTimeDecision(query_id=query_id, grant=grant, due=to_timestamp(due))
        response = await self._post(post_request(request_id, new))
        extension = item_of(Extension, response.items[0]) if response.items else None
        return receipt(response, TimeDecision(item_of(Thread, response.item), extension))

    async def support_contact(self) -> str:
        """Whom students in distress can contact; empty if nothing is set, or it cannot be read within
        CONTACT_SECONDS. Needs no session and no quorum, and raises nothing."""
        try:
            return await self.read_support_contact()
        except LmsError:
            return ""

    async def read_support_contact(self) -> str:
        """Reads the support contact, and raises LmsError if no node answers. All nodes are asked at once, so
        that one that hangs delays nothing. A node without a quorum counts only if none has one."""
        calls = [asyncio.create_task(self._contact_at(node_id)) for node_id in self._nodes.addresses]
        stale: list[str] = []
        try:
            with suppress(TimeoutError):
                for call in asyncio.as_completed(calls, timeout=CONTACT_SECONDS):
                    answer = await call
                    if answer and not answer.stale:
                        return answer.text
                    if answer:
                        stale.append(answer.text)
        finally:
            for each in calls:
                each.cancel()
        if not stale:
            raise exhausted(maybe_saved=False)
        # A node that has lost its data knows no contact.
        return max(stale, key=bool)

    async def _contact_at(self, node_id: str) -> lms_pb2.GetSupportContactResponse | None:
        try:
            stub = await self._nodes.connected(node_id)
            return await stub.GetSupportContact(lms_pb2.GetSupportContactRequest(), timeout=CONTACT_SECONDS)
        except Unreachable, grpc.aio.AioRpcError:
            return None
