"""How many workers a run has, which of them runs which tests, and in which order."""

import os
import zlib
from itertools import chain
from pathlib import Path

import pytest
from xdist.scheduler import LoadFileScheduling

WITH_PYTORCH = (
    "tests/tutor/backends/test_cross_encoder.py",
    "tests/tutor/backends/test_embedder.py",
    "tests/tutor/backends/test_multilingual.py",
    "tests/tutor/evaluation/test_replies.py",
    "tests/tutor/evaluation/test_run.py",
    "tests/tutor/service/test_hub_loader.py",
    "tests/tutor/service/test_loading.py",
    "tests/tutor/test_command_line.py",
    "tests/tutor/test_short_answers.py",
    "tests/tutor/training/",
)
GROUPS = (
    WITH_PYTORCH,
    ("tests/system/",),
    ("tests/names/",),
    ("tests/cards/",),
    ("tests/storage/faults/",),
    ("tests/lms_cluster/bucket/",),
)
"""One worker runs each group, because its files share what takes seconds to prepare: the import of PyTorch,
the processes from which nodes are forked, an S3 server, or a filled classroom."""
FIRST = (
    *chain(*GROUPS),
    "tests/chaos/test_chaos.py",
    "tests/bot/web/browser/test_desk.py",
    "tests/bot/web/browser/test_desk_decisions.py",
    "tests/bot/web/test_viewer.py",
    "tests/simulation/test_files.py",
    "tests/secrecy/",
    "tests/main_buttons/",
    "tests/undo/test_every_reversible_write.py",
    "tests/transcripts/test_over_solo.py",
    "tests/understanding/test_no_write_without_a_tap.py",
)
"""The groups and files that take longest."""
LAST = ("tests/bot/commands/", "tests/lms_cluster/classroom/", "tests/raft/core/")
"""Short files that never wait, so that all workers end together."""
WORKERS_MAX = 6


class Scheduling(LoadFileScheduling):
    def _split_scope(self, nodeid: str) -> str:
        return next((paths[0] for paths in GROUPS if nodeid.startswith(paths)), super()._split_scope(nodeid))


def position(nodeid: str) -> tuple[bool, bool, int]:
    """A sort key that mixes the folders, so that some workers compute while others wait for processes."""
    file = nodeid.partition("::")[0]
    return not file.startswith(FIRST), file.startswith(LAST), zlib.crc32(file.encode())


def worker_count(config: pytest.Config, *, is_quick: bool) -> int:
    """Two more than CPUs, because tests wait for a third of their time. Still more would slow down those that
    use real time. A quick run has one for each CPU: its tests hardly wait, and each worker has to import them
    all. 0 means no workers."""
    paths = {Path(argument.partition("::")[0]) for argument in config.args}
    is_one_file = len(paths) == 1 and paths.pop().is_file()
    # Workers cannot print, and one could read a transcript while another records it.
    if is_one_file or config.getoption("capture") == "no" or config.getoption("record", default=False):
        return 0
    cpus = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return min(WORKERS_MAX, cpus if is_quick else cpus + 2)
