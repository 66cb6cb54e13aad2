"""For tests that use the runner's sandbox: whether it works here, and finding a process in it."""

import os
import secrets
import shutil
import subprocess
from contextlib import suppress
from functools import cache
from pathlib import Path

import pytest

from lms_cluster.runner.sandbox import unsupported_system


def require_sandbox() -> None:
    """Skips the test. In CI, it fails instead if bubblewrap is not installed."""
    if reason := unsupported_system():
        pytest.skip(reason)
    if not shutil.which("bwrap"):
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("bubblewrap is not installed.")
    if refusal := _refusal():
        pytest.skip(f"bubblewrap does not work here: {refusal}")


@cache
def _refusal() -> str:
    """Asks bubblewrap itself, so that a fault in our code fails the tests instead of skipping them."""
    command = ["bwrap", "--unshare-all", "--unshare-user", "--disable-userns"]
    command += ["--ro-bind", "/", "/", "--proc", "/proc", "--dev", "/dev", "true"]
    if os.geteuid() == 0:  # in a container, root may lack the right to mount, or to become another user
        outer = ["bwrap", "--ro-bind", "/", "/", "--bind", "/proc", "/proc", "--dev", "/dev"]
        command = [*outer, "unshare", "--fork", "--setgid", "65534", "--setuid", "65534", *command]
    tried = subprocess.run(command, capture_output=True, text=True, check=False, cwd="/", timeout=300)
    return (tried.stderr.strip() or f"status {tried.returncode}") if tried.returncode else ""


def own_sleep(seconds: int) -> str:
    """A command that no other process of the machine has."""
    return f"sleep {seconds}.{secrets.randbelow(10**15)}"


def processes_of(command: str) -> list[int]:
    found = []
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (folder / "cmdline").read_bytes().endswith(f"{command} ".replace(" ", "\0").encode()):
                found.append(int(folder.name))
    return found
