"""Search by meaning, with the tutor's embedding model.

The index is in the tutor's memory, and can be lost at any time. A search names the keys that may be found, so
old vectors do no harm. If the tutor fails or is slow, the result is empty, and the search by words remains.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Protocol, TypeVar

import structlog

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.questions.indexed_texts import Catalog, IndexedTexts, passages_to_index
from lms_cluster.classroom.questions.tutoring import PASSAGES_BY_MEANING, passages_for, quotable_faq
from lms_cluster.node.replication import Reader
from lms_cluster.tutor_client.client import TutorClient, TutorFailed, TutorUnavailable
from protos.tutor_index import MATCHES_MAX
from protos.tutor_pb2 import Passage
from raft import Role
from raft.runtime.raft_node import RaftNode
from storage.state.history import applied_index

T = TypeVar("T")

INDEXED_AT_ONCE = 8
"""Few, so that questions do not wait long for a batch."""
INDEX_SECONDS = 60.0
FORGET_SECONDS = 2.0
QUESTION_SECONDS = 5.0
"""For the search before the tutor is asked."""
POLL_SECONDS = 0.5
RETRY_SECONDS = 5.0
RECHECK_SECONDS = 60.0
"""Materials also become quotable without an entry, when their assignment closes."""

_log = structlog.get_logger(__name__)


class Read(Protocol):
    """Reader.read."""

    def __call__(self, view: Callable[[], T], /) -> Awaitable[T]: ...


class MeaningSearch:
    """For one classroom."""

    def __init__(self, read: Read, tutor: TutorClient) -> None:
        self._read = read
        self._tutor = tutor
        self._texts = IndexedTexts()
        self._grouped: tuple[Sequence[str], Meaning] = ((), WORDS_ALONE)
        """The last questions that were grouped, and the result."""

    @property
    def is_available(self) -> bool:
        """By the tutor's last status."""
        return self._tutor.reachable and bool(self._tutor.status.index_id)

    async def catalog(self, now_ms: int) -> Catalog:
        return await self._read(partial(self._texts.catalog, now_ms))

    async def complete_index(self, now_ms: int) -> int:
        """Sends the texts that the index lacks, and returns their number. Raises TutorUnavailable."""
        catalog = await self.catalog(now_ms)
        keys = catalog.keys
        missing = [keys[each] for each in (await self._tutor.search("", keys, 0, INDEX_SECONDS)).missing]
        for start in range(0, len(missing), INDEXED_AT_ONCE):
            batch = missing[start : start + INDEXED_AT_ONCE]
            numbers = [catalog.passages[key] for key in batch if key in catalog.passages]
            passages = [catalog.statements[key] for key in batch if key in catalog.statements]
            passages += await self._read(partial(passages_to_index, numbers, now_ms))
            try:
                await self._tutor.index(passages, INDEX_SECONDS)
            except TutorFailed as failure:  # one text must not keep the others out
                _log.warning("passages not indexed", why=str(failure))
        return len(missing)

    async def forget_others(self, now_ms: int) -> None:
        """The tutor keeps only the texts that belong in its index. One that is down has lost them anyway."""
        self._grouped = (), WORDS_ALONE
        try:
            await self._tutor.forget((await self.catalog(now_ms)).keys, FORGET_SECONDS)
        except TutorUnavailable as failure:
            _log.info("the tutor was not told of an erasure", why=str(failure))

    async def passages(self, question: str, now_ms: int, seconds: float = QUESTION_SECONDS) -> list[Passage]:
        """Those that the tutor gets for the question."""
        meaning = await self.for_question(question, now_ms, Deadline.after(seconds))
        return await self._read(partial(passages_for, question, now_ms, meaning))

    async def for_question(self, question: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The closest passages even if they are not close, since the tutor reads them itself."""
        known = await self._read(lambda: [row.question for row in quotable_faq()])
        catalog = await self.catalog(now_ms)
        found, similar = await asyncio.gather(
            self._search(question, catalog, deadline, PASSAGES_BY_MEANING, only_related=False),
            self.similar(question, known, deadline),
        )
        return replace(found, questions=similar.questions)

    async def related_materials(self, words: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The passages that are close enough for the result of a search."""
        catalog = replace(await self.catalog(now_ms), statements={})
        return await self._search(words, catalog, deadline, MATCHES_MAX, only_related=True)

    async def related_faq(self, words: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The entries that are close enough for the result of a search."""
        statements = (await self.catalog(now_ms)).statements
        entries = {key: passage for key, passage in statements.items() if passage.heading}
        return await self._search(words, Catalog(entries, {}), deadline, MATCHES_MAX, only_related=True)

    async def _search(
        self, query: str, catalog: Catalog, deadline: Deadline, limit: int, *, only_related: bool
    ) -> Meaning:
        if not (keys := catalog.keys):
            return WORDS_ALONE
        try:
            matches = (await self._tutor.search(query, keys, limit, deadline.remaining())).matches
        except TutorUnavailable as failure:
            return _words_alone(failure)
        found = [keys[match.number] for match in matches if match.related or not only_related]
        return Meaning(
            passages={catalog.passages[key]: key for key in found if key in catalog.passages},
            statements=tuple(key for key in found if key in catalog.statements),
        )

    async def similar(self, question: str, known: Sequence[str], deadline: Deadline) -> Meaning:
        """The `known` questions that ask nearly the same."""
        if not known:
            return WORDS_ALONE
        try:
            return Meaning(questions=await self._tutor.similar(question, known, deadline.remaining()))
        except TutorUnavailable as failure:
            return _words_alone(failure)

    async def groups(self, questions: Sequence[str], deadline: Deadline) -> Meaning:
        """The same questions get the same groups, also while the tutor is busy."""
        distinct = [each for each in dict.fromkeys(questions) if each.strip()]
        if distinct and distinct != self._grouped[0]:
            try:
                typical = await self._tutor.group(distinct, deadline.remaining())
            except TutorUnavailable as failure:
                return _words_alone(failure)
            self._grouped = distinct, Meaning(groups=dict(zip(distinct, typical, strict=True)))
        return self._grouped[1]


def _words_alone(failure: TutorUnavailable) -> Meaning:
    _log.info("searched by words alone", why=str(failure))
    return WORDS_ALONE


class IndexKeeper:
    """The leader completes the index when the texts have changed, and when the tutor has lost it."""

    def __init__(
        self, raft_node: RaftNode, reader: Reader, tutor: TutorClient, search: MeaningSearch
    ) -> None:
        self._raft_node = raft_node
        self._reader = reader
        self._tutor = tutor
        self._search = search

    async def run(self) -> None:
        """Until cancelled."""
        seen: object = None
        indexed: object = None
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if self._raft_node.status().role is not Role.LEADER or not self._search.is_available:
                continue
            index = (self._tutor.status.index_id, time.monotonic() // RECHECK_SECONDS)
            state = (index, self._reader.read_now(applied_index))
            if state == seen:
                continue
            texts = (index, (await self._search.catalog(self._reader.now_ms())).keys)
            if texts == indexed or await self._complete():
                seen, indexed = state, texts

    async def _complete(self) -> bool:
        began = time.monotonic()
        try:
            count = await self._search.complete_index(self._reader.now_ms())
        except TutorUnavailable as failure:
            _log.info("index not completed", why=str(failure))
            await asyncio.sleep(RETRY_SECONDS)
            return False
        if count:
            _log.info("index completed", passages=count, seconds=round(time.monotonic() - began, 1))
        return True
