"""Runs a function in another process with limits, so that no file can block a server or use up its memory.

A worker has an empty environment, and ends after a minute without a job. Callers of `run_async` bound how
many jobs they run at once.
"""

from __future__ import annotations

import asyncio
import io
import os
import pickle
import signal
import struct
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import is_dataclass
from enum import Enum
from functools import partial
from pathlib import Path
from typing import IO, TypeVar, cast

from documents.errors import CRASHED, TOO_BIG, TOO_SLOW, ExtractionError
from documents.large_files import PART_BYTES_MAX, LargeFile, Output
from documents.worker.limits import OUT_OF_MEMORY, USUAL_LIMITS, Limits
from protos.limits import FILE_BYTES_MAX

T = TypeVar("T")

IDLE_SECONDS = 60.0
BLOCKING_JOBS_MAX = 4
RESPONSE_BYTES_MAX = FILE_BYTES_MAX + 4 * 1024 * 1024
SIZE = struct.Struct("!I")
"""The start of a job's settings, and of a response."""
ACCESS = struct.Struct("!BQI")
"""After the size 0, instead of a response: the number of a LargeFile or an Output, an offset and a length."""
BY_SIGNAL = 128
"""A worker whose job has died ends with its exit status, or with this plus its signal."""
_REASONS = {
    **{BY_SIGNAL + each: TOO_SLOW for each in (signal.SIGKILL, signal.SIGXCPU, signal.SIGALRM)},
    BY_SIGNAL + signal.SIGABRT: TOO_BIG,  # how C libraries end without memory
    OUT_OF_MEMORY: TOO_BIG,
}
_COMMAND = (sys.executable, "-B", "-P", "-X", "utf8", "-m", __name__)
_ENVIRONMENT = {"PYTHONPATH": str(Path(__file__).resolve().parents[2])}

_in_worker = threading.Event()
_turns = threading.Semaphore(BLOCKING_JOBS_MAX)
"""Without it, each thread of a server could start a worker. The limits of the other jobs end the wait."""
_threads = ThreadPoolExecutor(16, "documents")
"""They wait for workers. In the default pool they would keep other work waiting."""
_idle: dict[subprocess.Popen[bytes], threading.Timer] = {}
"""The workers without a job, each with the timer that ends it. Whoever removes one owns it."""


def run(job: partial[T], limits: Limits = USUAL_LIMITS, imports: Sequence[str] = ()) -> T:
    """The result of the job, which consists of plain values, dataclasses and enums. The worker keeps the
    job's module and `imports` loaded. Call it in a thread. Raises ExtractionError for every failure,
    except that of a LargeFile or an Output in the job."""
    if _in_worker.is_set():
        return job()
    with _turns, _worker() as process:
        return _exchange(process, job, limits, imports)


async def run_async(job: partial[T], limits: Limits = USUAL_LIMITS, imports: Sequence[str] = ()) -> T:
    """Like `run`. Cancelling it kills the worker."""
    with _worker() as process:
        return await asyncio.wrap_future(_threads.submit(_exchange, process, job, limits, imports))


@contextmanager
def _worker() -> Iterator[subprocess.Popen[bytes]]:
    process = _take()
    try:
        yield process
    except BaseException as error:
        if not isinstance(error, ExtractionError):
            _end(process)
        raise
    finally:
        if process.returncode is None:
            timer = threading.Timer(IDLE_SECONDS, _end_if_idle, [process])
            timer.daemon = True
            _idle[process] = timer
            timer.start()


def _take() -> subprocess.Popen[bytes]:
    """The one that was used last, so that a second one runs only while jobs overlap."""
    with suppress(KeyError):
        while True:
            process, timer = _idle.popitem()
            timer.cancel()
            if process.poll() is None:
                return process
            _end(process)
    pipe = subprocess.PIPE
    return subprocess.Popen(  # noqa: S603
        _COMMAND, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL, env=_ENVIRONMENT, process_group=0
    )


def _end_if_idle(process: subprocess.Popen[bytes]) -> None:
    if _idle.pop(process, None):
        _end(process)


def _end(process: subprocess.Popen[bytes]) -> None:
    if process.returncode is None:
        with suppress(OSError):
            os.killpg(process.pid, signal.SIGKILL)
    with suppress(OSError), process:  # closes the pipes, and waits
        pass


def _exchange(process: subprocess.Popen[bytes], job: partial[T], limits: Limits, imports: Sequence[str]) -> T:
    """The alarms in the worker end the wait."""
    jobs, responses = cast("IO[bytes]", process.stdin), cast("IO[bytes]", process.stdout)

    def read(size: int) -> bytes:
        if size > RESPONSE_BYTES_MAX or len(content := responses.read(size)) < size:
            raise EOFError
        return content

    settings = pickle.dumps((limits, [job.func.__module__, *imports]))
    pickler = _JobPickler(jobs)
    with _reporting_end(process):
        jobs.write(SIZE.pack(len(settings)) + settings)
        pickler.dump(job)
    part = b""
    while True:
        with _reporting_end(process):
            jobs.write(part)
            jobs.flush()
            if size := SIZE.unpack(read(SIZE.size))[0]:
                result, reason, values = _OnlyValues(io.BytesIO(read(size))).load()
                break
            number, offset, length = ACCESS.unpack(read(ACCESS.size))
            file = pickler.files[number]
            if isinstance(file, Output):
                part = read(length)
            elif not 0 < length <= min(PART_BYTES_MAX, file.size - offset):
                raise ValueError("not a part of the file")
        # A failure of the caller's storage says nothing about the file.
        if isinstance(file, Output):
            file.write(part)
            part = b""
        elif len(part := file.read(offset, length)) != length:
            raise OSError("the file has changed while it was read")
    if reason:
        raise ExtractionError(reason, **values)
    return cast("T", result)


@contextmanager
def _reporting_end(process: subprocess.Popen[bytes]) -> Iterator[None]:
    try:
        yield
    except (OSError, EOFError, ValueError, TypeError, IndexError, pickle.UnpicklingError) as error:
        _end(process)
        raise ExtractionError(_REASONS.get(process.returncode, CRASHED)) from error


class _JobPickler(pickle.Pickler):
    """Large files and outputs stay in this process. The worker gets their numbers."""

    def __init__(self, jobs: IO[bytes]) -> None:
        super().__init__(jobs)
        self.files: list[LargeFile | Output] = []

    def persistent_id(self, value: object) -> tuple[int, int | None] | None:
        if not isinstance(value, (LargeFile, Output)):
            return None
        self.files.append(value)
        return len(self.files) - 1, value.size if isinstance(value, LargeFile) else None


class _OnlyValues(pickle.Unpickler):
    """A worker has read the file, so its response must not call any function."""

    def find_class(self, module: str, name: str) -> type:
        found = getattr(sys.modules.get(module), name, None)
        is_ours = module.startswith(("documents.", "bot."))
        if isinstance(found, type) and (
            found is Counter or (is_ours and (is_dataclass(found) or issubclass(found, Enum)))
        ):
            return found
        raise pickle.UnpicklingError(name)
