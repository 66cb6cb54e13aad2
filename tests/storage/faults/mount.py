"""Puts a simulated disk under storage's real code."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final

from pytest import MonkeyPatch

from storage.sqlite import Connection
from tests.storage.faults.disk import Disk
from tests.storage.faults.driver import FaultyDatabase
from tests.storage.faults.system_calls import SystemCalls
from tests.storage.faults.vfs import FaultyVFS

SELDOM: Final = 4_000
OFTEN: Final = 6
"""Pages in the journal before it is copied into the file: so few that a short test sees it many times."""


@contextmanager
def mounted(disk: Disk, checkpoint_pages: int = OFTEN) -> Iterator[FaultyVFS]:
    """Inside, what storage keeps in the disk's folder goes through the VFS, all else through sqlite3."""
    vfs = FaultyVFS(disk)

    def database(path: str, **settings: Any) -> Connection:
        if f"{disk.folder}/" in path:
            return FaultyDatabase(vfs, checkpoint_pages, path, **settings)
        return Connection(path, **settings)

    with MonkeyPatch.context() as patch:
        patch.setattr("storage.sqlite.Connection", database)
        patch.setattr("storage.chunk_folder.SYNCS_AT_ONCE", 1)  # the same journal in every run
        SystemCalls(vfs, patch)
        yield vfs
    vfs.unregister()
