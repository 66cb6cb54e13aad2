"""How long a node takes to start, and its memory: `python -m bench.startup [--entries N]`. Only on Linux.

Measures a single node with an empty log, with a log of N applied entries, and with the same log compacted if
it is long enough; with `--entries 0` only the first. The least that any node needs is a Python process that
has imported gRPC. Prints a table and a line of JSON.
"""

import argparse
import json
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from bench.history import write_log, write_state
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.node.data_dir import initial_membership
from raft.runtime.compaction import CompactionPolicy
from storage.files import LOG_FILE, STATE_FILE

STARTS = 5
COMPACTION_SECONDS_MAX = 120.0


def import_grpc() -> dict[str, float]:
    """The same figures for a process that only imports gRPC. Medians."""
    program = "import grpc.aio, sys; print(open('/proc/self/status').read()); sys.stdout.flush()"
    figures = []
    for _ in range(STARTS):
        started = time.perf_counter()
        status = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)
        figures.append((time.perf_counter() - started, _resident_mb(status.stdout)))
    seconds, memory = zip(*figures, strict=True)
    return {"start_s": statistics.median(seconds), "resident_mb": statistics.median(memory)}


def _resident_mb(status: str) -> float:
    """`status`: the content of /proc/PID/status."""
    kilobytes = next(line for line in status.splitlines() if line.startswith("VmRSS")).split()[1]
    return int(kilobytes) / 1024


def start(cluster: LocalCluster) -> tuple[float, float]:
    """Seconds until the node is ready, and its memory in MB."""
    process = cluster.node("n1")
    started = time.perf_counter()
    process.start()
    cluster.wait_ready([process], [cluster.address("n1")])
    seconds = time.perf_counter() - started
    return seconds, _resident_mb(Path(f"/proc/{process.pid()}/status").read_text())


def measure(cluster: LocalCluster, initial_data: Path | None = None) -> dict[str, float]:
    """Medians. `initial_data` replaces the node's data before every start, because a running node changes
    it."""
    data = cluster.config.node("n1").data
    figures = []
    for _ in range(STARTS):
        if initial_data is not None:
            shutil.rmtree(data)
            shutil.copytree(initial_data, data)
        figures.append(start(cluster))
        cluster.node("n1").stop()
    seconds, memory = zip(*figures, strict=True)
    return {"start_s": statistics.median(seconds), "resident_mb": statistics.median(memory)}


def compact(cluster: LocalCluster) -> None:
    """Run the node until it has compacted its log. Raises TimeoutError."""
    start(cluster)
    deadline = time.monotonic() + COMPACTION_SECONDS_MAX
    while not (view := cluster.status("n1")) or view.first_index == 1:
        if time.monotonic() > deadline:
            raise TimeoutError("the node did not compact its log")
        time.sleep(0.1)
    cluster.node("n1").stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--entries", type=int, default=200_000)
    entries = parser.parse_args().entries
    figures = {"only gRPC": import_grpc()}
    with tempfile.TemporaryDirectory() as folder:
        cluster = LocalCluster.create(Path(folder) / "cluster", 1)
        try:
            figures["empty"] = measure(cluster)
            if entries:
                history = Path(folder) / "history"
                history.mkdir()
                write_log(history / LOG_FILE, initial_membership(cluster.config), entries)
                write_state(history / STATE_FILE, entries, 0)
                figures["whole log"] = measure(cluster, history)
            if entries > 2 * CompactionPolicy().tail_entries:
                compact(cluster)
                figures["compacted"] = measure(cluster)
        finally:
            cluster.stop()
    empty = figures["empty"]
    print(f"{'log':14}{'start s':>12}{'x empty':>9}{'MB':>8}{'x empty':>9}")
    for name, each in figures.items():
        seconds, memory = each["start_s"], each["resident_mb"]
        print(
            f"{name:14}{seconds:>12.2f}{seconds / empty['start_s']:>9.2f}"
            f"{memory:>8.0f}{memory / empty['resident_mb']:>9.2f}"
        )
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
