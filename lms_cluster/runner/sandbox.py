"""Runs one command in bubblewrap.

All that a run can write is one tmpfs, which never appears among the machine's folders. The runner opens it
before the command starts, and reads the results from it when every process has ended.
"""

import io
import os
import platform
import re
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tarfile  # noqa: TID251 (it only writes)
import tempfile
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from threading import Event
from typing import IO, Final

from lms_cluster.runner import java_memory, user_namespaces
from lms_cluster.runner.cgroups import Cgroup, kills_for_memory
from lms_cluster.runner.environments import Environment, system_paths
from lms_cluster.runner.file_times import set_times, was_used
from lms_cluster.runner.leftovers import read_matching
from lms_cluster.runner.limits import MB, Limit, Limits, Meter
from lms_cluster.runner.system_calls import MACHINES, seccomp_filter

POLL_SECONDS: Final = 0.05
START_SECONDS: Final = 60.0
WAIT_SECONDS_MAX: Final = 90.0
"""How long a run may wait for a CPU. Its claim ends soon after that."""
STOP_SECONDS: Final = 60.0
OUTPUT_BYTES_KEPT: Final = 16 * 1024
"""Of the start of the output, and again of its end."""

_LINUX_MIN: Final = (5, 14)
"""From this version, the limit on processes counts those of one user namespace."""
_NOBODY: Final = "65534"
_USER: Final = "1000"
_SPARE_PROCESSES: Final = 8
"""The kernel allows a few more than the limit, so that the meter sees that it was exceeded."""
_PAGE_BYTES: Final = os.sysconf("SC_PAGE_SIZE")
_DEVICES: Final = ("null", "zero", "full", "random", "urandom", "tty", "pts", "ptmx")
_LINKS: Final = {
    **{f"/dev/{name}": f"/.dev/{name}" for name in _DEVICES},
    **{f"/dev/{name}": f"/proc/self/fd/{fd}" for fd, name in enumerate(("stdin", "stdout", "stderr"))},
    "/dev/fd": "/proc/self/fd",
}
_VARIABLES: Final = {"HOME": "/home/student", "USER": "student", "LANG": "C.UTF-8", "OMP_NUM_THREADS": "1"}
_SETTINGS: Final = {
    "/etc/passwd": f"student:x:{_USER}:{_USER}::/home/student:/bin/bash\n".encode(),
    "/etc/group": f"student:x:{_USER}:\n".encode(),
    "/etc/hosts": b"127.0.0.1 localhost sandbox\n",
}
_FIRST_PROCESS: Final = """
ulimit -u {processes} -n 1024 -c 0 && echo 1000 >/proc/self/oom_score_adj && tar -xmf - -C / &&
cd "$0" && echo >&{line} && read -r -u {line} || exit
exec </dev/null
"$@" {line}>&-
status=$?
echo >&{line}
exit $status
"""
"""Process 1 of the sandbox, which no other one in it can kill. It reports that it is ready, and that the
command has ended. When it ends itself, the kernel kills all others."""


class SandboxError(Exception):
    """A failure of the runner or its machine, never of the program. The message says why."""


@dataclass(frozen=True, slots=True)
class Task:
    command: Sequence[str]
    folder: str = "/tmp"  # noqa: S108 (inside the sandbox)
    """The working directory."""
    files: Mapping[str, bytes] = field(default_factory=dict)
    """By absolute path. All are executable, since many zip archives have lost that mark."""
    empty_folders: Sequence[str] = ()
    results: Sequence[str] = ()
    """The absolute paths of the files to read afterwards. They may have wildcards."""


@dataclass(frozen=True, slots=True)
class Outcome:
    exceeded: Limit | None
    exit_status: int
    output: bytes
    results: Mapping[str, bytes]
    used: frozenset[str] = frozenset()
    """The files of the task that the run has read, moved or deleted."""


@dataclass(frozen=True, slots=True)
class Sandbox:
    environment: Environment
    cgroup: Cgroup | None = None

    def check(self) -> None:
        """Raises SandboxError, which says how to get a working sandbox."""
        if reason := unsupported_system():
            raise SandboxError(reason)
        if not shutil.which("bwrap"):
            raise SandboxError("bubblewrap is not installed. Install it, as with apt install bubblewrap.")
        try:
            self.run(Task(["true"]), Limits())
        except SandboxError as error:
            raise SandboxError(f"{error}\n{user_namespaces.advice()}") from None
        for python in self.environment.pythons:
            if (outcome := self.run(Task([str(python), "-S", "-c", ""]), Limits())).exit_status:
                raise SandboxError(
                    f"{python} does not start in the sandbox: {outcome.output.decode(errors='replace')}\n"
                    "Let all users read its environment, as with chmod -R a+rX."
                )

    def run(self, task: Task, limits: Limits, cancelled: Event | None = None) -> Outcome:
        """Returns when all its processes have ended. They also end with the calling thread. Raises
        SandboxError."""
        try:
            with ExitStack() as stack:
                return self._run(task, limits, cancelled or Event(), stack)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise SandboxError(f"The sandbox failed: {error}") from error

    def _run(self, task: Task, limits: Limits, cancelled: Event, stack: ExitStack) -> Outcome:
        java = java_memory.wrappers(task.files, limits.memory_mb, self.environment.search_path)
        files = {**_SETTINGS, **java, **task.files}
        input_bytes = sum(len(content) + _PAGE_BYTES for content in files.values())
        cgroup = self.cgroup and stack.enter_context(self.cgroup.for_run(limits, input_bytes))
        line, their_line = map(stack.enter_context, socket.socketpair())
        line.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
        with their_line, tempfile.TemporaryFile() as archive, tempfile.TemporaryFile() as rules:
            _pack(files, [*task.empty_folders, task.folder], archive)
            os.pwrite(rules.fileno(), seccomp_filter(platform.machine()), 0)
            script = _FIRST_PROCESS.format(
                processes=limits.processes + _SPARE_PROCESSES, line=their_line.fileno()
            )
            command = [
                *(cgroup.entering() if cgroup else ()),
                *self._bubblewrap(limits.disk_mb * MB + input_bytes, rules.fileno()),
                *("bash", "--norc", "-c", script, task.folder, *task.command),
            ]
            process = subprocess.Popen(  # noqa: S603
                command,
                stdin=archive,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                pass_fds=(their_line.fileno(), rules.fileno()),
                env={},
                cwd="/",
                start_new_session=True,
            )
        running = _Running(process)
        stack.callback(running.close)
        root = os.open(f"/proc/{running.wait_until_ready(line)}/root", os.O_RDONLY | os.O_DIRECTORY)
        stack.callback(os.close, root)
        set_times(root, task.files)
        meter, kills = Meter(root, limits), kills_for_memory(cgroup)
        line.sendall(b"\n")
        exceeded = running.watch(meter, limits, cancelled)
        running.stop()
        used = frozenset(path for path in task.files if was_used(root, path))
        results = read_matching(root, task.results)
        if cgroup and cgroup.ran_out_of_memory():
            exceeded = Limit.MEMORY
        elif not exceeded and (results is None or running.output_bytes > limits.output_mb * MB):
            exceeded = Limit.OUTPUT
        elif not exceeded and meter.is_disk_full():
            exceeded = Limit.DISK
        if not exceeded and kills_for_memory(cgroup) > kills:
            raise SandboxError("The runner's machine ran out of memory.")
        if not exceeded and not line.recv(1):
            raise SandboxError("Something outside the sandbox killed the run.")
        return Outcome(exceeded, process.returncode, running.output, results or {}, used)

    def _bubblewrap(self, disk_bytes: int, rules: int) -> list[str]:
        program = Path(shutil.which("bwrap") or "/usr/bin/bwrap")
        sources = {path: path for path in self.environment.visible()}
        command = [str(program)]
        if os.geteuid() == 0:
            sources = {path: Path(f"/visible/{number}") for number, path in enumerate(sources)}
            command = _as_nobody(program, sources)
        command += ["--unshare-all", "--unshare-user", "--disable-userns", "--uid", _USER, "--gid", _USER]
        command += ["--die-with-parent", "--new-session", "--as-pid-1", "--seccomp", str(rules)]
        command += ["--hostname", "sandbox", "--size", str(disk_bytes), "--tmpfs", "/", "--proc", "/proc"]
        # --dev mounts a second tmpfs, without a size. So /dev, with /dev/shm, only has links to it.
        command += ["--dev", "/.dev", "--remount-ro", "/.dev"]
        for folder in ("/tmp", "/var/tmp", "/dev/shm", _VARIABLES["HOME"]):  # noqa: S108
            command += ["--dir", folder]
        for link, target in _LINKS.items():
            command += ["--symlink", target, link]
        for path, source in sources.items():
            command += ["--ro-bind", str(source), str(path)]
        if packages := self.environment.node_modules:  # Node.js looks in all folders above a program
            command += ["--symlink", str(packages), "/node_modules"]
        search_path = f"{java_memory.FOLDER}:{self.environment.search_path}"
        variables = {**_VARIABLES, "PATH": search_path, **self.environment.variables}
        for name, value in variables.items():
            command += ["--setenv", name, value]
        return command


def unsupported_system() -> str:
    """Why the sandbox cannot work with this kernel or processor; empty if it can."""
    if sys.platform != "linux" or platform.machine() not in MACHINES:
        return (
            "The sandbox, bubblewrap, needs Linux on x86-64 or ARM64. "
            "Start the runner on such a machine, or in a virtual one."
        )
    if tuple(map(int, re.findall(r"\d+", platform.release())[:2])) < _LINUX_MIN:
        return "The sandbox needs Linux 5.14 or later to limit processes. Upgrade it."
    return ""


def _as_nobody(program: Path, sources: Mapping[Path, Path]) -> list[str]:
    """The start of a command that runs bubblewrap as nobody, since no limit on processes holds for root.
    An outer bubblewrap first mounts the visible folders where nobody can reach them, as from /root."""
    command = [str(program), "--die-with-parent", "--bind", "/proc", "/proc", "--dev", "/dev"]
    command += ["--dir", "/tmp", "--dir", "/visible", "--dir", "/etc"]  # noqa: S108
    for path, source in [*((path, path) for path in system_paths()), *sources.items()]:
        command += ["--ro-bind", str(path), str(source)]
    command += ["--ro-bind", str(program), "/bwrap"]
    # --fork keeps a parent that has the right to kill the sandbox when the runner dies.
    return [*command, "unshare", "--fork", "--setgid", _NOBODY, "--setuid", _NOBODY, "/bwrap"]


def _pack(files: Mapping[str, bytes], folders: Sequence[str], target: IO[bytes]) -> None:
    with tarfile.open(fileobj=target, mode="w", format=tarfile.GNU_FORMAT, encoding="utf-8") as archive:
        for path in folders:
            entry = tarfile.TarInfo(path.lstrip("/"))
            entry.type, entry.mode = tarfile.DIRTYPE, 0o755
            archive.addfile(entry)
        for path, content in files.items():
            entry = tarfile.TarInfo(path.lstrip("/"))
            entry.size, entry.mode = len(content), 0o755
            archive.addfile(entry, io.BytesIO(content))
    target.seek(0)


class _Running:
    """The process of bubblewrap, and what has been printed in it."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        assert process.stdout  # noqa: S101
        self._process = process
        self._pipe = process.stdout
        self._first_process: int | None = None
        self._start = self._end = b""
        self.output_bytes = 0

    @property
    def output(self) -> bytes:
        is_cut = self.output_bytes > len(self._start) + len(self._end)
        return self._start + ("\n[…]\n".encode() if is_cut else b"") + self._end

    def wait_until_ready(self, line: socket.socket) -> int:
        """Returns the pid that process 1 of the sandbox has on the machine. Raises SandboxError, OSError."""
        if os.geteuid() == 0:
            os.fchown(self._pipe.fileno(), int(_NOBODY), -1)  # or the run could not open /dev/stdout
        line.settimeout(START_SECONDS)
        message, credentials, _, _ = line.recvmsg(1, socket.CMSG_SPACE(struct.calcsize("3i")))
        if not message:
            self._process.wait(STOP_SECONDS)
            self.stop()
            raise SandboxError(f"The sandbox did not start: {self.output.decode(errors='replace').strip()}")
        self._first_process = pid = int(struct.unpack("3i", credentials[0][2])[0])
        return pid

    def watch(self, meter: Meter, limits: Limits, cancelled: Event) -> Limit | None:
        """Returns when the command has ended or exceeded a limit. Raises SandboxError."""
        due = time.monotonic() + POLL_SECONDS
        deadline = due + limits.seconds + WAIT_SECONDS_MAX
        while self._read(max(0, due - time.monotonic())) != b"":  # bubblewrap keeps the pipe open
            if self.output_bytes > limits.output_mb * MB:
                return Limit.OUTPUT
            if time.monotonic() < due:
                continue
            if exceeded := meter.exceeded():
                return exceeded
            if cancelled.is_set():
                raise SandboxError("The run was cancelled.")
            if due > deadline:
                raise SandboxError("The runner's machine is overloaded: the run hardly got a CPU.")
            due = time.monotonic() + POLL_SECONDS
        self._process.wait(STOP_SECONDS)
        return None

    def stop(self) -> None:
        """Idempotent. bubblewrap ends after process 1, which ends after all others."""
        if self._process.poll() is None:
            with suppress(ProcessLookupError):
                os.kill(self._first_process or self._process.pid, signal.SIGKILL)
            self._process.wait(STOP_SECONDS)
        while self._read(0):
            pass

    def close(self) -> None:
        with self._pipe:
            self.stop()

    def _read(self, seconds: float) -> bytes | None:
        """Reads more output. None if there is none yet, and empty at its end."""
        waiting = select.poll()
        waiting.register(self._pipe, select.POLLIN)
        if not waiting.poll(seconds * 1000):
            return None
        piece = os.read(self._pipe.fileno(), 65536)
        room = OUTPUT_BYTES_KEPT - len(self._start)
        self._start += piece[:room]
        self._end = (self._end + piece[room:])[-OUTPUT_BYTES_KEPT:]
        self.output_bytes += len(piece)
        return piece
