"""The files that storage handles without SQLite: renamed, removed, synced. Those of the disk's folder
go into its journal; all others pass."""

import errno
import os
from pathlib import Path
from typing import Any

import pytest

from tests.storage.faults.disk import Synced, SyncFailed
from tests.storage.faults.vfs import FaultyVFS, Kind


class SystemCalls:
    def __init__(self, vfs: FaultyVFS, patch: pytest.MonkeyPatch) -> None:
        self._vfs = vfs
        self._folder = vfs.disk.folder
        self._replace, self._unlink, self._fsync = os.replace, os.unlink, os.fsync
        self._mkdir = os.mkdir
        patch.setattr(os, "mkdir", self.mkdir)
        patch.setattr(os, "replace", self.replace)
        patch.setattr(os, "rename", self.replace)
        patch.setattr(os, "unlink", self.unlink)
        patch.setattr(os, "fsync", self.fsync)

    def mkdir(self, path: Any, mode: int = 0o777) -> None:
        self._mkdir(path, mode)
        if self._is_ours(path):
            self._vfs.disk.file(self._name(path))

    def replace(self, source: Any, target: Any) -> None:
        if self._is_ours(source):
            self._meet("rename")
            self._vfs.disk.rewritten(self._name(source))
        self._replace(source, target)
        if self._is_ours(source) and self._is_ours(target):
            self._vfs.disk.rename(self._name(source), self._name(target))

    def unlink(self, path: Any, *, dir_fd: int | None = None) -> None:
        if dir_fd is not None or not self._is_ours(path):
            self._unlink(path, dir_fd=dir_fd)
            return
        self._meet("delete")
        self._unlink(path)
        self._vfs.disk.remove(self._name(path))

    def fsync(self, descriptor: int) -> None:
        """A sync of the folder that fails leaves its names pending, as one that was never tried."""
        opened = os.fstat(descriptor)
        disk = self._vfs.disk
        paths = (self._folder, *self._folder.rglob("*"))
        path = next((path for path in paths if os.path.samestat(opened, path.stat())), None)
        if path is None:
            self._fsync(descriptor)
            return
        if path.is_dir():
            self._meet("sync")
            self._fsync(descriptor)
            disk.sync_folder(self._name(path))
            return
        file = disk.rewritten(self._name(path))
        try:
            self._meet("sync")
        except OSError:
            disk.journal.append(SyncFailed(file))
            raise
        self._fsync(descriptor)
        disk.journal.append(Synced(file))

    def _is_ours(self, path: Any) -> bool:
        return self._folder in Path(os.fsdecode(path)).parents

    def _name(self, path: Any) -> str:
        return self._vfs.disk.name_of(Path(path))

    def _meet(self, kind: Kind) -> None:
        fault = self._vfs.fault
        if fault is not None and fault.strikes(kind):
            raise OSError(errno.EIO, os.strerror(errno.EIO))
