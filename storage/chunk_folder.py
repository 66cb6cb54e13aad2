"""The contents of files on a node's disk: each chunk is `files/ab/abcd…`, named by its SHA-256."""

import hashlib
import os
import re
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Lock
from typing import Final

from storage.files import sync

SHARDS: Final = range(256)
"""There is a subfolder for each first byte of a digest."""
SYNCS_AT_ONCE = 16
_NAME: Final = re.compile("[0-9a-f]{64}")
_UNFINISHED: Final = ".new"


class ChunkFolder:
    """Any thread may use it. All methods but `read` raise OSError.

    Deleting has two steps, `mark` and `delete_marked`. A chunk that is written or kept in between stays.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self._lock = Lock()
        self._marked: set[bytes] = set()
        self._durable_folders: set[Path] = set()

    def path_of(self, key: bytes) -> Path:
        name = key.hex()
        return self.path.joinpath(name[:2], name)

    def write(self, chunks: Mapping[bytes, bytes]) -> None:
        """Returns when the chunks survive a power failure. None has its name before it is complete."""
        with self._lock:
            self._marked.difference_update(chunks)
            paths = [self.path_of(key) for key in chunks]
            for path, data in zip(paths, chunks.values(), strict=True):
                self._make(path.parent)
                flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
                with os.fdopen(os.open(path.with_suffix(_UNFINISHED), flags, 0o600), "wb") as file:
                    file.write(data)
            _sync_all([path.with_suffix(_UNFINISHED) for path in paths])
            for path in paths:
                path.with_suffix(_UNFINISHED).replace(path)
            _sync_all(sorted({path.parent for path in paths}))

    def read(self, key: bytes) -> bytes | None:
        """None if the chunk is missing or damaged."""
        try:
            data = self.path_of(key).read_bytes()
        except OSError:
            return None
        return data if hashlib.sha256(data).digest() == key else None

    def shards(self) -> list[int]:
        """Those that have a subfolder."""
        try:
            names = set(os.listdir(self.path))  # noqa: PTH208 -- several times as fast
        except FileNotFoundError:
            return []
        return [shard for shard in SHARDS if f"{shard:02x}" in names]

    def keys(self, shard: int) -> set[bytes]:
        """The chunks in a subfolder. Deletes what an interrupted write has left there."""
        folder, names = self._folder_of(shard), []
        with self._lock, suppress(FileNotFoundError):
            names = os.listdir(folder)  # noqa: PTH208 -- several times as fast
            for name in names:
                if name.endswith(_UNFINISHED):
                    (folder / name).unlink()
        return {bytes.fromhex(name) for name in names if _NAME.fullmatch(name)}

    def keep(self, shard: int, wanted: set[bytes]) -> set[bytes]:
        """Those of the chunks that are here. They are durable, even if their writer was killed."""
        with self._lock:
            self._marked -= wanted
        if found := wanted & self.keys(shard):
            sync(self._folder_of(shard))
        return found

    def mark(self, keys: Iterable[bytes]) -> None:
        with self._lock:
            self._marked.update(keys)

    def delete_marked(self, keys: Iterable[bytes]) -> None:
        """Deletes those of the chunks that are still marked, durably."""
        folders = set()
        for key in keys:
            with self._lock, suppress(FileNotFoundError):
                if key in self._marked:
                    self._marked.remove(key)
                    self.path_of(key).unlink()
                    folders.add(self._folder_of(key[0]))
        _sync_all(sorted(folders))

    def _folder_of(self, shard: int) -> Path:
        return self.path / f"{shard:02x}"

    def _make(self, folder: Path) -> None:
        if folder not in self._durable_folders or not folder.is_dir():
            if folder != self.path:
                self._make(self.path)
            folder.mkdir(mode=0o700, exist_ok=True)
            sync(folder.parent)
            self._durable_folders.add(folder)


def _sync_all(paths: list[Path]) -> None:
    """Syncs that wait together share a flush of the disk, and take a third of the time."""
    if min(len(paths), SYNCS_AT_ONCE) > 1:
        with ThreadPoolExecutor(SYNCS_AT_ONCE) as threads:
            list(threads.map(sync, paths))
    else:
        for path in paths:
            sync(path)
