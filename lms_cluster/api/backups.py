"""Backups: a verified copy of the applied state, streamed to the caller or kept on the node's disk."""

import asyncio
import hashlib
import secrets
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from threading import Event

from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.backup_erasures import last_erasure_in, made_before
from lms_cluster.classroom.people.erased_users import LastErasure, last_erasure
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.backup_times import BackupRecord
from lms_cluster.node.contents import Contents
from lms_cluster.node.health import RESERVE_BYTES, RESUME_BYTES
from lms_cluster.node.purge import purged_index
from protos import lms_pb2 as lms
from protos.shared.logs import Logger
from raft import Snapshot, SnapshotDamaged, StorageFailed
from storage.backups.chunk_rows import external_chunks
from storage.backups.single_file import FilesDamaged, write_single_file
from storage.backups.source import FilesDeleted
from storage.errors import storage_errors
from storage.files import STATE_FILE, older_ones, remove, remove_trees, replace_durably
from storage.snapshots import drop_deleted_rows
from storage.state.classroom import Classroom
from storage.state.connection import bound_database

_log = Logger(__name__)

CHUNK_BYTES = 1 << 20
PREFIX = "backup-"
KEPT_FOLDER = "backups"
KEPT_MAX = 5
"""Older backups are deleted, so that they cannot fill the disk."""
REPLACEMENT_SECONDS = 3600.0


@dataclass(eq=False, repr=False)
class _OwnState:
    """The source of a backup. It is created on the event loop, and used in a thread."""

    state: Classroom
    contents: Contents
    deadline: Deadline

    def __post_init__(self) -> None:
        self.abandoned = Event()
        self.snapshot: Snapshot
        self._loop = asyncio.get_running_loop()

    def write_database(self, path: Path) -> None:
        purged = purged_index(path.parent)
        self.state.write_snapshot(path)
        if last_erasure_in(path).log_index != purged:  # the free pages may still have the erased rows
            with storage_errors(path):
                drop_deleted_rows(path)
        self.snapshot = self.state.read_snapshot(path)

    def read_chunks(self, keys: Sequence[bytes]) -> Mapping[bytes, bytes | None]:
        if self.abandoned.is_set():
            raise asyncio.CancelledError
        reading = asyncio.run_coroutine_threadsafe(self.contents.copies(keys), self._loop)
        return reading.result(self.deadline.remaining() + 1)  # the call ends first


class Backups:
    def __init__(
        self,
        node_id: str,
        folder: Path,
        state: Classroom,
        contents: Contents,
        free: Callable[[], int],
        record: BackupRecord,
    ) -> None:
        """Deletes unfinished backups in `folder`. `free` returns the free bytes on its disk."""
        self.record = record
        self._node_id = node_id
        self._folder = folder
        self._state = state
        self._contents = contents
        self._free = free
        self._admission = Admission(1, "BACKUP_RUNNING", 5.0)
        remove(folder.glob(f"{PREFIX}*"))

    async def backup(self, deadline: Deadline, *, database_only: bool) -> AsyncGenerator[lms.BackupResponse]:
        """Streams the header, then the file. Raises LmsError, StorageFailed."""
        # The copy must not make the node refuse writes. One that refuses them already can still be saved.
        reserve = RESERVE_BYTES if self._free() >= RESERVE_BYTES else RESERVE_BYTES // 2
        await self.require_room(reserve, database_only=database_only)
        async with self._temporary_copy(deadline, reserve, database_only=database_only) as (path, header):
            yield lms.BackupResponse(header=header)
            with path.open("rb") as file:
                while chunk := await asyncio.to_thread(file.read, CHUNK_BYTES):
                    yield lms.BackupResponse(chunk=chunk)

    async def save(self, deadline: Deadline) -> lms.SaveBackupResponse:
        """Saves a backup in KEPT_FOLDER, for `lmsctl restore`. Raises the same errors as `backup`."""
        async with self._temporary_copy(deadline, RESUME_BYTES, database_only=False) as (path, header):
            kept = await asyncio.to_thread(self._keep, path, header.index)
        return lms.SaveBackupResponse(
            node_id=self._node_id,
            path=str(kept.resolve()),
            index=header.index,
            term=header.term,
            size=header.size,
            sha256=header.sha256,
        )

    def outdated(self) -> list[Path]:
        """The copies in KEPT_FOLDER from before the last erasure."""
        return made_before(self._last_erasure(), self._kept())

    async def replace_outdated(self) -> bool:
        """Saves a new copy, and deletes the outdated ones. If the new one fails, the newest stays until there
        is a later remote backup. Returns False if it must be repeated."""
        if not self._admission.is_idle:  # that copy may be outdated too
            return False
        if not (outdated := await asyncio.to_thread(self.outdated)):
            return True
        has_later = len(self._kept()) > len(outdated)
        try:
            await asyncio.to_thread(remove_trees, outdated[:-1])
            has_later = has_later or await self._try_to_save()
            if has_later or self.record.times.remote_ms > self._last_erasure().time_ms:
                # The new copy can have the name of an outdated one, and stays.
                await asyncio.to_thread(lambda: remove_trees(set(outdated) & set(self.outdated())))
                return True
        except OSError as error:
            _log.error("a copy from before an erasure cannot be deleted", why=str(error))
        return False

    async def _try_to_save(self) -> bool:
        try:
            await self.require_room()
            await self.save(Deadline.after(REPLACEMENT_SECONDS))
        except (LmsError, StorageFailed) as error:
            _log.warning("no new copy was saved after an erasure", why=str(error))
            return False
        return True

    def _kept(self) -> list[Path]:
        return list((self._folder / KEPT_FOLDER).glob("classroom-*"))

    def _last_erasure(self) -> LastErasure:
        with self._state.reading():
            return last_erasure()

    async def require_room(self, reserve: int = RESUME_BYTES, *, database_only: bool = False) -> None:
        """A backup must leave enough space for the node to write. Raises LmsError NO_ROOM."""
        size = sum(file.stat().st_size for file in self._folder.glob(f"{STATE_FILE}*"))
        if not database_only:
            size += await asyncio.to_thread(self._size_of_contents)
        self._require_free(reserve, size)

    def _size_of_contents(self) -> int:
        with self._state.reading():
            return sum(external_chunks(bound_database()).values())

    def _require_free(self, reserve: int, size: int) -> None:
        if self._free() < size + reserve:
            raise lms_error("NO_ROOM", node=self._node_id)

    @asynccontextmanager
    async def _temporary_copy(
        self, deadline: Deadline, reserve: int, *, database_only: bool
    ) -> AsyncIterator[tuple[Path, lms.BackupHeader]]:
        path = self._folder / f"{PREFIX}{secrets.token_hex(4)}.db"
        source = _OwnState(self._state, self._contents, deadline)
        write = partial(self._write_verified, source, path, reserve, database_only=database_only)
        with self._admission.admitted():
            try:
                async with deadline.limit():
                    yield path, await asyncio.to_thread(write)
            except TimeoutError:
                raise lms_error("BACKUP_TOO_SLOW") from None
            finally:
                source.abandoned.set()
                await asyncio.shield(asyncio.to_thread(remove, [path]))  # gigabytes take seconds

    def _write_verified(
        self, source: _OwnState, path: Path, reserve: int, *, database_only: bool
    ) -> lms.BackupHeader:
        """Raises LmsError, StorageFailed."""
        try:
            if database_only:
                source.write_database(path)
            else:
                write_single_file(source, path, partial(self._require_free, reserve))
        except FilesDamaged:
            raise lms_error("BACKUP_INCOMPLETE") from None
        except FilesDeleted:
            raise lms_error("BACKUP_OVERTAKEN") from None
        except SnapshotDamaged as damaged:
            _log.error("a backup failed its verification", why=str(damaged))
            raise lms_error("BACKUP_DAMAGED", node=self._node_id) from damaged
        finally:
            if source.abandoned.is_set():  # the call may have ended before the file existed
                remove([path])
        snapshot = source.snapshot
        with path.open("rb") as file:
            sha256 = hashlib.file_digest(file, "sha256").digest()
        return lms.BackupHeader(
            index=snapshot.index, term=snapshot.term, size=path.stat().st_size, sha256=sha256, verified=True
        )

    def _keep(self, path: Path, index: int) -> Path:
        folder = self._folder / KEPT_FOLDER
        folder.mkdir(mode=0o700, exist_ok=True)
        kept = folder / f"classroom-{index:012}.db"
        replace_durably(path, kept)
        kept.chmod(0o600)
        remove(older_ones(kept, ["classroom-*.db"], keep=KEPT_MAX))
        return kept
