"""Gives a local cluster a prepared state."""

import shutil
from pathlib import Path

from lms_cluster.config import ClusterConfig
from lms_cluster.node.data_dir import initial_membership
from storage.files import FILES_FOLDER, LOG_FILE, STATE_FILE
from storage.recovery import restore_backup


def copy_contents(snapshot: Path, data: Path) -> None:
    """A snapshot has no contents. A restore accepts them from the data folder."""
    if (contents := snapshot.with_name(FILES_FOLDER)).exists():
        shutil.copytree(contents, data / FILES_FOLDER, dirs_exist_ok=True)


def install_state(config: ClusterConfig, snapshot: Path) -> None:
    """For nodes that have never run. Unlike `lmsctl restore`, it keeps the sessions, which benchmarks use."""
    for node in config.nodes:
        log, state = node.data / LOG_FILE, node.data / STATE_FILE
        log.unlink()
        copy_contents(snapshot, node.data)
        restore_backup(snapshot, log, state, initial_membership(config), node.id)
