"""Has `documents/` read files, at most two at once, and caches what it finds.

A job continues after the request's deadline, so that a retry finds its result.
"""

import asyncio
from collections.abc import Awaitable, Callable, Hashable, Sequence
from functools import partial

from cachetools import LRUCache, TTLCache

from documents import worker
from documents.doubts import LIMITS, Cause, Doubt, doubts_between
from documents.errors import ExtractionError
from documents.neighbours import may_hide_parts_of_others
from documents.screening import Use, screen, screen_instructions
from documents.student_copy import IN_PROCESS_BYTES_MAX
from lms_cluster.api.extractor import PROCESSES_MAX, WAITING_MAX
from lms_cluster.errors import lms_error
from lms_cluster.node.contents import Contents
from protos import lms_pb2 as lms
from protos.limits import APPROVED_FILES_MAX

RESULTS_KEPT = 2 * APPROVED_FILES_MAX
"""The retries of the largest write get further each time."""
FAILURE_SECONDS = 60
"""A limit can be due to a busy machine, so such a file is read again after this time."""
NEIGHBOUR_BYTES_MAX = 2 * 1024 * 1024

_Job = Callable[[], Awaitable[list[Doubt]]]


class Inspector:
    """Belongs to one event loop. Call `close` at the end."""

    def __init__(self, contents: Contents) -> None:
        self._contents = contents
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._running: dict[Hashable, asyncio.Task[list[Doubt]]] = {}
        self._results = LRUCache[Hashable, list[Doubt]](RESULTS_KEPT)
        self._failures = TTLCache[Hashable, list[Doubt]](RESULTS_KEPT, FAILURE_SECONDS)

    async def doubts_about(self, file: lms.File, use: Use) -> list[Doubt]:
        """A file that exceeds a limit gets a doubt that needs a yes. Raises LmsError."""
        return await self._cached(
            (file.sha256, file.name, use), partial(self._screen, file.sha256, file.name, use)
        )

    async def doubts_about_text(self, sha256: str, text: bytes, use: Use) -> list[Doubt]:
        """Raises LmsError."""
        return await self._cached((sha256, use), partial(asyncio.to_thread, screen_instructions, text, use))

    async def doubts_between(self, files: Sequence[lms.File]) -> list[Doubt]:
        """Finds the parts that only another of the files hides. They need their sizes. Raises LmsError."""
        digests = {each.name: each.sha256 for each in files if each.size <= NEIGHBOUR_BYTES_MAX}
        if len(digests) < 2 or not any(map(may_hide_parts_of_others, digests)):
            return []
        return await self._cached(frozenset(digests.items()), partial(self._compare, digests))

    def forget(self) -> None:
        self._results.clear()

    async def close(self) -> None:
        tasks = list(self._running.values())
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    async def _cached(self, key: Hashable, job: _Job) -> list[Doubt]:
        if (known := self._results.get(key, self._failures.get(key))) is not None:
            return known
        if key not in self._running:
            if len(self._running) >= PROCESSES_MAX + WAITING_MAX:
                raise lms_error("TOO_MANY_EXTRACTIONS", retry_seconds=5.0)
            self._running[key] = asyncio.create_task(self._run(key, job))
            self._running[key].add_done_callback(partial(self._end, key))
        return await asyncio.shield(self._running[key])

    async def _run(self, key: Hashable, job: _Job) -> list[Doubt]:
        try:
            async with self._slots:
                found = self._results[key] = await job()
        except ExtractionError:
            found = self._failures[key] = [Doubt(Cause.UNCHECKED)]
        return found

    def _end(self, key: Hashable, task: asyncio.Task[list[Doubt]]) -> None:
        del self._running[key]
        task.cancelled() or task.exception()  # retrieves the exception, to avoid a warning

    async def _screen(self, sha256: str, name: str, use: Use) -> list[Doubt]:
        content = await self._contents.for_worker(sha256)
        job = partial(screen, name, content, use)
        if len(content) <= IN_PROCESS_BYTES_MAX:
            return await asyncio.to_thread(job)  # it starts a worker if the format needs one
        return await worker.run_async(job, LIMITS)

    async def _compare(self, digests: dict[str, str]) -> list[Doubt]:
        files = {name: partial(bytes, await self._contents.whole(sha256)) for name, sha256 in digests.items()}
        return await asyncio.to_thread(doubts_between, files)
