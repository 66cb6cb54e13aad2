"""How far the log has been applied, and the hashes with which nodes compare their states.

The history hash covers every applied entry and its response. Nodes that differ once differ from then on, even
if their rows become equal again. The state hash covers the rows.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from peewee import SqliteDatabase

from raft import Index, Membership, Snapshot, Term
from storage.state.connection import PARAMETER, BaseModel, CompiledStatement
from storage.state.models import (
    REPLICATED,
    Announcement,
    Answer,
    AnswerPart,
    Applied,
    Assignment,
    AssignmentVersion,
    AssignmentVersionFile,
    ChainCheckpoint,
    Chunk,
    CourseGroup,
    CourseTerm,
    ExtraAttempt,
    FormerUsername,
    GradeVersion,
    GradeWeights,
    Material,
    MaterialVersion,
    Query,
    Quiz,
    QuizAnswer,
    RubricScore,
    Submission,
    Team,
    TeamMember,
    TermStudent,
    TextVersion,
    User,
)


@dataclass(slots=True)
class Progress:
    """The single row of Applied."""

    log_index: Index
    term: Term
    time_ms: int
    chain: bytes
    """The history hash."""
    membership: bytes
    """Encoded."""

    def as_snapshot(self) -> Snapshot:
        """Raises ValueError if the membership cannot be decoded."""
        return Snapshot(self.log_index, self.term, Membership.decode(self.membership))


_COLUMNS = (Applied.log_index, Applied.term, Applied.time_ms, Applied.chain, Applied.membership)
_select_index = CompiledStatement(Applied.select(Applied.log_index))
_select_progress = CompiledStatement(Applied.select(*_COLUMNS))
_update_progress = CompiledStatement(
    Applied.update(
        {
            Applied.log_index: PARAMETER,
            Applied.time_ms: PARAMETER,
            Applied.chain: PARAMETER,
            Applied.term: PARAMETER,
            Applied.membership: PARAMETER,
        }
    )
)
"""Peewee writes the columns in the order of the model's fields."""


def applied_index() -> Index:
    """0 if no entry has been applied."""
    (index,) = _select_index.first() or (0,)
    return int(index)


def load_progress() -> Progress | None:
    """None if the row is missing: the file is corrupted."""
    row = _select_progress.first()
    return None if row is None else Progress(*row)


def save_progress(progress: Progress) -> None:
    _update_progress.run(
        progress.log_index, progress.time_ms, progress.chain, progress.term, progress.membership
    )


HISTORY_HASH_INTERVAL = 1_000
"""Every so many entries, the history hash is stored, so that nodes at different indexes can be compared."""
HISTORY_HASHES_KEPT = 1_000


def next_history_hash(chain: bytes, index: Index, data: bytes, response: bytes) -> bytes:
    """The hash after an entry; `chain` is the hash before it."""
    return hashlib.sha256(_encoded([chain, index, data, response])).digest()


_insert_hash = CompiledStatement(
    ChainCheckpoint.insert({ChainCheckpoint.log_index: PARAMETER, ChainCheckpoint.chain: PARAMETER})
)
_delete_old_hashes = CompiledStatement(ChainCheckpoint.delete().where(ChainCheckpoint.log_index <= PARAMETER))


def keep_history_hash(index: Index, chain: bytes) -> None:
    """Store the hash if `index` is a multiple of the interval, and delete the oldest."""
    if index % HISTORY_HASH_INTERVAL == 0:
        _insert_hash.run(index, chain)
        _delete_old_hashes.run(index - HISTORY_HASH_INTERVAL * HISTORY_HASHES_KEPT)


def history_hash_at(index: Index) -> bytes | None:
    """The hash at a stored index, or at the applied index. None for any other index."""
    applied = Applied.select(Applied.chain).where(Applied.log_index == index).scalar()
    if applied is not None:
        return bytes(applied)
    kept = ChainCheckpoint.select(ChainCheckpoint.chain).where(ChainCheckpoint.log_index == index).scalar()
    return None if kept is None else bytes(kept)


_dialect = SqliteDatabase(":memory:")

_Defaults = Mapping[type[BaseModel], tuple[int | str | None, ...]]
"""The default values of the columns that a migration added at the end of each table."""

# The state hash leaves out what earlier releases do not have, as long as it is not used. So nodes of two
# releases have the same hash during an upgrade.
_ADDED_IN_7: _Defaults = {
    User: (0, 0),
    Announcement: (0,),
    Assignment: (None, 0, 0),
    Material: (0, 1, 0),
    Query: (0, ""),
    Answer: (0,),
    Submission: (None,),
    GradeVersion: (0, 0),
    RubricScore: (0,),
}
_ADDED_IN_8: _Defaults = {
    Assignment: (0,),
    Material: (1, 0),
    Query: (0, 0),
    Submission: (0, 0),
    GradeWeights: (0,),
}
_ADDED_TABLES = frozenset(
    {
        AssignmentVersion,
        AssignmentVersionFile,
        MaterialVersion,
        GradeWeights,
        CourseTerm,
        TermStudent,
        Quiz,
        QuizAnswer,
        Team,
        TeamMember,
        ExtraAttempt,
        FormerUsername,
        TextVersion,
        CourseGroup,
        AnswerPart,
    }
)


def state_hash() -> str:
    """SHA-256 over all replicated rows, in hexadecimal.

    Of a chunk only the key is used, which is the hash of its data.
    """
    digest = hashlib.sha256()
    for model in REPLICATED:
        if model in _ADDED_TABLES and not model.select().exists():
            continue
        digest.update(_encoded([model._meta.table_name]))
        for row in _replicated_rows(model):
            digest.update(_encoded(row))
    return digest.hexdigest()


def _replicated_rows(model: type[BaseModel]) -> Iterable[tuple[Any, ...]]:
    rows: Iterable[tuple[Any, ...]] = model.raw(_select_replicated(model)).tuples().iterator()
    added = [columns[model] for columns in (_ADDED_IN_8, _ADDED_IN_7) if model in columns]
    return (_without_unused(row, added) for row in rows) if added else rows


def _without_unused(row: tuple[Any, ...], added: Iterable[tuple[Any, ...]]) -> tuple[Any, ...]:
    """`added`: the default values of each migration, the newest first."""
    for defaults in added:
        if row[-len(defaults) :] != defaults:
            break
        row = row[: -len(defaults)]
    return row


@cache
def _select_replicated(model: type[BaseModel]) -> str:
    """Cached, because Peewee needs longer to build the query than SQLite to read a small table."""
    keys = model._meta.get_primary_keys()
    if model is Chunk:
        columns = keys
    elif model is Applied:
        # Term and membership come from the log, of which a node that joined late has less.
        columns = (Applied.id, Applied.log_index, Applied.time_ms, Applied.chain)
    else:
        columns = model._meta.sorted_fields
    statement, _ = _dialect.get_sql_context().sql(model.select(*columns).order_by(*keys)).query()
    return str(statement)


def _encoded(values: Iterable[object]) -> bytes:
    """An unambiguous encoding: the type and length precede each value."""
    parts = []
    for value in values:
        data = value if isinstance(value, bytes) else str(value).encode()
        parts.append(f"{type(value).__name__}{len(data)}:".encode())
        parts.append(data)
    parts.append(b"\n")
    return b"".join(parts)
