"""Whether this machine can run the tests that need the runner's sandbox."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from functools import cache

import pytest


def require_sandbox() -> None:
    """Skips the test. In CI, it fails instead if bubblewrap is not installed."""
    if sys.platform != "linux":
        pytest.skip("The runner's sandbox needs Linux.")
    if not shutil.which("bwrap"):
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("bubblewrap is not installed.")
    if refusal := _refusal():
        pytest.skip(f"bubblewrap does not work here: {refusal}")


@cache
def _refusal() -> str:
    """Asks bubblewrap itself, so that a fault in our code fails the tests instead of skipping them."""
    command = [shutil.which("bwrap"), "--unshare-all", "--unshare-user", "--disable-userns"]
    command += ["--ro-bind", "/", "/", "--proc", "/proc", "true"]
    user = 65534 if os.geteuid() == 0 else None
    tried = subprocess.run(command, capture_output=True, text=True, check=False, user=user, cwd="/")
    return tried.stderr.strip() if tried.returncode else ""
