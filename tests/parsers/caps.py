"""Runs a parser with limited memory and CPU time. For the main thread of a process of its own."""

import resource
import signal
import time
import traceback
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from tests.parsers.targets import REFUSALS, Parser

MEMORY_BYTES = 512 * 1024 * 1024
"""Beyond what the process has at its start."""
CPU_SECONDS = 10.0
"""For one input. It ends a parser that hangs; most inputs take a millisecond."""

_ROOT = Path(__file__).parents[2]
_PACKAGES = tuple(f"{_ROOT / name}/" for name in ("bot", "documents", "lms_cluster", "protos"))


class OutOfTime(BaseException):
    """No `except Exception` of a parser catches it."""


@dataclass(frozen=True, slots=True)
class Result:
    cpu_seconds: float
    fault: str
    """The error and the line of our code; empty if the input was read or refused with a reason."""


def limit_memory() -> None:
    """Only on Linux: macOS has no such limit."""
    with suppress(FileNotFoundError):
        used = int(Path("/proc/self/statm").read_text().split()[0]) * resource.getpagesize()
        resource.setrlimit(resource.RLIMIT_AS, (used + MEMORY_BYTES, used + MEMORY_BYTES))


def run(parser: Parser, given: object, cpu_seconds: float = CPU_SECONDS) -> Result:
    signal.signal(signal.SIGPROF, _interrupt)
    started, fault = time.thread_time(), ""
    try:
        signal.setitimer(signal.ITIMER_PROF, cpu_seconds)
        try:
            parser.read(given)
        finally:
            signal.setitimer(signal.ITIMER_PROF, 0)
    except REFUSALS as refusal:
        if isinstance(refusal.__context__, MemoryError):
            fault = _described(refusal.__context__)
    except (Exception, OutOfTime) as error:
        fault = _described(error)
    return Result(time.thread_time() - started, fault)


def _interrupt(_signal: int, _frame: object) -> None:
    raise OutOfTime


def _described(error: BaseException) -> str:
    frames = traceback.extract_tb(error.__traceback__)
    last = next((each for each in reversed(frames) if each.filename.startswith(_PACKAGES)), frames[-1])
    return f"{type(error).__name__} at {last.filename.removeprefix(f'{_ROOT}/')}:{last.lineno}"
