"""Limits the process that reads a file."""

import os
import resource
import sys
import time
from dataclasses import dataclass
from threading import Thread

OUT_OF_MEMORY = 71
"""The exit status of a process that has exceeded its memory limit."""
WATCH_SECONDS = 0.02


@dataclass(frozen=True, slots=True)
class Limits:
    """The limits of one job."""

    wall_seconds: float = 30.0
    cpu_seconds: int = 25
    memory_bytes: int = 1024 * 1024 * 1024


USUAL_LIMITS = Limits()


def limit_resources(cpu_seconds: int, memory_bytes: int) -> None:
    """Limits this process's CPU time and memory, and forbids writing files. A limit that the system refuses
    is skipped: the worker's alarm then bounds the time, and a thread the memory. macOS refuses RLIMIT_AS."""
    for limit, value in (
        (resource.RLIMIT_CPU, cpu_seconds),
        (resource.RLIMIT_FSIZE, 0),
        (resource.RLIMIT_CORE, 0),
    ):
        _set(limit, value)
    if not _set(resource.RLIMIT_AS, memory_bytes):
        # On Linux, the peak starts at the size of the parent process.
        Thread(target=_watch_memory, args=(max(memory_bytes, _peak_bytes()),), daemon=True).start()


def _set(limit: int, value: int) -> bool:
    """Sets a limit, and returns whether the system accepts it. A lower limit of the operator stays."""
    try:
        lowest = min([value, *(each for each in resource.getrlimit(limit) if each != resource.RLIM_INFINITY)])
        resource.setrlimit(limit, (lowest, lowest))
    except ValueError, OSError:
        return False
    return True


def _peak_bytes() -> int:
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else peak * 1024


def _watch_memory(memory_bytes: int) -> None:
    while _peak_bytes() <= memory_bytes:
        time.sleep(WATCH_SECONDS)
    os._exit(OUT_OF_MEMORY)
