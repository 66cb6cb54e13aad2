"""The command `homeroom-runner`."""

import argparse
import asyncio
import os
import re
import signal
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from lms_cluster.runner import packages
from lms_cluster.runner.cgroups import Cgroup
from lms_cluster.runner.client import ClusterClient, NotAdmitted, Refused
from lms_cluster.runner.environments import Environment
from lms_cluster.runner.limits import Limits
from lms_cluster.runner.reports import cut, plain
from lms_cluster.runner.sandbox import Sandbox, SandboxError, Task
from lms_cluster.runner.slots import Runner
from protos import runner_pb2 as api
from protos.limits import DEFAULT_ENVIRONMENT, ENVIRONMENT_NAME, ENVIRONMENTS_MAX, MODULES_CHARACTERS_MAX
from protos.shared.logs import Logger, log_to_stderr
from protos.shared.plaintext import first_beyond_loopback
from protos.shared.tls import RUNNER, Certificate

log = Logger(__name__)

CANNOT_WORK: Final = 2
"""The exit status when a restart would not help."""
_DESCRIPTION_CHARACTERS_MAX: Final = 200
_LIST_PROGRAMS: Final = """
python3 -V 2>/dev/null
python3 -I -c 'import importlib.util as u
for name in ("pytest", "gradescope_utils", "numpy", "pandas", "nbgrader", "otter"):
    u.find_spec(name) and print(name)' 2>/dev/null
for name in gcc g++ make javac mvn node jest go rustc ghc Rscript
do type $name &>/dev/null && echo $name; done
"""
_LIST_MODULES: Final = """
python3 -I -c 'import os, sys
for folder in filter(os.path.isdir, sys.path):
    for name in os.listdir(folder):
        name.endswith("-info") or print(name.partition(".")[0])' 2>/dev/null
"""


class CannotStart(Exception):
    """The message says what to do."""


def main() -> None:
    parser = _parser()
    arguments = parser.parse_args()
    if arguments.add:
        try:
            return packages.add_packages(arguments.packages, arguments.add)
        except packages.NotInstalled as error:
            parser.exit(1, f"{error}\n")
    if not arguments.check and not (arguments.nodes and arguments.token_file):
        parser.error("--nodes and --token-file are required, except with --check")
    if not (arguments.tls or arguments.no_tls) and (remote := first_beyond_loopback(arguments.nodes or ())):
        parser.error(
            f"{remote} is not a loopback address, so its connections need encryption. Add --tls DIR, or "
            "--no-tls if cluster.toml has tls = false"
        )
    log_to_stderr()
    try:
        sandboxes = _sandboxes(arguments)
        offered = [_described(name, each) for name, each in sandboxes.items()]
        if not arguments.cgroup:
            log.warning(
                "without --cgroup, the memory limit does not count pipes, sockets and unmapped shared memory"
            )
        if arguments.check:
            print("The sandbox works.", *(f"{each.name}: {each.description}" for each in offered), sep="\n")
        else:
            asyncio.run(_serve(arguments, sandboxes, offered))
    except (CannotStart, SandboxError, Refused, OSError) as error:
        parser.exit(CANNOT_WORK, f"No code is run. {error}\n")
    except NotAdmitted:
        parser.exit(
            CANNOT_WORK, "The cluster does not know this token. Create one with lmsctl runners add.\n"
        )


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="homeroom-runner", description="Test submissions in a sandbox.")
    parser.add_argument("--nodes", type=_addresses, metavar="HOST:PORT,…", help="the nodes of the cluster")
    parser.add_argument("--token-file", type=Path, metavar="FILE", help="from lmsctl runners add")
    encryption = parser.add_mutually_exclusive_group()
    encryption.add_argument("--tls", type=Path, metavar="DIR", help="has ca.crt, runner.crt and runner.key")
    encryption.add_argument("--no-tls", action="store_true", help="for a cluster with tls = false")
    parser.add_argument(
        "--environment",
        type=_environment,
        action="append",
        default=[],
        metavar="NAME=DIR[:DIR…]",
        help="offer these folders under this name; repeat it for several",
    )
    parser.add_argument("--add", nargs="+", metavar="PACKAGE", help="only install these Python packages")
    parser.add_argument(
        "--packages", type=Path, default=packages.FOLDER, metavar="DIR", help="for --add (%(default)s)"
    )
    cpus = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else 1
    parser.add_argument("--slots", type=_count, default=cpus, metavar="N", help="runs at once (%(default)s)")
    parser.add_argument("--cgroup", action="store_true", help="use the cgroup that was delegated to it")
    parser.add_argument("--check", action="store_true", help="only try the sandbox and list the environments")
    return parser


def _addresses(text: str) -> list[str]:
    addresses = [each.strip() for each in text.split(",")]
    if not all(re.fullmatch(r"\S+:\d{1,5}", each) for each in addresses):
        raise argparse.ArgumentTypeError("expected HOST:PORT, with commas between several")
    return addresses


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError("expected a whole number from 1")
    return int(text)


def _environment(text: str) -> tuple[str, Environment]:
    name, _, paths = text.partition("=")
    if not ENVIRONMENT_NAME.fullmatch(name) or not paths:
        raise argparse.ArgumentTypeError("expected NAME=DIR, with up to 40 of a-z, 0-9 and . _ - as the name")
    folders = [Path(os.path.abspath(path)) for path in paths.split(":")]  # noqa: PTH100 (links must stay)
    for folder in folders:
        if not folder.is_dir():
            raise argparse.ArgumentTypeError(f"{folder} is not a folder")
    return name, Environment(folders)


def _sandboxes(arguments: argparse.Namespace) -> dict[str, Sandbox]:
    """Raises CannotStart, SandboxError."""
    default = (
        Environment([arguments.packages.absolute()]) if arguments.packages.is_dir() else Environment.own()
    )
    environments = {DEFAULT_ENVIRONMENT: default, **dict(arguments.environment)}
    if len(environments) > ENVIRONMENTS_MAX:
        raise CannotStart(f"A runner can have at most {ENVIRONMENTS_MAX} environments.")
    for name, environment in environments.items():
        for secret in (arguments.token_file, arguments.tls):
            if secret and environment.shows(secret):
                raise CannotStart(f"Programs in the environment {name} could read {secret}. Move it.")
    try:
        cgroup = Cgroup.delegated() if arguments.cgroup else None
    except OSError as error:
        raise CannotStart(f"--cgroup needs a cgroup v2 of its own, as with Delegate=yes: {error}") from None
    sandboxes = {name: Sandbox(environment, cgroup) for name, environment in environments.items()}
    for sandbox in sandboxes.values():
        sandbox.check()
    return sandboxes


def _described(name: str, sandbox: Sandbox) -> api.Environment:
    """Raises SandboxError."""
    programs, modules = (
        plain(sandbox.run(Task(["bash", "-c", script]), Limits()).output).splitlines()
        for script in (_LIST_PROGRAMS, _LIST_MODULES)
    )
    listed = " ".join(sorted(set(filter(str.isidentifier, modules)) - sys.stdlib_module_names))
    return api.Environment(
        name=name,
        description=cut(", ".join(programs), _DESCRIPTION_CHARACTERS_MAX),
        modules=listed if len(listed) <= MODULES_CHARACTERS_MAX else "",
    )


async def _serve(
    arguments: argparse.Namespace, sandboxes: Mapping[str, Sandbox], offered: Sequence[api.Environment]
) -> None:
    """Raises CannotStart, NotAdmitted, Refused, OSError."""
    token = arguments.token_file.read_text(encoding="ascii", errors="replace").strip()
    if not re.fullmatch(r"[!-~]+", token):
        raise CannotStart(f"{arguments.token_file} has no token. Create one with lmsctl runners add.")
    certificate = Certificate(arguments.tls, RUNNER) if arguments.tls else None
    client = ClusterClient(arguments.nodes, token, certificate)
    serving = asyncio.create_task(Runner(client, sandboxes, offered).serve(arguments.slots))
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, serving.cancel)
    log.info("started", slots=arguments.slots, environments=list(sandboxes))
    try:
        with suppress(asyncio.CancelledError):
            await serving
    finally:
        await client.close()


if __name__ == "__main__":
    main()
