"""The order of a deployment. All machines are inspected before the first one is changed."""

import argparse
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from itertools import count
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from typing import Final

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.lmsctl.deploy.https import check_certificate
from lms_cluster.lmsctl.deploy.machines import HTTPS_FILES, plan
from lms_cluster.lmsctl.deploy.neighbours import refuse_conflicts
from lms_cluster.lmsctl.deploy.remote import Remote, connect
from lms_cluster.lmsctl.errors import CommandFailed

_CONSTRAINTS: Final = Path("constraints.txt")
_SILENCE_SECONDS: Final = 10
_NO_DATA: Final = """\
No node has data, so nothing was started. For a new course, deploy again with --init.
To continue from a backup, run lmsctl restore for each node, and deploy again."""
_BOOTSTRAP: Final = """\
Create the first administrator with:
  ssh -t {host} sudo -u {user} {programs}/lmsctl --config {config} bootstrap NAME"""

Facts = Mapping[str, Sequence[str]]
"""The output of the step "inspect", by host."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("deploy", help="install a prepared cluster over SSH, or update its settings")
    command.add_argument("folder", type=Path, metavar="FOLDER", help="from lmsctl prepare")
    command.add_argument("--init", action="store_true", help="create a new, empty cluster")
    command.set_defaults(run=_deploy)


def _deploy(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OSError."""
    remotes = [connect(machine) for machine in plan(arguments.folder)]
    if not (state := deploy(remotes, arguments.folder, is_new=arguments.init)):
        print(_NO_DATA)
        return
    if arguments.init:
        first = remotes[0].machine
        user, config = first.installation.prefix, f"{first.installation.folder}/{CLUSTER_FILE}"
        print(_BOOTSTRAP.format(host=first.host, user=user, programs=first.programs, config=config))
    if not state.startswith("HOMEROOM OK"):
        raise CommandFailed("all services have started, but the check has found a problem")


def deploy(remotes: Sequence[Remote], folder: Path, *, is_new: bool) -> str:
    """Returns the line of `lmsctl check`; an empty one if no node has data. Raises CommandFailed, OSError."""
    facts = inspect(remotes, folder, is_new=is_new)
    _install(remotes, facts)
    if is_new:
        # No node starts before all have their log, so an interrupted --init can be repeated.
        for remote in remotes:
            remote.run("init")
    elif not any("data" in each for each in facts.values()):
        return ""
    # Stopped nodes start first, because the majority needs them while another one restarts.
    for remote in sorted(remotes, key=lambda each: "stopped" not in facts[each.machine.host]):
        remote.announce(f"starting {', '.join(remote.machine.services)}")
        remote.run("start")
    if remotes[0].machine.sends_backups:
        remotes[0].run("install_restic")
        remotes[0].announce("sending a backup to another machine")
        remotes[0].run("send_backup")
    print(state := remotes[0].run("check")[-1])
    return state


def inspect(remotes: Sequence[Remote], folder: Path, *, is_new: bool) -> Facts:
    """Raises CommandFailed unless the folder's files can safely go to all machines, and OSError."""
    facts = {remote.machine.host: remote.run("inspect") for remote in remotes}
    refuse_losses(facts, folder, is_new=is_new)
    for remote in remotes:
        refuse_conflicts(remote.machine, facts[remote.machine.host])
    # The folder's may have expired while the machines have renewed their own.
    if given := [each.machine for each in remotes if "certificate" in facts[each.machine.host]]:
        check_certificate(folder / HTTPS_FILES[0], given[0].public_name)
    return facts


def refuse_losses(facts: Facts, folder: Path, *, is_new: bool) -> None:
    """Raises CommandFailed if the deployment could destroy data or settings."""
    # Only the machines of nodes have the secret, and they get their files first.
    is_first_attempt = is_new and not any("ours" in lines for lines in facts.values())
    for host, lines in facts.items():
        if "foreign" in lines or (is_first_attempt and "deployed" in lines):
            raise CommandFailed(
                f"{host} has another cluster than {folder} under the same name. For a further course, use "
                "lmsctl prepare with a new --name and --port-offset; nothing was changed"
            )
        # With `init`, a node that has lost its disk would vote without the writes that it has confirmed.
        if is_new and "data" in lines:
            raise CommandFailed(f"{host} already has a classroom. Deploy without --init; nothing was changed")
        if edited := [line.removeprefix("edited ") for line in lines if line.startswith("edited ")]:
            raise CommandFailed(
                f"somebody has edited {', '.join(edited)} on {host}. Make those edits in {folder} too, "
                f"delete the edited files on {host}, and deploy again; nothing was changed"
            )


def _install(remotes: Sequence[Remote], facts: Facts) -> None:
    """Raises CommandFailed, OSError."""
    empty = [host for host, lines in facts.items() if "installed" not in lines]
    programs = PurePosixPath(remotes[0].machine.programs)
    if empty and (programs.name != "bin" or str(programs.parent) in ("/", "/usr", "/usr/local")):
        raise CommandFailed(f"{programs} cannot be in a virtual environment. Install Homeroom on {empty[0]}")
    with TemporaryDirectory() as temporary:
        packages = build_packages(Path(temporary)) if empty else []
        for remote in remotes:
            is_empty = remote.machine.host in empty
            doing = "installing Homeroom" if is_empty else "copying the settings; the installed version stays"
            is_first = not is_empty and "deployed" not in facts[remote.machine.host]
            remote.announce("setting up the services" if is_first else doing)
            remote.run("install", packages=packages if is_empty else ())


def build_packages(target: Path) -> list[Path]:
    """The wheel of the repository in the current folder, or else of this code, and its constraints. Raises
    CommandFailed."""
    source = Path.cwd() if Path("lms_cluster").is_dir() else Path(__file__).parents[3]
    if not (source / _CONSTRAINTS).is_file():
        raise CommandFailed("run this in a copy of Homeroom's repository, to install it on the machines")
    print("Building Homeroom", flush=True)
    program = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
    command = [*program, "wheel", "--quiet", "--no-deps", "--wheel-dir", str(target), "."]
    with subprocess.Popen(command, cwd=source) as pip:  # noqa: S603
        for seconds in count(_SILENCE_SECONDS, _SILENCE_SECONDS):
            with suppress(subprocess.TimeoutExpired):
                pip.wait(_SILENCE_SECONDS)
                break
            print(f"  still working, after {seconds} s", flush=True)
    if pip.returncode:
        raise CommandFailed("pip could not build Homeroom; nothing was changed")
    return [next(target.glob("*.whl")), source / _CONSTRAINTS]
