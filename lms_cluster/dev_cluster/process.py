"""Background processes with pid files, and free ports for them."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from random import SystemRandom

RANGE = range(20_000, 32_768)
"""These ports are below those of outgoing connections, which could take the port of a stopped node."""

_given: set[int] = set()

POLL_SECONDS = 0.02
PROC = Path("/proc")
PS = "/bin/ps"
PS_SECONDS = 60.0
THREADS = 16
"""The position of the number of threads in /proc/PID/stat, after the state."""


def free_ports(count: int) -> list[int]:
    """Distinct free ports. Ports that were returned before come last, since they may be in use soon. Raises
    OSError."""
    found: list[int] = []
    start = SystemRandom().randrange(len(RANGE))
    with ExitStack() as stack:
        for port in sorted((*RANGE[start:], *RANGE[:start]), key=_given.__contains__):
            probe = stack.enter_context(socket.socket())
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
            found.append(port)
            if len(found) == count:
                _given.update(found)
                return found
    raise OSError(f"no {count} ports of {RANGE.start} to {RANGE.stop - 1} are free")


def is_listening(address: str) -> bool:
    host, _, port = address.rpartition(":")
    with contextlib.suppress(OSError), socket.create_connection((host.strip("[]"), int(port)), timeout=2):
        return True
    return False


@dataclass(frozen=True, slots=True)
class Process:
    """A Python module as a background process, with files for its pid, command and log in `folder`."""

    name: str
    module: str
    arguments: tuple[str, ...]
    folder: Path
    further_arguments: tuple[str, ...] = field(default=(), kw_only=True)
    """A running process is recognised without these, so a setting can add them while it runs."""

    @property
    def log(self) -> Path:
        return self.folder / f"{self.name}.log"

    @property
    def _pid_file(self) -> Path:
        return self.folder / f"{self.name}.pid"

    def command(self) -> Sequence[str]:
        return [sys.executable, "-m", self.module, *self.arguments, *self.further_arguments]

    def start(self, environment: Mapping[str, str] | None = None) -> None:
        """Idempotent. Returns before the process is ready."""
        if self.pid() is not None:
            return
        self.folder.mkdir(parents=True, exist_ok=True)
        with self.log.open("ab") as log:
            child = subprocess.Popen(  # noqa: S603 (our own module, no shell)
                self.command(),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
                env={**os.environ, **(environment or {})},
            )
        self._pid_file.write_text(f"{child.pid}\n")
        self._pid_file.with_suffix(".command").write_text("\0".join([self.module, *self.arguments]))

    def pid(self) -> int | None:
        """The pid of the running process. None if it has ended, even if another process has its pid now."""
        try:
            pid = int(self._pid_file.read_text())
        except FileNotFoundError, ValueError:
            return None
        with contextlib.suppress(ChildProcessError):
            os.waitpid(pid, os.WNOHANG)  # otherwise a dead child process still has a pid
        return pid if self._is_ours(pid) else None

    def signal(self, number: signal.Signals) -> None:
        pid = self.pid()
        if pid is not None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def wait(self, seconds: float) -> bool:
        """Returns whether it has ended within `seconds`."""
        deadline = time.monotonic() + seconds
        while self.pid() is not None:
            if time.monotonic() > deadline:
                return False
            time.sleep(POLL_SECONDS)
        return True

    def kill(self) -> None:
        """Sends SIGKILL and waits."""
        self.signal(signal.SIGKILL)
        self.wait(seconds=10)

    def stop(self) -> None:
        """Sends SIGTERM, and SIGKILL after ten seconds."""
        self.signal(signal.SIGTERM)
        if not self.wait(seconds=10):
            self.kill()
        self._pid_file.unlink(missing_ok=True)
        self._pid_file.with_suffix(".command").unlink(missing_ok=True)

    def last_lines(self, count: int) -> str:
        try:
            return "\n".join(self.log.read_text(errors="replace").splitlines()[-count:])
        except FileNotFoundError:
            return ""

    def _is_ours(self, pid: int) -> bool:
        line = _command_line(pid) if (PROC / "self").exists() else _command_line_from_ps(pid)
        return line is not None and (not line or re.search(self._pattern(), line) is not None)

    def _pattern(self) -> str:
        """Matches the command, also with further arguments. `ps` does not show where an argument ends, and
        each system has its own way to print characters that are not ASCII."""
        pieces = re.split(r"[^ -~]+|\\", " ".join(["-m", self.module, *self.arguments]))
        return f"(?s) {'.+'.join(map(re.escape, pieces))}(?: |$)"


def started_in(folder: Path) -> list[Process]:
    """The processes with their files in `folder`, as they were last started."""
    commands = {file.stem: file.read_text().split("\0") for file in folder.glob("*.command")}
    return [Process(name, module, tuple(rest), folder) for name, (module, *rest) in commands.items()]


def stop_together(processes: Sequence[Process]) -> None:
    for process in processes:
        process.signal(signal.SIGTERM)
    for process in processes:
        process.stop()


def _command_line(pid: int) -> str | None:
    """The command line from /proc. None if there is no such process; empty while it starts or ends."""
    proc = PROC / str(pid)
    try:
        state, *fields = (proc / "stat").read_text().rpartition(")")[2].split()
        # A killed process is a zombie as soon as its first thread has ended. Until the last one has, it
        # keeps its files open and locked.
        if state in "ZX" and int(fields[THREADS]) <= 1:
            return None
        return (proc / "cmdline").read_bytes().decode(errors="replace").replace("\0", " ")
    except FileNotFoundError, ProcessLookupError:
        return None


def _command_line_from_ps(pid: int) -> str | None:
    """The command line on systems without /proc, such as macOS."""
    command = [PS, "-ww", "-o", "state=", "-o", "command=", "-p", str(pid)]
    listing = subprocess.run(command, capture_output=True, check=False, timeout=PS_SECONDS)  # noqa: S603
    state, _, line = listing.stdout.decode(errors="replace").strip().partition(" ")
    if not state or state.startswith("Z"):
        return None
    # Without arguments, ps prints the name of the program in brackets.
    return "" if re.fullmatch(r" *[(\[].*[)\]]", line) else line
