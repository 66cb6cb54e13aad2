"""Writes a backup that shares its packs with the previous one.

A backup has only its own chunks: a pack with a deleted chunk is replaced. So an erased file leaves the disk
with the last backup that needs it, however that one is deleted.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from peewee import chunked

from storage.backups.chunk_rows import external_chunks, in_fetching_order
from storage.backups.packs import DAMAGE_MARK, Pack, PackReader, read_index, write_index, write_pack
from storage.backups.source import RequireRoom, Source, fetch, with_snapshot
from storage.errors import storage_errors
from storage.files import STATE_FILE, exists, remove, replace_durably, sync
from storage.inspection import opened_unchanged

PACK_CHUNKS: Final = 64
"""At most 16 MiB. Smaller packs need more links, and larger ones more copying after an erasure."""
REREAD_BYTES: Final = 64 << 20
"""Each backup reads at least so much of the shared packs, the longest unread first."""
REREAD_SECONDS: Final = 7 * 86_400
"""No pack is shared for longer without being read."""


@dataclass(slots=True)
class Written:
    new_bytes: int = 0
    repaired_packs: int = 0
    missing: set[bytes] = field(default_factory=set)
    """The chunks that neither a node nor the previous backup has."""


@dataclass(eq=False, repr=False)
class IncrementalBackup:
    """`folder` is empty. `earlier` has the other backups, the previous one first. `now` is Unix time."""

    source: Source
    folder: Path
    earlier: Sequence[Path]
    require_room: RequireRoom
    now: float

    def __post_init__(self) -> None:
        self._packs: dict[str, Pack] = {}
        self._written = Written()
        self._marks = [mark for each in self.earlier if exists(mark := each / DAMAGE_MARK)]

    def write(self) -> Written:
        """Raises FilesDeleted, OSError, StorageFailed. The caller then deletes the folder."""
        if self.earlier:
            self._link_packs_of(self.earlier[0])
        with_snapshot(self.source, self.folder / STATE_FILE, self._add_contents)
        write_index(self.folder, self._packs.values())
        sync(self.folder / STATE_FILE)
        remove(self._marks)
        return self._written

    def _link_packs_of(self, previous: Path) -> None:
        for pack in read_index(previous):
            with suppress(OSError):  # without hard links, the chunks are fetched again
                with suppress(FileNotFoundError):  # the pack will be repaired
                    (self.folder / pack.name).hardlink_to(previous / pack.name)
                self._packs[pack.name] = pack

    def _add_contents(self) -> None:
        with storage_errors(self.folder), opened_unchanged(self.folder / STATE_FILE) as database:
            needed = external_chunks(database)
            kept = self._sound(each for each in self._packs.values() if each.sizes.keys() <= needed.keys())
            wanted = in_fetching_order(database, set(needed).difference(*(each.sizes for each in kept)))
        replaced = PackReader(self.folder, set(self._packs.values()).difference(kept))
        self._written.missing, left = set(wanted), sum(needed[key] for key in wanted)
        for batch in chunked(wanted, PACK_CHUNKS):
            self.require_room(left)
            if chunks := self._gather(batch, replaced):
                kept.append(self._add_pack(chunks))
            self._written.missing.difference_update(chunks)
            left -= sum(needed[key] for key in batch)
        packs = {each.name: each for each in kept}
        remove(self.folder / name for name in self._packs.keys() - packs.keys())
        self._packs = packs

    def _sound(self, packs: Iterable[Pack]) -> list[Pack]:
        """Leaves out those that are damaged beyond repair."""
        sound, budget = [], REREAD_BYTES
        for pack in sorted(packs, key=lambda each: each.read_at):
            if budget <= 0 and self._is_trusted(pack):
                sound.append(pack)
            elif verified := self._reread(pack) or self._repaired(pack):
                sound.append(verified)
            budget -= pack.size
        return sound

    def _is_trusted(self, pack: Pack) -> bool:
        try:
            found = (self.folder / pack.name).stat()
        except OSError:
            return False
        is_unchanged = (found.st_size, found.st_mtime_ns) == (pack.size, pack.modified_ns)
        return is_unchanged and not self._marks and 0 <= self.now - pack.read_at < REREAD_SECONDS

    def _reread(self, pack: Pack) -> Pack | None:
        if not all(map(PackReader(self.folder, [pack]).read, pack.sizes)):
            return None
        pack.read_at, pack.modified_ns = self.now, (self.folder / pack.name).stat().st_mtime_ns
        return pack

    def _repaired(self, pack: Pack) -> Pack | None:
        """Also replaces the pack in the earlier backups."""
        self.require_room(pack.size)
        chunks = self._gather(list(pack.sizes), PackReader(self.folder, [pack]))
        if chunks.keys() != pack.sizes.keys():
            return None
        repaired, link = self._add_pack(chunks), self.folder / "link"
        for backup in self.earlier:
            if backup == self.earlier[0] or exists(backup / pack.name):
                with suppress(OSError):  # a write-protected backup must not stop the new one
                    link.hardlink_to(self.folder / pack.name)
                    replace_durably(link, backup / pack.name)
                link.unlink(missing_ok=True)
        self._written.repaired_packs += 1
        return repaired

    def _gather(self, keys: Sequence[bytes], local: PackReader) -> dict[bytes, bytes]:
        """The chunks that can be read here or on the node, in the order of `keys`."""
        found = {key: local.read(key) for key in keys}
        found.update(fetch(self.source, [key for key in keys if not found[key]]))
        return {key: data for key, data in found.items() if data}

    def _add_pack(self, chunks: dict[bytes, bytes]) -> Pack:
        pack = write_pack(self.folder, chunks, self.now)
        self._packs[pack.name] = pack
        self._written.new_bytes += pack.size
        return pack
