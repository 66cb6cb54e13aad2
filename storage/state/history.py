"""How far the log has been applied, and the hashes with which nodes compare their states.

The history hash covers every applied entry and its response. Nodes that differ once differ from then on, even
if their rows become equal again. The state hash covers the rows.
"""

import hashlib
import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, fields
from functools import cache, lru_cache
from typing import Any

from peewee import Case, Field, Node

from raft import Index, Membership, Snapshot, Term
from storage.migrations.classroom_db.audit_commands import RELEASED_DEEDS
from storage.state.columns import version_of
from storage.state.connection import (
    FIRST_SCHEMA_VERSION,
    PARAMETER,
    BaseModel,
    CompiledSelect,
    CompiledStatement,
    insert_of,
)
from storage.state.models import REPLICATED
from storage.state.models.course import Audit
from storage.state.models.files import Chunk
from storage.state.models.log import Applied, ChainCheckpoint

_decoded_membership = lru_cache(maxsize=8)(Membership.decode)
"""It is needed for every read, and seldom changes."""


@dataclass(slots=True)
class Progress:
    """The single row of Applied. The fields have the model's order, in which Peewee writes the columns."""

    log_index: Index
    time_ms: int
    chain: bytes
    """The history hash."""
    term: Term
    membership: bytes
    """Encoded."""
    rules_version: int

    def as_snapshot(self) -> Snapshot:
        """Raises ValueError if the membership cannot be decoded."""
        return Snapshot(self.log_index, self.term, _decoded_membership(self.membership))


_COLUMNS = [Applied._meta.fields[each.name] for each in fields(Progress)]
_select_index = CompiledStatement(Applied.select(Applied.log_index))
_select_progress = CompiledStatement(Applied.select(*_COLUMNS))
_update_progress = CompiledStatement(Applied.update(dict.fromkeys(_COLUMNS, PARAMETER)))


def applied_index() -> Index:
    """0 if no entry has been applied."""
    (index,) = _select_index.first() or (0,)
    return int(index)


def load_progress() -> Progress | None:
    """Returns None if the row is missing, which means that the file is corrupted."""
    row = _select_progress.first()
    return None if row is None else Progress(*row)


def save_progress(progress: Progress) -> None:
    _update_progress.run(*(getattr(progress, column.name) for column in _COLUMNS))


HISTORY_HASH_INTERVAL = 1_000
"""Every so many entries, the history hash is stored, so that nodes at different indexes can be compared."""
HISTORY_HASHES_KEPT = 1_000


def next_history_hash(chain: bytes, index: Index, data: bytes, response: bytes) -> bytes:
    """The hash after an entry; `chain` is the hash before it. The type and length precede each value."""
    values = len(chain), chain, len(str(index)), index, len(data), data, len(response), response
    return hashlib.sha256(b"bytes%d:%bint%d:%dbytes%d:%bbytes%d:%b\n" % values).digest()


_insert_hash = CompiledStatement(insert_of(ChainCheckpoint))
_delete_old_hashes = CompiledStatement(ChainCheckpoint.delete().where(ChainCheckpoint.log_index <= PARAMETER))
_select_hashes = [
    CompiledStatement(model.select(model.chain).where(model.log_index == PARAMETER))
    for model in (Applied, ChainCheckpoint)
]


def keep_history_hash(index: Index, chain: bytes) -> None:
    """Store the hash if `index` is a multiple of the interval, and delete the oldest."""
    if index % HISTORY_HASH_INTERVAL == 0:
        _insert_hash.run(index, chain)
        _delete_old_hashes.run(index - HISTORY_HASH_INTERVAL * HISTORY_HASHES_KEPT)


def history_hash_at(index: Index) -> bytes | None:
    """The hash at a stored index, or at the applied index. None for any other index."""
    for select in _select_hashes:
        if row := select.first(index):
            return bytes(row[0])
    return None


_FIRST_TABLES = """
applied stored_outcome event user session chunk stored_file file_chunk file_owner material material_text
passage reading announcement assignment submission submission_file grade_version query answer
answer_citation link_code audit rubric_line assignment_file extension reminder submission_receipt
rubric_score feedback_file regrade regrade_message follow_up endorsement answer_rating known_answer tutoring
assignment_version assignment_version_file material_version course_term term_student quiz quiz_answer team
team_member extra_attempt former_username text_version grade_weights course_group
""".split()  # noqa: SIM905
"""The hash begins with these tables. The others follow by version and name. The previous release has the same
order, which a rolling upgrade needs."""


def state_hash() -> str:
    """SHA-256 over all replicated rows, in hexadecimal.

    It leaves out what earlier releases do not have, as long as it is not used. So nodes of two releases have
    the same hash during an upgrade. Of a chunk only the key is used, which is the hash of its data.
    """
    digest = hashlib.sha256()
    for table in _hashed_tables():
        rows = table.rows()
        first = list(itertools.islice(rows, 1))
        if first or table.since == FIRST_SCHEMA_VERSION:
            digest.update(_encoded([table.name]))
        for row in itertools.chain(first, rows):
            digest.update(_encoded(_without_unused(row, table.added_defaults)))
    return digest.hexdigest()


class _HashedTable:
    """Keeps its SQL, because Peewee needs longer to build a query than SQLite to read a small table."""

    def __init__(self, model: type[BaseModel]) -> None:
        self.name, self.since = model._meta.table_name, version_of(model)
        self._fields = _hashed_fields(model)
        by_version = itertools.groupby(self._fields, key=version_of)
        self.added_defaults = [tuple(field.default for field in added) for _, added in by_version][:0:-1]
        """The defaults of the columns that each migration added, the newest migration first."""
        rows = model.select(*map(_hashed_value, self._fields))
        self._select = CompiledSelect(rows.order_by(*model._meta.get_primary_keys()))

    def rows(self) -> Iterator[tuple[Any, ...]]:
        for row in self._select.tuples():
            yield tuple(field.python_value(value) for field, value in zip(self._fields, row, strict=True))


@cache
def _hashed_tables() -> list[_HashedTable]:
    return sorted(map(_HashedTable, REPLICATED), key=_place_in_hash)


def _place_in_hash(table: _HashedTable) -> tuple[int, int, str]:
    name = table.name
    place = _FIRST_TABLES.index(name) if name in _FIRST_TABLES else len(_FIRST_TABLES)
    return place, table.since, name


def _without_unused(row: tuple[Any, ...], added: Iterable[tuple[Any, ...]]) -> tuple[Any, ...]:
    for defaults in added:
        if row[-len(defaults) :] != defaults:
            break
        row = row[: -len(defaults)]
    return row


def _hashed_fields(model: type[BaseModel]) -> Sequence[Field]:
    if model is Chunk:
        return tuple(model._meta.get_primary_keys())
    if model is Applied:
        # Term and membership come from the log, of which a node that joined late has less. The version of
        # the rules is unknown in the oldest files.
        return Applied.id, Applied.log_index, Applied.time_ms, Applied.chain
    return sorted(model._meta.sorted_fields, key=version_of)


def _hashed_value(column: Field) -> Node:
    """The previous release hashes the oldest commands of the audit log by their phrases."""
    if column is Audit.command:
        return Case(column, list(RELEASED_DEEDS.items()), column)
    return column


def _encoded(values: Iterable[object]) -> bytes:
    """An unambiguous encoding: the type and length precede each value."""
    parts = []
    for value in values:
        data = value if isinstance(value, bytes) else str(value).encode()
        parts.append(f"{type(value).__name__}{len(data)}:".encode())
        parts.append(data)
    parts.append(b"\n")
    return b"".join(parts)
