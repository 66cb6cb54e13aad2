"""Gives a place its data with one call and one round of Raft.

A place makes nearly the same reads at each visit, for any item and any student. So those of the last visit
are sent together before the place asks. Only requests are remembered, and never responses: the nodes answer
each for the present user. A read that was not foreseen is an ordinary call, so a wrong guess only costs time.
"""

from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import NamedTuple

from cachetools import LRUCache
from google.protobuf.descriptor import FieldDescriptor
from google.protobuf.message import Message

from bot.client import LmsClient
from bot.core.call_options import ReadAhead
from bot.core.errors import ignoring
from bot.core.messages import Role
from bot.core.turn.conversation import ChatConversation
from protos.limits import READS_AT_ONCE_MAX
from protos.lms_pb2 import GetRequest
from protos.shared.text_caches import clear_after_erasures

PLACES_MAX = 500


class _Visit(NamedTuple):
    subjects: Sequence[str]
    """The item and the user."""
    requests: Sequence[bytes]


class PlaceReads:
    def __init__(self, client: LmsClient) -> None:
        self._client = client
        self._last_visits = LRUCache[object, _Visit](PLACES_MAX)
        clear_after_erasures(self)

    def cache_clear(self) -> None:
        self._last_visits.clear()

    @asynccontextmanager
    async def visit(
        self, chat: ChatConversation, place: str, item: str = ""
    ) -> AsyncIterator[ChatConversation]:
        """Yields the chat with which the place reads. `place` has all of the request but the id or the name
        of its `item`. Raises LmsError."""
        # What staff read depends on their permissions and sections.
        readers = "" if chat.role is Role.STUDENT else chat.username
        key, subjects = (place, bool(item), readers, chat.state.past_term), (item, chat.username)
        ahead = ReadAhead()
        if (last := self._last_visits.get(key)) and len(last.requests) > 1:
            requests = [GetRequest.FromString(each) for each in last.requests]
            new_subjects = {old: new for old, new in zip(last.subjects, subjects, strict=True) if old != new}
            for request in requests if new_subjects else ():
                _replace_texts(request, new_subjects)
            with ignoring("INVALID_ARGUMENT"):  # The item can be any text, which the place then refuses.
                ahead = await self._client.as_user(chat.token).read_at_once(requests)
        try:
            yield chat.with_options(replace(chat.options, read_ahead=ahead))
        finally:
            ahead.responses.clear()
        self._last_visits[key] = _Visit(subjects, list(ahead.asked)[:READS_AT_ONCE_MAX])


def _replace_texts(message: Message, new_texts: Mapping[str, str]) -> None:
    for field, value in message.ListFields():
        if field.type == FieldDescriptor.TYPE_STRING and field.is_repeated:
            value[:] = [new_texts.get(each, each) for each in value]
        elif field.type == FieldDescriptor.TYPE_STRING:
            setattr(message, field.name, new_texts.get(value, value))
        elif isinstance(value, Message):
            _replace_texts(value, new_texts)
