"""Runs three nodes and the web chat of any checkout.

That checkout runs this file with its own modules, so the imports below must exist there too.
"""

import asyncio
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from bench.cluster import cpu_seconds
from bench.large_class import Size, write_class
from bench.prepared_state import install_state
from lms_cluster.dev_cluster.cluster import LocalCluster

IDLE_SECONDS = 10.0
REST_SECONDS = 0.03
"""After a step, followers apply its last write."""


@dataclass
class Servers:
    url: str
    pids: list[int]
    idle_share: float = 0.0
    """Of one core."""

    async def measure_idle(self) -> None:
        cpu, start = self._cpu_seconds(), time.perf_counter()
        await asyncio.sleep(IDLE_SECONDS)
        self.idle_share = (self._cpu_seconds() - cpu) / (time.perf_counter() - start)

    async def cpu_ms_of(self, step: Callable[[], Awaitable[object]]) -> float:
        cpu, start = self._cpu_seconds(), time.perf_counter()
        await step()
        await asyncio.sleep(REST_SECONDS)
        return 1000 * (self._cpu_seconds() - cpu - self.idle_share * (time.perf_counter() - start))

    def _cpu_seconds(self) -> float:
        return sum(map(cpu_seconds, self.pids))


@contextmanager
def running(checkout: Path, snapshot: Path, size: Size) -> Iterator[Servers]:
    """If the snapshot of the class does not exist, the checkout writes it."""
    own_python = checkout / ".venv/bin/python"
    python = own_python if own_python.exists() else sys.executable
    command = [str(python), "-P", __file__, str(snapshot), *map(str, size)]
    environment = {**os.environ, "PYTHONPATH": str(checkout)}
    with subprocess.Popen(
        command, cwd=checkout, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        assert process.stdout is not None
        yield Servers(*json.loads(process.stdout.readline() or sys.exit(f"{checkout} has failed.")))


def serve(snapshot: Path, size: Size) -> None:
    """Prints the address and the processes, and ends with the input."""
    if not snapshot.exists():
        snapshot.parent.mkdir(parents=True, exist_ok=True)
        write_class(snapshot, size)
    with tempfile.TemporaryDirectory() as folder:
        cluster = LocalCluster.create(Path(folder), 3)
        install_state(cluster.config, snapshot)
        try:
            cluster.start(with_tutor=False)
            url = cluster.start_web().url
            pids = [each.pid() for each in (*cluster.nodes.values(), cluster.web.process)]
            print(json.dumps([url, pids]), flush=True)
            sys.stdin.read()
        finally:
            cluster.stop()


if __name__ == "__main__":
    serve(Path(sys.argv[1]), Size(*map(int, sys.argv[2:])))
