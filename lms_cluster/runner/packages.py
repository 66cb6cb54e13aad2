"""Python packages that the operator adds. Their virtual environment becomes the environment `default`."""

import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Final

FOLDER: Final = Path("/opt/homeroom-packages")
_ALWAYS: Final = ("pytest", "gradescope-utils", "numpy", "matplotlib")
"""The runner's own Python has them, so earlier tests may need them."""


class NotInstalled(Exception):
    """pip has printed the reason."""


def add_packages(folder: Path, packages: Sequence[str]) -> None:
    """They stay apart from Homeroom's own, whose versions they could change. Raises NotInstalled."""
    is_new = not folder.exists()
    create = [sys.executable, "-m", "venv", str(folder)]
    install = [f"{folder}/bin/pip", "install", "--disable-pip-version-check", "--", *_ALWAYS, *packages]
    is_done = False
    try:
        # With this umask, the sandbox's user can read the files.
        commands = [create, install] if is_new else [install]
        is_done = all(subprocess.run(each, check=False, umask=0o022).returncode == 0 for each in commands)  # noqa: S603
    finally:
        if is_new and not is_done:
            shutil.rmtree(folder, ignore_errors=True)
    if not is_done:
        raise NotInstalled(f"The packages were not added to {folder}.")
