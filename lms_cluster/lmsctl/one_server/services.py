"""`lmsctl server`: what the commands of cluster.sh do on a server that `install` has set up.

`status`, `logs` and `down` do not read the prepared folder, so they work while that has a mistake.
"""

import argparse
import getpass
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from lms_cluster.config import CLUSTER_FILE, ClusterConfig, load_config, tutor_names
from lms_cluster.lmsctl.cluster import status_table
from lms_cluster.lmsctl.deploy.installation import OWN_SERVER_FOLDER, Installation
from lms_cluster.lmsctl.deploy.machines import plan
from lms_cluster.lmsctl.deploy.remote import Remote, connect
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.operator_client import operator_client
from storage.files import write_atomically

INSTALLED: Final = Path(Installation().folder)
SYSTEMCTL_SECONDS: Final = 300
_COMMAND: Final = "sudo ./cluster.sh"
_OPTIONAL: Final = ("telegram", "runner")
_VARIABLE: Final = "TELEGRAM_BOT_TOKEN"
_TOKEN: Final = re.compile(r"[0-9]+:[A-Za-z0-9_-]+")
_SHARING: Final = f"""\
Students' programs will run on the machine that has the course's grades and secrets.
- They run in a sandbox without a network, as a user who cannot read the course's files.
- They share the kernel. A program that exploits a flaw in it could read and change everything.
  So install security updates, and reboot for a new kernel. A runner on another machine avoids this risk.
- Together they get at most 40% of the memory, and the course gets the processors first.
To undo this, run {_COMMAND} runner --remove. docs/operators/runner.md has more.
"""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    area = areas.add_parser("server", help="manage the course that install has put on this server")
    verbs = area.add_subparsers(required=True, metavar="VERB")
    names = 'a node such as n1, "tutor", "web", "nginx", "telegram" or "runner"'
    verbs.add_parser("status", help="show the nodes and the services").set_defaults(run=_status)
    verb = verbs.add_parser("logs", help="show the logs, and follow them in a terminal")
    verb.add_argument("name", nargs="?", metavar="NAME", help=f'{names}, or "backup"')
    verb.set_defaults(run=_logs)
    verbs.add_parser("up", help="start what is stopped").set_defaults(run=_up)
    verbs.add_parser("down", help="stop the course").set_defaults(run=_down)
    verb = verbs.add_parser("restart", help="restart one service")
    verb.add_argument("name", nargs="?", metavar="NAME", help=names)
    verb.set_defaults(run=_restart)
    verbs.add_parser("roll", help="restart all nodes, one after another").set_defaults(run=_roll)
    for name, purpose, run in (
        ("runner", "test students' programs on this server", _runner),
        ("telegram", f"add the Telegram bot; it asks for the token unless {_VARIABLE} has it", _telegram),
    ):
        verb = verbs.add_parser(name, help=purpose)
        verb.add_argument("--remove", action="store_true", help="turn it off again")
        verb.set_defaults(run=run)
    verbs.choices["runner"].add_argument(
        "packages", nargs="*", metavar="PACKAGE", help="Python packages to add"
    )


def _config() -> ClusterConfig:
    """Raises ConfigError."""
    return load_config(INSTALLED / CLUSTER_FILE)


def _server() -> Remote:
    """Raises CommandFailed, ConfigError, OSError."""
    return connect(plan(OWN_SERVER_FOLDER)[0])


def _units(config: ClusterConfig) -> dict[str, str]:
    """By the names that the operator types, in the order in which they start."""
    prefix = Installation().prefix
    units = {node.id: f"{prefix}-node@{node.id}" for node in config.nodes}
    return units | {name: f"{prefix}-{name}" for name in (*tutor_names(config.tutors), "web", *_OPTIONAL)}


def _named(units: dict[str, str], name: str) -> str:
    if name not in units:
        raise CommandFailed(f"there is no service {name}. Services: {', '.join(units)}")
    return units[name]


def _systemctl(*words: str) -> bool:
    command = ["systemctl", "--quiet", *words]
    errors = subprocess.DEVNULL if words[0].startswith("is-") else None  # a unit that does not exist is off
    return subprocess.run(command, stderr=errors, check=False, timeout=SYSTEMCTL_SECONDS).returncode == 0  # noqa: S603


def _is_added(unit: str) -> bool:
    return _systemctl("is-enabled", unit)


def _status(_arguments: argparse.Namespace) -> None:
    config = _config()
    client = operator_client(config)
    views = client.statuses(with_state_hash=True)
    print("\n".join(status_table(config.addresses, views, client.survey(views))))
    for name, unit in (_units(config) | {"nginx": "nginx"}).items():
        if _systemctl("is-active", unit):
            state = "" if name in config.addresses else "running"
        elif name == "web" and _systemctl("is-active", f"{Installation().prefix}-setup"):
            state = "waits until somebody opens the link that creates the course"
        elif name in _OPTIONAL and not _is_added(unit):
            state = f"off; add it with {_COMMAND} {name}"
        else:
            state = f"stopped; read {_COMMAND} logs {name}, and start it with {_COMMAND} up"
        if state:
            print(f"{name}: {state}")
    print(f"address: {config.web_url}")
    # A restart would not copy an edit to the services.
    host = urlsplit(config.web_url).hostname
    print(f"settings: {OWN_SERVER_FOLDER}; after an edit, run {_COMMAND} install {host}")


def _logs(arguments: argparse.Namespace) -> None:
    units = _units(_config()) | {"nginx": "nginx", "backup": f"{Installation().prefix}-backup"}
    chosen = [_named(units, arguments.name)] if arguments.name else units.values()
    words = ["journalctl", "--no-pager", "--output=with-unit", "--lines=100"]
    follow = ["--follow"] if sys.stdout.isatty() else []
    subprocess.run([*words, *follow, *(f"--unit={unit}" for unit in chosen)], check=False)  # noqa: S603


def _up(arguments: argparse.Namespace) -> None:
    server = _server()
    server.run("up")
    server.run("check")  # waits for a leader
    _status(arguments)


def _down(_arguments: argparse.Namespace) -> None:
    # The page for a new course starts the web chat when it ends, so it is the first.
    for unit in (f"{Installation().prefix}-setup", *reversed(_units(_config()).values())):
        is_known = _systemctl("is-active", unit) or _is_added(unit)
        if is_known and not _systemctl("stop", unit):
            raise CommandFailed(f"{unit} has not stopped")
    print(f"The course is stopped until {_COMMAND} up, or until the server restarts.")


def _restart(arguments: argparse.Namespace) -> None:
    units = _units(_config()) | {"nginx": "nginx"}
    if not arguments.name:
        raise CommandFailed(
            f"name a service: {', '.join(units)}. To restart all, run {_COMMAND} down, and then up"
        )
    unit = _named(units, arguments.name)
    if arguments.name in _OPTIONAL and not _is_added(unit):
        raise CommandFailed(f"{arguments.name} is off. Add it with {_COMMAND} {arguments.name}")
    _server().run("restart", unit)
    _status(arguments)


def _roll(arguments: argparse.Namespace) -> None:
    config = _config()
    _server().run("restart", *(_units(config)[node.id] for node in config.nodes))
    _status(arguments)


def _runner(arguments: argparse.Namespace) -> None:
    server = _server()
    if arguments.remove:
        server.run("remove_runner")
        print("This server no longer runs students' programs.")
        return
    print(_SHARING, flush=True)
    server.run("add_runner", *arguments.packages)
    print("The runner works, and starts again after a reboot.")


def _telegram(arguments: argparse.Namespace) -> None:
    unit, file = _units(_config())["telegram"], INSTALLED / "telegram.env"
    if arguments.remove:
        if not _systemctl("disable", "--now", unit):
            raise CommandFailed(f"{unit} has not stopped")
        print("The Telegram bot is off.")
        return
    server, token, was_added = _server(), _read_token(), _is_added(unit)
    earlier = file.read_bytes() if file.exists() else b""
    others = [line for line in earlier.splitlines() if not line.startswith(f"{_VARIABLE}=".encode())]
    write_atomically(file, b"\n".join([*others, f"{_VARIABLE}={token}\n".encode()]), mode=0o600)
    try:
        (address,) = server.run("add_telegram")
    except CommandFailed:
        write_atomically(file, earlier, mode=0o600)
        if was_added:
            _systemctl("enable", "--now", unit)
        raise CommandFailed("the bot has not started, for the reason above; nothing was changed") from None
    print(f"The bot is at {address}, and starts again after a reboot.")


def _read_token() -> str:
    """It is no argument, because every user of a machine can read command lines. Raises CommandFailed."""
    prompt = "The bot's token, from https://t.me/BotFather: "
    token = os.environ.get(_VARIABLE) or (getpass.getpass(prompt) if sys.stdin.isatty() else sys.stdin.read())
    if not _TOKEN.fullmatch(token.strip()):
        raise CommandFailed("expected a token from BotFather, which looks like 123456:ABC-DEF")
    return token.strip()
