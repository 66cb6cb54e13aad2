"""Measures how fast a node's disk fills, whoever writes to it. A course grows in bursts at its due dates, so
the forecast is no daily rate: the next two weeks will need as much as the last two."""

import json
from contextlib import suppress
from pathlib import Path
from typing import Final

from protos.problems import DAY_SECONDS

FILE: Final = "disk-growth.json"
DAYS: Final = 14
RELIEF: Final = 1.5
"""The warning ends with so many times the needed room. Otherwise temporary files would turn it on and off."""


class DiskGrowth:
    def __init__(self, folder: Path) -> None:
        self.used = 0
        """The bytes by which the room has shrunk within DAYS."""
        self.is_running_out = False
        self._file = folder / FILE
        self._most_room: dict[int, int] = {}
        """By the number of the day."""
        with suppress(OSError, TypeError, ValueError):  # missing, or being written when the power failed
            self._most_room = {int(day): int(room) for day, room in json.loads(self._file.read_bytes())}

    def record(self, room: int, now: float) -> None:
        """`room` is the bytes that the node can still use, `now` Unix time. Writes a file once a day."""
        today = int(now // DAY_SECONDS)
        is_new_day = today not in self._most_room
        self._most_room = {day: most for day, most in self._most_room.items() if 0 <= today - day <= DAYS}
        self._most_room[today] = max(room, self._most_room.get(today, room))
        self.used = max(self._most_room.values()) - room
        self.is_running_out = room < self.used * (RELIEF if self.is_running_out else 1)
        if is_new_day:
            with suppress(OSError):  # a full disk has its own alarm
                self._file.write_text(json.dumps(list(self._most_room.items())))
