"""Begins attempts, and saves their entries: the parts of a draft, and votes. The last entry with a key
counts."""

from collections.abc import Mapping
from typing import NamedTuple

from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.attempts import Attempt, Entry
from storage.state.sets import delete_rows, insert_rows, update_rows


class EntryRow(NamedTuple):
    key: str
    slot: int
    received_ms: int
    place: int = 0
    file: str | None = None
    content: bytes = b""
    card: bytes = b""
    removed_index: int = 0
    poll: int | None = None
    answer: str = ""
    text: str = ""


_COLUMNS = [Entry._meta.fields[name] for name in EntryRow._fields]
_own = Entry.select(*_COLUMNS).where(Entry.attempt == PARAMETER)
_entries = CompiledSelect(_own.order_by(Entry.place, Entry.number))
_with_key = CompiledSelect(_own.where(Entry.key == PARAMETER))


def new_attempt(student: str, now_ms: int, **columns: object) -> Attempt:
    return Attempt.create(student=student, started_ms=now_ms, **columns)


def entries_of(attempt: int, only_key: str | None = None) -> dict[str, EntryRow]:
    rows = _entries.tuples(attempt) if only_key is None else _with_key.tuples(attempt, only_key)
    return {row[0]: EntryRow._make(row) for row in rows}


def save_attempt(
    attempt: int,
    before: Mapping[str, EntryRow],
    after: Mapping[str, EntryRow],
    *,
    ended_ms: int,
    assignment: int | None = None,
) -> None:
    """Replaces the entries `before` with those `after`. The attempt is then open if `ended_ms` is 0."""
    keys = Entry.attempt, Entry.key
    delete_rows(keys, [[attempt, key] for key in before if key not in after])
    changed = [[*row, attempt, key] for key, row in after.items() if before.get(key, row) != row]
    update_rows(_COLUMNS, keys, changed)
    insert_rows(
        [*_COLUMNS, Entry.attempt], ([*row, attempt] for key, row in after.items() if key not in before)
    )
    update_rows([Attempt.assignment, Attempt.ended_ms], [Attempt.number], [[assignment, ended_ms, attempt]])
