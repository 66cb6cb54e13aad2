"""The worker. It loads libraries once, and forks for each job: so every file is read under limits of its own,
and leaves nothing behind for the next one."""

from __future__ import annotations

import gc
import os
import pickle
import signal
import sys
from functools import partial
from importlib import import_module
from typing import IO

from documents.errors import ExtractionError
from documents.formats import readers
from documents.large_files import PART_BYTES_MAX, LargeFile, Output
from documents.worker import ACCESS, BY_SIGNAL, SIZE, _in_worker
from documents.worker.limits import OUT_OF_MEMORY, Limits, limit_resources

LOADING_SECONDS_MAX = 120


def serve() -> None:
    """Ends with its input."""
    _in_worker.set()
    sys.modules["numpy"] = None  # type: ignore[assignment]  # openpyxl would load it, and needs none of it
    # A library that prints must not corrupt the response.
    responses = os.dup(sys.stdout.fileno())
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    # Without a buffer, so that only the child reads the job.
    while size := os.read(sys.stdin.fileno(), SIZE.size):
        limits, modules = pickle.loads(os.read(sys.stdin.fileno(), *SIZE.unpack(size)))  # noqa: S301
        _load(modules)
        if not (child := os.fork()):
            try:
                _do_job(limits, responses)
                os._exit(0)
            except BaseException as error:
                os._exit(OUT_OF_MEMORY if isinstance(error, MemoryError) else 1)
        if status := os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]):
            os._exit(status if status > 0 else BY_SIGNAL - status)  # the pipes can have the rest of that job


def _load(modules: list[str]) -> None:
    signal.alarm(LOADING_SECONDS_MAX)
    readers()
    for name in modules:
        import_module(name)
    gc.freeze()
    signal.alarm(0)


def _do_job(limits: Limits, responses: int) -> None:
    signal.setitimer(signal.ITIMER_REAL, limits.wall_seconds)
    limit_resources(limits.cpu_seconds, limits.memory_bytes)
    with os.fdopen(responses, "wb") as output:
        job = _JobUnpickler(output).load()
        try:
            response = pickle.dumps((job(), "", {}))
        except ExtractionError as error:
            response = pickle.dumps((None, error.reason, error.values))
        output.writelines([SIZE.pack(len(response)), response])


class _JobUnpickler(pickle.Unpickler):
    """Connects the job's large files and outputs to the caller."""

    def __init__(self, output: IO[bytes]) -> None:
        super().__init__(sys.stdin.buffer)
        self._output = output

    def persistent_load(self, described: tuple[int, int | None]) -> LargeFile | Output:
        number, size = described
        if size is None:
            return Output(partial(self._write, number))
        return LargeFile(size, partial(self._read, number))

    def _read(self, number: int, offset: int, length: int) -> bytes:
        self._output.write(SIZE.pack(0) + ACCESS.pack(number, offset, length))
        self._output.flush()
        try:
            return sys.stdin.buffer.read(length)
        except MemoryError:
            os._exit(OUT_OF_MEMORY)  # the part is still in the pipe, and must never be taken for a job

    def _write(self, number: int, data: bytes) -> None:
        for start in range(0, len(data), PART_BYTES_MAX):
            part = data[start : start + PART_BYTES_MAX]
            self._output.writelines([SIZE.pack(0), ACCESS.pack(number, 0, len(part)), part])


if __name__ == "__main__":
    serve()
