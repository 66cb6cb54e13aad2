"""Runs the steps of steps.sh on a machine, as root, usually over SSH. Files and the password for sudo go
through standard input, because every user of a machine can read command lines."""

import getpass
import io
import os
import shlex
import subprocess
import tarfile  # noqa: TID251 (it only writes)
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.lmsctl.deploy.installation import CHALLENGES, server_name
from lms_cluster.lmsctl.deploy.machines import Machine
from lms_cluster.lmsctl.errors import CommandFailed

STEPS: Final = Path(__file__).with_name("steps.sh")
FURTHER_STEPS: Final = tuple(
    map(
        STEPS.with_name, ("progress.sh", "python.sh", "https_steps.sh", "upgrade_steps.sh", "server_steps.sh")
    )
)
CHECKSUMS: Final = "/var/lib/{prefix}-deployed"
"""On each machine, has the checksums of the files that were copied to it."""
SETTINGS: Final = "/etc"
"""Where a machine has the settings of all its courses."""
STEP_SECONDS: Final = 3600
_SSH: Final = ("ssh", "-T", "-o", "ConnectTimeout=20", "-o", "ServerAliveInterval=20")
_UNPACK: Final = (
    'd=$(mktemp -d) && trap \'rm -rf "$d"\' EXIT && cd "$d" && tar -xmf - && bash steps.sh "$0" "$@"'
)
_FIND_ACCESS: Final = (
    'if [ "$(id -u)" = 0 ]; then echo root; elif sudo -kn true 2>/dev/null; then echo sudo; '
    "else echo password; fi"
)


@dataclass(frozen=True, slots=True)
class Remote:
    machine: Machine
    sudo: Sequence[str] = ()
    password_line: bytes = field(default=b"", repr=False)

    def announce(self, doing: str) -> None:
        host = self.machine.host
        print(doing[0].upper() + doing[1:] if self.machine.is_local else f"{host}: {doing}", flush=True)

    def run(self, step: str, *arguments: str, packages: Iterable[Path] = ()) -> list[str]:
        """Returns the lines of the step's output. Raises CommandFailed, OSError."""
        host, given = self.machine.host, self.password_line + _archive(self.machine, packages)
        command = [*self.sudo, "bash", "-c", _UNPACK, step, *arguments]
        output = (_run if self.machine.is_local else _ssh)(host, command, given)
        if output is None:
            where = "" if self.machine.is_local else f"{host}: "
            raise CommandFailed(
                f'{where}the step "{step}" failed. Remove the cause, and run the command again'
            )
        return output


def connect(machine: Machine) -> Remote:
    """Asks for the password if sudo needs one. Raises CommandFailed, OSError."""
    if machine.is_local:
        if os.geteuid() != 0:
            raise CommandFailed("this changes the services of this machine, so run it with sudo")
        return Remote(machine)
    access = _ssh(machine.host, ["sh", "-c", _FIND_ACCESS], b"")
    if not access:
        raise CommandFailed(f"ssh {machine.host} failed. Put the user and the key for it into ~/.ssh/config")
    if access[-1] != "password":
        return Remote(machine, () if access[-1] == "root" else ("sudo", "-n"))
    try:
        line = f"{getpass.getpass(f'Password for sudo on {machine.host}: ')}\n".encode()
    except EOFError:
        raise CommandFailed(f"sudo on {machine.host} needs a password; run this in a terminal") from None
    sudo = ("sudo", "-kS", "-p", "")
    # After a wrong password, sudo would try the lines of the archive.
    if _ssh(machine.host, [*sudo, "true"], line) is None:
        raise CommandFailed(f"sudo on {machine.host} failed; nothing was changed")
    return Remote(machine, sudo, line)


def _ssh(host: str, command: Sequence[str], given: bytes) -> list[str] | None:
    return _run(host, [*_SSH, "--", host, shlex.join(command)], given)


def _run(host: str, words: Sequence[str], given: bytes) -> list[str] | None:
    """The lines of the output, or None after a failure. Raises CommandFailed, OSError."""
    try:
        done = subprocess.run(words, input=given, stdout=subprocess.PIPE, timeout=STEP_SECONDS, check=False)  # noqa: S603
    except subprocess.TimeoutExpired:
        raise CommandFailed(f"{host} has not finished after {STEP_SECONDS // 60} minutes") from None
    return None if done.returncode else done.stdout.decode(errors="replace").splitlines()


def _archive(machine: Machine, packages: Iterable[Path]) -> bytes:
    contents = {
        "settings.sh": _settings(machine).encode(),
        **{f"files{path}": file.source.read_bytes() for path, file in machine.files.items()},
        **{each.name: each.read_bytes() for each in (STEPS, *FURTHER_STEPS, *packages)},
    }
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in contents.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o600
            archive.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def _settings(machine: Machine) -> str:
    installation = machine.installation
    texts = {
        "COURSE": installation.prefix,
        "SETTINGS": SETTINGS,
        "NGINX_FILE": installation.nginx_file,
        "HTTPS_FOLDER": installation.https_folder,
        "PUBLIC_NAME": machine.public_name,
        "SERVER_NAME": server_name(machine.public_name),
        "ACME": machine.acme,
        "CHALLENGES": CHALLENGES,
        "BIN": machine.programs,
        "DATA": machine.data,
        "FOLDER": installation.folder,
        "CONFIG": f"{installation.folder}/{CLUSTER_FILE}",
        "CHECKSUMS": CHECKSUMS.format(prefix=installation.prefix),
        "SECRET_FILE": machine.secret_file,
    }
    lists: dict[str, Iterable[str]] = {
        "FILES": machine.files,
        "OWNERS": (file.owner for file in machine.files.values()),
        "MODES": (file.mode for file in machine.files.values()),
        "NODES": machine.nodes,
        "NODE_FOLDERS": machine.nodes.values(),
        "SERVICES": machine.services,
        "ADDRESSES": machine.services.values(),
    }
    lines = [f"{name}={shlex.quote(text)}\n" for name, text in texts.items()]
    return "".join(lines + [f"{name}=({shlex.join(words)})\n" for name, words in lists.items()])
