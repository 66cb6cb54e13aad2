"""The folder in which a backup is written. It disappears however its process ends."""

import fcntl
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from storage.files import remove

_PREFIX: Final = ".unfinished-backup-"
_LOCK_FILE: Final = "lock"
_CLEANER: Final = 'trap "" HUP INT TERM; read -r _; command -p rm -rf -- "$0"'
"""Its input ends when our process does, also by SIGKILL."""


@contextmanager
def workspace(parent: Path) -> Iterator[Path]:
    """A new, private folder. First deletes those that a power failure has left. Raises OSError."""
    remove(parent.glob("classroom-????????-??????.db.unfinished"))  # of 0.6.0 and earlier
    for other in parent.glob(f"{_PREFIX}*"):
        with suppress(OSError), _locked(other):  # fails while that backup runs
            shutil.rmtree(other)
    folder = Path(tempfile.mkdtemp(prefix=_PREFIX, dir=parent))
    command = ["/bin/sh", "-c", _CLEANER, str(folder)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True), _locked(folder):  # noqa: S603
        yield folder


@contextmanager
def _locked(folder: Path) -> Iterator[None]:
    with (folder / _LOCK_FILE).open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
