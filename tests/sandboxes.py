"""For tests that use the runner's sandbox: whether it works here, and finding a process in it."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TypeVar

import pytest

T = TypeVar("T")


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


def processes_named(name: str) -> list[int]:
    found = []
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (folder / "cmdline").read_bytes().startswith(name.encode()):
                found.append(int(folder.name))
    return found


def wait_until(condition: Callable[[], T]) -> T:
    deadline = time.monotonic() + 60
    while not (result := condition()):
        assert time.monotonic() < deadline
        time.sleep(0.02)
    return result
