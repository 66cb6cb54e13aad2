"""Runs the check in a separate process with limits, since the code is untrusted."""

from __future__ import annotations

import asyncio
import json
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import astuple
from pathlib import Path
from subprocess import DEVNULL, PIPE

from bot.python_check.faults import Fault, faults_in_file, faults_in_message
from documents.worker.limits import limit_resources

BYTES_MAX = 100_000
CPU_SECONDS_MAX = 2
MEMORY_BYTES_MAX = 512 * 1024 * 1024

_ENVIRONMENT = {"PYTHONPATH": str(Path(__file__).resolve().parents[2])}


async def check(sources: Sequence[str | bytes]) -> list[list[Fault]]:
    """The faults of each message (str) or file (bytes). The list ends before one that exceeds a limit of the
    process. The caller sets the deadline: the process ends when this is cancelled."""
    request = [{"message": each} if isinstance(each, str) else {"file": each.hex()} for each in sources]
    command = [sys.executable, "-B", "-P", "-m", __name__, str(CPU_SECONDS_MAX), str(MEMORY_BYTES_MAX)]
    process = await asyncio.create_subprocess_exec(
        *command, stdin=PIPE, stdout=PIPE, stderr=DEVNULL, env=_ENVIRONMENT
    )
    try:
        printed, _errors = await process.communicate(json.dumps(request).encode())
    finally:
        with suppress(ProcessLookupError):
            process.kill()
        await process.wait()
    return [[Fault(*each) for each in json.loads(line)] for line in printed.split(b"\n")[:-1]]


def main() -> None:
    limit_resources(cpu_seconds=int(sys.argv[1]), memory_bytes=int(sys.argv[2]))
    for each in json.load(sys.stdin):
        if "file" in each:
            found = faults_in_file(bytes.fromhex(each["file"]))
        else:
            found = faults_in_message(each["message"])
        print(json.dumps([astuple(fault) for fault in found]), flush=True)


if __name__ == "__main__":
    main()
