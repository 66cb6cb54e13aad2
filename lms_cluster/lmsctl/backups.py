"""`lmsctl backup` and `verify`. The node sends its database, and then the chunks that the backup lacks. So it
needs no room for a copy of the files."""

import argparse
import hashlib
import os
import shutil
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Final

from lms_cluster.backup_erasures import last_erasure_in, made_before
from lms_cluster.config import load_config
from lms_cluster.errors import lms_error
from lms_cluster.lmsctl import remote_backups
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.node.health import RESUME_BYTES
from lms_cluster.operator_client import OperatorClient, Views, leader_of, operator_client
from protos import lms_pb2 as lms
from protos.problems import in_english
from raft import SnapshotDamaged
from storage.backups.incremental import IncrementalBackup
from storage.backups.reading import Backup, ContentsMissing
from storage.backups.single_file import FilesDamaged, write_single_file
from storage.backups.source import FilesDeleted
from storage.backups.workspace import workspace
from storage.files import exists, older_ones, replace_durably, sync

BACKUP_SECONDS: Final = 3600.0
BACKUPS: Final = f"classroom-{'[0-9]' * 8}-{'[0-9]' * 6}"
"""The names of backups in a folder, in the order of their time. Single files end with .db."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("backup", help="copy the classroom with its files")
    command.add_argument(
        "file", metavar="FILE", help="a new file, or a folder for backups named after the time"
    )
    command.add_argument(
        "--incremental", action="store_true", help="in a folder: share unchanged files with the last backup"
    )
    command.add_argument(
        "--keep",
        type=int,
        metavar="N",
        help="in a folder: keep N backups, none from before an erasure; also send it to [backup]",
    )
    command.add_argument(
        "--node", metavar="ID", help="the node to copy from; a follower by default, to spare the leader"
    )
    command.set_defaults(run=_backup)
    command = areas.add_parser("verify", help="read a whole backup, and check it; needs no cluster")
    command.add_argument("backup", type=Path, metavar="BACKUP", help="its file or its folder")
    command.set_defaults(run=_verify)


@dataclass(slots=True)
class _Node:
    """The source of a backup. `header` describes its latest snapshot."""

    client: OperatorClient
    id: str
    header: lms.BackupHeader = field(default_factory=lms.BackupHeader)

    def write_database(self, path: Path) -> None:
        self.header = receive(self.client.backup(self.id, BACKUP_SECONDS, database_only=True), path)

    def read_chunks(self, keys: Sequence[bytes]) -> Mapping[bytes, bytes | None]:
        return self.client.read_chunks(self.id, keys)


def _backup(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OperationRefused, OSError, StorageFailed."""
    config, target = load_config(arguments.config), _target(arguments)
    client = operator_client(config)
    become_owner(target.parent, config.secret_file)
    with workspace(target.parent) as work:
        node = _Node(client, config.node(arguments.node or _source(client)).id)
        write = _write_incremental if arguments.incremental else _write_file
        try:
            size = write(node, work / "backup", target)
        except FilesDeleted:
            raise CommandFailed(str(lms_error("BACKUP_OVERTAKEN"))) from None
        except FilesDamaged:
            raise CommandFailed(str(lms_error("BACKUP_INCOMPLETE"))) from None
        finally:
            _show("")
        print(f"{target}: the state of {node.id} at index {node.header.index}, {size}, verified")
        if arguments.keep:
            # Each goes at once, so that no half of a backup has a backup's name.
            for old in _replaced_by(target, arguments.keep):
                old.rename(work / old.name)
            sync(target.parent)
    if arguments.keep and config.backup:
        if (source := client.statuses()[node.id]) is None:
            raise CommandFailed(f"{node.id} no longer answers, so no remote backup was made. Try again")
        remote_backups.send(config.backup, target, arguments.config, source, arguments.keep)
        client.confirm_backup()
        print(f"{config.backup.repository.address} has an encrypted copy")


def _replaced_by(new: Path, keep: int) -> set[Path]:
    """The backups in the folder that are too many, or from before an erasure."""
    others = {*new.parent.glob(BACKUPS), *new.parent.glob(f"{BACKUPS}.db")} - {new}
    surplus = older_ones(new, {f"{BACKUPS}.db", BACKUPS + new.suffix}, keep=keep)
    return {*surplus, *made_before(last_erasure_in(new), others)}


def become_owner(folder: Path, secret_file: Path) -> None:
    """In a folder of the course's user, root goes on as that user. The daily backup could neither read nor
    delete a backup of root's, and would fail from then on. Raises OSError."""
    owner = folder.stat()
    if os.geteuid() == 0 and owner.st_uid and owner.st_uid == secret_file.stat().st_uid:
        os.setgroups([])
        os.setgid(owner.st_gid)
        os.setuid(owner.st_uid)


def _target(arguments: argparse.Namespace) -> Path:
    """Raises CommandFailed."""
    path = Path(arguments.file)
    is_folder = path.is_dir() or arguments.file.endswith("/") or arguments.incremental
    if arguments.keep is not None and (not is_folder or arguments.keep < 1):
        raise CommandFailed("--keep needs a folder, and at least 1")
    if is_folder:
        name = "classroom-%Y%m%d-%H%M%S" + ("" if arguments.incremental else ".db")
        if exists(path / datetime.now(UTC).strftime(name)):
            time.sleep(1 - time.time() % 1)
        path /= datetime.now(UTC).strftime(name)
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        raise CommandFailed(f"the folder {path.parent} cannot be created: {error.strerror}") from None
    if exists(path) or path.is_symlink():  # a link may lead to a disk that is not mounted
        raise CommandFailed(f"{path} already exists; nothing was changed")
    return path


def _write_file(node: _Node, unfinished: Path, target: Path) -> str:
    """Returns the size in words."""
    write_single_file(node, unfinished, partial(_before_writing, target.parent))
    replace_durably(unfinished, target)
    return f"{target.stat().st_size} bytes"


def _write_incremental(node: _Node, unfinished: Path, target: Path) -> str:
    """Returns the size in words."""
    unfinished.mkdir(mode=0o700)
    # A later name comes from a wrong clock.
    earlier = sorted(target.parent.glob(BACKUPS), key=lambda each: (each < target, each), reverse=True)
    require_room = partial(_before_writing, target.parent)
    written = IncrementalBackup(node, unfinished, earlier, require_room, time.time()).write()
    replace_durably(unfinished, target)
    if written.repaired_packs:
        warning = f"repaired {written.repaired_packs} of the shared files in {target.parent}. Check that disk"
        print(f"lmsctl: {warning}", file=sys.stderr)
    if written.missing:
        raise CommandFailed(
            f"{target} was saved without some files, which no running node can read. No older backup was "
            "deleted. Run lmsctl check"
        )
    return f"{node.header.size + written.new_bytes} new bytes"


def receive(parts: Iterator[lms.BackupResponse], path: Path) -> lms.BackupHeader:
    """Writes the stream to `path`, and verifies it. Raises CommandFailed, OSError."""
    first = next(parts, None)
    if first is None or not first.HasField("header"):
        raise CommandFailed("the node sent no backup")
    sha256, left = hashlib.sha256(), first.header.size
    # Only for its owner: backups contain password hashes and homework.
    with open(path, "wb", opener=partial(os.open, mode=0o600)) as file:
        for part in parts:
            _before_writing(path.parent, left)
            left -= file.write(part.chunk)
            sha256.update(part.chunk)
    if left or sha256.digest() != first.header.sha256:
        raise CommandFailed("the backup was damaged on the way and was deleted; run the command again")
    return first.header


def _before_writing(folder: Path, left: int) -> None:
    """Shows the progress. Raises CommandFailed unless the bytes that are left fit beside a node's reserve.
    Any disk that is large enough may have a node, also of another course or in another container."""
    disk = shutil.disk_usage(folder)
    reserve = RESUME_BYTES if disk.total > RESUME_BYTES else 0
    if disk.total and disk.free < left + reserve:  # some network file systems report no size
        raise CommandFailed(
            f"no room for the backup: it needs at least {(left >> 20) + 1} MiB, the disk has "
            f"{disk.free >> 20}, and {reserve >> 20} must stay free for a node. Delete older backups, or use "
            "another disk; nothing was saved"
        )
    _show(f"{left >> 20} MiB left")


def _show(progress: str) -> None:
    if sys.stderr.isatty():
        print(f"{progress:20}", end="\r", file=sys.stderr, flush=True)


def _source(client: OperatorClient) -> str:
    """The id of the node to copy from. Raises CommandFailed if there is none."""
    views = client.statuses()
    if node_id := backup_source(views):
        return node_id
    raise CommandFailed("; ".join(in_english(client.survey(views).problems)))


def backup_source(views: Views) -> str | None:
    """An up-to-date follower, or else the leader. A node with a critical problem of its own comes last: it
    may lack room for the copy, or have other data than the cluster."""
    known = {node_id: view for node_id, view in views.items() if view and view.synced}
    leader = leader_of(views)

    def fitness(node_id: str) -> tuple[bool, bool, int]:
        view = known[node_id]
        is_sound = not any(each.critical and each.subject == node_id for each in view.problems)
        return is_sound, view is not leader, view.applied_index

    return max(known, key=fitness, default=None)


def find_backup(path: Path) -> Backup:
    """Raises CommandFailed, OSError."""
    if exists((backup := Backup(path)).database) and backup.database.is_file():
        return backup
    if newest := max(path.glob(f"{BACKUPS}*"), default=None):
        raise CommandFailed(f"name one of the backups in {path}. The newest is {newest}")
    raise CommandFailed(f"there is no file {backup.database}; nothing was changed")


def _verify(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, OSError."""
    try:
        find_backup(arguments.backup).verify()
    except SnapshotDamaged as damaged:
        repair = "If it is a copy, copy its whole folder again. Otherwise make a new backup beside it"
        advice = (
            f". {repair}, which repairs the files that they share"
            if isinstance(damaged, ContentsMissing)
            else ""
        )
        raise CommandFailed(f"{arguments.backup} cannot be restored: {damaged}{advice}") from damaged
    print(f"{arguments.backup} is complete and undamaged")
