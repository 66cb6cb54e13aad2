"""Reads the command line, runs the command, and prints its error."""

import argparse
import sys
from pathlib import Path

from lms_cluster.config import CLUSTER_FILE, ConfigError
from lms_cluster.dev_cluster import classrooms
from lms_cluster.lmsctl import (
    backups,
    certificates,
    check,
    check_model,
    classroom,
    cluster,
    move_files,
    new_cluster,
    runners,
    stopped_node,
    watch,
)
from lms_cluster.lmsctl.deploy import command as deploy
from lms_cluster.lmsctl.deploy import upgrade
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.one_server import command as one_server
from lms_cluster.lmsctl.one_server import services
from lms_cluster.node.data_dir import DataDirError
from lms_cluster.operator_client import OperationRefused
from raft import RaftError


def run() -> None:
    parser = argparse.ArgumentParser(prog="lmsctl", description="Manage a classroom's cluster.")
    parser.add_argument("--config", type=Path, default=Path("cluster.toml"), help="cluster.toml by default")
    areas = parser.add_subparsers(required=True, metavar="COMMAND")
    for group in (
        one_server,
        services,
        new_cluster,
        deploy,
        upgrade,
        certificates,
        stopped_node,
        cluster,
        check,
        check_model,
        classroom,
        backups,
        move_files,
        runners,
        watch,
    ):
        group.add_commands(areas)
    arguments = parser.parse_args()
    try:
        arguments.run(arguments)
    except (CommandFailed, ConfigError, DataDirError, OperationRefused, RaftError, OSError) as error:
        sys.exit(f"lmsctl: {error}{_config_hint(error, arguments.config)}")


def _config_hint(error: Exception, config: Path) -> str:
    """The next step if the error is that `config` does not exist; otherwise empty."""
    cause = error.__cause__
    if not isinstance(cause, FileNotFoundError) or cause.filename != str(config):
        return ""
    local = classrooms.current(classrooms.HOME)
    if classrooms.exists(local):
        return f". For the course of ./cluster.sh, run lmsctl --config {local / CLUSTER_FILE} COMMAND"
    return f". Name the course's {CLUSTER_FILE}: lmsctl --config FILE COMMAND"
