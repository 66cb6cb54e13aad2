"""Lets only one bot of a kind use a state folder."""

import fcntl
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import sha256
from pathlib import Path

from bot.config import ConfigError
from bot.state.private_files import make_private

_BOOT_ID = Path("/proc/sys/kernel/random/boot_id")


@contextmanager
def only_one(state: Path, adapter: str, name: str) -> Iterator[bytes]:
    """A second one would send each notification again. Yields a digest that identifies the lock: a copy of
    the folder or of the machine has another one. Raises ConfigError."""
    path = state / f"{adapter}.lock"
    make_private(path)
    with path.open() as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise ConfigError(f"another {name} is running with the state in {state}; stop it first") from None
        status, boot = os.fstat(file.fileno()), _BOOT_ID.read_text() if _BOOT_ID.exists() else ""
        yield sha256(f"{socket.gethostname()} {boot} {status.st_dev} {status.st_ino}".encode()).digest()
