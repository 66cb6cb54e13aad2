"""The files in a node's data folder, and how they are created, replaced and removed."""

import errno
import fcntl
import os
import shutil
from collections.abc import Iterable
from pathlib import Path
from typing import Final

LOG_FILE: Final = "raft.db"
STATE_FILE: Final = "classroom.db"
FILES_FOLDER: Final = "files"
SNAPSHOT_FOLDER: Final = "snapshots"


def side_files(database: Path) -> list[Path]:
    """The files that SQLite keeps next to a database: write-ahead log, shared memory, rollback journal."""
    return [database.with_name(database.name + suffix) for suffix in ("-wal", "-shm", "-journal")]


def exists(path: Path) -> bool:
    """Raises OSError where Path.exists returns False: a file on a failing disk, or in a folder that we
    may not read, must not count as missing."""
    try:
        path.stat()
    except FileNotFoundError, NotADirectoryError:
        return False
    return True


def remove(files: Iterable[Path]) -> None:
    """Delete those of the files that exist."""
    for file in files:
        file.unlink(missing_ok=True)


def remove_trees(paths: Iterable[Path]) -> None:
    """Delete the files, and the folders with their contents. Raises OSError."""
    for path in paths:
        if path.is_dir(follow_symlinks=False):
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)


def older_ones(newest: Path, patterns: Iterable[str], *, keep: int) -> list[Path]:
    """The matching paths beside `newest` to delete, so that `keep` with the highest names are left. `newest`
    stays whatever its name, which is not the highest after a restore or a wrong clock."""
    found = {path for pattern in patterns for path in newest.parent.glob(pattern)}
    return sorted(found - {newest}, reverse=True)[keep - 1 :]


def write_atomically(path: Path, data: bytes, *, mode: int) -> None:
    """Replace a file, so that nobody reads half of it. Raises OSError."""
    new = path.with_name(path.name + ".new")
    new.unlink(missing_ok=True)
    with os.fdopen(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        file.write(data)
    new.replace(path)


def create_private(database: Path) -> None:
    """Create an empty file of mode 0600 if there is none. SQLite gives its side files the same mode.

    Side files that are left of an earlier database of that name are deleted. Raises OSError.
    """
    if not exists(database):
        remove(side_files(database))
        database.touch(mode=0o600)


def replace_durably(source: Path, target: Path) -> None:
    """Rename `source` to `target` atomically; both the content and the new name survive a power cut.

    Both must be on one file system. Raises OSError.
    """
    sync(source)
    source.replace(target)
    for folder in {target.parent, source.parent}:
        sync(folder)


def sync(path: Path) -> None:
    """fsync a file, or a folder and thereby the names in it. Raises OSError."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        _flush(descriptor)
    finally:
        os.close(descriptor)


def _flush(descriptor: int) -> None:
    """On macOS, fsync leaves the data in the drive's cache. Some file systems there offer nothing better."""
    if (full_fsync := getattr(fcntl, "F_FULLFSYNC", None)) is not None:
        try:
            fcntl.fcntl(descriptor, full_fsync)
        except OSError as error:
            if error.errno not in {errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOTTY, errno.EINVAL}:
                raise
        else:
            return
    os.fsync(descriptor)
