"""Reads items and lists, in the client's term and sections."""

from collections.abc import Iterable, Sequence
from typing import Any, Unpack

from google.protobuf.message import Message

from bot.client.classmates import classmates_in, note_classmates
from bot.client.connection import Connection
from bot.client.contract import KINDS
from bot.client.derived import Thread
from bot.client.errors import unexpected_answer
from bot.client.private_threads import thread_in
from bot.client.reads import note_reads
from bot.client.types import (
    VALUES,
    ListSlice,
    Window,
    from_message,
    message_with,
)
from bot.client.values import Filter, Readable
from bot.core.call_options import ReadAhead
from bot.core.context import using
from bot.core.previews.rehearsal import REHEARSING
from protos import lms_pb2
from protos.limits import FILTER_PEOPLE_MAX, PAGE_SIZE_MAX

READ_SECONDS = 3.0
PAGE_SIZE = PAGE_SIZE_MAX
"""The largest page that a node returns."""
_BY_SECTION = frozenset(
    {
        *(lms_pb2.KIND_USER, lms_pb2.KIND_SUBMISSION, lms_pb2.KIND_GRADE, lms_pb2.KIND_REGRADE),
        *(lms_pb2.KIND_EXTENSION, lms_pb2.KIND_TEAM, lms_pb2.KIND_PROGRESS, lms_pb2.KIND_STATISTICS),
        *(lms_pb2.KIND_GRADE_GRID, lms_pb2.KIND_STUDENT_LIST),
    }
)


class ReadingCalls(Connection):
    """Reads one item or a list."""

    def already_read[V: Readable](self, kind: type[V], id_: str) -> V | None:
        """Returns the item if it has come with the last post of `reading_ahead`."""
        response = self._read_ahead(lms_pb2.GetRequest(kind=KINDS[kind.__name__], id=id_))
        if response is None or not response.items:
            return None
        note_reads(response.items, response.applied_index, is_list=False)
        return item_of(kind, response.items[0])

    def _read_ahead(self, request: lms_pb2.GetRequest) -> lms_pb2.GetResponse | None:
        ahead = self.options.read_ahead
        if ahead is None:
            return None
        ahead.asked[request.SerializeToString()] = None
        return ahead.responses.get(self._key_of(request))

    async def read_at_once(self, requests: Sequence[lms_pb2.GetRequest]) -> ReadAhead:
        """Makes the reads with one call. Those that the node leaves out are made when they are needed."""
        several = lms_pb2.GetManyRequest(requests=requests)
        found = (await self._call(lambda stub: stub.GetMany, several, READ_SECONDS, self._bearer)).responses
        return ReadAhead(
            responses={self._key_of(each): found[at] for at, each in enumerate(requests) if at in found}
        )

    def _key_of(self, request: lms_pb2.GetRequest) -> tuple[str, bytes]:
        """Returns the key under which the response is kept. Another session must not get it."""
        return self._token, request.SerializeToString()

    def _request_for(self, kind: type, id_: str) -> lms_pb2.GetRequest:
        """Returns the request for one item, or for an empty id that for the first page of the list."""
        if id_:
            return lms_pb2.GetRequest(kind=KINDS[kind.__name__], id=id_)
        return self._list_request(KINDS[kind.__name__], message_with(lms_pb2.Filter))

    async def get[V: Readable](self, kind: type[V], id_: str) -> V:
        """Raises LmsError NOT_FOUND if the user can read no such item."""
        return await self._one(kind, KINDS[kind.__name__], id_)

    async def get_all[V: Readable](
        self, kind: type[V], *, limit: int | None = None, **wanted: Unpack[Filter]
    ) -> list[V]:
        """Lists the items of this client's term and sections."""
        return await self._list(kind, KINDS[kind.__name__], message_with(lms_pb2.Filter, **wanted), limit)

    async def get_part[V: Readable](
        self, kind: type[V], part: ListSlice, **wanted: Unpack[Filter]
    ) -> Window[V]:
        """Returns a part of the list of `get_all`, and the length of the whole list."""
        response = await self._get_part(KINDS[kind.__name__], message_with(lms_pb2.Filter, **wanted), part)
        return window_of(kind, response)

    async def get_first[V: Readable](self, kind: type[V], **wanted: Unpack[Filter]) -> V | None:
        """Returns the first item of `get_all`, or None if the list is empty."""
        return next(iter(await self.get_all(kind, limit=1, **wanted)), None)

    async def get_only[V: Readable](self, kind: type[V], **wanted: Unpack[Filter]) -> V:
        """For a kind whose list always has one item, such as the rules of the course."""
        if (item := await self.get_first(kind, **wanted)) is None:
            raise unexpected_answer()
        return item

    async def get_for[V: Readable](
        self, kind: type[V], students: Iterable[str], **wanted: Unpack[Filter]
    ) -> list[V]:
        """Lists the items of any number of people, whatever the client's sections. The items of one person
        are in the order of their ids."""
        names = sorted(set(students))
        wanted["past_term"] = 0 if wanted.get("with_left") else self.options.past_term
        items: dict[str, lms_pb2.Item] = {}
        for first in range(0, len(names), FILTER_PEOPLE_MAX):
            wanted["people"] = names[first : first + FILTER_PEOPLE_MAX]
            of_batch = message_with(lms_pb2.Filter, **wanted)
            request = lms_pb2.GetRequest(kind=KINDS[kind.__name__], filter=of_batch, page_size=PAGE_SIZE)
            items |= {item.id: item for item in await self._items(request)}
        return [item_of(kind, item) for item in items.values()]

    async def _get(
        self, request: lms_pb2.GetRequest, try_seconds: float | None = None
    ) -> lms_pb2.GetResponse:
        shared, key = self.options.shared_reads, self._key_of(request)
        response: lms_pb2.GetResponse | None = shared.get(key)
        response = response or self._read_ahead(request)
        if response is None:
            with using(REHEARSING, False):
                response = await self._call(
                    lambda stub: stub.Get, request, try_seconds or READ_SECONDS, self._bearer
                )
            shared.keep(key, response)
        note_reads(response.items, response.applied_index, is_list=not request.id)
        return response

    async def _one[T](self, value: type[T], kind: lms_pb2.Kind.ValueType, id_: str) -> T:
        response = await self._get(lms_pb2.GetRequest(kind=kind, id=id_))
        if len(response.items) != 1:
            raise unexpected_answer()
        return item_of(value, response.items[0])

    async def _items(self, request: lms_pb2.GetRequest, limit: int | None = None) -> list[lms_pb2.Item]:
        """Reads page after page, until the list ends or has `limit` items. Raises LmsError if a node leads
        back to an earlier page, because such a list would never end."""
        items: list[lms_pb2.Item] = []
        tokens: set[str] = set()
        while request.page_token not in tokens:
            tokens.add(request.page_token)
            response = await self._get(request)
            items += response.items
            if not response.next_page_token or (limit is not None and len(items) >= limit):
                return items[:limit]
            request.page_token = response.next_page_token
        raise unexpected_answer()

    async def _list[T](
        self, value: type[T], kind: lms_pb2.Kind.ValueType, wanted: lms_pb2.Filter, limit: int | None = None
    ) -> list[T]:
        return [item_of(value, item) for item in await self._items(self._list_request(kind, wanted), limit)]

    def _list_request(self, kind: lms_pb2.Kind.ValueType, wanted: lms_pb2.Filter) -> lms_pb2.GetRequest:
        self._limit_to_shown(wanted, kind)
        return lms_pb2.GetRequest(kind=kind, filter=wanted, page_size=PAGE_SIZE)

    def _limit_to_shown(self, wanted: lms_pb2.Filter, kind: lms_pb2.Kind.ValueType) -> None:
        """Limits the filter to this client's term and sections."""
        wanted.past_term = self.options.past_term or wanted.past_term
        if kind in _BY_SECTION:
            wanted.sections[:] = self.options.sections

    async def _get_part(
        self,
        kind: lms_pb2.Kind.ValueType,
        wanted: lms_pb2.Filter,
        part: ListSlice,
        try_seconds: float | None = None,
    ) -> lms_pb2.GetResponse:
        """Reads the whole part, also if it does not fit into one response."""
        self._limit_to_shown(wanted, kind)
        window = lms_pb2.Window(
            skip=part.skip,
            newest_first=part.newest_first,
            one_per_team=part.one_per_team,
            longest_waiting_first=part.longest_waiting_first,
            by_family_name=part.by_family_name,
        )
        request = lms_pb2.GetRequest(kind=kind, filter=wanted, page_size=part.size, window=window)
        whole = lms_pb2.GetResponse()
        while True:
            response = await self._get(request, try_seconds)
            whole.items.extend(response.items)
            whole.total = response.total
            request.window.skip = part.skip + len(whole.items)
            request.page_size = max(0, min(part.size, whole.total - part.skip) - len(whole.items))
            if not (request.page_size and response.items):
                return whole


def window_of[T](kind: type[T], response: lms_pb2.GetResponse) -> Window[T]:
    return Window(tuple(item_of(kind, item) for item in response.items), response.total)


def item_of[T](kind: type[T], item: lms_pb2.Item) -> T:
    """Raises LmsError if the item is of another kind."""
    field = item.WhichOneof("data") or ""
    message = getattr(item, field, item)
    value: object = None
    if kind is Thread and field in {"thread", "query"}:
        value = thread_in(item)
    elif message.DESCRIPTOR.name == kind.__name__:
        value = from_message(kind, message, id=item.id)
    if not isinstance(value, kind):
        raise unexpected_answer()
    note_classmates(classmates_in(value))
    return value


def item_class(field: str) -> Any:
    """The class in which the client returns this field of Item."""
    return Thread if field == "query" else class_of(lms_pb2.Item, field)


def class_of(message: type[Message], field: str) -> Any:
    return VALUES[getattr(message.DESCRIPTOR.fields_by_name[field].message_type, "name", "")]
