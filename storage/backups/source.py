"""What a backup needs from a running node."""

import hashlib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final, Protocol

ATTEMPTS: Final = 5

RequireRoom = Callable[[int], None]
"""Raises an error unless so many further bytes fit."""


class Source(Protocol):
    def write_database(self, path: Path) -> None:
        """Writes a new, verified snapshot."""

    def read_chunks(self, keys: Sequence[bytes]) -> Mapping[bytes, bytes | None]:
        """Leaves out the chunks that were deleted, and has None for those that no node can read."""


class FilesDeleted(Exception):
    """The node has deleted a file since the snapshot."""


def fetch(source: Source, keys: Sequence[bytes]) -> dict[bytes, bytes]:
    """Those of the chunks that can be read, verified. Raises FilesDeleted."""
    found = source.read_chunks(keys) if keys else {}
    if any(key not in found for key in keys):
        raise FilesDeleted
    return {key: data for key, data in found.items() if data and hashlib.sha256(data).digest() == key}


def with_snapshot(source: Source, path: Path, add_contents: Callable[[], None]) -> None:
    """A backup must not delay an erasure, so it takes a newer snapshot if a file has gone. Raises
    FilesDeleted if that happens every time."""
    for _ in range(ATTEMPTS):
        path.unlink(missing_ok=True)
        source.write_database(path)
        with suppress(FilesDeleted):
            add_contents()
            return
    raise FilesDeleted
