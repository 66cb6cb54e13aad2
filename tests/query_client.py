"""The calls for queries, which the bot does not make, and steps in a thread that return its `Query`."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client import File, LmsClient, Receipt
from bot.client.reading import item_of
from bot.client.types import to_file
from bot.client.values.questions import Query
from bot.client.writing import post_request, receipt
from bot.core.previews.effects import collecting_previews
from protos import lms_pb2 as lms
from tests import thread_writes


@dataclass(frozen=True)
class Queries:
    client: LmsClient

    async def query(self, query_id: str) -> Query:
        return await self.client._one(Query, lms.KIND_QUERY, query_id)

    async def queries(self, *, pending: bool = False, words: str = "") -> list[Query]:
        return await self.client._list(Query, lms.KIND_QUERY, lms.Filter(pending=pending, words=words))

    async def ask_staff(
        self, request_id: str, text: str, private: bool = False, files: Sequence[File] = ()
    ) -> Receipt[Query]:
        new = lms.NewQuery(
            text=text, recipient=lms.RECIPIENT_INSTRUCTOR, private=private, files=map(to_file, files)
        )
        request = post_request(request_id, new)
        request.copy_anonymous_files = bool(files)
        response = await self.client._post(request)
        return receipt(response, item_of(Query, response.item))

    async def follow_up(
        self, request_id: str, query_id: str, text: str, files: Sequence[File] = ()
    ) -> Receipt[Query]:
        return await self._step(request_id, thread_writes.follow_up(query_id, text, map(to_file, files)))

    async def answer(
        self, request_id: str, query_id: str, text: str, publish: bool = False
    ) -> Receipt[Query]:
        new = lms.NewAnswer(query_id=query_id, text=text, publish=publish)
        if not publish:
            return await self.client._write(Query, request_id, new)
        with collecting_previews() as previews:
            await self.client.previewing._write(Query, request_id, new)
        return await self.client.agreed_to(previews[0].digest)._write(Query, request_id, new)

    async def withdraw(self, request_id: str, query_id: str) -> Receipt[Query]:
        return await self._step(request_id, thread_writes.withdrawal(query_id))

    async def endorse(self, request_id: str, query_id: str) -> Receipt[Query]:
        return await self._step(request_id, thread_writes.endorsement(query_id))

    async def correct(self, request_id: str, query_id: str, text: str) -> Receipt[Query]:
        return await self._step(request_id, thread_writes.correction(query_id, text))

    async def _step(self, request_id: str, new: lms.NewReply | lms.NewModeration) -> Receipt[Query]:
        response = await self.client._post(post_request(request_id, new))
        return receipt(response, await self.query(new.thread_id))
