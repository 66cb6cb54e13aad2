"""When a backup last reached another machine or a bucket. One on a machine of the course does not count.

A backup is made from any node, also without a majority, so this is not in the log. Each node keeps the time
in a file, and learns later times from the status of the others.
"""

import json
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Final

from protos.lms_pb2 import BackupTimes

FILE: Final = "last-backup.json"
AHEAD_MS_MAX: Final = 3_600_000
"""A time that is further in the future came from a wrong clock, and would hide missing backups."""


class BackupRecord:
    def __init__(self, folder: Path, clock: Callable[[], float]) -> None:
        """`clock` returns Unix time in seconds."""
        self._file = folder / FILE
        self._clock = clock
        self._times = BackupTimes()
        with suppress(OSError, TypeError, ValueError):  # missing, or being written when the power failed
            stored = dict(json.loads(self._file.read_bytes()))
            self._times = BackupTimes(
                remote_ms=stored.get("remote_ms", 0), since_ms=stored.get("since_ms", 0)
            )
        self.learn(BackupTimes(since_ms=self._now_ms()))

    @property
    def times(self) -> BackupTimes:
        return self._merged(BackupTimes())

    def made(self) -> None:
        self.learn(BackupTimes(remote_ms=self._now_ms()))

    def learn(self, other: BackupTimes) -> None:
        if (times := self._merged(other)) != self._times:
            self._times = times
            with suppress(OSError):  # a full disk: the other nodes know it too
                self._file.write_text(json.dumps({"remote_ms": times.remote_ms, "since_ms": times.since_ms}))

    def _merged(self, other: BackupTimes) -> BackupTimes:
        now, both = self._now_ms(), (self._times, other)
        possible = range(1, now + AHEAD_MS_MAX)
        return BackupTimes(
            remote_ms=max((each.remote_ms for each in both if each.remote_ms in possible), default=0),
            since_ms=min((each.since_ms for each in both if each.since_ms in possible), default=now),
        )

    def _now_ms(self) -> int:
        return int(self._clock() * 1000)
