"""The PDFs that were made of office files. The bots of a machine share this cache on its disk."""

import asyncio
import math
import os
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path
from shutil import disk_usage, rmtree
from tempfile import mkdtemp
from typing import IO
from weakref import WeakValueDictionary

BYTES_MAX = 2 * 1024 * 1024 * 1024
FREE_BYTES_MIN = 512 * 1024 * 1024
UNUSED_SECONDS_MAX = 30 * 86_400
FAILURE_SECONDS = 3_600
"""A file that has failed is tried again after this time."""
WAITING_MAX = 50
AHEAD_MAX = 5
"""A file without a reader is left for later while so many wait."""
RUSH_SECONDS = 120
"""Hand-ins with shorter gaps are a rush."""

Convert = Callable[[Path], Awaitable[Path]]
"""It gets an empty folder, and returns the result in it. An empty result stands for a failure."""


class ConvertedFiles:
    def __init__(self, folder: Path) -> None:
        self._folder = folder.absolute()
        self._turn = asyncio.Lock()
        self._users: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self._running: dict[str, asyncio.Task[None]] = {}
        self._handed_in_at = -math.inf

    def note_hand_in(self, now: float) -> bool:
        """Returns whether there is time to convert it. In a rush, the students need the processor."""
        previous, self._handed_in_at = self._handed_in_at, now
        return now - previous >= RUSH_SECONDS

    def open(self, key: str) -> IO[bytes] | None:
        path = self._folder / key
        with suppress(OSError):
            if path.stat().st_size:
                os.utime(path)
            if time.time() - path.stat().st_mtime < FAILURE_SECONDS:
                return path.open("rb")
        return None

    def start(self, key: str, username: str, convert: Convert) -> asyncio.Task[None] | None:
        """Returns the conversion, which goes on if its reader leaves. None if there is no room for it.
        `username` is empty if it has no reader yet."""
        if key not in self._running and len(self._running) < (WAITING_MAX if username else AHEAD_MAX):
            with suppress(OSError):
                self._folder.mkdir(mode=0o700, exist_ok=True)
                if disk_usage(self._folder).free >= FREE_BYTES_MIN:
                    # `clear` removes this folder too, so work that is erased meanwhile is never stored.
                    own = Path(mkdtemp(dir=self._folder))
                    self._running[key] = asyncio.create_task(self._run(key, username, convert, own))
        return self._running.get(key)

    async def _run(self, key: str, username: str, convert: Convert, own: Path) -> None:
        """One file is converted at a time, and the users take turns."""
        try:
            async with self._users.setdefault(username, asyncio.Lock()), self._turn:
                with suppress(FileNotFoundError):
                    await asyncio.to_thread(self._keep, key, await convert(own))
        finally:
            del self._running[key]
            rmtree(own, ignore_errors=True)

    def _keep(self, key: str, result: Path) -> None:
        with result.open("rb") as file:
            os.fsync(file.fileno())
        result.rename(self._folder / key)
        self.sweep()

    def sweep(self) -> None:
        """Deletes the least recently used files beyond the limits, and what a killed bot has left."""
        with suppress(FileNotFoundError):
            found = [(path, path.stat()) for path in self._folder.iterdir()]
            total = 0
            for path, facts in sorted(found, key=lambda each: -each[1].st_mtime):
                total += facts.st_size
                is_old = time.time() - facts.st_mtime > UNUSED_SECONDS_MAX
                if path.is_file() and (is_old or total > BYTES_MAX):
                    path.unlink()
                elif is_old:
                    rmtree(path)

    def clear(self) -> None:
        rmtree(self._folder, ignore_errors=True)
