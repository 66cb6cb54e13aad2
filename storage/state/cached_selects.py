"""Keeps the results of queries over the whole class, for each assignment until its work changes.

Temporary triggers tell which assignments a batch changes, so no command has to say it. They are in no file
and change no row. Only readings use the cache: apply always runs the query.
"""

import re
from collections.abc import Sequence
from contextvars import ContextVar
from typing import Any, Final

from peewee import Model, ModelSelect, SqliteDatabase

from protos.shared.context_values import ContextValue
from storage.state.connection import CompiledSelect, bound_database
from storage.state.history import applied_index
from storage.state.sets import grouped

_ALL: Final = 0
"""Stands for the numbers of all assignments."""
_OF_SUBMISSION: Final = "(SELECT assignment FROM submission WHERE number = {row}.submission)"
_WATCHED: Final = {
    "assignment": "{row}.number",
    "submission": "{row}.assignment",
    "grade_version": _OF_SUBMISSION,
    "graded_part": _OF_SUBMISSION,
    "term_student": str(_ALL),
    "user": str(_ALL),
}
"""By table: the number of the assignment that a row concerns."""
_ROWS: Final = {"INSERT": ("NEW",), "UPDATE": ("OLD", "NEW"), "DELETE": ("OLD",)}

type _Rows = list[Any]


class CachedSelect[Row: Model](CompiledSelect[Row]):
    """Its only parameter is a list of assignment numbers, and its first column is such a number. The rows for
    one assignment must not depend on another one."""

    __slots__ = ()

    def __init__(self, query: ModelSelect[Row]) -> None:
        super().__init__(query)
        if unwatched := set(re.findall(r'(?:FROM|JOIN|,) "([a-z0-9_]+)" AS', self._sql)) - _WATCHED.keys():
            raise ValueError(f"a change of these tables would not be noticed: {sorted(unwatched)}")

    def of(self, assignments: Sequence[int]) -> _Rows:
        reader, cache = _reading.get()
        if cache is None or reader is not bound_database() or not assignments:
            return list(self.tuples(list(assignments)))
        index = applied_index()
        known = {number: cache.find(self._sql, number, index) for number in assignments}
        if outdated := [number for number, rows in known.items() if rows is None]:
            found = grouped((row[0], row) for row in self.tuples(outdated))
            for number in outdated:
                known[number] = found[number]
                cache.keep(self._sql, number, index, found[number])
        return [row for rows in known.values() for row in rows or ()]


class SelectCache:
    """Belongs to one database file. Readings have snapshots at different log indexes, so a result is valid
    for a reading if the last change is in both its snapshot and that of the result."""

    def __init__(self, writer: SqliteDatabase) -> None:
        """The schema must be up to date."""
        self._results: dict[tuple[str, int], tuple[int, _Rows]] = {}
        """The log index of the snapshot and the rows, by SQL and assignment."""
        self._changed_at: dict[int, int] = {}
        """Log indexes by assignment."""
        self._changing: set[int] = set()
        writer.connection().create_function("note_change", 1, self._changing.add)
        for table, assignment in _WATCHED.items():
            for event, rows in _ROWS.items():
                calls = ", ".join(f"note_change({assignment.format(row=row)})" for row in rows)
                writer.execute_sql(
                    f'CREATE TEMP TRIGGER outdate_{table}_{event} AFTER {event} ON main."{table}" '
                    f"BEGIN SELECT {calls}; END"
                )

    def outdate(self, index: int) -> None:
        """Call it before a batch that ends at `index` is committed."""
        self._changed_at.update(dict.fromkeys(self._changing, index))
        if _ALL in self._changing:
            self._results.clear()  # they can have the name of somebody who is erased
        self._changing.clear()

    def find(self, sql: str, assignment: int, index: int) -> _Rows | None:
        read_at, rows = self._results.get((sql, assignment), (0, None))
        return rows if self._last_change(assignment) <= min(index, read_at) else None

    def keep(self, sql: str, assignment: int, index: int, rows: _Rows) -> None:
        if self._last_change(assignment) <= index:
            self._results[sql, assignment] = index, rows

    def used_by(
        self, reader: SqliteDatabase
    ) -> ContextValue[tuple[SqliteDatabase | None, SelectCache | None]]:
        return ContextValue(_reading, (reader, self))

    def _last_change(self, assignment: int) -> int:
        return max(self._changed_at.get(assignment, 0), self._changed_at.get(_ALL, 0))


_reading: ContextVar[tuple[SqliteDatabase | None, SelectCache | None]] = ContextVar(
    "select cache", default=(None, None)
)
