"""Reads files that a run has left. Its processes have ended, but any path may be a link or a pipe."""

import os
import stat
from collections.abc import Iterator, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from typing import Final

BYTES_MAX: Final = 16 * 1024 * 1024


def read_matching(root: int, patterns: Sequence[str]) -> dict[str, bytes] | None:
    """The regular files that match these paths with wildcards. None if together they have more than
    BYTES_MAX."""
    files, bytes_left = {}, BYTES_MAX
    for pattern in patterns:
        for path, content in _matching(root, "", pattern.strip("/").split("/")):
            bytes_left -= len(content)
            if bytes_left < 0:
                return None
            files[path] = content
    return files


def _matching(folder: int, path: str, parts: Sequence[str]) -> Iterator[tuple[str, bytes]]:
    for name in sorted(name for name in os.listdir(folder) if fnmatchcase(name, parts[0])):
        with suppress(PermissionError):
            found = os.stat(name, dir_fd=folder, follow_symlinks=False)
            if not (stat.S_ISDIR if parts[1:] else stat.S_ISREG)(found.st_mode):
                continue
            opened = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=folder)
            try:
                if parts[1:]:
                    yield from _matching(opened, f"{path}/{name}", parts[1:])
                else:
                    yield f"{path}/{name}", os.read(opened, min(found.st_size, BYTES_MAX + 1))
            finally:
                os.close(opened)
