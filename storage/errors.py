"""The errors of the storage layer, and how errors of SQLite and the file system are classified.

If the log entry caused an error, every node gets the same error for it, and the cluster goes on. If this
node's disk or memory caused it, this node must stop writing.
"""

import errno
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import peewee

from raft import Index, StorageFailed

_ENTRY_ERRORS = frozenset(
    {
        sqlite3.SQLITE_ERROR,
        sqlite3.SQLITE_CONSTRAINT,
        sqlite3.SQLITE_MISMATCH,
        sqlite3.SQLITE_RANGE,
        sqlite3.SQLITE_TOOBIG,
    }
)
"""Caused by the statement, so every node gets them for the same entry. All other codes are local."""
_CORRUPTION = frozenset({sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB})
_CORRUPTION_MESSAGES = ("Could not decode to UTF-8", "invalid fts5 file format")
"""Errors without a code. Only valid UTF-8 is written, and the full-text index in only one format."""


class StateCorrupted(StorageFailed):
    """classroom.db is corrupted. The node must quarantine its files and copy the state from the other
    nodes."""


class LogCorrupted(StorageFailed):
    """raft.db is corrupted. A crash cannot cause this, because SQLite commits whole transactions.

    `index` is the first corrupted entry; 0 means the head (term, vote, base) or the whole file. The log is
    not truncated there: the entries after it, or the vote, may have been acknowledged, and a node that
    forgets them could undo what a majority has committed.
    """

    def __init__(self, path: Path, index: Index, problem: str) -> None:
        what = f"entry {index} is damaged" if index else "the term and vote are damaged"
        super().__init__(
            f"{path}: {what} ({problem}). The file was not changed. Move this node's files away: "
            "then it copies everything from the other nodes, and votes again after that"
        )
        self.index = index


class UnsupportedSchema(StorageFailed):
    """The file has the schema of another release. It was not changed."""


def is_local_failure(error: BaseException) -> bool:
    """Whether this node's disk or memory caused the error, and not the log entry."""
    return any(
        isinstance(cause, MemoryError | RecursionError | StorageFailed)
        # Errors without a code come from the driver, which rejects the call.
        or _code(cause) not in (None, *_ENTRY_ERRORS)
        or _has_corruption_message(cause)
        for cause in _causes(error)
    )


def is_corruption(error: BaseException) -> bool:
    """Whether SQLite reports that the file is corrupted."""
    return any(_code(cause) in _CORRUPTION or _has_corruption_message(cause) for cause in _causes(error))


def explain(error: BaseException) -> str:
    """The error of the disk, not that of a rollback which failed after it; and what to do if the disk is
    full."""
    of_disk = [
        cause
        for cause in _causes(error)
        if isinstance(cause, OSError) or _code(cause) not in (None, *_ENTRY_ERRORS)
    ]
    first = of_disk[-1] if of_disk else error
    if _code(first) == sqlite3.SQLITE_FULL or getattr(first, "errno", None) == errno.ENOSPC:
        return "the disk is full. Free some space, then start this node again"
    return str(first)


@contextmanager
def storage_errors(path: Path) -> Iterator[None]:
    """Turn errors of SQLite and the file system into StateCorrupted or StorageFailed."""
    try:
        yield
    except UnicodeDecodeError as error:
        # From the driver: an error message of SQLite quotes corrupted text. Nothing else here decodes text.
        raise StateCorrupted(f"{path}: {error}") from error
    except (OSError, peewee.PeeweeException, sqlite3.Error, MemoryError, RecursionError) as error:
        kind = StateCorrupted if is_corruption(error) else StorageFailed
        raise kind(f"{path}: {explain(error)}") from error


def _causes(error: BaseException) -> Iterator[BaseException]:
    """The whole chain: if the disk refuses a statement, the rollback fails too, with a misleading error."""
    cause: BaseException | None = error
    while cause is not None:
        yield cause
        cause = cause.__cause__ or cause.__context__


def _code(error: BaseException) -> int | None:
    """SQLite's primary result code: the low byte."""
    code = getattr(error, "sqlite_errorcode", None)
    return None if code is None else code & 0xFF


def _has_corruption_message(error: BaseException) -> bool:
    return isinstance(error, sqlite3.DatabaseError) and str(error).startswith(_CORRUPTION_MESSAGES)
