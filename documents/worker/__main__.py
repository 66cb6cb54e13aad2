"""The worker. It loads libraries once, and forks for each job: so every file is read in a sandbox and under
limits of its own, and leaves nothing behind for the next one."""

import gc
import mimetypes
import os
import pickle
import signal
import socket
import sys
from contextlib import suppress
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import IO

from documents.confinement import can_confine, confine
from documents.errors import ExtractionError
from documents.formats import readers
from documents.large_files import PART_BYTES_MAX, LargeFile, Output
from documents.worker import ACCESS, BY_SIGNAL, LOADING_SECONDS_MAX, SIZE, _in_worker
from documents.worker.limits import OUT_OF_MEMORY, Limits, limit_resources

PACKAGES = ("bot", "documents", "protos")


def serve() -> None:
    """Ends with its input."""
    _in_worker.set()
    sys.modules["numpy"] = None  # type: ignore[assignment]  # openpyxl would load it, and needs none of it
    readable = _libraries() if can_confine() else None
    control = socket.socket(fileno=sys.stdin.fileno())
    while True:
        size, pipes, _flags, _address = socket.recv_fds(control, SIZE.size, 2)
        if not size:
            return
        limits, modules = pickle.loads(control.recv(SIZE.unpack(size)[0], socket.MSG_WAITALL))  # noqa: S301
        control.sendall(b"\0")
        _load(modules)
        if not (child := os.fork()):
            try:
                jobs, responses = pipes
                os.dup2(jobs, sys.stdin.fileno())  # this closes `control`
                if readable is not None:
                    confine(readable)
                _do_job(limits, responses)
                os._exit(0)
            except BaseException as error:
                os._exit(OUT_OF_MEMORY if isinstance(error, MemoryError) else 1)
        if status := _exit_status(child, limits.wall_seconds):
            os._exit(status if status > 0 else BY_SIGNAL - status)
        for pipe in pipes:
            os.close(pipe)


def _libraries() -> list[str]:
    """Returns the paths that a job can read. Not all of `sys.path`: a clone also has a classroom's data."""
    of_python = Path(os.__file__).parents[1]  # with the shared libraries that it brings
    installed = [folder for folder in sys.path if any(Path(folder).glob("*.dist-info"))]
    own = [folder for name in PACKAGES for folder in import_module(name).__path__]
    # openpyxl reads the system's lists of media types, and fails if one exists that it cannot open.
    return [str(of_python), *installed, *own, *map(str, mimetypes.knownfiles)]


def _exit_status(child: int, wall_seconds: float) -> int:
    """Waits for the job, and kills it when its time is up. It could ignore an alarm of its own."""

    def kill(*_arguments: object) -> None:
        with suppress(ProcessLookupError):
            os.kill(child, signal.SIGKILL)

    signal.signal(signal.SIGALRM, kill)
    signal.setitimer(signal.ITIMER_REAL, wall_seconds)
    _pid, status = os.waitpid(child, 0)
    signal.setitimer(signal.ITIMER_REAL, 0)
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    return os.waitstatus_to_exitcode(status)


def _load(modules: list[str]) -> None:
    signal.alarm(LOADING_SECONDS_MAX)
    readers()
    for name in modules:
        import_module(name)
    gc.freeze()
    signal.alarm(0)


def _do_job(limits: Limits, responses: int) -> None:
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
            os._exit(OUT_OF_MEMORY)  # the part is still in the pipe, and must never be taken for another

    def _write(self, number: int, data: bytes) -> None:
        for start in range(0, len(data), PART_BYTES_MAX):
            part = data[start : start + PART_BYTES_MAX]
            self._output.writelines([SIZE.pack(0), ACCESS.pack(number, 0, len(part)), part])


if __name__ == "__main__":
    serve()
