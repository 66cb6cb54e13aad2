"""Course files as students download them: without the parts that the author's tools hide.

Copies are derived and never stored, so they also exist for the files of earlier releases.
`python -m lms_cluster.api.student_copies FORMAT CPU_SECONDS MEMORY_BYTES` filters its stdin.
"""

from __future__ import annotations

import asyncio
import sys
from collections import OrderedDict
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from hashlib import sha256

from documents.model import ExtractionError
from documents.student_copy import CannotCheck, can_hide_parts, student_file
from documents.worker.limits import limit_resources
from lms_cluster.api.extractor import PROCESSES_MAX, ExtractorBusy, Limits, run_process
from protos.limits import FILE_BYTES_MAX
from protos.material_formats import Format, format_of

CACHE_BYTES_MAX = 2 * FILE_BYTES_MAX
CACHE_FILES_MAX = 2_000
WAITING_MAX = 1_000
IN_PROCESS_BYTES_MAX = 32 * 1024
"""Filtering such a short text takes less time than starting a process."""


@dataclass(frozen=True, slots=True)
class StudentCopy:
    content: bytes
    sha256: str


_UNCHECKED = StudentCopy(b"", "")


class StudentCopies:
    """Belongs to one event loop. Keeps the latest copies, since a class downloads the same file."""

    def __init__(self) -> None:
        self._limits = Limits()
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._waiting = 0
        self._cache: OrderedDict[tuple[Format, str], StudentCopy | None] = OrderedDict()

    async def copy_of(
        self, name: str, digest: str, content: Callable[[], Awaitable[bytes]]
    ) -> StudentCopy | None:
        """The filtered file, or None if it has no hidden parts. Raises CannotCheck and ExtractorBusy."""
        format_ = format_of(name)
        if format_ is None or not can_hide_parts(format_):
            return None
        key = format_, digest
        if key not in self._cache:
            await self._add(key, content)
        self._cache.move_to_end(key)
        if self._cache[key] is _UNCHECKED:
            raise CannotCheck
        return self._cache[key]

    async def _add(self, key: tuple[Format, str], content: Callable[[], Awaitable[bytes]]) -> None:
        if self._waiting >= WAITING_MAX:
            raise ExtractorBusy
        self._waiting += 1
        try:
            async with asyncio.timeout(self._limits.wall_seconds), self._slots:
                if key not in self._cache:
                    self._cache[key] = await self._filtered(key[0], await content())
        except TimeoutError:
            raise ExtractorBusy from None
        finally:
            self._waiting -= 1
        self._cache.move_to_end(key)
        while len(self._cache) > CACHE_FILES_MAX or self._cached_bytes() > CACHE_BYTES_MAX:
            self._cache.popitem(last=False)

    def _cached_bytes(self) -> int:
        return sum(len(copy.content) for copy in self._cache.values() if copy)

    async def _filtered(self, format_: Format, original: bytes) -> StudentCopy | None:
        try:
            if format_ is not Format.ZIP and len(original) <= IN_PROCESS_BYTES_MAX:
                shown = (await asyncio.to_thread(student_file, format_, original)).content
            else:
                shown = await run_process(__name__, format_, original, self._limits, FILE_BYTES_MAX)
        except (CannotCheck, ExtractionError):
            return _UNCHECKED
        if shown == original:
            return None
        return StudentCopy(shown, (await asyncio.to_thread(sha256, shown)).hexdigest())


def main() -> None:
    format_, cpu_seconds, memory_bytes = sys.argv[1:]
    limit_resources(int(cpu_seconds), int(memory_bytes))
    sys.stdout.buffer.write(student_file(Format(format_), sys.stdin.buffer.read()).content)


if __name__ == "__main__":
    main()
