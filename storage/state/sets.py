"""Reads and writes many rows at once, for commands whose work grows with the class.

All other commands wait while one is applied. Peewee needs about 300 µs for a query and 20 µs for a model
instance, SQLite 2 µs for a row. So such a command reads what it needs as tuples, decides in memory, and
writes each table once. Values pass without the conversion of their fields: a foreign key is its id, and a
boolean is read as 0 or 1.
"""

import json
from collections import defaultdict, namedtuple
from collections.abc import Iterable, Sequence
from functools import cache
from itertools import chain, islice
from typing import Any, Final

from peewee import SQL, Expression, Field, Model, ModelSelect, Query

from storage.sqlite import execute_many
from storage.state.connection import LIST_PARAMETER, BaseModel, CompiledSelect, bound_database

ROWS_AT_ONCE: Final = 500
"""The rows in one INSERT. SQLite allows 32,766 values."""


def among(column: Any, values: Iterable[int | str]) -> Expression:
    """The condition `column.in_(values)`, with one parameter for any number of values."""
    # SQLite would end a text at its first NUL. No key has one.
    listed = [value for value in values if isinstance(value, int) or "\0" not in value]
    condition: Expression = column.in_(SQL("(SELECT value FROM json_each(?))", [json.dumps(listed)]))
    return condition


def tuples(query: Query) -> list[Any]:
    """The rows as SQLite stores them."""
    rows: list[Any] = bound_database().execute(query).fetchall()
    return rows


def values(query: Query) -> list[Any]:
    """The values of a query with one column."""
    return [value for (value,) in tuples(query)]


def rows_by_key[Row: Model](model: type[Row], keys: Iterable[int]) -> dict[int, Row]:
    """The instances that have one of these primary keys, in the order of the keys' values."""
    return {row.get_id(): row for row in _select_by_keys(model).rows(list(keys))}


@cache
def _select_by_keys(model: Any) -> CompiledSelect[Any]:
    key = model._meta.primary_key
    return CompiledSelect(model.select().where(key.in_(LIST_PARAMETER)).order_by(key))


def grouped[Key, Value](pairs: Iterable[tuple[Key, Value]]) -> defaultdict[Key, list[Value]]:
    """The values of each key, in their order."""
    groups = defaultdict(list)
    for key, value in pairs:
        groups[key].append(value)
    return groups


def records[Row: Model](query: ModelSelect[Row]) -> list[Row]:
    """Read-only stand-ins for the model's instances: named tuples of the selected columns. A foreign key is
    there only as its id, such as `student_id`."""
    names = tuple(getattr(field, "object_id_name", field.name) for field in query.selected_columns)
    return list(map(_record(names)._make, tuples(query)))


@cache
def _record(names: tuple[str, ...]) -> Any:
    return namedtuple("Record", names)


def next_number(model: type[BaseModel]) -> int:
    """The key that SQLite would give the next row. With it, new rows can refer to each other."""
    sql = f"SELECT max(rowid) FROM {_table(model._meta.get_primary_keys())}"  # noqa: S608
    return int(bound_database().execute_sql(sql).fetchone()[0] or 0) + 1


def insert_rows(columns: Sequence[Field], rows: Iterable[Sequence[object]]) -> None:
    """Inserts the rows in their order. Other columns get the defaults of the table.

    One INSERT of 500 rows takes a third less time than `executemany`, and less than half the time of
    `json_each`.
    """
    waiting = iter(rows)
    while part := list(islice(waiting, ROWS_AT_ONCE)):
        names = ", ".join(f'"{column.column_name}"' for column in columns)
        row = f"({','.join('?' * len(columns))})"
        sql = f"INSERT INTO {_table(columns)} ({names}) VALUES {','.join([row] * len(part))}"  # noqa: S608
        bound_database().execute_sql(sql, list(chain.from_iterable(part)))


def update_rows(columns: Sequence[Field], keys: Sequence[Field], rows: Sequence[Sequence[object]]) -> None:
    """Each of `rows` has the new values of the columns, and then the values of the keys. It runs a
    statement for each row, because `UPDATE … FROM` needs SQLite 3.33."""
    if rows:
        changes = ", ".join(f'"{column.column_name}" = ?' for column in columns)
        sql = f"UPDATE {_table(keys)} SET {changes} WHERE {_matching(keys)}"  # noqa: S608
        execute_many(bound_database(), sql, rows)


def delete_rows(keys: Sequence[Field], rows: Sequence[Sequence[object]]) -> None:
    """Each of `rows` has the values of the keys."""
    if rows:
        sql = f"DELETE FROM {_table(keys)} WHERE {_matching(keys)}"  # noqa: S608
        execute_many(bound_database(), sql, rows)


def _table(columns: Sequence[Field]) -> str:
    return f'"{columns[0].model._meta.table_name}"'


def _matching(keys: Sequence[Field]) -> str:
    return " AND ".join(f'"{key.column_name}" = ?' for key in keys)
