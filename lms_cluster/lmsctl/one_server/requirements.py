"""What `install` needs of its arguments and of the server. It is checked before anything is changed.

cluster.sh runs this module before it installs any package, so it needs only the standard library.
"""

import argparse
import errno
import os
import re
import shutil
import socket
import subprocess
import sys
import tomllib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Final

from lms_cluster.lmsctl.deploy.installation import (
    LETS_ENCRYPT,
    NODE_PORT,
    OWN_SERVER_FOLDER,
    TUTOR_PORT,
    WEB_PORT,
    Installation,
)
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.backup_repository import EXAMPLES, Repository, parse_repository

GB: Final = 10**9
MEMORY_GB: Final = 4
KERNELS_SHARE: Final = 0.1
"""A server shows less memory than it is sold with."""
DISK_GB: Final = 10
DISK_GB_WHEN_INSTALLED: Final = 3
NODE_PORTS: Final = {f"n{number + 1}": NODE_PORT + number for number in range(3)}
"""With three nodes, the course stays open during an upgrade, and a damaged file is repaired."""
_SERVICES: Final = {
    80: "nginx",
    443: "nginx",
    WEB_PORT: "homeroom-web homeroom-setup",
    TUTOR_PORT: "homeroom-tutor",
    **{port: f"homeroom-node@{node_id}" for node_id, port in NODE_PORTS.items()},
}
_HOST_NAME: Final = re.compile(r"(?=.{,253}$)([a-z0-9][a-z0-9-]{0,62}\.)+[a-z][a-z0-9-]{1,62}")
_NO_CHOICE: Final = """\
name the place for the course's encrypted backups, which survive the loss of this server:
  --backup-to sftp:USER@HOST:FOLDER          another machine, over SSH
  --backup-to s3:https://HOST/BUCKET/FOLDER  a bucket
To do without, add --no-backup. If 0.9.0 or earlier runs here, first run sudo ./cluster.sh upgrade"""


def add_arguments(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "host", metavar="HOST", help="the name that students open, such as class.example.org"
    )
    source = command.add_mutually_exclusive_group()
    source.add_argument(
        "--acme",
        metavar="URL",
        default=LETS_ENCRYPT,
        help="the certificate authority, whose terms you accept; Let's Encrypt by default",
    )
    source.add_argument(
        "--certificate", nargs=2, type=Path, metavar=("CHAIN", "KEY"), help="your own, in PEM"
    )
    command.add_argument(
        "--eab", type=Path, metavar="FILE", help="the External Account Binding for the authority of --acme"
    )
    backups = command.add_mutually_exclusive_group()
    backups.add_argument(
        "--backup-to", type=_repository, metavar="PLACE", help=f"for the encrypted backups: {EXAMPLES}"
    )
    backups.add_argument("--no-backup", action="store_true", help="the course is lost with this server")


def _repository(address: str) -> Repository:
    try:
        return parse_repository(address)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def checked_name(arguments: argparse.Namespace) -> str:
    """Returns the host name. Raises CommandFailed for a mistake in the arguments."""
    name = host_name(arguments.host)
    if arguments.eab and arguments.acme == LETS_ENCRYPT:
        raise CommandFailed("--eab needs --acme with the address of the authority that has issued it")
    for file in (*(arguments.certificate or ()), arguments.eab):
        if file and not os.path.exists(file):  # noqa: PTH110
            raise CommandFailed(f"cannot find the file {file}")
    return name


def require(name: str) -> None:
    """Raises CommandFailed unless a course with this host name can be installed here."""
    _require_system()
    is_installed = Path(Installation().default_programs).exists()
    if found := list(obstacles(name, _SERVICES, is_installed=is_installed)):
        raise CommandFailed("\n- ".join(["this server is not ready, so nothing was installed:", *found]))


def has_course() -> bool:
    return any(Path(Installation().default_data).glob("*/classroom.db"))


def require_backup_choice(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed unless backups will leave this server, or the operator has refused that."""
    if repository := arguments.backup_to:
        if any(map(is_own, addresses_of(repository.host))):
            raise CommandFailed(f"{repository.host} is this server. Choose another machine for --backup-to")
    elif not (arguments.no_backup or (has_course() and _has_backup_setting())):
        raise CommandFailed(_NO_CHOICE)


def _has_backup_setting() -> bool:
    try:
        return "backup" in tomllib.loads((OWN_SERVER_FOLDER / "cluster.toml").read_text(encoding="utf-8-sig"))
    except OSError, ValueError:
        return True  # the installation reports this mistake


def _require_system() -> None:
    if not (shutil.which("apt-get") and Path("/run/systemd/system").is_dir()):
        raise CommandFailed("this needs Debian or Ubuntu with systemd. See docs/operators/installation.md")
    if os.geteuid() != 0:
        raise CommandFailed("this installs services, so run it with sudo")


def host_name(typed: str) -> str:
    """Also takes a pasted address. Raises CommandFailed."""
    name = re.sub(r"^https?://|[./]+$", "", typed.strip().lower())
    if not _HOST_NAME.fullmatch(name):
        raise CommandFailed(f"expected a host name such as class.example.org, got {typed!r}")
    return name


def addresses_of(name: str) -> list[str]:
    try:
        return sorted({str(found[4][0]) for found in socket.getaddrinfo(name, None)})
    except socket.gaierror:
        return []


def is_own(address: str) -> bool:
    return not _error_of_listening(address, 0)


def obstacles(name: str, services: Mapping[int, str], *, is_installed: bool) -> Iterator[str]:
    """`services` has the service that will listen on each port. It may do so already."""
    if not addresses_of(name):
        yield f"{name} has no address. Add a DNS record that leads to this server, and wait until it works."
    for port, service in services.items():
        if _error_of_listening("", port) == errno.EADDRINUSE and not _is_running(service):
            yield f"Another program uses port {port}. Find it with ss -ltnp, and stop it."
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / GB
    if memory < MEMORY_GB * (1 - KERNELS_SHARE):
        yield f"This server has {memory:.1f} GB of memory. Choose one with at least {MEMORY_GB} GB."
    needed = DISK_GB_WHEN_INSTALLED if is_installed else DISK_GB
    free, folder = min((shutil.disk_usage(folder).free / GB, folder) for folder in ("/opt", "/var/lib"))
    if free < needed:
        yield f"The disk of {folder} has {free:.1f} GB free. Make room for at least {needed} GB."


def _error_of_listening(address: str, port: int) -> int | None:
    try:
        with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as listener:
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            listener.bind((address, port))
    except OSError as error:
        return error.errno
    return None


def _is_running(service: str) -> bool:
    command = ["systemctl", "is-active", "--quiet", *service.split()]
    return subprocess.run(command, check=False, timeout=60).returncode == 0  # noqa: S603


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        prog="sudo ./cluster.sh install", description="Install a course with HTTPS on this server."
    )
    add_arguments(parser)
    try:
        require(checked_name(given := parser.parse_args()))
        require_backup_choice(given)
    except CommandFailed as refusal:
        sys.exit(f"lmsctl: {refusal}")
