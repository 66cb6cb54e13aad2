"""Keeps a deployment away from the ports, folders and host names of the other courses on a machine. It reads
their settings, because a course may be stopped, or installed by hand or by an earlier release."""

import posixpath
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from itertools import product
from pathlib import PurePosixPath
from typing import Final

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.lmsctl.deploy.installation import host_of_server_name
from lms_cluster.lmsctl.deploy.machines import Machine
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.host_ports import host_of, port_of

_SETTING: Final = re.compile(r"setting ((?:[^:]*/)?(homeroom(?:_[a-z0-9]+)?)[^:]*):(.*)")
"""A line of the step "inspect": the file, the prefix of its course, and one of its lines."""
_PORT_OPTION: Final = re.compile(r"(?:--port[ =]|--listen[ =]\S*:)(\d+)")
_LISTEN: Final = re.compile(r"^\s*listen\s+(?:\S*:)?(\d+)", re.MULTILINE)


@dataclass(slots=True)
class _Resources:
    ports: set[int] = field(default_factory=set)
    public_ports: set[int] = field(default_factory=set)
    """Courses can share these, because nginx tells them apart by the host name."""
    host_names: set[str] = field(default_factory=set)
    folders: set[str] = field(default_factory=set)


def refuse_conflicts(machine: Machine, facts: Iterable[str]) -> None:
    """`facts` is the output of the step "inspect". Raises CommandFailed, OSError."""
    others: defaultdict[str, defaultdict[str, str]] = defaultdict(lambda: defaultdict(str))
    for found in filter(None, map(_SETTING.fullmatch, facts)):
        if found[2] != machine.installation.prefix:
            others[found[2]][found[1]] += f"{found[3]}\n"
    files = {path: file.source.read_text("utf-8", "replace") for path, file in machine.files.items()}
    own = _resources(machine.host, machine.installation.prefix, files)
    own.folders.add(machine.data)
    for prefix, settings in others.items():
        if conflict := _conflict(own, _resources(machine.host, prefix, settings)):
            raise CommandFailed(f"on {machine.host}, the course {prefix} has {conflict}; nothing was changed")


def _conflict(own: _Resources, other: _Resources) -> str:
    if ports := own.ports & (other.ports | other.public_ports) | own.public_ports & other.ports:
        return f"port {min(ports)}. Choose other ports, for example with lmsctl prepare --port-offset"
    # With another path or port, the courses could still get each other's cookies.
    if names := own.host_names & other.host_names:
        return f"the host name {min(names)}. Choose another one for lmsctl prepare --url"
    for pair in product(sorted(own.folders), sorted(other.folders)):
        ours, theirs = (PurePosixPath("/", posixpath.normpath(each).lstrip("/")) for each in pair)
        if ours.is_relative_to(theirs) or theirs.is_relative_to(ours):
            return f"the folder {theirs}. Choose a separate one for lmsctl prepare --data"
    return ""


def _resources(host: str, prefix: str, files: Mapping[str, str]) -> _Resources:
    """`files` has the course's settings on this machine, by their paths. Raises CommandFailed."""
    used = _Resources(folders={f"/var/lib/{prefix}{end}" for end in ("", "-bot", "-backups")})
    used.folders |= {f"{parent}/{prefix}" for parent in ("/etc", "/opt", "/var/cache")}
    for path, text in files.items():
        if path.endswith(CLUSTER_FILE):
            try:
                _add_nodes(used, host, text)
            except ValueError, KeyError, TypeError, AttributeError:
                raise CommandFailed(f"{path} on {host} is invalid. Correct it; nothing was changed") from None
        elif path.endswith((".service", "web.env")):
            used.ports.update(map(int, _PORT_OPTION.findall(text)))
            used.folders.update(re.findall(r"(?m)^ReadWritePaths=-?(\S+)", text))
        elif path.endswith(".conf"):
            for server in re.split(r"\bserver\s*\{", text):
                names = " ".join(re.findall(r"(?m)^\s*server_name\s([^;]+)", server)).lower().split()
                used.host_names.update(map(host_of_server_name, names))
                (used.public_ports if names else used.ports).update(map(int, _LISTEN.findall(server)))
    return used


def _add_nodes(used: _Resources, host: str, cluster_file: str) -> None:
    """Does not use `load_config`, which would refuse the keys of a later release."""
    for node in tomllib.loads(cluster_file.removeprefix("\ufeff"))["nodes"]:
        if host_of(node["address"]) == host:
            used.ports.update(port_of(node[key]) for key in ("address", "listen", "metrics") if key in node)
            used.folders.add(node["data"])
