"""Files that only the bot's user can read."""

import os
from pathlib import Path


def make_private(path: Path) -> None:
    """Gives the file mode 0600, and creates it if necessary. Call it before a library opens the file, which
    would let others read it. SQLite gives its journal the same mode."""
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    os.close(os.open(path, os.O_CREAT | os.O_RDWR, 0o600))
    path.chmod(0o600)
