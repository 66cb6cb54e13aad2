"""Threads, their posts and their moderation. The receipt of a write has the thread's id."""

from __future__ import annotations

from collections.abc import Sequence

from google.protobuf.message import Message

from bot.client.connection import PAGE_SIZE, Calls, item_of, post_request, receipt
from bot.client.derived import Thread
from bot.client.types import ListSlice, Receipt, Window
from bot.client.values import TutorPassage
from bot.core.context import PAST_TERM
from protos import lms_pb2 as lms

TUTOR_SECONDS = 10.0
RECENT_THREADS = 10


class ThreadCalls(Calls):
    async def threads(
        self,
        limit: int,
        selection: lms.ThreadSelection.ValueType = lms.THREAD_SELECTION_UNSPECIFIED,
        *,
        words: str = "",
        subject_id: str = "",
    ) -> list[Thread]:
        """Pinned threads first, then by their newest post. Each has only its question."""
        wanted = lms.Filter(threads=selection, words=words, subject_id=subject_id, past_term=PAST_TERM.get())
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=wanted, page_size=min(limit, PAGE_SIZE))
        return [item_of(Thread, item) for item in await self._items(request, limit)]

    async def threads_part(
        self,
        part: ListSlice,
        selection: lms.ThreadSelection.ValueType = lms.THREAD_SELECTION_UNSPECIFIED,
        *,
        words: str = "",
        subject_id: str = "",
    ) -> Window[Thread]:
        """A page of `threads`, and the number of all."""
        wanted = lms.Filter(threads=selection, words=words, subject_id=subject_id)
        return await self._window(Thread, lms.KIND_THREAD, wanted, part)

    async def similar_threads(self, question: str) -> list[Thread]:
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=lms.Filter(words=question, similar=True))
        return [item_of(Thread, item) for item in (await self._get(request, TUTOR_SECONDS)).items]

    async def similar_own_threads(self, question: str) -> list[Thread]:
        """Returns the student's threads with staff or tutor that ask nearly the same, the newest first."""
        wanted = lms.Filter(words=question, similar=True, threads=lms.THREAD_SELECTION_OWN)
        return await self._list(Thread, lms.KIND_THREAD, wanted, PAGE_SIZE)

    async def latest_own_thread(self) -> Thread | None:
        """Returns the thread with staff or tutor that the student has started last."""
        active = await self.threads(RECENT_THREADS, lms.THREAD_SELECTION_OWN)
        return max((thread for thread in active if not thread.is_staff_message), key=_number, default=None)

    async def waiting_time_requests(self) -> list[Thread]:
        """Returns the requests for more time that wait for a decision, the oldest first."""
        wanted = lms.Filter(threads=lms.THREAD_SELECTION_TIME_REQUESTS)
        return sorted(await self._list(Thread, lms.KIND_THREAD, wanted), key=_number)

    async def tutor_passage(self, question: str) -> TutorPassage | None:
        """Returns what the tutor would quote. Nothing is stored."""
        request = lms.GetRequest(kind=lms.KIND_PASSAGE, filter=lms.Filter(words=question))
        items = (await self._get(request, TUTOR_SECONDS)).items
        return item_of(TutorPassage, items[0]) if items else None

    async def answer_gap(
        self, request_id: str, thread_ids: Sequence[str], text: str, wording: str
    ) -> Receipt[str]:
        """Answers all the questions. With a `wording`, the first is added to the FAQ in these words."""
        first, *others = thread_ids
        gap = lms.GapAnswer(same_query_ids=others, wording=wording)
        new = lms.NewReply(thread_id=first, text=text, endorse=bool(wording), gap=gap)
        return await self._write_thread(request_id, new)

    async def _write_thread(self, request_id: str, new: Message) -> Receipt[str]:
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.item.id)


def _number(thread: Thread) -> int:
    return int(thread.id.removeprefix("Q"))
