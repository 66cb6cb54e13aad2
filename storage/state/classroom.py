"""classroom.db: the state to which the committed log entries are applied."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from threading import Lock

from google.protobuf.message import Message
from peewee import SqliteDatabase

from protos.command_pb2 import Command, Outcome, Refusal
from protos.shared.logs import Logger
from raft import Entry, EntryKind, Index, Membership, Snapshot, StorageFailed
from storage.chunk_folder import SHARDS, ChunkFolder
from storage.errors import StateCorrupted, is_corruption, is_local_failure, storage_errors
from storage.files import FILES_FOLDER, create_private
from storage.integrity import load_verified_progress, verify_in_steps, verify_quickly
from storage.migrations.classroom_db import SCHEMA
from storage.snapshots import (
    finish_replacement,
    read_snapshot,
    reading_snapshot,
    stage_replacement,
    write_snapshot,
)
from storage.sqlite import empty_wal, vacuum
from storage.state import blobs, thread_index
from storage.state.cached_selects import SelectCache
from storage.state.connection import (
    CHECKPOINT_SECONDS_MAX,
    ConnectionPool,
    EntryChanges,
    bound_database,
    bound_to,
    checkpoint,
    open_database,
)
from storage.state.history import Progress, keep_history_hash, next_history_hash, save_progress, state_hash
from storage.state.idempotency import delete_expired_outcomes
from storage.state.row_changes import compare_rows
from storage.state.touched import watch_tables

ApplyCommand = Callable[[Command, int, int], Outcome]
"""Takes a command, its index and its term. `time_ms` never decreases from one command to the next, except by
`reset_time`."""

_log = Logger(__name__)

_INTERNAL = 13
"""google.rpc.Code."""
_MOVED_AT_ONCE = 8


class _Spoiled(Exception):
    """A batch without savepoints has an entry whose changes must be undone."""


class _Batch:
    """Applies entries inside an open transaction. The caller stores `progress` at the end."""

    def __init__(self, changes: EntryChanges, apply_command: ApplyCommand, progress: Progress) -> None:
        self.progress = progress
        self.failed_entries = 0
        self._changes = changes
        self._apply_command = apply_command

    def apply(self, entry: Entry) -> bytes:
        """The serialized Outcome, empty unless the entry is a command."""
        progress = self.progress
        if entry.index != progress.log_index + 1:
            raise ValueError(f"entry {entry.index} does not follow {progress.log_index}")
        response = hashed = b""
        if entry.kind is EntryKind.COMMAND:
            outcome = self.outcome_of(entry)
            response = hashed = _serialized(outcome)
            # Version 0.1.0 had no `details`, and stored entries must give their original history hash.
            if outcome.HasField("details"):
                outcome.ClearField("details")
                hashed = _serialized(outcome)
        elif entry.kind is EntryKind.MEMBERSHIP:
            self._take_membership(entry)
        progress.log_index = entry.index
        progress.term = entry.term
        progress.chain = next_history_hash(progress.chain, entry.index, entry.data, hashed)
        keep_history_hash(entry.index, progress.chain)
        return response

    def outcome_of(self, entry: Entry) -> Outcome:
        """Every entry has an outcome, which is the same on every node. An entry that raises changes no
        rows. Raises _Spoiled."""
        try:
            with self._changes:
                command = Command.FromString(entry.data)
                command.accepted_ms = command.time_ms
                if not command.HasField("reset_time"):
                    command.time_ms = max(command.time_ms, self.progress.time_ms)
                outcome = self._apply_command(command, entry.index, entry.term)
        except Exception as error:
            if is_local_failure(error):
                raise
            self._require_undone()
            _log.exception("an entry could not be applied", index=entry.index)
            self.failed_entries += 1
            message = f"Something broke on our side (ref {entry.index})."
            return Outcome(refused=Refusal(code=_INTERNAL, reason="INTERNAL", message=message))
        self._require_undone()
        self.progress.time_ms = command.time_ms
        self.progress.rules_version = max(self.progress.rules_version, command.version)
        return outcome

    def _require_undone(self) -> None:
        if self._changes.is_spoiled:
            raise _Spoiled

    def _take_membership(self, entry: Entry) -> None:
        try:
            self.progress.membership = Membership.decode(entry.data).encode()
        except ValueError:
            _log.error("an entry holds no membership", index=entry.index)


def _serialized(message: Message) -> bytes:
    return message.SerializeToString(deterministic=True)


class Classroom:
    """Implements `raft.StateMachine`. A process may open several, and use them from any thread.

    `apply` has the only writing connection; one thread may call it at a time. Every `reading()` has its own
    connection, so readers see neither each other nor half a batch.
    """

    _writer: SqliteDatabase
    _readers: ConnectionPool
    _cache: SelectCache
    _progress: Progress
    _moved_up_to: bytes | None
    """The last chunk whose content has left the database. None if all have."""

    def __init__(self, path: Path, apply_command: ApplyCommand) -> None:
        """Open the file, or create it. Raises StorageFailed."""
        self.failed_entries = 0
        """How many entries raised an exception in `apply` since the file was opened. Each one is a bug."""
        self.files = ChunkFolder(path.with_name(FILES_FOLDER))
        self._expected_index = 0
        """Of the newest snapshot for which chunks were fetched."""
        self._deleting = Lock()
        self._path = path
        self._apply_command = apply_command
        self._failure: StorageFailed | None = None
        self._durable_index = 0
        self._replacing = Lock()
        """Held while the file is replaced, and while a connection to it is opened."""
        self._rewriting = Lock()
        """Keeps the writing connection open for a thread other than that of `apply`."""
        self._log_lock = Lock()
        """Held by every write and by every checkpoint."""
        with storage_errors(path):
            finish_replacement(path)
            create_private(path)
            self._open()
            with bound_to(self._writer):
                verify_quickly()

    def applied(self) -> Snapshot:
        """The last applied index, its term and its membership. A new file has no members until
        `initialize_membership`."""
        return self._progress.as_snapshot()

    def time_ms(self) -> int:
        """The time of the last applied command, in Unix milliseconds."""
        return self._progress.time_ms

    def rules_version(self) -> int:
        """The highest version of the rules of any applied command; 0 before the first."""
        return self._progress.rules_version

    def initialize_membership(self, founders: Membership) -> None:
        """Store the cluster's first members, which are in no log entry, unless a membership is known. Call
        this after opening. Raises StorageFailed."""
        if not self.applied().membership.members:
            progress = replace(self._progress, membership=founders.encode())
            with self._stop_on_failure(), self._log_lock, bound_to(self._writer):
                save_progress(progress)
            self._progress = progress

    def apply(self, entries: Sequence[Entry]) -> list[bytes]:
        """Apply the entries in one transaction. Each response is a serialized Outcome, empty unless the entry
        is a command.

        Raises StorageFailed; the classroom cannot be used after that.
        """
        with self._stop_on_failure(), self._log_lock:
            try:
                return self._apply(entries, has_savepoints=len(entries) == 1)
            except _Spoiled:
                pass
            return self._apply(entries, has_savepoints=True)

    def _apply(self, entries: Sequence[Entry], *, has_savepoints: bool) -> list[bytes]:
        changes = EntryChanges(self._writer, has_savepoints=has_savepoints)
        batch = _Batch(changes, self._apply_command, replace(self._progress))
        with bound_to(self._writer), blobs.contents_in(self.files) as contents:
            with self._writer.atomic("IMMEDIATE"):
                responses = [batch.apply(entry) for entry in entries]
                thread_index.update(self._writer)
                delete_expired_outcomes(batch.progress.log_index)
                save_progress(batch.progress)
                self._cache.outdate(batch.progress.log_index)
                if contents.new:
                    self.files.write(contents.new)
            self._progress = batch.progress
        self.failed_entries += batch.failed_entries
        return responses

    def preview(self, command: Command) -> Outcome:
        """The outcome that the command would have as the next entry, with the position of the last applied
        one. Nothing changes. `apply` waits meanwhile, readers do not. Raises StorageFailed."""
        with self._rewriting, self._log_lock:
            if self._writer.is_closed():
                raise StorageFailed(f"{self._path} is closed")
            applied = self._progress
            entry = Entry(applied.term, applied.log_index + 1, EntryKind.COMMAND, command.SerializeToString())
            changes = EntryChanges(self._writer, has_savepoints=True)
            batch = _Batch(changes, self._apply_command, replace(applied))
            with self._stop_on_failure(), bound_to(self._writer), self._writer.atomic() as transaction:
                with blobs.contents_in(self.files):
                    outcome = batch.outcome_of(entry)
                transaction.rollback()
        if outcome.HasField("accepted"):
            outcome.accepted.index = applied.log_index
        return outcome

    @contextmanager
    def reading(self) -> Iterator[None]:
        """Run the queries inside on a consistent snapshot.

        Keep it short: the write-ahead log grows as long as a snapshot is used. Raises StateCorrupted if
        SQLite detects corruption, and from then on always; StorageFailed if the classroom is closed.
        """
        if isinstance(self._failure, StateCorrupted):
            raise StateCorrupted(f"{self._path} is damaged") from self._failure
        try:
            with self._connection() as reader, bound_to(reader), blobs.contents_in(self.files):
                reader.execute_sql("BEGIN")
                try:
                    yield
                finally:
                    reader.execute_sql("ROLLBACK")
        except Exception as error:
            if not isinstance(error, StateCorrupted) and not is_corruption(error):
                raise
            raise self._failed(StateCorrupted(f"{self._path}: {error}")) from error

    def checkpoint(self) -> Index:
        """Make the applied entries durable without blocking readers, and return the last durable index.

        While a long reading is running, as in `write_snapshot`, the index stays that of an earlier call.
        Raises StorageFailed.
        """
        index = self._progress.log_index  # before the connection is opened, which sees at least this index
        with self._stop_on_failure(), self._connection() as database:
            if checkpoint(database, self._log_lock):
                self._durable_index = max(self._durable_index, index)
        return self._durable_index

    def vacuum(self) -> bool:
        """See `storage.sqlite.vacuum`. `apply` waits meanwhile, readers do not. Raises StorageFailed."""
        with self._rewriting, self._log_lock:
            if self._writer.is_closed():
                return False
            with self._stop_on_failure():
                return vacuum(self._writer)

    def empty_wal(self) -> bool:
        """Empties the write-ahead log. Returns False if a long reading prevents that. Raises
        StorageFailed."""
        with self._rewriting, self._log_lock:
            if self._writer.is_closed():
                return False
            with self._stop_on_failure():
                return empty_wal(self._writer, CHECKPOINT_SECONDS_MAX)

    def write_snapshot(self, path: Path) -> Snapshot:
        """Copy the state to the new file `path` while `apply` and readers go on. The copy is slowed down, so
        that it does not delay them. Raises StorageFailed; the classroom stays usable unless it is
        StateCorrupted."""
        with storage_errors(path), self.reading():
            snapshot = load_verified_progress().as_snapshot()
            write_snapshot(bound_database(), path)
        return snapshot

    def read_snapshot(self, path: Path) -> Snapshot:
        """Verify a snapshot, and migrate it if an older release wrote it. Raises SnapshotDamaged."""
        return read_snapshot(path)

    def install(self, path: Path) -> None:
        """Replace the state by a verified snapshot, atomically and durably. Running readers finish on the old
        state; `apply` must not be running. Raises StorageFailed."""
        with self._stop_on_failure(), self._rewriting:
            stage_replacement(path, self._path)
            with self._replacing:
                replaced = self._writer
                self._readers.close()
                finish_replacement(self._path)
                self._open()
                self._durable_index = self._progress.log_index
            # Not earlier: SQLite leaves the write-ahead log alone only if the file it belongs to was moved.
            replaced.close()

    def expect_snapshot(self, path: Path) -> dict[bytes, int]:
        """The chunks that must be written to `files` before this verified snapshot is installed, with their
        sizes. No chunk is deleted until the state has reached the snapshot. Raises OSError."""
        lacking: dict[bytes, int] = {}
        with reading_snapshot(path):
            with self._log_lock:
                self._expected_index = max(self._expected_index, load_verified_progress().log_index)
            for shard in SHARDS:
                if sizes := blobs.chunks_in_folder(shard):
                    kept = self.files.keep(shard, set(sizes))
                    lacking |= {key: size for key, size in sizes.items() if key not in kept}
        return lacking

    def missing_chunks(self) -> list[bytes]:
        """The chunks that have a row but no file. Reads no contents. Raises OSError, StorageFailed."""
        with self.reading():
            needed = ((shard, blobs.chunks_in_folder(shard).keys()) for shard in SHARDS)
            return [key for shard, keys in needed if keys for key in keys - self.files.keys(shard)]

    def delete_unneeded_chunks(self) -> bool:
        """Deletes the files of chunks that have no row, once no power failure can bring the row back. False
        if it must be repeated. Raises OSError, StorageFailed."""
        with self._deleting:
            unneeded: set[bytes] = set()
            for shard in self.files.shards():
                if not (keys := self.files.keys(shard)):
                    continue
                with self._log_lock:  # apply writes a file before its row
                    if self._progress.log_index < self._expected_index:
                        return False
                    with self.reading():
                        keys.difference_update(blobs.chunks_in_folder(shard))
                    self.files.mark(keys)
                unneeded |= keys
            index = self._progress.log_index
            if unneeded and self.checkpoint() < index:
                return False
            self.files.delete_marked(sorted(unneeded))
        return True

    @property
    def may_have_contents(self) -> bool:
        """Whether `move_some_contents` is unfinished. It begins again after a start and after a snapshot."""
        return self._moved_up_to is not None

    def move_some_contents(self) -> int:
        """Moves a few inline chunks to `files`, and returns their bytes. Raises OSError, StorageFailed."""
        with self._rewriting, self._log_lock, bound_to(self._writer):
            if self._moved_up_to is None or self._writer.is_closed():
                return 0
            with self._stop_on_failure():
                chunks = blobs.inline_chunks(self._moved_up_to, _MOVED_AT_ONCE)
            if chunks:
                self.files.write(chunks)
                with self._stop_on_failure():
                    blobs.drop_inline(list(chunks))
            self._moved_up_to = max(chunks, default=None)
        return sum(map(len, chunks.values()))

    def used_and_unused_bytes(self) -> tuple[int, int]:
        """Of the database. `vacuum` copies the first, and frees the second."""
        with self.reading():
            size, pages, unused = (
                bound_database().execute_sql(f"PRAGMA {name}").fetchone()[0]
                for name in ("page_size", "page_count", "freelist_count")
            )
        return size * (pages - unused), size * unused

    def verification(self) -> Iterator[None]:
        """Verify the whole state in small steps, one for each iteration. Raises StateCorrupted."""
        return verify_in_steps(self.reading)

    def state_hash(self) -> str:
        """SHA-256 over all replicated rows, in hexadecimal. Takes time in proportion to the size of the
        state."""
        with self.reading():
            return state_hash()

    def close(self) -> None:
        """`apply` must not be running. Connections of running readers are closed when these finish."""
        self._readers.close()
        with self._rewriting:
            self._writer.close()

    def _open(self) -> None:
        writer = open_database(self._path, read_only=False)
        try:
            if not SCHEMA.matches(writer):
                raise StateCorrupted(f"{self._path}: wrong tables")
            SCHEMA.migrate(writer)
            watch_tables(writer)
            compare_rows(writer)
            self._cache = SelectCache(writer)
            with bound_to(writer):
                self._progress = load_verified_progress()
        except BaseException:
            writer.close()
            raise
        self._writer = writer
        self._moved_up_to = b""
        self._readers = ConnectionPool(self._path)

    @contextmanager
    def _connection(self) -> Iterator[SqliteDatabase]:
        """A read-only connection for exclusive use."""
        with self._replacing:
            readers, cache = self._readers, self._cache
            reader = readers.take()
        try:
            with cache.used_by(reader):
                yield reader
        finally:
            readers.give_back(reader)

    @contextmanager
    def _stop_on_failure(self) -> Iterator[None]:
        """After an error inside, every later use raises StorageFailed too."""
        if self._failure is not None:
            raise StorageFailed(f"{self._path} cannot be used after an earlier error") from self._failure
        try:
            with storage_errors(self._path):
                yield
        except StorageFailed as failure:
            raise self._failed(failure) from failure.__cause__

    def _failed(self, failure: StorageFailed) -> StorageFailed:
        self._failure = self._failure or failure
        return failure
