"""Runs the check in a worker, since the code is untrusted."""

import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from bot.replies.python_check.faults import Fault, faults_in_file, faults_in_message
from documents import worker
from documents.errors import ExtractionError
from documents.worker.limits import Limits

BYTES_MAX = 100_000
CPU_SECONDS_MAX = 2
MEMORY_BYTES_MAX = 512 * 1024 * 1024


async def check(sources: Sequence[str | bytes]) -> list[list[Fault]]:
    """The faults of each message (str) or file (bytes). The list ends where the sources exceed a limit. The
    caller sets the deadline: the worker ends when this is cancelled."""
    limits = Limits(cpu_seconds=CPU_SECONDS_MAX, memory_bytes=MEMORY_BYTES_MAX)
    found, used = [], 0.0
    with suppress(ExtractionError):
        for source in sources:
            faults, seconds = await worker.run_async(partial(_faults, source), limits)
            found.append(faults)
            if (used := used + seconds) > CPU_SECONDS_MAX:
                break
    return found


def _faults(source: str | bytes) -> tuple[list[Fault], float]:
    """Also returns the CPU time of the job."""
    faults = faults_in_message(source) if isinstance(source, str) else faults_in_file(source)
    return faults, time.process_time()
