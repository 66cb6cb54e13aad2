"""The lists of threads that need an order, a page size or a timeout of their own."""

from bot.client.derived import Thread
from bot.client.reading import PAGE_SIZE, item_of
from bot.client.types import message_with
from bot.client.values import ThreadSelection, TutorPassage
from bot.client.writing import Calls
from protos import lms_pb2 as lms

TUTOR_SECONDS = 10.0
RECENT_THREADS = 10


class ThreadCalls(Calls):
    async def threads(
        self,
        limit: int,
        selection: ThreadSelection | None = None,
        *,
        words: str = "",
        subject_id: str = "",
    ) -> list[Thread]:
        """Pinned threads first, then by their newest post. A class thread has only its question."""
        wanted = message_with(
            lms.Filter,
            threads=selection,
            words=words,
            subject_id=subject_id,
            past_term=self.options.past_term,
        )
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=wanted, page_size=min(limit, PAGE_SIZE))
        return [item_of(Thread, item) for item in await self._items(request, limit)]

    async def similar_threads(self, question: str) -> list[Thread]:
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=lms.Filter(words=question, similar=True))
        return [item_of(Thread, item) for item in (await self._get(request, TUTOR_SECONDS)).items]

    async def similar_own_threads(self, question: str) -> list[Thread]:
        """Returns the student's threads with staff or tutor that ask nearly the same, the newest first."""
        return await self.get_all(
            Thread, words=question, similar=True, threads=ThreadSelection.OWN, limit=PAGE_SIZE
        )

    async def latest_own_thread(self) -> Thread | None:
        """Returns the thread with staff or tutor that the student has started last."""
        active = await self.threads(RECENT_THREADS, ThreadSelection.OWN)
        return max((thread for thread in active if not thread.is_staff_message), key=_number, default=None)

    async def waiting_time_requests(self) -> list[Thread]:
        """Returns the requests for more time that wait for a decision, the oldest first."""
        return sorted(await self.get_all(Thread, threads=ThreadSelection.TIME_REQUESTS), key=_number)

    async def tutor_passage(self, question: str) -> TutorPassage | None:
        """Returns what the tutor would quote. Nothing is stored."""
        request = lms.GetRequest(kind=lms.KIND_PASSAGE, filter=lms.Filter(words=question))
        items = (await self._get(request, TUTOR_SECONDS)).items
        return item_of(TutorPassage, items[0]) if items else None


def _number(thread: Thread) -> int:
    return int(thread.id.removeprefix("Q"))
