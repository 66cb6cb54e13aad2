"""Finds out whether the statements of a command have left all rows as they were.

SQLite counts every written row, even one that gets the same values. So temporary triggers compare the rows of
the tables that commands overwrite without looking. They are in no file and change no row.
"""

from collections import Counter
from contextvars import ContextVar, Token
from typing import Final, Self

from peewee import SqliteDatabase

from storage.state.connection import bound_database

COMPARED: Final = (
    "attendance",
    "even_grader",
    "final_grade",
    "invitation",
    "lecture",
    "mailbox",
    "model_server",
    "prepared_poll",
    "region",
    "register",
    "user",
    "week",
    "week_item",
)
"""Responses depend on this list, so a change needs a new version of the rules."""

_watching: ContextVar[RowChanges | None] = ContextVar("row changes", default=None)


class RowChanges:
    """Watches the statements inside its `with` block."""

    __slots__ = ("_balance", "_compared", "_token", "_written")
    _token: Token[RowChanges | None]

    def __init__(self) -> None:
        self._balance: Counter[tuple[object, ...]] = Counter()
        """How often each row was added, minus how often it was removed."""
        self._compared = self._written = 0

    def __enter__(self) -> Self:
        self._written -= bound_database().connection().total_changes
        self._token = _watching.set(self)
        return self

    def __exit__(self, *_: object) -> None:
        _watching.reset(self._token)
        self._written += bound_database().connection().total_changes

    @property
    def are_none(self) -> bool:
        return self._written == self._compared and not any(self._balance.values())

    def note(self, written: int, added: int, row: tuple[object, ...]) -> None:
        self._compared += written
        self._balance[row] += added


def _note_row(written: int, added: int, *row: object) -> None:
    if (changes := _watching.get()) is not None:
        changes.note(written, added, row)


def compare_rows(database: SqliteDatabase) -> None:
    """Call it once for the writing connection, when the schema is up to date."""
    database.connection().create_function("note_row", -1, _note_row)
    for table in COMPARED:
        names = [row[1] for row in database.execute_sql(f'PRAGMA main.table_info("{table}")').fetchall()]
        old, new = (
            ", ".join([f"'{table}'", *(f'{row}."{name}"' for name in names)]) for row in ("OLD", "NEW")
        )
        for event, calls in (
            ("INSERT", f"note_row(1, 1, {new})"),
            ("DELETE", f"note_row(1, -1, {old})"),
            ("UPDATE", f"note_row(1, -1, {old}), note_row(0, 1, {new})"),
        ):
            database.execute_sql(
                f'CREATE TEMP TRIGGER compare_{table}_{event} AFTER {event} ON main."{table}" '
                f"BEGIN SELECT {calls}; END"
            )
