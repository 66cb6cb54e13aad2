"""A disk under the folders of files of running nodes, for the simulator and the chaos test. At a power loss
it forgets every name and every content that was not synced."""

import errno
import fcntl
import os
import shutil
import stat
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from threading import Lock
from typing import Any
from unittest.mock import patch

from storage.chunk_folder import ChunkFolder
from storage.files import FILES_FOLDER

FREE_BYTES = 1 << 40


class ForgetfulDisk:
    """The file `journal` lists the syncs, so that another process can call `lose_power`."""

    def __init__(self, journal: Path) -> None:
        self._journal = journal
        self._lock = Lock()

    @contextmanager
    def mounted(self, on_step: Callable[[Path], None], is_full: Callable[[Path], bool]) -> Iterator[None]:
        """`on_step` gets each chunk or subfolder that is about to be written or synced, and the folder itself
        between chunks and their rows. `is_full` gets any path in a node's data folder."""
        open_, fsync, write, disk_usage = os.open, os.fsync, ChunkFolder.write, shutil.disk_usage

        def opening(name: Any, flags: int, *more: Any, **named: Any) -> int:
            if FILES_FOLDER in (path := Path(os.fsdecode(name))).parent.parts[-2:]:
                on_step(path)
                if is_full(path) and path.suffix and path.is_file():
                    os.truncate(path, path.stat().st_size // 2)
                    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
            return open_(name, flags, *more, **named)

        def syncing(descriptor: int) -> None:
            fsync(descriptor)
            self._note_sync(descriptor)

        def writing(folder: ChunkFolder, chunks: Mapping[bytes, bytes]) -> None:
            write(folder, chunks)
            on_step(folder.path)

        def measuring(path: Path) -> Any:
            return disk_usage(path)._replace(free=0 if is_full(path) else FREE_BYTES)

        with (
            patch.multiple(os, open=opening, fsync=syncing),
            patch.object(fcntl, "F_FULLFSYNC", None, create=True),
            patch.object(ChunkFolder, "write", writing),
            patch.object(shutil, "disk_usage", measuring),
        ):
            yield

    def lose_power(self, data: Path) -> None:
        """`data` is the folder of a node that is not running."""
        lines = self._journal.read_text().splitlines() if self._journal.exists() else []
        synced = {line.split()[0]: line.split()[1:] for line in lines if line.endswith(" .")}
        files = data / FILES_FOLDER
        for path in filter(Path.exists, [files, *sorted(files.rglob("*"))]):
            if path.name not in synced.get(_identity(path.parent.stat()), ()):
                (shutil.rmtree if path.is_dir() else Path.unlink)(path)
            elif path.is_file() and _identity(path.stat()) not in synced:
                path.write_bytes(b"")

    def _note_sync(self, descriptor: int) -> None:
        """The full stop shows that the process has lived to write the whole line."""
        with self._lock, self._journal.open("a") as journal:
            found = os.fstat(descriptor)
            names = os.listdir(descriptor) if stat.S_ISDIR(found.st_mode) else []
            journal.write("\n" + " ".join([_identity(found), *names, "."]))


def _identity(found: os.stat_result) -> str:
    """Of a folder, or of one content of a file. A rename does not change it."""
    content = "" if stat.S_ISDIR(found.st_mode) else f":{found.st_size}:{found.st_mtime_ns}"
    return f"{found.st_ino}{content}"
