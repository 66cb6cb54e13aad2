"""Runs text extraction in separate processes, at most two at once.

A process gets an empty environment and nothing but the file, and its output is limited. It continues after
the request's deadline. Its result is kept for a while, so that a retry finds it.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import signal
import sys
from collections import OrderedDict
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast

from documents.model import TEXT_BYTES_MAX, Extracted, ExtractionError, Section, format_named
from documents.worker.limits import OUT_OF_MEMORY
from protos.material_formats import Format

PROCESSES_MAX = 2
WAITING_MAX = 8
RESULTS_KEPT = 4
ANSWER_BYTES_MAX = 4 * TEXT_BYTES_MAX
"""Escapes can double the size of the text."""

ROOT = Path(__file__).resolve().parents[2]
CRASHED = "EXTRACTION_FAILED"
TOO_SLOW = "EXTRACTION_TOO_SLOW"
KILLED_BECAUSE = {
    -signal.SIGKILL: TOO_SLOW,
    -signal.SIGXCPU: TOO_SLOW,
    -signal.SIGABRT: "EXTRACTION_TOO_BIG",  # how C libraries end without memory
    OUT_OF_MEMORY: "EXTRACTION_TOO_BIG",
}
"""The reason of the error for each exit status."""


@dataclass(frozen=True, slots=True)
class Limits:
    """The limits of one process."""

    wall_seconds: float = 30.0
    cpu_seconds: int = 25
    memory_bytes: int = 1024 * 1024 * 1024


class ExtractorBusy(Exception):
    """Too many files are being read. Retry later."""


class Extractor:
    """Belongs to one event loop."""

    def __init__(self, limits: Limits = Limits()) -> None:
        self._limits = limits
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._readings: OrderedDict[tuple[Format, str], asyncio.Task[Extracted]] = OrderedDict()

    async def sections(
        self, name: str, sha256: str, content: Callable[[], Awaitable[bytes]]
    ) -> list[Section]:
        """Returns only the sections of `extracted`."""
        return (await self.extracted(name, sha256, content)).sections

    async def extracted(self, name: str, sha256: str, content: Callable[[], Awaitable[bytes]]) -> Extracted:
        """The text of the file `name`. `content` is called only if the result for `sha256` is not known.
        Cancelling the caller does not stop the process. Raises ExtractionError and ExtractorBusy."""
        key = (format_named(name), sha256)
        if key in self._readings and _may_be_retried(self._readings[key]):
            del self._readings[key]
        if key not in self._readings:
            self._forget_old_results()
            self._readings[key] = asyncio.create_task(self._read(key[0], content))
        self._readings.move_to_end(key)
        return await asyncio.shield(self._readings[key])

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

    async def _read(self, format_: Format, content: Callable[[], Awaitable[bytes]]) -> Extracted:
        async with self._slots:
            try:
                async with asyncio.timeout(self._limits.wall_seconds):
                    answer = await _ask_process(format_, await content(), self._limits)
            except TimeoutError:
                raise ExtractionError(TOO_SLOW) from None
        if "unreadable" in answer:
            raise ExtractionError(answer["unreadable"], **answer["values"])
        sections = [Section(place, heading, text) for place, heading, text in answer["sections"]]
        return Extracted(sections, answer["skipped_files"], answer["skipped_count"])


def _may_be_retried(reading: asyncio.Task[Extracted]) -> bool:
    """Whether the failure was not due to the file, so that a retry may succeed."""
    if not reading.done():
        return False
    return reading.cancelled() or not isinstance(reading.exception(), ExtractionError | None)


async def _ask_process(format_: Format, content: bytes, limits: Limits) -> dict[str, Any]:
    raw = await run_process("documents.extraction", format_, content, limits, ANSWER_BYTES_MAX)
    with contextlib.suppress(ValueError):
        if isinstance(answer := json.loads(raw), dict):
            return answer
    raise ExtractionError(CRASHED)


async def run_process(module: str, format_: Format, content: bytes, limits: Limits, output_max: int) -> bytes:
    """What the module prints for the file. The caller limits the wall time. Raises ExtractionError."""
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-B", "-X", "utf8", "-m", module, format_.value),
        *(str(limits.cpu_seconds), str(limits.memory_bytes)),
        stdin=asyncio.subprocess.PIPE,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.DEVNULL,
        env={"PYTHONPATH": str(ROOT)},
    )
    try:
        _, raw = await asyncio.gather(_feed(process, content), _drain(process, output_max))
        status = await process.wait()
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.kill()
        await process.wait()
    if status != 0:
        raise ExtractionError(KILLED_BECAUSE.get(status, CRASHED))
    return raw


async def _feed(process: asyncio.subprocess.Process, content: bytes) -> None:
    stdin = cast(asyncio.StreamWriter, process.stdin)
    with contextlib.suppress(BrokenPipeError, ConnectionResetError):
        stdin.write(content)
        await stdin.drain()
        stdin.close()
        await stdin.wait_closed()


async def _drain(process: asyncio.subprocess.Process, bytes_max: int) -> bytes:
    stdout = cast(asyncio.StreamReader, process.stdout)
    answer = bytearray()
    while piece := await stdout.read(1 << 16):
        answer += piece
        if len(answer) > bytes_max:
            raise ExtractionError(CRASHED)
    return bytes(answer)
