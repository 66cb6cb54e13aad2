"""A cgroup (version 2) for each run, below the runner's own. The kernel then bounds memory that the meter
does not see, and gives each run the same share of the CPUs."""

import os
import secrets
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Self

from lms_cluster.runner.limits import MB, Limits

_ROOT: Final = Path("/sys/fs/cgroup")


@dataclass(frozen=True, slots=True)
class Cgroup:
    folder: Path

    @classmethod
    def delegated(cls) -> Self:
        """Prepares the cgroup of this process, in which it must be alone. Raises OSError."""
        lines = Path("/proc/self/cgroup").read_text().splitlines()
        folder = _ROOT / next((line.removeprefix("0::/") for line in lines if line.startswith("0::/")), "")
        controllers = {"memory", "cpu"} & set((folder / "cgroup.controllers").read_text().split())
        if "memory" not in controllers:
            raise OSError(f"{folder} has no memory controller")
        if (folder / "cgroup.procs").read_text().split() != [str(os.getpid())]:
            raise OSError(f"{folder} has other processes")
        # A cgroup that passes controllers on may have no processes itself.
        (folder / "runner").mkdir(exist_ok=True)
        (folder / "runner" / "cgroup.procs").write_text("0")
        (folder / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in sorted(controllers)))
        return cls(folder)

    @contextmanager
    def for_run(self, limits: Limits, input_bytes: int) -> Iterator[Cgroup]:
        """Raises OSError."""
        folder = self.folder / f"run-{secrets.token_hex(6)}"
        folder.mkdir()
        try:
            # The files of a run are in memory too.
            (folder / "memory.max").write_text(str((limits.memory_mb + limits.disk_mb) * MB + input_bytes))
            if (folder / "memory.swap.max").exists():
                (folder / "memory.swap.max").write_text("0")
            yield Cgroup(folder)
        finally:
            with suppress(OSError):  # its processes were killed, but have not ended yet
                folder.rmdir()

    def entering(self) -> list[str]:
        """The start of a command that runs in this cgroup."""
        return ["/bin/sh", "-c", 'echo 0 >"$0" && exec "$@"', str(self.folder / "cgroup.procs")]

    def ran_out_of_memory(self) -> bool:
        """Whether it reached its own limit, as opposed to that of the machine."""
        return _counter(self.folder / "memory.events", "oom") > 0


def kills_for_memory(cgroup: Cgroup | None) -> int:
    """How many processes the kernel has killed for lack of memory, in the cgroup or on the whole machine."""
    return _counter(cgroup.folder / "memory.events" if cgroup else Path("/proc/vmstat"), "oom_kill")


def _counter(file: Path, name: str) -> int:
    return int(dict(line.split() for line in file.read_text().splitlines()).get(name, 0))
