"""Runs a function in a confined process with limits, so that no file can block a server, use up its memory or
reach its secrets.

A worker has an empty environment, and ends after a minute without a job. Callers of `run_async` bound how
many jobs they run at once.
"""

import asyncio
import io
import os
import pickle
import signal
import socket
import struct
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import is_dataclass
from enum import Enum
from functools import cache, partial
from pathlib import Path
from typing import IO, cast

from documents.confinement import NEEDS, can_confine
from documents.errors import CRASHED, TOO_BIG, TOO_SLOW, ExtractionError
from documents.large_files import PART_BYTES_MAX, LargeFile, Output
from documents.worker.limits import OUT_OF_MEMORY, USUAL_LIMITS, Limits
from protos.limits import FILE_BYTES_MAX
from protos.shared.logs import Logger

log = Logger(__name__)


ROOT = Path(__file__).resolve().parents[2]
"""The folder with our packages: site-packages, or a clone."""
IDLE_SECONDS = 60.0
LOADING_SECONDS_MAX = 120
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
_ENVIRONMENT = {"PYTHONPATH": str(ROOT)}

_in_worker = threading.Event()
_turns = threading.Semaphore(BLOCKING_JOBS_MAX)
"""Without it, each thread of a server could start a worker. The limits of the other jobs end the wait."""
_threads = ThreadPoolExecutor(16, "documents")
"""They wait for workers. In the default pool they would keep other work waiting."""
_idle: dict[_Worker, threading.Timer] = {}
"""The workers without a job, each with the timer that ends it. Whoever removes one owns it."""


class _Worker(subprocess.Popen[bytes]):
    """It forks for each job. It is not confined, so it reads only `control`, which no job has."""

    def __init__(self) -> None:
        self.control, theirs = socket.socketpair()
        self.control.settimeout(LOADING_SECONDS_MAX)
        nothing = subprocess.DEVNULL
        with theirs:
            super().__init__(
                _COMMAND,
                stdin=theirs.fileno(),
                stdout=nothing,
                stderr=nothing,
                env=_ENVIRONMENT,
                process_group=0,
            )

    @contextmanager
    def new_job(self, settings: bytes) -> Iterator[tuple[IO[bytes], IO[bytes]]]:
        """Yields the pipes to and from the job's process. They are its own, so it never sees another job."""
        with ExitStack() as stack:
            their_input, jobs = _pipe(stack)
            responses, their_output = _pipe(stack)
            with their_input, their_output, _reporting_end(self):
                message = SIZE.pack(len(settings)) + settings
                socket.send_fds(self.control, [message], [their_input.fileno(), their_output.fileno()])
                self.control.recv(1)  # macOS can lose a descriptor that is closed before it has arrived
            yield jobs, responses


def _pipe(stack: ExitStack) -> tuple[IO[bytes], IO[bytes]]:
    """Returns the ends for reading and writing. The stack closes them without a flush, which could block."""
    reading, writing = (stack.enter_context(end) for end in map(io.FileIO, os.pipe(), "rw", strict=False))
    return io.BufferedReader(reading), io.BufferedWriter(writing)


def run[T](job: partial[T], limits: Limits = USUAL_LIMITS, imports: Sequence[str] = ()) -> T:
    """The result of the job, which consists of plain values, dataclasses and enums. The worker keeps the
    job's module and `imports` loaded. Call it in a thread. Raises ExtractionError for every failure,
    except that of a LargeFile or an Output in the job."""
    if _in_worker.is_set():
        return job()
    with _turns, _worker() as process:
        return _exchange(process, job, limits, imports)


async def run_async[T](job: partial[T], limits: Limits = USUAL_LIMITS, imports: Sequence[str] = ()) -> T:
    """Like `run`. Cancelling it kills the worker."""
    with _worker() as process:
        return await asyncio.wrap_future(_threads.submit(_exchange, process, job, limits, imports))


@contextmanager
def _worker() -> Iterator[_Worker]:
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


def _take() -> _Worker:
    """The one that was used last, so that a second one runs only while jobs overlap."""
    with suppress(KeyError):
        while True:
            process, timer = _idle.popitem()
            timer.cancel()
            if process.poll() is None:
                return process
            _end(process)
    _log_once_if_unconfined()
    return _Worker()


@cache
def _log_once_if_unconfined() -> None:
    if not can_confine():
        log.info("files are decoded without a sandbox", sandbox_needs=NEEDS)


def _end_if_idle(process: _Worker) -> None:
    if _idle.pop(process, None):
        _end(process)


def _end(process: _Worker) -> None:
    if process.returncode is None:
        with suppress(OSError):
            os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    process.control.close()


def _exchange[T](process: _Worker, job: partial[T], limits: Limits, imports: Sequence[str]) -> T:
    """The alarms in the worker end the wait."""
    with process.new_job(pickle.dumps((limits, [job.func.__module__, *imports]))) as (jobs, responses):
        return _result_of(process, job, jobs, responses)


def _result_of[T](process: _Worker, job: partial[T], jobs: IO[bytes], responses: IO[bytes]) -> T:
    def read(size: int) -> bytes:
        if size > RESPONSE_BYTES_MAX or len(content := responses.read(size)) < size:
            raise EOFError
        return content

    pickler = _JobPickler(jobs)
    with _reporting_end(process):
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
def _reporting_end(process: _Worker) -> Iterator[None]:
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
        # getattr would load a lazy import.
        found = vars(sys.modules[module]).get(name) if sys.modules.get(module) else None
        is_ours = module.startswith(("documents.", "bot."))
        if isinstance(found, type) and (
            found is Counter or (is_ours and (is_dataclass(found) or issubclass(found, Enum)))
        ):
            return found
        raise pickle.UnpicklingError(name)
