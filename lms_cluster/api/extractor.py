"""Has workers extract the text of files, at most two at once.

A job continues after the request's deadline. Its result is kept for a while, so that a retry finds it.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial

from documents import worker
from documents.errors import ExtractionError
from documents.extraction import Extracted, extracted, format_named
from documents.formats import reader_of
from documents.large_files import Content
from documents.model import Section
from documents.worker.limits import Limits

PROCESSES_MAX = 2
WAITING_MAX = 8
RESULTS_KEPT = 4
LIMITS = Limits(wall_seconds=600)
"""A file that exceeds them is published without its text. Its CPU time should decide that, and not the load
of the machine."""


class ExtractorBusy(Exception):
    """Too many files are being read. Retry later."""


class Extractor:
    """Belongs to one event loop."""

    def __init__(self, limits: Limits = LIMITS) -> None:
        self._limits = limits
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._readings: dict[tuple[str, str], asyncio.Task[Extracted]] = {}

    async def sections(
        self, name: str, sha256: str, content: Callable[[], Awaitable[Content]]
    ) -> list[Section]:
        """Returns only the sections of `extracted`."""
        return (await self.extracted(name, sha256, content)).sections

    async def extracted(self, name: str, sha256: str, content: Callable[[], Awaitable[Content]]) -> Extracted:
        """The text of the file `name`. `content` is called only if the result for `sha256` is not known.
        Cancelling the caller does not stop the process. Raises ExtractionError and ExtractorBusy."""
        return await asyncio.shield(self._reading(name, sha256, content))

    def begin(self, name: str, sha256: str, content: Callable[[], Awaitable[Content]]) -> None:
        """Starts the job for a later call of `extracted`, which reports any failure."""
        with suppress(ExtractionError, ExtractorBusy):
            self._reading(name, sha256, content)

    def _reading(
        self, name: str, sha256: str, content: Callable[[], Awaitable[Content]]
    ) -> asyncio.Task[Extracted]:
        key = (format_named(name), sha256)
        if key in self._readings and _may_be_retried(self._readings[key]):
            del self._readings[key]
        if key not in self._readings:
            self._forget_old_results()
            self._readings[key] = asyncio.create_task(self._read(key[0], content))
        return self._readings[key]

    async def close(self) -> None:
        """Kills running processes."""
        for task in self._readings.values():
            task.cancel()
        await asyncio.gather(*self._readings.values(), return_exceptions=True)
        self._readings.clear()

    def _forget_old_results(self) -> None:
        done = [key for key, task in self._readings.items() if task.done()]
        if len(self._readings) - len(done) >= PROCESSES_MAX + WAITING_MAX:
            raise ExtractorBusy
        for key in done[: max(0, len(done) - RESULTS_KEPT + 1)]:
            task = self._readings.pop(key)
            task.cancelled() or task.exception()  # retrieves the exception, to avoid a warning

    async def _read(self, format_: str, content: Callable[[], Awaitable[Content]]) -> Extracted:
        async with self._slots:
            job = partial(extracted, format_, await content())
            return await worker.run_async(job, self._limits, reader_of(format_).imports)


def _may_be_retried(reading: asyncio.Task[Extracted]) -> bool:
    """Whether the failure was not due to the file, so that a retry may succeed."""
    if not reading.done():
        return False
    return reading.cancelled() or not isinstance(reading.exception(), ExtractionError | None)
