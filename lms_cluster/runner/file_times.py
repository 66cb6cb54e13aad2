"""The times of a run's files, which tell make what to compile, and the runner what the run has read."""

import os
import time
from collections.abc import Mapping
from contextlib import ExitStack
from typing import Final

_NEVER: Final = 0
_BINARY_AGE_SECONDS: Final = 3600


def set_times(root: int, files: Mapping[str, bytes]) -> None:
    """Call it before the run starts. Binary files become older than any source, so that programs which were
    compiled elsewhere are compiled again. Raises OSError."""
    just_now = int(time.time()) - 1
    for path, content in files.items():
        modified = just_now - _BINARY_AGE_SECONDS if b"\0" in content else just_now
        os.utime(path.lstrip("/"), (_NEVER, modified), dir_fd=root)


def was_used(root: int, path: str) -> bool:
    """Whether the run has read, moved or deleted the file. Follows no link that the run has left."""
    *folders, name = path.lstrip("/").split("/")
    with ExitStack() as stack:
        try:
            folder = root
            for part in folders:
                folder = os.open(part, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=folder)
                stack.close()
                stack.callback(os.close, folder)
            return os.stat(name, dir_fd=folder, follow_symlinks=False).st_atime_ns != _NEVER
        except OSError:
            return True
