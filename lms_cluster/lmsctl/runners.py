"""`lmsctl runners`: the tokens of the runners that test programs."""

import argparse
from pathlib import Path

from lms_cluster.config import load_config
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.operator_client import operator_client
from storage.files import write_atomically


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    area = areas.add_parser("runners", help="add and remove the runners that test programs")
    verbs = area.add_subparsers(required=True, metavar="VERB")
    verb = verbs.add_parser("add", help="create a runner's token; an earlier one of this name stops working")
    verb.add_argument("name", metavar="NAME", help="for example the name of its machine")
    verb.add_argument("--out", type=Path, required=True, metavar="FILE", help="a new file for the token")
    verb.set_defaults(run=_add)
    verb = verbs.add_parser("remove", help="revoke a runner's token")
    verb.add_argument("name", metavar="NAME")
    verb.set_defaults(run=_remove)
    verbs.add_parser("list", help="list the runners and their environments").set_defaults(run=_list)


def _add(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OperationRefused, OSError."""
    client, target = operator_client(load_config(arguments.config)), arguments.out
    if target.exists() or not target.parent.is_dir():
        raise CommandFailed(f"{target} must be a new file in an existing folder")
    write_atomically(target, f"{client.add_runner(arguments.name)}\n".encode(), mode=0o600)
    print(f"{target} has the token of {arguments.name}. Copy it to the runner's machine.")


def _remove(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, OperationRefused."""
    operator_client(load_config(arguments.config)).remove_runner(arguments.name)
    print(f"The token of {arguments.name} no longer works. Other runners repeat its unfinished runs.")


def _list(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, OperationRefused."""
    runners = operator_client(load_config(arguments.config)).runners()
    lines = [f"{each.name}: {', '.join(each.environments) or 'has not connected yet'}" for each in runners]
    print("\n".join(lines) or "There are no runners.")
