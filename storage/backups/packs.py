"""The format of an incremental backup, a folder:

classroom.db   a snapshot
NAME.pack      chunks, one after the other. Backups share a pack through hard links
packs.jsonl    a line for each pack, with its entries and when it was last read

An entry is a chunk's SHA-256 and its size in four bytes. NAME is the SHA-256 of a pack's entries.
"""

import hashlib
import json
import os
import struct
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Final

from storage.files import sync, write_atomically

INDEX_FILE: Final = "packs.jsonl"
DAMAGE_MARK: Final = "damaged"
"""A verification leaves this file, so that the next backup reads and repairs all packs."""
_ENTRY: Final = struct.Struct(">32sI")


@dataclass(eq=False)
class Pack:
    entries: bytes
    read_at: float
    """When its content was last known to be right, in Unix seconds."""
    modified_ns: int = 0
    """The time of its file then."""

    @cached_property
    def name(self) -> str:
        return f"{hashlib.sha256(self.entries).hexdigest()}.pack"

    @cached_property
    def sizes(self) -> dict[bytes, int]:
        return dict(_ENTRY.iter_unpack(self.entries))

    @cached_property
    def size(self) -> int:
        return sum(self.sizes.values())


class PackReader:
    def __init__(self, folder: Path, packs: Iterable[Pack]) -> None:
        self._places: dict[bytes, tuple[Path, int, int]] = {}
        for pack in packs:
            path, offset = folder / pack.name, 0
            for key, size in pack.sizes.items():
                self._places[key] = path, offset, size
                offset += size

    def in_order(self, keys: Iterable[bytes]) -> list[bytes]:
        """The order in which a disk reads the chunks fastest. Absent ones come first."""
        return sorted(keys, key=lambda key: self._places.get(key, ()))

    def read(self, key: bytes) -> bytes | None:
        """None if the chunk is missing or damaged."""
        try:
            path, offset, size = self._places[key]
            with path.open("rb", buffering=0) as file:
                data = os.pread(file.fileno(), size, offset)
        except KeyError, OSError:
            return None
        return data if hashlib.sha256(data).digest() == key else None


def write_pack(folder: Path, chunks: Mapping[bytes, bytes], now: float) -> Pack:
    """Never writes into an existing file, which other backups may share. Raises OSError."""
    pack = Pack(b"".join(_ENTRY.pack(key, len(data)) for key, data in chunks.items()), now)
    write_atomically(path := folder / pack.name, b"".join(chunks.values()), mode=0o600)
    sync(path)
    pack.modified_ns = path.stat().st_mtime_ns
    return pack


def write_index(folder: Path, packs: Iterable[Pack]) -> None:
    """Raises OSError."""
    rows = [[each.name, each.entries.hex(), each.read_at, each.modified_ns] for each in packs]
    write_atomically(
        folder / INDEX_FILE, "".join(f"{json.dumps(row)}\n" for row in rows).encode(), mode=0o600
    )
    sync(folder / INDEX_FILE)


def read_index(folder: Path) -> Iterator[Pack]:
    """Skips damaged lines. The chunks of their packs count as missing."""
    with suppress(OSError), (folder / INDEX_FILE).open("rb") as lines:
        for line in lines:
            with suppress(ValueError, TypeError, OverflowError, struct.error):
                name, entries, read_at, modified_ns = json.loads(line)
                pack = Pack(bytes.fromhex(entries), float(read_at), int(modified_ns))
                if pack.name == name and pack.sizes:
                    yield pack
