"""Keeps the chunks that were last downloaded from the bucket, so that a class fetches a lecture once.

They are in one file without a name, which the system deletes when the node ends. So a stopped node has no
copy that an erasure would miss. Each chunk has a slot of its own in that file. Every read verifies the hash.
"""

import asyncio
import hashlib
import os
import threading
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, NamedTuple

from lms_cluster.node.health import free_bytes
from storage.state.blobs import CHUNK_BYTES_MAX

BYTES_MAX = 2 << 30
GROWS_ABOVE_FREE_BYTES = 3 << 30
EMPTIED_BELOW_FREE_BYTES = 2 << 30

ReadObjects = Callable[[Mapping[bytes, str]], Awaitable[dict[bytes, bytes | None]]]


class _Slot(NamedTuple):
    offset: int
    size: int


class ChunkCache:
    """Call `clear` at the end."""

    def __init__(self, folder: Path, read_objects: ReadObjects) -> None:
        self._folder = folder
        self._read_objects = read_objects
        self._file: IO[bytes] | None = None
        self._slots: OrderedDict[bytes, _Slot] = OrderedDict()
        """The least recently used comes first."""
        self._lock = threading.Lock()
        self._clearings = 0
        self._under_way: dict[str, asyncio.Task[bytes | None]] = {}

    async def read(self, objects: Mapping[bytes, str]) -> dict[bytes, bytes | None]:
        """Like `Bucket.read`. Downloads that need an object at the same time share one request."""
        for key, name in objects.items():
            if name not in self._under_way:
                self._under_way[name] = asyncio.create_task(self._read_one(key, name, self._clearings))
        found = await asyncio.gather(*(asyncio.shield(self._under_way[name]) for name in objects.values()))
        return dict(zip(objects, found, strict=True))

    async def clear(self) -> None:
        """A chunk that is being fetched is not kept either."""
        self._clearings += 1
        if self._file or self._under_way:
            await asyncio.to_thread(self._delete_file)

    async def give_way(self) -> None:
        """Frees the room if the disk is filling up."""
        if self._file and free_bytes(self._folder) < EMPTIED_BELOW_FREE_BYTES:
            await self.clear()

    async def _read_one(self, key: bytes, name: str, clearings: int) -> bytes | None:
        try:
            if kept := await asyncio.to_thread(self._load, key):
                return kept
            if data := (await self._read_objects({key: name}))[key]:
                await asyncio.to_thread(self._keep, key, data, clearings)
            return data
        finally:
            del self._under_way[name]

    def _load(self, key: bytes) -> bytes | None:
        data = b""
        with self._lock, suppress(OSError):
            if self._file and (slot := self._slots.get(key)):
                self._slots.move_to_end(key)
                data = os.pread(self._file.fileno(), slot.size, slot.offset)
        return data if hashlib.sha256(data).digest() == key else None

    def _keep(self, key: bytes, data: bytes, clearings: int) -> None:
        with self._lock, suppress(OSError):
            if clearings != self._clearings or (offset := self._offset_for(key)) is None:
                return
            self._slots[key] = _Slot(offset, len(data))
            self._file = self._file or TemporaryFile(dir=self._folder, buffering=0)  # noqa: SIM115
            os.pwrite(self._file.fileno(), data, offset)

    def _offset_for(self, key: bytes) -> int | None:
        if key in self._slots:
            return self._slots[key].offset
        end = len(self._slots) * CHUNK_BYTES_MAX
        if end < BYTES_MAX and free_bytes(self._folder) > GROWS_ABOVE_FREE_BYTES:
            return end
        return self._slots.popitem(last=False)[1].offset if self._slots else None

    def _delete_file(self) -> None:
        with self._lock:
            self._slots.clear()
            if self._file:
                self._file.close()
                self._file = None
