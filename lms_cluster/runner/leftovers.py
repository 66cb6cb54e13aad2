"""Reads files that a run has left. Its processes have ended, but any path may be a link or a pipe."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from typing import Final

BYTES_MAX: Final = 8 * 1024 * 1024


def read_matching(root: int, pattern: str) -> list[bytes] | None:
    """The regular files that match a path with wildcards, in the order of their names. None if together
    they have more than BYTES_MAX."""
    contents, bytes_left = [], BYTES_MAX
    for content in _matching(root, pattern.strip("/").split("/")):
        bytes_left -= len(content)
        if bytes_left < 0:
            return None
        contents.append(content)
    return contents


def _matching(folder: int, parts: Sequence[str]) -> Iterator[bytes]:
    for name in sorted(name for name in os.listdir(folder) if fnmatchcase(name, parts[0])):
        with suppress(PermissionError):
            mode = os.stat(name, dir_fd=folder, follow_symlinks=False).st_mode
            if not (stat.S_ISDIR(mode) if parts[1:] else stat.S_ISREG(mode)):
                continue
            opened = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=folder)
            try:
                yield from _matching(opened, parts[1:]) if parts[1:] else [os.read(opened, BYTES_MAX + 1)]
            finally:
                os.close(opened)
