"""Runs one of our programs in a process of its own, forked from one that has already imported its modules.

Importing takes a second, and most programs of a test need a tenth of that. Use `subprocess` to test the start
itself, or a variable that Python reads when it starts.
"""

import asyncio
import multiprocessing
import os
import sys
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from multiprocessing.process import BaseProcess
from pathlib import Path
from subprocess import CompletedProcess, TimeoutExpired
from tempfile import TemporaryDirectory

from tests.waiting import eventually

SECONDS_MAX = 300

_context = multiprocessing.get_context("forkserver")
_context.set_forkserver_preload(
    ["bot.__main__", "demo.__main__", "lms_cluster.lmsctl.commands", "tests.preloaded"]
)


def run(
    main: Callable[[], object], *words: str, said: str = "", cwd: Path = Path(), **variables: str
) -> CompletedProcess[str]:
    """Calls `main` as its installed command would. `said` is its standard input."""
    with TemporaryDirectory() as folder:
        stdin, stdout, stderr = streams = [Path(folder, name) for name in ("stdin", "stdout", "stderr")]
        stdin.write_text(said, "utf-8")
        process = _context.Process(target=_start, args=(main, words, streams, cwd, os.environ | variables))
        process.start()
        process.join(SECONDS_MAX)
        if process.exitcode is None:
            process.kill()
            process.join()
            raise TimeoutExpired(words, SECONDS_MAX)
        return CompletedProcess(words, process.exitcode, stdout.read_text("utf-8"), stderr.read_text("utf-8"))


@asynccontextmanager
async def running(
    main: Callable[[], object], *words: str, streams: Sequence[Path], **variables: str
) -> AsyncIterator[BaseProcess]:
    """Like `run`, for a program that runs beside the test. It is killed at the end. `streams` are the files
    or terminals for its standard input, output and error."""
    process = _context.Process(target=_start, args=(main, words, streams, Path(), os.environ | variables))
    await asyncio.to_thread(process.start)
    try:
        yield process
    finally:
        process.kill()
        await exit_status(process)


async def exit_status(process: BaseProcess) -> int | None:
    await eventually(lambda: not process.is_alive(), SECONDS_MAX)
    return process.exitcode


def _start(
    main: Callable[[], object],
    words: Sequence[str],
    streams: Sequence[Path],
    cwd: Path,
    environment: Mapping[str, str],
) -> None:
    sys.stdin.close()  # multiprocessing has replaced it
    if streams[0].is_char_device():
        os.setsid()  # the leader of a session gets a terminal by opening it; then Ctrl-C is a signal
    for descriptor, path in enumerate(streams):
        os.dup2(os.open(path, os.O_RDWR | os.O_CREAT), descriptor)
        os.set_inheritable(descriptor, True)
    sys.stdin = os.fdopen(0, encoding="utf-8")
    if os.isatty(1):
        sys.stdout = os.fdopen(1, "w", encoding="utf-8", closefd=False)  # now it writes each line at once
    sys.argv[1:] = words
    os.chdir(cwd)
    os.environ.clear()
    os.environ.update(environment)
    sys.exit(main())
