"""The order of a deployment. All machines are inspected before the first one is changed."""

from __future__ import annotations

import argparse
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from typing import Final

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.lmsctl.cluster import CommandFailed
from lms_cluster.lmsctl.deploy.machines import plan
from lms_cluster.lmsctl.deploy.neighbours import refuse_conflicts
from lms_cluster.lmsctl.deploy.remote import Remote, connect

_CONSTRAINTS: Final = Path("constraints.txt")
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
    facts = {remote.machine.host: remote.run("inspect") for remote in remotes}
    refuse_losses(facts, arguments.folder, is_new=arguments.init)
    for remote in remotes:
        refuse_conflicts(remote.machine, facts[remote.machine.host])
    _install(remotes, facts)
    first = remotes[0].machine
    if arguments.init:
        # No node starts before all have their log, so an interrupted --init can be repeated.
        for remote in remotes:
            remote.run("init")
    elif not any("data" in each for each in facts.values()):
        print(_NO_DATA)
        return
    # Stopped nodes start first, because the majority needs them while another one restarts.
    for remote in sorted(remotes, key=lambda each: "stopped" not in facts[each.machine.host]):
        print(f"{remote.machine.host}: starting {', '.join(remote.machine.services)}", flush=True)
        remote.run("start")
    print(state := remotes[0].run("check")[-1])
    if arguments.init:
        user, config = first.installation.prefix, f"{first.installation.folder}/{CLUSTER_FILE}"
        print(_BOOTSTRAP.format(host=first.host, user=user, programs=first.programs, config=config))
    if not state.startswith("HOMEROOM OK"):
        raise CommandFailed("all services have started, but the check has found a problem")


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
        packages = [_build_wheel(Path(temporary)), _CONSTRAINTS] if empty else []
        for remote in remotes:
            is_empty = remote.machine.host in empty
            doing = "installing Homeroom" if is_empty else "copying its files; the installed version stays"
            print(f"{remote.machine.host}: {doing}", flush=True)
            remote.run("install", packages if is_empty else ())


def _build_wheel(target: Path) -> Path:
    """Raises CommandFailed."""
    if not (_CONSTRAINTS.is_file() and Path("lms_cluster").is_dir()):
        raise CommandFailed("run this in a copy of Homeroom's repository, to install it on the machines")
    print("Building Homeroom", flush=True)
    command = [sys.executable, "-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", str(target), "."]
    if subprocess.run(command, check=False).returncode:  # noqa: S603
        raise CommandFailed("pip could not build Homeroom; nothing was changed")
    return next(target.glob("*.whl"))
