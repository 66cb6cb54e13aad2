"""What operators do with the files of a stopped node: quarantine them, restore a backup, recover without a
quorum."""

import re
import shutil
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from peewee import chunked

from raft import (
    NO_EVIDENCE,
    Entry,
    EntryKind,
    HardState,
    Membership,
    NodeId,
    Snapshot,
    SnapshotDamaged,
    StorageFailed,
)
from storage.backups.reading import Backup
from storage.chunk_folder import ChunkFolder
from storage.errors import storage_errors
from storage.files import FILES_FOLDER, LOG_FILE, SNAPSHOT_FOLDER, STATE_FILE, exists, side_files, sync
from storage.integrity import load_verified_progress
from storage.log.store import SqliteLogStore, new_cluster_id
from storage.snapshots import finish_replacement, read_snapshot, stage_replacement
from storage.state.bucket_chunks import forget_bucket
from storage.state.connection import bound_to, open_database
from storage.state.history import save_progress, state_hash

_CHUNKS_A_WRITE = 256


def restore_backup(
    backup: Path,
    log: Path,
    state: Path,
    membership: Membership,
    node_id: NodeId = "",
    change: Callable[[], None] = lambda: None,
    *,
    accepts_missing: bool = False,
    to_bucket: Callable[[Backup], list[bytes]] | None = None,
) -> Snapshot:
    """Create the log and state of `node_id` from a backup, for a new cluster with the given members. Returns
    the base of the log. `change` writes to the new state before any node can read it. The backup is not
    changed. With `accepts_missing`, it may lack the contents of files. These go to the node's folder, unless
    `to_bucket` stores them, changes the new state, and returns the missing chunks.

    After a crash either the node is complete, or the restoration can be repeated. Raises FileExistsError if
    there is a log or a state, SnapshotDamaged, StorageFailed.
    """
    for path in (log, state):
        if exists(path):
            raise FileExistsError(f"{path} exists already. Restore a backup into an empty folder")
    copy = state.with_name(state.name + ".restoring")
    source = Backup(backup)
    try:
        with storage_errors(state):
            copy.unlink(missing_ok=True)
            _require_room(state.parent, source.database.stat().st_size)
            shutil.copyfile(source.database, copy)
            copy.chmod(0o600)
        base = replace(read_snapshot(copy), membership=membership)
        with storage_errors(state):
            with closing(open_database(copy, read_only=False)) as database, bound_to(database):
                forget_bucket()
                folder = ChunkFolder(state.with_name(FILES_FOLDER))
                missing = to_bucket(source) if to_bucket else _restore_contents(source, folder)
            if not accepts_missing:
                source.refuse_missing(missing)
            digest = _prepare(copy, membership, change)
            stage_replacement(copy, state)
    except SnapshotDamaged as damaged:
        raise type(damaged)(str(damaged).replace(copy.name, "the file")) from damaged
    finally:
        copy.unlink(missing_ok=True)
    # The node exists once it has a log. After a crash here, opening the state finishes its installation.
    SqliteLogStore.create_after(log, base, node_id, digest).close()
    with storage_errors(state):
        finish_replacement(state)
    return base


def _restore_contents(backup: Backup, folder: ChunkFolder) -> list[bytes]:
    """Returns the chunks that are missing. Those of an earlier attempt count, also from another backup. The
    node moves inline contents out by itself."""
    sizes = backup.external_chunks()
    _require_room(folder.path.parent, sum(sizes[key] for key in sizes if not exists(folder.path_of(key))))
    missing: list[bytes] = []
    for keys in chunked(sizes, _CHUNKS_A_WRITE):
        chunks = {key: data for key in keys if (data := backup.read(key) or folder.read(key))}
        folder.write(chunks)
        missing += (key for key in keys if key not in chunks)
    return missing


def _require_room(folder: Path, size: int) -> None:
    if shutil.disk_usage(folder).free < size:
        raise StorageFailed(
            f"{folder} needs {(size >> 20) + 1} MiB of free space. Make room, and restore again"
        )


def _prepare(copy: Path, membership: Membership, change: Callable[[], None]) -> str:
    """Replaces the members of the old cluster, and returns a digest of the changed state."""
    with closing(open_database(copy, read_only=False)) as database, bound_to(database):
        change()
        digest = state_hash()[:16]
        save_progress(replace(load_verified_progress(), membership=membership.encode()))
        database.execute_sql("PRAGMA wal_checkpoint(TRUNCATE)")
    return digest


def force_membership(path: Path, membership: Membership, commands: Sequence[bytes] = ()) -> Entry:
    """Append `membership` to the log of a stopped node, although no quorum has agreed. Returns the entry.
    `commands` follow it, in the same transaction.

    Use this only if a majority of the nodes is lost for good. Entries that only the lost nodes had are lost;
    entries of this log that were never committed will be committed. Do it on one node only, the one with the
    most recent log (by the term of its last entry, then by its index), with that node as the only voter.

    This is a log entry and not a new base, because the entries before it do not change, and a membership
    applies as soon as it is appended. The entry gets a new term, in which no other node can have won an
    election with this node's vote. The node then elects itself and commits the whole log. The cluster gets a
    new id, which names the old one, so that nodes with old files can stop. A node that has diverged takes
    part again, because its history is the cluster's from now on.

    Raises LogCorrupted, StorageFailed.
    """
    with closing(SqliteLogStore(path)) as store:
        term = store.hard_state().term + 1
        entry = Entry(term, store.last_index() + 1, EntryKind.MEMBERSHIP, membership.encode())
        old, new = store.cluster_id, new_cluster_id(membership.voters[0], membership.voters)
        store.set_cluster_id(replace(new, replaced=(*old.replaced, *dict(old.numbers).values())))
        numbered = enumerate(commands, start=entry.index + 1)
        following = (Entry(term, index, EntryKind.COMMAND, data) for index, data in numbered)
        store.append(HardState(term), [entry, *following])
        store.save_evidence(NO_EVIDENCE)
    return entry


_QUARANTINE = re.compile(r"damaged-(\d+)")


def quarantine(folder: Path) -> Path:
    """Move the files of a stopped node into a new folder `damaged-N` inside its data folder, and return that
    folder. An earlier quarantine is deleted, so that the disk does not fill up. Raises OSError.
    The folder of contents stays: every read verifies them, and the node need not fetch them again.

    The log is moved first. Without it the node is a new one, which has no vote until it has caught up; with
    it, everything that the node has acknowledged is still there. So a crash at any point is safe: files that
    remain are detected as corrupted again.
    """
    earlier = {
        int(match[1]): path for path in folder.iterdir() if (match := _QUARANTINE.fullmatch(path.name))
    }
    aside = folder / f"damaged-{max(earlier, default=0) + 1}"
    aside.mkdir(mode=0o700)
    log, state = folder / LOG_FILE, folder / STATE_FILE
    for path in (log, *side_files(log), state, *side_files(state), folder / SNAPSHOT_FOLDER):
        if exists(path):
            path.rename(aside / path.name)
            sync(folder)
    sync(aside)
    for path in earlier.values():
        shutil.rmtree(path)
    return aside


def delete_quarantines(folder: Path) -> None:
    """Raises OSError."""
    for path in folder.iterdir():
        if _QUARANTINE.fullmatch(path.name):
            shutil.rmtree(path)
