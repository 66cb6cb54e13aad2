"""Search by meaning, with the tutor's embedding model.

The index is in the tutor's memory, and can be lost at any time. A search names the keys that may be found, so
old vectors do no harm. If the tutor fails or is slow, the result is empty, and the search by words remains.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple, Protocol

from cachetools import LRUCache

from documents.language.typed_text import question_key
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.questions.indexed_texts import Catalog, IndexedTexts, passages_to_index
from lms_cluster.classroom.questions.tutoring import PASSAGES_BY_MEANING, passages_for
from lms_cluster.classroom.threads.suggestions import compared_questions, questions_after
from lms_cluster.node.replication import Reader
from lms_cluster.tutor_client.client import TutorClient, TutorFailed, TutorUnavailable
from lms_cluster.tutor_client.servers import TutorServer
from protos.shared.logs import Logger
from protos.shared.text_caches import clear_text_caches
from protos.tutor_index import MATCHES_MAX
from protos.tutor_pb2 import Passage
from raft import Role
from raft.runtime.raft_node import RaftNode
from storage.state.history import applied_index

INDEXED_AT_ONCE = 8
"""Few, so that questions do not wait long for a batch."""
INDEX_SECONDS = 60.0
FORGET_SECONDS = 2.0
QUESTION_SECONDS = 5.0
"""The time limit of the search before the tutor is asked."""
RECENT_MAX = 512
POLL_SECONDS = 0.5
RETRY_SECONDS = 5.0
RECHECK_SECONDS = 60.0
"""Materials also become quotable without an entry, when their assignment closes."""

_log = Logger(__name__)


class Read(Protocol):
    """Runs a view on the node's state, as `Reader.read` does."""

    def __call__[T](self, view: Callable[[], T], /) -> Awaitable[T]: ...


class _SearchResult(NamedTuple):
    meaning: Meaning
    is_final: bool
    """False if the tutor has failed, or its index was incomplete."""


class MeaningSearch:
    """Searches the texts of one classroom."""

    def __init__(self, read: Read, tutor: TutorClient) -> None:
        self._read = read
        self._tutor = tutor
        self._texts = IndexedTexts()
        self._grouped: tuple[Sequence[str], Meaning] = ((), WORDS_ALONE)
        """The last questions that were grouped, and the result."""
        self._recent = LRUCache[str, asyncio.Task[_SearchResult]](RECENT_MAX)
        """The latest searches for questions, by `question_key`."""
        self._searched: object = None
        """The texts and indexes that the latest searches have used."""
        self._embedded = LRUCache[str, int](RECENT_MAX)
        """The last thread that each index has got, by the id of the index."""

    @property
    def is_available(self) -> bool:
        """Whether a server had an index in its last status."""
        return any(each.has_index for each in self._tutor.servers)

    async def catalog(self, now_ms: int) -> Catalog:
        return await self._read(partial(self._texts.catalog, now_ms))

    async def complete_index(self, now_ms: int, server: TutorServer | None = None) -> int:
        """Sends the texts that the index of the server lacks, by default of the first one, and returns their
        number. Raises TutorUnavailable."""
        tutor = self._tutor.only(server or self._tutor.servers[0])
        catalog = await self.catalog(now_ms)
        keys = catalog.keys
        missing = [keys[each] for each in (await tutor.search("", keys, 0, INDEX_SECONDS)).missing]
        for start in range(0, len(missing), INDEXED_AT_ONCE):
            batch = missing[start : start + INDEXED_AT_ONCE]
            numbers = [catalog.passages[key] for key in batch if key in catalog.passages]
            passages = [catalog.statements[key] for key in batch if key in catalog.statements]
            passages += await self._read(partial(passages_to_index, numbers, now_ms))
            try:
                await tutor.index(passages, INDEX_SECONDS)
            except TutorFailed as failure:  # one text must not keep the others out
                _log.warning("passages not indexed", why=str(failure))
        return len(missing)

    async def forget_others(self, now_ms: int) -> None:
        """Clears the cached texts of this node and of the tutor, which keeps only what belongs in its index.
        A tutor that is down has lost them anyway."""
        self._grouped = (), WORDS_ALONE
        self._recent.clear()
        clear_text_caches()
        self._embedded.clear()
        try:
            await self._tutor.forget((await self.catalog(now_ms)).keys, FORGET_SECONDS)
        except TutorUnavailable as failure:
            _log.info("the tutor was not told to forget texts", why=str(failure))

    async def passages(self, question: str, now_ms: int, seconds: float = QUESTION_SECONDS) -> list[Passage]:
        """The passages that the tutor gets for the question."""
        meaning = await self.for_question(question, now_ms, Deadline.after(seconds))
        return await self._read(partial(passages_for, question, now_ms, meaning))

    async def for_question(self, question: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The closest passages even if they are not close, since the tutor reads them itself. Equal questions
        share one search while the texts stay the same. So they get the same passages, and one answer."""
        catalog, key = await self.catalog(now_ms), question_key(question)
        indexes = [each.status.index_id for each in self._tutor.servers]
        if (searched := (catalog.passages, list(catalog.statements), indexes)) != self._searched:
            self._searched = searched
            self._recent.clear()
        task = self._recent.get(key)
        if task is None or (task.done() and (task.exception() or not task.result().is_final)):
            task = self._recent[key] = asyncio.create_task(self._for_question(question, catalog, deadline))
        return (await asyncio.shield(task)).meaning

    async def _for_question(self, question: str, catalog: Catalog, deadline: Deadline) -> _SearchResult:
        found, similar = await asyncio.gather(
            self._search(question, catalog, deadline, PASSAGES_BY_MEANING, only_related=False),
            self._similar(question, catalog.questions, deadline),
        )
        meaning = replace(found.meaning, questions=similar.meaning.questions)
        return _SearchResult(meaning, found.is_final and similar.is_final)

    async def related_materials(self, words: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The passages that are close enough for the result of a search."""
        catalog = replace(await self.catalog(now_ms), statements={})
        return (await self._search(words, catalog, deadline, MATCHES_MAX, only_related=True)).meaning

    async def related_faq(self, words: str, now_ms: int, deadline: Deadline) -> Meaning:
        """The entries that are close enough for the result of a search."""
        statements = (await self.catalog(now_ms)).statements
        entries = {key: passage for key, passage in statements.items() if passage.heading}
        found = await self._search(words, Catalog(entries, {}), deadline, MATCHES_MAX, only_related=True)
        return found.meaning

    async def _search(
        self, query: str, catalog: Catalog, deadline: Deadline, limit: int, *, only_related: bool
    ) -> _SearchResult:
        if not (keys := catalog.keys):
            return _SearchResult(WORDS_ALONE, True)
        try:
            response = await self._tutor.search(query, keys, limit, deadline.remaining())
        except TutorUnavailable as failure:
            return _SearchResult(_words_alone(failure), False)
        found = [keys[match.number] for match in response.matches if match.related or not only_related]
        meaning = Meaning(
            passages={catalog.passages[key]: key for key in found if key in catalog.passages},
            statements=tuple(key for key in found if key in catalog.statements),
        )
        return _SearchResult(meaning, not response.missing)

    async def similar(self, question: str, known: Sequence[str], deadline: Deadline) -> Meaning:
        """The `known` questions that ask nearly the same."""
        return (await self._similar(question, known, deadline)).meaning

    async def _similar(self, question: str, known: Sequence[str], deadline: Deadline) -> _SearchResult:
        try:
            questions = await self._tutor.similar(question, known, deadline.remaining()) if known else ()
        except TutorUnavailable as failure:
            return _SearchResult(_words_alone(failure), False)
        return _SearchResult(Meaning(questions=questions), True)

    async def related_threads(self, search: Search, deadline: Deadline) -> Meaning:
        """The questions to suggest for `Filter.words`."""
        known = list((await self._read(partial(compared_questions, search))).values())
        try:
            found = await self._tutor.similar(search.filter.words, known, deadline.remaining(), related=True)
        except TutorUnavailable as failure:
            return _words_alone(failure)
        return Meaning(questions=found)

    async def embed_threads(self, server: TutorServer) -> bool:
        """Has the server read the next class threads, so that no suggestion waits for that. Returns whether
        it had all."""
        index_id = server.status.index_id
        if questions := await self._read(partial(questions_after, self._embedded.get(index_id, 0))):
            texts = list(questions.values())
            try:
                await self._tutor.only(server).similar(texts[0], texts, INDEX_SECONDS)
            except TutorUnavailable as failure:
                _log.info("threads not indexed", why=str(failure))
            self._embedded[index_id] = max(questions)
        return not questions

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
    """The leader completes the index of a server when the texts have changed, and when it has lost it.
    When a question of the FAQ was reworded or removed, the tutor first forgets what it has cached."""

    def __init__(
        self, raft_node: RaftNode, reader: Reader, server: TutorServer, search: MeaningSearch
    ) -> None:
        self._raft_node = raft_node
        self._reader = reader
        self._server = server
        self._search = search

    async def run(self) -> None:
        """Until cancelled."""
        seen: object = None
        indexed: object = None
        questions: set[str] = set()
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if self._raft_node.status().role is not Role.LEADER or not self._server.has_index:
                continue
            index_id = self._server.status.index_id
            index = (index_id, time.monotonic() // RECHECK_SECONDS)
            state = (index, self._reader.read_now(applied_index))
            if state == seen:
                continue
            catalog = await self._search.catalog(self._reader.now_ms())
            if not questions.issubset(catalog.questions):
                await self._search.forget_others(self._reader.now_ms())
            questions, texts = set(catalog.questions), (index, catalog.keys)
            if texts == indexed or await self._complete():
                indexed, self._server.completed_index = texts, index_id
                seen = state if await self._search.embed_threads(self._server) else None

    async def _complete(self) -> bool:
        began = time.monotonic()
        try:
            count = await self._search.complete_index(self._reader.now_ms(), self._server)
        except TutorUnavailable as failure:
            _log.info("index not completed", address=self._server.address, why=str(failure))
            await asyncio.sleep(RETRY_SECONDS)
            return False
        if count:
            seconds = round(time.monotonic() - began, 1)
            _log.info("index completed", address=self._server.address, passages=count, seconds=seconds)
        return True
