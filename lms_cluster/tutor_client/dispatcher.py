"""Sends students' questions to the tutor and records its answers. Only the leader does.

The replicated state is the queue: a question is pending until an answer is applied, so a new leader needs no
hand-over. Two leaders may both ask the tutor; apply records the first answer and refuses the second.
"""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import islice

from documents.language.typed_text import question_key
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.meaning import WORDS_ALONE
from lms_cluster.classroom.questions.conversations import may_continue
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.opened_items import has_opened_item
from lms_cluster.classroom.questions.tutoring import (
    PendingQuery,
    count_pending_tutor_queries,
    pending_tutor_queries,
)
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.tutor_client.asking import ask_tutor
from lms_cluster.tutor_client.client import QuestionRejected, TutorClient, TutorFailed, TutorUnavailable
from lms_cluster.tutor_client.meaning_search import QUESTION_SECONDS, MeaningSearch
from lms_cluster.tutor_client.recording import try_record
from lms_cluster.tutor_client.servers import TutorServer
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, RecordTutorAnswer, ReportTutorDelay
from protos.shared.logs import Logger
from protos.tutor_pb2 import ANSWER_MODE_QUOTED

QUESTIONS_AT_ONCE = 8
"""The most different questions in progress for each tutor server. It answers equal ones only once."""
QUOTED_AT_ONCE = 20
"""The same for a server that only quotes. It lets clear questions go first, but only those that it has."""
CALLS_AT_ONCE = 32
"""The most calls in progress for each tutor server, including equal questions."""
LOOKED_UP_AT_ONCE = 64
"""New questions that are checked for logistics at a time."""
RETRY_SECONDS_MIN = 0.25
RETRY_SECONDS_MAX = 5.0
LOOK_SECONDS = 1.0
"""Polling interval: a node may become the leader without an applied entry."""
PAUSE_SECONDS = 0.05
FAILURES_MAX = 5
"""After this many failures, the question gets no answer, so that it does not block others."""
GIVEN_UP_TEXT = "The tutor cannot answer this question. An instructor can: hand it to them."

_log = Logger(__name__)

UNREACHABLE_SECONDS = 30.0
"""The asker is notified after this time if the tutor is unreachable."""
SILENT_SECONDS = 120.0
"""The asker is notified after this time if the tutor is reachable but does not answer."""
POLL_SECONDS = 1.0


@dataclass(eq=False, repr=False)
class TutorDispatcher:
    reader: Reader
    proposer: Proposer
    tutor: TutorClient
    search: MeaningSearch

    def __post_init__(self) -> None:
        self._wake = asyncio.Event()
        self._all_answered = asyncio.Event()
        self._asking: dict[str, asyncio.Task[None]] = {}
        self._for_tutor: set[str] = set()
        """Pending questions that are not about logistics."""

    def notify(self) -> None:
        """Entries were applied. Called on the event loop."""
        self._wake.set()

    async def until_answered(self, seconds: float) -> None:
        """Returns when the last waiting question has been answered, or after `seconds`."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._all_answered.wait()
        self._all_answered.clear()

    async def run(self) -> None:
        try:
            while True:
                if self.proposer.leads:
                    await self._begin_pending()
                else:
                    self._drop_all()
                await self._pause()
        finally:
            self._drop_all()

    async def _pause(self) -> None:
        await asyncio.sleep(PAUSE_SECONDS)  # handles many entries at once under load
        with suppress(TimeoutError):
            async with asyncio.timeout(LOOK_SECONDS):
                await self._wake.wait()
            self._wake.clear()

    async def _begin_pending(self) -> None:
        has_any = self.reader.read_now(count_pending_tutor_queries)  # most entries are no questions
        pending = await self.reader.read(pending_tutor_queries) if has_any else []
        waiting = [query for query in pending if query.query_id not in self._asking]
        await self._answer_from_classroom(waiting)
        # A question may continue the asker's previous one, so it waits for that answer.
        oldest = {query.asker: query for query in reversed(pending)}
        to_ask = (each for each in waiting if each.query_id in self._for_tutor and oldest[each.asker] is each)
        servers = max(1, sum(each.reachable for each in self.tutor.servers))
        room = sum(_room(each) for each in self.tutor.servers if each.reachable) or QUESTIONS_AT_ONCE
        asked = {question_key(each.text) for each in pending if each.query_id in self._asking}
        for query in islice(to_ask, CALLS_AT_ONCE * servers):
            key = question_key(query.text)
            has_room = key in asked or len(asked) < room
            if not has_room or len(self._asking) >= CALLS_AT_ONCE * servers:
                continue
            asked.add(key)
            task = asyncio.create_task(self._serve(query), name=f"tutor {query.query_id}")
            self._asking[query.query_id] = task
            task.add_done_callback(partial(self._done, query.query_id))

    async def _answer_from_classroom(self, waiting: Sequence[PendingQuery]) -> None:
        """Answers logistics questions at once, even if the tutor is unreachable."""
        self._for_tutor &= {query.query_id for query in waiting}
        new = (query for query in waiting if query.query_id not in self._for_tutor)
        await asyncio.gather(*(self._look_up(query) for query in islice(new, LOOKED_UP_AT_ONCE)))

    async def _look_up(self, query: PendingQuery) -> None:
        """Records a logistics answer, or leaves the question to the tutor."""
        answer = None
        try:
            if query.study in (lms.STUDY_UNSPECIFIED, lms.STUDY_BELIEF, lms.STUDY_HANDING_IN):
                look_up = partial(answer_logistics, query.text, self.reader.now_ms(), asker=query.asker)
                answer = await self.reader.read(look_up)
        except Exception as error:  # the other questions must continue
            _log.error("looking up an answer failed", query_id=query.query_id, exc_info=error)
        if answer is None:
            self._for_tutor.add(query.query_id)
        else:
            await self._record(RecordTutorAnswer(query_id=query.query_id, answer=answer))

    def _done(self, query_id: str, task: asyncio.Task[None]) -> None:
        if self._asking.get(query_id) is task:
            del self._asking[query_id]
        if not self._asking:
            self._all_answered.set()
        self._wake.set()
        if not task.cancelled() and (error := task.exception()) is not None:
            _log.error("asking the tutor failed", query_id=query_id, exc_info=error)

    def _drop_all(self) -> None:
        for task in self._asking.values():
            task.cancel()
        self._asking.clear()

    async def _serve(self, query: PendingQuery) -> None:
        """Asks the tutor until there is an answer or the question is no longer pending."""
        pause = RETRY_SECONDS_MIN
        failures = 0
        while failures < FAILURES_MAX:
            try:
                if (record := await self._ask(query)) is not None:
                    await self._record(record)
                return
            except QuestionRejected as refused:
                _log.warning("tutor refused a question", query_id=query.query_id, why=str(refused))
                break
            except TutorUnavailable as away:
                _log.info("tutor gave no answer", query_id=query.query_id, why=str(away))
                failures += isinstance(away, TutorFailed)
            await self._pause_asking(pause)
            pause = min(2 * pause, RETRY_SECONDS_MAX)
        await self._record(await self._given_up(query))

    async def _given_up(self, query: PendingQuery) -> RecordTutorAnswer:
        """A question that may be a later turn, or about the opened item, counts as such and stays private."""
        answer = lms.Answer(text=GIVEN_UP_TEXT, by_tutor=True, abstained=True)
        record = RecordTutorAnswer(query_id=query.query_id, answer=answer)
        record.continues = await self.reader.read(partial(may_continue, query.query_id))
        record.about_opened = await self.reader.read(partial(has_opened_item, query.query_id))
        return record

    async def _ask(self, query: PendingQuery) -> RecordTutorAnswer | None:
        """None if an instructor has answered in the meantime."""
        meaning = WORDS_ALONE
        if self.search.is_available:
            deadline = Deadline.after(QUESTION_SECONDS)
            meaning = await self.search.for_question(query.text, self.reader.now_ms(), deadline)
        return await ask_tutor(self.reader.read, self.tutor, query, meaning, self.reader.now_ms())

    async def _pause_asking(self, seconds: float) -> None:
        """Ends early when the tutor becomes reachable."""
        if self.tutor.reachable:
            await asyncio.sleep(seconds)
        else:
            await self.tutor.wait_reachable(seconds)

    async def _record(self, record: RecordTutorAnswer) -> None:
        if await try_record(self.proposer, "answer", record.query_id, Command(record_tutor_answer=record)):
            _log.info("tutor answered", query_id=record.query_id, abstained=record.answer.abstained)


def _room(server: TutorServer) -> int:
    is_quick = server.status.mode == ANSWER_MODE_QUOTED and server.status.queue_limit >= QUOTED_AT_ONCE
    return QUOTED_AT_ONCE if is_quick else QUESTIONS_AT_ONCE


@dataclass(eq=False, repr=False)
class DelayReporter:
    """Notifies the askers of questions that have waited too long for the tutor.

    `clock` returns Unix time in seconds.
    """

    reader: Reader
    proposer: Proposer
    tutor: TutorClient
    clock: Callable[[], float]

    async def run(self) -> None:
        while True:
            if self.proposer.leads:
                for query in await self.reader.read(pending_tutor_queries):
                    limit = SILENT_SECONDS if self.tutor.reachable else UNREACHABLE_SECONDS
                    if not query.delay_reported and self.clock() - query.asked_ms / 1000 > limit:
                        await self._report(query.query_id)
            await asyncio.sleep(POLL_SECONDS)

    async def _report(self, query_id: str) -> None:
        command = Command(report_tutor_delay=ReportTutorDelay(query_id=query_id))
        if await try_record(self.proposer, "delay", query_id, command):
            _log.info("delay reported", query_id=query_id)
