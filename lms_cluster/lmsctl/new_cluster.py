"""`lmsctl prepare`: writes the files that the machines of a new cluster need."""

import argparse
import io
import posixpath
import re
import shutil
import sys
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import redirect_stdout
from ipaddress import ip_address
from pathlib import Path, PurePosixPath
from string import Template
from typing import Final
from urllib.parse import urlsplit

import tomli_w

from lms_cluster.config import (
    CLUSTER_FILE,
    SECRET_FILE,
    ConfigError,
    load_config,
    local_time_zone,
    tutor_names,
    write_config,
    write_new_secret,
)
from lms_cluster.lmsctl import nginx, prometheus
from lms_cluster.lmsctl.certificates import TLS_FOLDER, authority_key_file, write_certificates
from lms_cluster.lmsctl.deploy.installation import LETS_ENCRYPT, NODE_PORT, TUTOR_PORT, WEB_PORT, Installation
from lms_cluster.lmsctl.deploy.machines import (
    DEPLOY_FILE,
    HTTPS_FILES,
    NGINX_FILE,
    on_loopback,
    read_settings,
    web_file,
)
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.host_ports import host_of, is_address, port_of
from protos.shared.plaintext import first_beyond_loopback
from protos.shared.web_addresses import is_loopback

TEMPLATES: Final = Path(__file__).parent / "templates"
"""Services for systemd, the same for Docker, and the settings of nginx."""
_NEXT_STEPS: Final = """\
{folder} has the files of the cluster. Add any settings for sign-in and mail to its cluster.toml.{https}
Then install and start everything over SSH, from a copy of Homeroom's repository:
  {lmsctl} deploy {folder} --init
For Docker, or to install by hand, see docs/operators/installation.md.
For Prometheus, {folder}/{rules} has alert rules."""
_HTTPS_STEP: Final = "\nPut the certificate for HTTPS and its key there, as {} and {}.".format(*HTTPS_FILES)
_TUTOR_UNIT: Final = "homeroom-tutor.service"
_TUTOR_CONTAINER: Final = """\
  {name}:
    <<: *homeroom
    command: homeroom-tutor serve {options}"""
_TRIAL_STEPS: Final = """\
{folder} has the files of a cluster on this machine, without services, because they {why}.
For each node, with its own id instead of {first}:
  lmsctl --config {folder}/cluster.toml init --node {first}
  homeroom-node --config {folder}/cluster.toml --node {first}
When all nodes run:
  lmsctl --config {folder}/cluster.toml bootstrap NAME"""
_HIDDEN: Final = ("/home", "/root", "/tmp", "/var/tmp", "/run", "/var/run", "/dev", "/proc", "/sys")  # noqa: S108
"""The services cannot see these folders, or they are emptied when the machine starts."""
_SHARED: Final = frozenset(
    {"/", "/boot", "/etc", "/mnt", "/opt", "/srv", "/usr", "/usr/local", "/var", "/var/lib"}
)
"""These must not belong to the user of the services."""
_PLAIN_PATH: Final = re.compile(r"(/[\w.+@-]*)+")
"""Other characters have a meaning for systemd, Docker or the shell."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("prepare", help="write the files for the machines of a new cluster")
    command.add_argument("folder", type=Path, metavar="FOLDER", help="a new folder for them")
    command.add_argument("--title", required=True, help="of the course")
    command.add_argument(
        "--node", action="append", required=True, metavar="ID=IP[:PORT]", help="repeat it for each node"
    )
    command.add_argument(
        "--tutor",
        action="append",
        required=True,
        metavar="IP[:PORT]",
        help="the machine of the tutor; repeat it for several",
    )
    command.add_argument(
        "--web",
        action="append",
        default=[],
        metavar="IP[:PORT]",
        help="a machine for the web chat and nginx; repeat it for a standby",
    )
    command.add_argument("--url", default="", help="the address of the web chat that users open")
    command.add_argument("--time-zone", default=local_time_zone(), help="of the course (%(default)s)")
    command.add_argument(
        "--name", default="", help="for a further course on the same machines: install it as homeroom_NAME"
    )
    command.add_argument(
        "--port-offset", type=int, default=0, metavar="N", help="add N to the default ports, for example 100"
    )
    usual = Installation()
    command.add_argument("--data", metavar="DIR", help=f"for the nodes' data ({usual.default_data})")
    command.add_argument("--bin", metavar="DIR", help=f"where the programs are ({usual.default_programs})")
    command.add_argument(
        "--metrics", type=int, metavar="PORT", help="let the nodes serve metrics for Prometheus at this port"
    )
    command.add_argument(
        "--no-tls", action="store_true", help="do not encrypt connections, for example in a VPN"
    )
    command.add_argument(
        "--acme",
        nargs="?",
        const=LETS_ENCRYPT,
        default="",
        metavar="URL",
        help="let certbot get and renew the certificate for HTTPS, from Let's Encrypt by default",
    )
    command.add_argument("--local", action="store_true", help="deploy to loopback addresses without SSH")
    command.set_defaults(run=_prepare)


def write_folder(folder: Path, options: Sequence[str]) -> None:
    """`lmsctl prepare` for other commands, without its advice. Raises CommandFailed, ConfigError, OSError."""
    parser = argparse.ArgumentParser()
    add_commands(parser.add_subparsers())
    with redirect_stdout(io.StringIO()):
        _prepare(parser.parse_args(["prepare", str(folder), *options]))


def _prepare(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OSError."""
    folder: Path = arguments.folder
    installation, offset = Installation(arguments.name), arguments.port_offset
    arguments.data = installation.default_data if arguments.data is None else arguments.data
    arguments.bin = arguments.bin or installation.default_programs
    if not _PLAIN_PATH.fullmatch(arguments.bin) or arguments.bin.startswith(("/home/", "/root/")):
        raise CommandFailed(
            f"--bin {arguments.bin}: expected an absolute path outside of /home, without spaces"
        )
    nodes = _nodes(arguments.node, NODE_PORT + offset)
    tutors = [_with_port(each, TUTOR_PORT + offset) for each in arguments.tutor]
    webs = _web_addresses(arguments.web, WEB_PORT + offset, arguments.url, [*nodes.values(), *tutors])
    if len(webs) > 1 and arguments.no_tls:
        raise CommandFailed("two machines with --web pass passwords to each other, so leave out --no-tls")
    if arguments.acme and (len(webs) != 1 or ":" in urlsplit(arguments.url).netloc):
        raise CommandFailed("--acme needs exactly one machine with --web, and a --url without a port")
    unusable = _why_services_cannot_use(arguments.data, installation)
    if unusable and not all(is_loopback(host_of(address)) for address in nodes.values()):
        raise CommandFailed(
            f"--data {arguments.data}: the services {unusable}. "
            f"Choose a folder such as {installation.default_data}"
        )
    metrics = {} if arguments.metrics is None else _metrics_addresses(nodes, arguments.metrics)
    try:
        folder.mkdir(mode=0o700, parents=True)
    except FileExistsError:
        raise CommandFailed(f"{folder} exists already; nothing was changed") from None
    file = folder / CLUSTER_FILE
    tls = "" if arguments.no_tls else TLS_FOLDER
    write_config(
        file,
        arguments.title,
        tutors,
        SECRET_FILE,
        nodes,
        time_zone=arguments.time_zone,
        data_folder=arguments.data,
        # Without `tls = false`, an address beyond loopback that is added later gets an error.
        tls=None if arguments.local and not tls else tls,
        metrics=metrics,
        web_url=arguments.url,
    )
    try:
        config = load_config(file)
        if tls:
            write_certificates(folder, config)
    except CommandFailed, ConfigError:
        shutil.rmtree(folder)
        raise
    write_new_secret(folder / SECRET_FILE)
    (folder / prometheus.RULES_FILE).write_text(prometheus.alert_rules(), encoding="utf-8")
    if metrics:
        scraping = prometheus.scrape_config(metrics.values())
        (folder / prometheus.CONFIG_FILE).write_text(scraping, encoding="utf-8")
    if unusable:
        print(_TRIAL_STEPS.format(folder=folder, why=unusable, first=next(iter(nodes))))
    else:
        _write_services(arguments, installation, tutors, tls, nodes)
        settings = {"name": installation.name, "bin": arguments.bin, "data": arguments.data, "web": webs}
        settings |= {key: value for key in ("acme", "local") if (value := getattr(arguments, key))}
        (folder / DEPLOY_FILE).write_text(tomli_w.dumps(settings), encoding="utf-8")
        if webs:
            _write_web(folder, config.web_url)
        https = _HTTPS_STEP if webs and not arguments.acme else ""
        print(_NEXT_STEPS.format(folder=folder, https=https, lmsctl=sys.argv[0], rules=prometheus.RULES_FILE))
    if tls:
        print(
            f"Keep {authority_key_file(folder)} and this folder in a safe place, to renew the certificates."
        )


def _write_services(
    arguments: argparse.Namespace,
    installation: Installation,
    tutors: Sequence[str],
    tls: str,
    nodes: Mapping[str, str],
) -> None:
    """Writes the files for systemd and Docker. Raises OSError."""
    folder: Path = arguments.folder
    values = {"bin": arguments.bin, "data": arguments.data, "first": next(iter(nodes))}
    values |= {"prefix": installation.prefix, "label": f"Homeroom {installation.name}".strip()}
    # By default, Compose names the volumes after the folder, which may have the same name for two courses.
    values["project"] = f"name: {installation.prefix}\n\n" if installation.name else ""
    values["runner_options"] = f"--nodes {','.join(nodes.values())}"
    if tls:
        values["runner_options"] += f" --tls {installation.folder}-runner"
    elif first_beyond_loopback(nodes.values()):
        values["runner_options"] += " --no-tls"

    def write(template: str, name: str, **further: str) -> None:
        target = folder / name.replace("homeroom", installation.prefix)
        _fill(template, target, folder=installation.folder, **values, **further)

    containers = []
    for name, address in tutor_names(tutors).items():
        host, _, port = address.rpartition(":")
        options = f"--host {host} --port {port}" + (f" --tls {installation.folder}/{tls}" if tls else "")
        options += f" --config {installation.folder}/{CLUSTER_FILE}"
        write(_TUTOR_UNIT, f"homeroom-{name}.service", tutor_options=options)
        containers.append(_TUTOR_CONTAINER.format(name=name, options=options))
    for template in sorted(TEMPLATES.iterdir()):
        if template.name not in (_TUTOR_UNIT, NGINX_FILE):
            write(template.name, template.name, tutors="\n".join(containers))


def _write_web(folder: Path, url: str) -> None:
    """Raises OSError."""
    settings = read_settings(folder / DEPLOY_FILE)
    for address in settings.webs:
        (folder / web_file(address)).write_text(
            f"WEB_OPTIONS=--listen {on_loopback(address)}\n", encoding="utf-8"
        )
    _fill(NGINX_FILE, folder / NGINX_FILE, **nginx.template_values(settings, url))


def _fill(template: str, target: Path, **values: str) -> None:
    text = Template((TEMPLATES / template).read_text(encoding="utf-8"))
    target.write_text(text.substitute(values), encoding="utf-8")


def _web_addresses(words: Sequence[str], port: int, url: str, in_use: Sequence[str]) -> list[str]:
    """Raises CommandFailed."""
    addresses = [_with_port(each, port) for each in words]
    if addresses and not url.startswith("https://"):
        raise CommandFailed("--web needs the address that users open, as in --url https://class.example.org/")
    # nginx takes turns among several standby processes, which would split a browser's history.
    if len(addresses) > 2 or len(set(map(host_of, addresses))) < len(addresses):
        raise CommandFailed("--web takes one machine, or two different ones")
    for address in addresses:
        if not is_address(address) or address in in_use:
            raise CommandFailed(f"--web {address}: use another port")
    for relay in map(nginx.relay_of, addresses if len(addresses) > 1 else ()):
        others = filter(is_address, [*addresses, *in_use, urlsplit(url).netloc])
        if not is_address(relay) or port_of(relay) in map(port_of, others):
            raise CommandFailed(f"--web also needs the next port, {relay}: use another port")
    return addresses


def _why_services_cannot_use(data: str, installation: Installation) -> str:
    """The reason, as the end of a sentence. Empty if the services can write to this folder."""
    if not _PLAIN_PATH.fullmatch(data):
        return "need an absolute path for the data, of letters, digits and . _ + @ -"
    path = PurePosixPath(posixpath.normpath("/" + data.lstrip("/")))
    if str(path) in _SHARED:
        return "need a folder of their own for the data"
    hidden = [folder for folder in (*_HIDDEN, installation.folder) if path.is_relative_to(folder)]
    return f"cannot keep data in {hidden[0]}" if hidden else ""


def _metrics_addresses(nodes: Mapping[str, str], port: int) -> dict[str, str]:
    """Further nodes of one machine get the next ports."""
    before: Counter[str] = Counter()
    addresses = {}
    for node_id, address in nodes.items():
        host = address.rpartition(":")[0]
        addresses[node_id] = f"{host}:{port + before[host]}"
        before[host] += 1
    return addresses


def _nodes(words: list[str], port: int) -> Mapping[str, str]:
    """Raises CommandFailed."""
    nodes = {}
    for word in words:
        node_id, equals, address = word.partition("=")
        if not equals or not address:
            raise CommandFailed(f"--node {word}: expected ID=IP or ID=IP:PORT, for example n1=10.0.0.1")
        if node_id in nodes:
            raise CommandFailed(f"--node {node_id} is given twice")
        nodes[node_id] = _with_port(address, port)
    return nodes


def _with_port(address: str, port: int) -> str:
    """Raises CommandFailed for a host name: on its own machine, it often means 127.0.1.1."""
    has_port = address.rpartition("]")[2].count(":") == 1
    host, _, own_port = (address if has_port else f"{address}:{port}").rpartition(":")
    try:
        ip = ip_address(host.strip("[]"))
    except ValueError:
        raise CommandFailed(f"{host}: expected an IP address") from None
    return f"[{ip}]:{own_port}" if ip.version == 6 else f"{ip}:{own_port}"
