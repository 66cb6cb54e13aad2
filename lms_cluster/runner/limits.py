"""The limits of a run, and the meter that adds up what all its processes use."""

import os
import re
import time
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from typing import Final

from protos.limits import RUN_LIMITS_DEFAULT

MB: Final = 1024 * 1024
FILES_MAX: Final = 20_000
"""Even an empty file takes memory."""

_TICKS_PER_SECOND: Final = os.sysconf("SC_CLK_TCK")
_CPU_FIELDS: Final = slice(11, 15)
"""In /proc/PID/stat after the name: the user and system time of the process and of its ended children."""
_RESIDENT: Final = re.compile(rb"^(?:RssAnon|RssShmem|VmSwap):\s+(\d+) kB", re.MULTILINE)
_PROPORTIONAL: Final = re.compile(rb"^(?:Pss_Anon|Pss_Shmem|SwapPss):\s+(\d+) kB", re.MULTILINE)
_PAGE_TABLES: Final = re.compile(rb"^VmPTE:\s+(\d+) kB", re.MULTILINE)


class Limit(Enum):
    TIME = auto()
    MEMORY = auto()
    PROCESSES = auto()
    DISK = auto()
    OUTPUT = auto()


@dataclass(frozen=True, slots=True)
class Limits:
    """Each holds for all processes of a run together."""

    seconds: float = RUN_LIMITS_DEFAULT["seconds"]
    memory_mb: int = RUN_LIMITS_DEFAULT["memory_megabytes"]
    processes: int = RUN_LIMITS_DEFAULT["processes"]
    """Threads count too."""
    disk_mb: int = RUN_LIMITS_DEFAULT["disk_megabytes"]
    output_mb: int = 8


class Meter:
    """Measures a run through its own /proc, which lists only its processes. `root` is its open root."""

    def __init__(self, root: int, limits: Limits) -> None:
        self._root = root
        self._limits = limits
        self._started = time.monotonic()
        self._delays: dict[str, int] = {}
        self._waited = 0.0
        self._had_too_much_memory = False

    def exceeded(self) -> Limit | None:
        threads = {pid: self._numbers(f"proc/{pid}/task") for pid in self._numbers("proc")}
        paths = {pid: [f"proc/{pid}/task/{tid}" for tid in tids] for pid, tids in threads.items()}
        if sum(map(len, paths.values())) > self._limits.processes:
            return Limit.PROCESSES
        # Between vfork and exec, a child appears to have all the memory of its parent once more.
        had_too_much, self._had_too_much_memory = self._had_too_much_memory, self._has_too_much_memory(paths)
        if had_too_much and self._had_too_much_memory:
            return Limit.MEMORY
        if self.is_disk_full():
            return Limit.DISK
        return Limit.TIME if self._seconds(paths) > self._limits.seconds else None

    def is_disk_full(self) -> bool:
        disk = os.statvfs(self._root)
        return disk.f_bavail == 0 or disk.f_files - disk.f_ffree > FILES_MAX

    def _seconds(self, paths: dict[str, list[str]]) -> float:
        """The CPU time, or the elapsed time without the waits for a CPU: a busy machine costs no points."""
        ticks = sum(
            int(field)
            for pid in paths
            for field in self._read(f"proc/{pid}/stat").rpartition(b")")[2].split()[_CPU_FIELDS]
        )
        delays = {
            path: int(fields[1])
            for each in paths.values()
            for path in each
            if (fields := self._read(f"{path}/schedstat").split())
        }
        longest = max([0, *(delay - self._delays.get(path, 0) for path, delay in delays.items())])
        self._delays = delays
        elapsed = time.monotonic() - self._started
        self._waited = min(elapsed, self._waited + longest / 1e9)
        return max(ticks / _TICKS_PER_SECOND, elapsed - self._waited)

    def _has_too_much_memory(self, paths: dict[str, list[str]]) -> bool:
        # The last thread, because the first one shows no memory once it has ended.
        statuses = {each[-1]: self._read(f"{each[-1]}/status") for each in paths.values() if each}
        allowed = self._limits.memory_mb * MB - sum(_bytes(_PAGE_TABLES, each) for each in statuses.values())
        if sum(_bytes(_RESIDENT, each) for each in statuses.values()) <= allowed:
            return False
        return sum(map(self._share_of_memory, statuses)) > allowed

    def _share_of_memory(self, path: str) -> int:
        """Slow, but counts pages once that several processes share. A process that hides its share counts
        in full, unless it has ended meanwhile."""
        share = _bytes(_PROPORTIONAL, self._read(f"{path}/smaps_rollup"))
        return share or _bytes(_RESIDENT, self._read(f"{path}/status"))

    def _numbers(self, folder: str) -> list[str]:
        """The numbered entries of a folder; none if its process has ended."""
        with suppress(FileNotFoundError, ProcessLookupError):
            opened = os.open(folder, os.O_RDONLY | os.O_DIRECTORY, dir_fd=self._root)
            try:
                return [name for name in os.listdir(opened) if name.isdigit()]  # noqa: PTH208
            finally:
                os.close(opened)
        return []

    def _read(self, path: str) -> bytes:
        with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            opened = os.open(path, os.O_RDONLY, dir_fd=self._root)
            try:
                return os.read(opened, 8192)
            finally:
                os.close(opened)
        return b""


def _bytes(fields: re.Pattern[bytes], text: bytes) -> int:
    return 1024 * sum(map(int, fields.findall(text)))
