"""A node's data folder: its lock, creating the databases, and opening them."""

import fcntl
import json
import os
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path

from lms_cluster.bucket.restore import restore_into
from lms_cluster.classroom.course.details import clock_changes
from lms_cluster.classroom.privacy.revocation import revoke_all
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.config import ClusterConfig, NodeConfig
from protos.command_pb2 import Command, RevokeSecrets
from protos.shared.logs import Logger
from raft import Entry, Membership, Snapshot
from raft.runtime.node_task import complete_install
from storage.errors import LogCorrupted, StateCorrupted
from storage.files import LOG_FILE, STATE_FILE, exists
from storage.log.store import SqliteLogStore
from storage.recovery import force_membership, restore_backup
from storage.state.classroom import Classroom

LOCK_FILE = "lock"
JOINING_FILE = "joining"
"""Exists from the time when the cluster sends a new node the log until the node has a vote. So the node
continues to join after a restart, also without --join."""
RECOVERED_FILE = "recovered"
"""Exists from a recovery until the node's first start. Names the old leader if that start has found one."""
RULES_FILE = "rules.json"
"""The newest version of the rules that each node knows, as it last reported."""
BATCH_BYTES = 4 << 20

CORRUPTION = (LogCorrupted, StateCorrupted)
"""Errors that mean that the files themselves are damaged."""
_log = Logger(__name__)


class DataDirError(Exception):
    """The message names the folder and the reason."""


class DataDir:
    """Locks the folder until `release` or the end of a `with` block, and creates it if necessary.

    Two processes on one log would acknowledge entries that the other overwrites. The kernel drops the lock
    when the process ends.
    """

    def __init__(self, path: Path) -> None:
        """Raises DataDirError."""
        self.path = path
        try:
            path.mkdir(mode=0o700, parents=True, exist_ok=True)
            # Not "w", which would truncate the pid of the process that has the lock.
            self._file = (path / LOCK_FILE).open("a+", encoding="ascii", errors="replace")
        except OSError as error:
            raise DataDirError(f"{path}: the folder cannot be used ({error.strerror})") from error
        try:
            fcntl.flock(self._file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            self._file.seek(0)
            holder = self._file.read(20).strip()
            self._file.close()
            raise DataDirError(
                f"{path}: another process (pid {holder}) uses this data folder; stop it first"
            ) from None
        self._file.truncate(0)
        self._file.write(f"{os.getpid()}\n")
        self._file.flush()

    def release(self) -> None:
        """Idempotent."""
        self._file.close()

    def __enter__(self) -> None:
        pass

    def __exit__(self, *_: object) -> None:
        self.release()


def init_node(config: ClusterConfig, node_id: str) -> None:
    """Creates the node's log, with all nodes of the configuration as voters.

    Raises ConfigError for an unknown node, DataDirError if the folder is not empty, and StorageFailed."""
    if_used = "If the node was never part of a cluster, delete the folder"
    with _founding(config, node_id, if_used) as folder:
        SqliteLogStore.create(folder / LOG_FILE, initial_membership(config), node_id).close()


def restore_node(
    config: ClusterConfig,
    node_id: str,
    backup: Path,
    *,
    resets_passwords: bool = False,
    accepts_missing: bool = False,
) -> Snapshot:
    """Creates a node of a new cluster with the state of a backup, without its secrets. Every node is restored
    from the same file. Raises SnapshotDamaged, OSError and the errors of `init_node`."""
    if_used = "To go back to the backup, stop all nodes, move their data folders away,"
    with _founding(config, node_id, if_used) as folder:
        members, revoke = initial_membership(config), partial(revoke_all, resets_passwords=resets_passwords)
        log, state = folder / LOG_FILE, folder / STATE_FILE
        to_bucket = partial(restore_into, config.bucket, members) if config.bucket else None
        return restore_backup(
            backup, log, state, members, node_id, revoke, accepts_missing=accepts_missing, to_bucket=to_bucket
        )


def recover_alone(config: ClusterConfig, node_id: str, *, resets_passwords: bool = False) -> Entry:
    """Makes a stopped node the only voter of its cluster, after the majority is lost for good. Entries that
    only the lost nodes had are gone, so the secrets are revoked. Returns the entry with the new membership.

    Raises ConfigError, DataDirError, StorageFailed."""
    own = config.node(node_id)
    with _left_to_node(config, own.data), DataDir(own.data):
        if not exists(own.data / LOG_FILE):
            raise DataDirError(f"{own.data} has no data of a node")
        store, classroom = open_databases(own)
        with closing(store), closing(classroom):
            time_ms = classroom.time_ms()  # no other node can confirm this machine's clock
            complete_install(store, classroom)
            with classroom.reading():
                changes = clock_changes(config.time_zone, time_ms)
        revocation = Command(
            time_ms=time_ms,
            version=RULES_VERSION,
            utc_offset_changes=changes,
            revoke_secrets=RevokeSecrets(resets_passwords=resets_passwords),
        )
        members = Membership(voters=(node_id,), addresses=((node_id, own.address),))
        (own.data / RECOVERED_FILE).write_bytes(b"")
        entry = force_membership(own.data / LOG_FILE, members, [revocation.SerializeToString()])
        _apply_whole_log(own)
        return entry


def _apply_whole_log(own: NodeConfig) -> None:
    """The only voter will commit all of it. Until then, stale reads would accept the revoked sessions."""
    store, classroom = open_databases(own)
    with closing(store), closing(classroom):
        while entries := store.entries(classroom.applied().index + 1, store.last_index() + 1, BATCH_BYTES):
            classroom.apply(entries)


def initial_membership(config: ClusterConfig) -> Membership:
    """All nodes of the configuration, as voters."""
    return Membership(
        voters=tuple(sorted(config.addresses)), addresses=tuple(sorted(config.addresses.items()))
    )


@contextmanager
def _founding(config: ClusterConfig, node_id: str, if_used: str) -> Iterator[Path]:
    """Locks the data folder for a founder of a new cluster. If it has data, raises DataDirError with the
    advice `if_used`."""
    path = config.node(node_id).data
    with _left_to_node(config, path), DataDir(path):
        if exists(path / LOG_FILE) and _is_unused(path):
            # The node was started before its cluster existed.
            for file in (LOG_FILE, STATE_FILE):
                for part in path.glob(f"{file}*"):
                    part.unlink()
        if exists(path / LOG_FILE) or exists(path / STATE_FILE):
            raise DataDirError(f"{path} is not empty. {if_used} and run the command again")
        yield path
        # A founder that starts late must not put the new cluster on the rules of the previous release.
        founders = dict.fromkeys(config.addresses, RULES_VERSION)
        (path / RULES_FILE).write_text(json.dumps(founders), encoding="utf-8")


@contextmanager
def _left_to_node(config: ClusterConfig, folder: Path) -> Iterator[None]:
    """What root writes into the data folder goes to the node's user, also after a failure. That user owns the
    cluster's secret, which nobody else may read."""
    new_parents = [parent for parent in folder.parents if not exists(parent)]
    try:
        yield
    finally:
        if os.geteuid() == 0 and exists(config.secret_file) and folder.is_dir():
            secret = config.secret_file.stat()
            if secret.st_uid:
                for path in (*new_parents, folder, *folder.rglob("*")):
                    os.lchown(path, secret.st_uid, -1)


def _is_unused(folder: Path) -> bool:
    """Whether the node has never received anything from a cluster. Raises StorageFailed."""
    with closing(SqliteLogStore(folder / LOG_FILE)) as store:
        hard_state = store.hard_state()
        if hard_state.synced or hard_state.term or store.last_index():
            return False
    if not exists(folder / STATE_FILE):
        return True
    with closing(Classroom(folder / STATE_FILE, apply_command)) as classroom:
        return not classroom.applied().index


def open_databases(own: NodeConfig) -> tuple[SqliteLogStore, Classroom]:
    """The log and the state. Missing databases are created.

    Raises DataDirError if they belong to another node or a newer release; StorageFailed, and its subclasses
    LogCorrupted and StateCorrupted for damaged files.
    """
    store = SqliteLogStore(own.data / LOG_FILE)
    try:
        check_owner(store, own)
        _warn_if_new(store, own)
        classroom = _open_state(own.data / STATE_FILE, store)
    except BaseException:
        store.close()
        raise
    return store, classroom


def check_owner(store: SqliteLogStore, own: NodeConfig) -> None:
    """Raises DataDirError if the log belongs to another node. A log without an owner, which is new or of
    version 0.1.0, is this node's from now on."""
    if not store.node_id:
        store.claim(own.id)
    elif store.node_id != own.id:
        raise DataDirError(
            f"{own.data} has the data of {store.node_id}, not of {own.id}. Move the folder away and start "
            f"{own.id} again, without lmsctl init: it copies its data from the other nodes. Or start "
            f"{store.node_id} with this folder, if it is the only copy"
        )


def _open_state(path: Path, store: SqliteLogStore) -> Classroom:
    classroom = Classroom(path, apply_command)
    try:
        if classroom.applied().index < store.base().index:
            raise StateCorrupted(
                f"{path} ends at {classroom.applied().index}, and the log begins after {store.base().index}: "
                "the entries between are missing"
            )
        if classroom.rules_version() > RULES_VERSION:
            raise DataDirError(f"{path} was used by a newer release. Install that release again")
        classroom.initialize_membership(store.base().membership)
    except BaseException:
        classroom.close()
        raise
    return classroom


def _warn_if_new(store: SqliteLogStore, own: NodeConfig) -> None:
    if not store.hard_state().synced:
        _log.warning(
            "this node is new or has lost its disk: it has no vote until the cluster has sent it the log. "
            f"In a new cluster, run this for every node first: lmsctl init --node {own.id}. "
            "Start a node that is not yet a member of its cluster with --join",
            folder=str(own.data),
        )
