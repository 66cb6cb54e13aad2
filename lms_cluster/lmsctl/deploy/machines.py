"""Decides which files and services each machine gets. No other file leaves the cluster's folder."""

import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Any, Final
from urllib.parse import urlsplit

from lms_cluster.config import CLUSTER_FILE, load_config, tutor_names
from lms_cluster.lmsctl.deploy.https import check_pair, read_account
from lms_cluster.lmsctl.deploy.installation import Installation
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.host_ports import host_of, is_address
from protos.shared.tls import AUTHORITY, CLIENT, TUTOR
from protos.shared.web_addresses import is_loopback

DEPLOY_FILE: Final = "deploy.toml"
NGINX_FILE: Final = "nginx.conf"
PROXY_FILE: Final = "proxy.env"
ACCOUNT_FILE: Final = "eab.ini"
HTTPS_FILES: Final = ("fullchain.pem", "privkey.pem")


@dataclass(frozen=True, slots=True)
class File:
    source: Path
    owner: str = "root"
    mode: str = "600"


@dataclass(slots=True)
class Machine:
    host: str
    programs: str
    """The folder of the programs."""
    data: str
    files: dict[str, File] = field(default_factory=dict)
    """By their path on the machine."""
    nodes: dict[str, str] = field(default_factory=dict)
    """The data folder of each node, by its id."""
    services: dict[str, str] = field(default_factory=dict)
    """The address at which each unit listens, or an empty text, in the order in which they start."""
    secret_file: str = ""
    """The path of the cluster's secret, if the machine has it."""
    installation: Installation = field(default_factory=Installation)
    is_local: bool = False
    public_name: str = ""
    acme: str = ""
    sends_backups: bool = False


@dataclass(frozen=True, slots=True)
class Settings:
    """The content of deploy.toml."""

    installation: Installation
    programs: str
    data: str
    webs: list[str]
    """The addresses of the web chats."""
    acme: str
    """The certificate authority that certbot asks. Empty if the folder has a certificate."""
    is_local: bool
    """Loopback addresses mean the machine that deploys, which needs no SSH."""


def on_loopback(address: str) -> str:
    """Where the web chat of this address listens. It does not encrypt, so no other machine may reach it."""
    return f"127.0.0.1:{address.rpartition(':')[2]}"


def web_file(address: str) -> str:
    """The name of the file that becomes web.env on the machine with this address."""
    return f"web-{host_of(address)}.env"


def plan(folder: Path) -> list[Machine]:
    """The first machine has a node. Raises CommandFailed, ConfigError, OSError."""
    config = load_config(folder / CLUSTER_FILE)
    # Unlike `config`, this still has the relative paths.
    table = tomllib.loads((folder / CLUSTER_FILE).read_text(encoding="utf-8-sig"))
    for_tutors = [CLUSTER_FILE, *_named_files(table.pop("model_server", {}))]
    settings = read_settings(folder / DEPLOY_FILE)
    installation, data, webs = settings.installation, settings.data, settings.webs
    prefix, target = installation.prefix, installation.folder
    machines: dict[str, Machine] = {}

    def give(address: str, units: list[str], certificates: list[str], names: list[str]) -> Machine:
        host = host_of(address)
        machine = machines.setdefault(host, Machine(host, settings.programs, data, installation=installation))
        machine.is_local = settings.is_local and is_loopback(host)
        if tls := table.get("tls"):
            own = [f"{tls}/{name}.{kind}" for name in certificates for kind in ("crt", "key")]
            names = [*names, f"{tls}/{AUTHORITY}.crt", *own]
        for name in map(PurePosixPath, names):
            if ".." in name.parts:
                raise CommandFailed(f"{name} is outside of {folder}. Move it there")
            if not name.is_absolute():  # an absolute path names a file that the machines already have
                machine.files[f"{target}/{name}"] = File(folder / name, prefix)
        for unit in units:
            machine.files[f"/etc/systemd/system/{unit}"] = File(folder / unit, mode="644")
        if (folder / PROXY_FILE).exists():
            machine.files[f"{target}/{PROXY_FILE}"] = File(folder / PROXY_FILE)
        return machine

    for node in config.nodes:
        if not node.data.is_relative_to(data):
            raise CommandFailed(f"the data of {node.id} must be in {data}, where its service can write")
        units = [f"{prefix}-{name}.service" for name in ("node@", "backup", "telegram")]
        names = [CLUSTER_FILE, *_named_files(table)]
        machine = give(node.address, [*units, f"{prefix}-backup.timer"], [node.id, CLIENT], names)
        machine.nodes[node.id] = str(node.data)
        machine.secret_file = str(PurePosixPath(target, table["secret_file"]))
        machine.services[f"{prefix}-node@{node.id}"] = node.listen or node.address
    machines[config.nodes[0].host].services[f"{prefix}-backup.timer"] = ""
    machines[config.nodes[0].host].sends_backups = config.backup is not None
    for name, address in tutor_names(config.tutors).items():
        unit = f"{prefix}-{name}.service"
        give(address, [unit], [TUTOR], for_tutors).services[f"{prefix}-{name}"] = address
    for address in webs:
        machine = give(
            address, [f"{prefix}-web.service", f"{prefix}-telegram.service"], [CLIENT], [CLUSTER_FILE]
        )
        machine.files[f"{target}/web.env"] = File(folder / web_file(address))
        machine.files[installation.nginx_file] = File(folder / NGINX_FILE, mode="644")
        machine.public_name, machine.acme = urlsplit(config.web_url).hostname or "", settings.acme
        machine.files |= _https_files(folder, settings)
        if machine.is_local:  # for `lmsctl server runner`
            give(address, [f"{prefix}-runner.service"], [], [])
        machine.services |= {f"{prefix}-web": on_loopback(address), "nginx": ""}

    sources = {file.source for machine in machines.values() for file in machine.files.values()}
    if missing := sorted(str(each) for each in sources if not each.is_file() or not each.stat().st_size):
        raise CommandFailed(f"missing or empty: {', '.join(missing)}; nothing was changed")
    if webs and not settings.acme:
        check_pair(*(folder / name for name in HTTPS_FILES))
    return list(machines.values())


def _https_files(folder: Path, settings: Settings) -> dict[str, File]:
    """Raises CommandFailed, OSError."""
    if not settings.acme:
        return {f"{settings.installation.https_folder}/{name}": File(folder / name) for name in HTTPS_FILES}
    if not (folder / ACCOUNT_FILE).exists():
        return {}
    read_account(folder / ACCOUNT_FILE)
    return {f"{settings.installation.folder}/{ACCOUNT_FILE}": File(folder / ACCOUNT_FILE)}


def read_settings(path: Path) -> Settings:
    """Raises CommandFailed."""
    try:
        table = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except FileNotFoundError:
        raise CommandFailed(f"{path} is missing. Name a folder that lmsctl prepare has written") from None
    except ValueError as error:
        raise CommandFailed(f"{path}: {error}") from None
    match table:
        case {"bin": str(programs), "data": str(data), "web": list(webs)} if all(
            is_address(str(each)) for each in webs
        ):
            return Settings(
                Installation(str(table.get("name", ""))),
                programs,
                data,
                webs,
                acme=str(table.get("acme", "")),
                is_local=table.get("local") is True,
            )
    raise CommandFailed(f'{path}: expected the folders bin and data, and web with a list of "host:port"')


def _named_files(table: Mapping[str, Any]) -> Iterator[str]:
    """The values of all keys that end with _file, in any table."""
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _named_files(value)
        elif key.endswith("_file"):
            yield value
