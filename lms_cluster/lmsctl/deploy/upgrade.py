"""The order of an upgrade. The new programs are installed beside the running ones, and one service after the
other changes to them. A service's process shows whether it has, so an interrupted upgrade needs no record."""

import argparse
import hashlib
import zipfile
from collections.abc import Mapping, Sequence
from enum import IntEnum, auto
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final
from urllib.parse import urlsplit

from lms_cluster.config import CLUSTER_FILE, load_config
from lms_cluster.lmsctl.deploy import service_files
from lms_cluster.lmsctl.deploy.command import build_packages, inspect
from lms_cluster.lmsctl.deploy.installation import OWN_SERVER_FOLDER
from lms_cluster.lmsctl.deploy.machines import plan
from lms_cluster.lmsctl.deploy.remote import Remote, connect
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.node.old_releases import NO_ROLLING_UPGRADE
from protos.shared.backup_repository import EXAMPLES

_BUSY_TIMES: Final = Path(__file__).with_name("busy_times.py")
_STOPPED: Final = """
The upgrade has stopped. The services that it has not reached keep running.
To go on, run this command again: it skips what is done.
To go back, follow "Go back" in docs/operators/maintenance.md. The backup is {backup}"""
_STOP_FIRST: Final = """{obstacle}. No service was changed.
Now stop all nodes, on each of their machines: sudo systemctl stop '{prefix}-node@*'
Then run this command again. The course is closed until it has started the nodes."""


class _Place(IntEnum):
    """The order of the services. Stopped nodes come first, because the majority needs them while another one
    restarts. Upgraded ones are next, so that an unhealthy one stops this attempt too. A new bot needs
    upgraded nodes."""

    STOPPED_NODE = auto()
    UPGRADED_NODE = auto()
    EARLIER_NODE = auto()
    TUTOR = auto()
    OTHER = auto()


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("upgrade", help="upgrade all servers to this copy of Homeroom")
    command.add_argument(
        "folder",
        type=Path,
        nargs="?",
        metavar="FOLDER",
        help="from lmsctl prepare; none after lmsctl install",
    )
    command.add_argument("--now", action="store_true", help="go on in spite of an exam or a near deadline")
    command.set_defaults(run=_upgrade)


def _upgrade(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OSError."""
    folder = arguments.folder or OWN_SERVER_FOLDER
    if not (arguments.folder or folder.exists()):
        raise CommandFailed("name the folder that lmsctl prepare has written: lmsctl upgrade FOLDER")
    remotes = [connect(machine) for machine in plan(folder)]
    facts = inspect(remotes, folder, is_new=False)
    if empty := [host for host, lines in facts.items() if "installed" not in lines]:
        raise CommandFailed(f"{empty[0]} has no Homeroom yet. Deploy first; nothing was changed")
    _warn_of_busy_times(remotes, goes_on=arguments.now)
    with TemporaryDirectory() as temporary:
        packages = build_packages(Path(temporary))
        release = release_name(*packages)
        for remote in remotes:
            remote.announce(f"installing {release} beside the running programs")
            remote.run("stage", release, packages=packages)
    change_to(release, remotes, folder)


def change_to(release: str, remotes: Sequence[Remote], folder: Path) -> None:
    """Every machine has the release's programs. Raises CommandFailed, ConfigError, OSError."""
    first = remotes[0]
    states = {remote.machine.host: remote.run("progress", release) for remote in remotes}
    nodes = [(remote, name) for remote in remotes for name in remote.machine.services if "-node@" in name]
    places = {_place(name, states[remote.machine.host]) for remote, name in nodes}
    _back_up(release, first, states, is_closed=places == {_Place.STOPPED_NODE})
    backup = " ".join(first.run("name_backup", release))
    print(f"The backup from before the upgrade: {backup}", flush=True)
    for line in first.run("check_restart", release):
        if NO_ROLLING_UPGRADE in line:
            prefix = first.machine.installation.prefix
            raise CommandFailed(_STOP_FIRST.format(obstacle=line.partition(" - ")[2], prefix=prefix))
    try:
        installed = first.run("service_files", *service_files.options_of(folder))
        service_files.keep_earlier(folder, release)
        conflicts = service_files.update(folder, installed)
        for remote in remotes:
            remote.run("settings")
        if _Place.EARLIER_NODE not in places:
            # None of them can catch up until a majority runs.
            for remote, name in nodes:
                remote.run("start_node", release, name)
        services = [(remote, name) for remote in remotes for name in remote.machine.services]
        services.sort(key=lambda each: _place(each[1], states[each[0].machine.host]))
        for remote, name in services:
            remote.announce(f"upgrading {name}")
            remote.run("upgrade", release, name)
        for remote in remotes:
            remote.run("finish", release)
    except (CommandFailed, OSError, KeyboardInterrupt) as error:
        cause = str(error) or "interrupted"
        where = backup if first.machine.is_local else f"on {first.machine.host}: {backup}"
        raise CommandFailed(cause + _STOPPED.format(backup=where)) from None
    print(state := first.run("check")[-1])
    for new in conflicts:
        print(f"You have edited {new.stem}, so it is unchanged. Copy what is new from {new}, and deploy.")
    print(f"All services run {release}. Upgrade any runners and bots on other machines by hand.")
    if step := missing_backup_step(folder):
        print(f"\nThe course has no backup on another machine. {step}")
    if state.startswith(("HOMEROOM CRITICAL", "HOMEROOM UNKNOWN")):
        raise CommandFailed("the upgrade is complete, but the check has found a problem")


def _back_up(release: str, first: Remote, states: Mapping[str, Sequence[str]], *, is_closed: bool) -> None:
    """Makes the backup, unless that of an earlier attempt must serve. Raises CommandFailed, OSError."""
    if any("begun" in lines for lines in states.values()):
        return  # the earlier release could not restore the backup of an upgraded node
    if not is_closed:
        first.announce("making a backup")
        first.run("backup", release)
    elif "backed up" not in states[first.machine.host]:
        raise CommandFailed(
            "no node runs, so no backup can be made. Start the nodes, and run this command again; no service "
            "was changed"
        )


def missing_backup_step(folder: Path) -> str:
    """How to set up remote backups; empty if the course has them, or the operator has refused them."""
    config = load_config(folder / CLUSTER_FILE)
    if config.backup or not config.expects_backups:
        return ""
    if folder != OWN_SERVER_FOLDER:
        return "Add [backup] to cluster.toml, and deploy: see docs/operators/backups.md."
    command = f"sudo ./cluster.sh install {urlsplit(config.web_url).hostname} --backup-to PLACE"
    return f"Run {command}, with {EXAMPLES} as the PLACE."


def _place(service: str, state: Sequence[str]) -> _Place:
    if "-node@" not in service:
        return _Place.TUTOR if "-tutor" in service else _Place.OTHER
    if f"stopped {service}" in state:
        return _Place.STOPPED_NODE
    return _Place.UPGRADED_NODE if f"upgraded {service}" in state else _Place.EARLIER_NODE


def release_name(wheel: Path, constraints: Path) -> str:
    """The version, and a digest that tells two commits apart. The built manual may differ between builds."""
    with zipfile.ZipFile(wheel) as archive:  # noqa: TID251 (it lists our own wheel)
        files = sorted((each.filename, each.CRC) for each in archive.infolist())
    sources = [
        (name, checksum)
        for name, checksum in files
        if "/manual/html/" not in name and ".dist-info/" not in name
    ]
    digest = hashlib.sha256(repr(sources).encode() + constraints.read_bytes())
    return f"{wheel.name.split('-')[1]}-{digest.hexdigest()[:8]}"


def _warn_of_busy_times(remotes: Sequence[Remote], *, goes_on: bool) -> None:
    warnings = [line for remote in remotes for line in remote.run("busy_times", packages=[_BUSY_TIMES])]
    # Each machine names the minutes that are left at its own moment.
    for warning in {line.rpartition(" in ")[0] or line: line for line in warnings}.values():
        print(f"Warning: {warning}")
    if warnings and not goes_on:
        raise CommandFailed(
            "an upgrade interrupts the web chat for some seconds, and longer if it fails. Choose a quieter "
            "time, or add --now; nothing was changed"
        )
