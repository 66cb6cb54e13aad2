"""Connections to classroom.db: which one the models use, a pool for readers, compiled statements,
checkpoints.

Peewee binds a model class to one database. Here a process may open several classrooms, as test clusters do,
and several threads read each of them. So the models are bound to a proxy that finds the connection in a
context variable; every thread and asyncio task has its own.
"""

import json
import time
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from functools import cache
from pathlib import Path
from threading import Lock
from typing import Any, Final, Self

from peewee import OP, SQL, DatabaseProxy, Expression, Field, Model, ModelSelect, Query, SqliteDatabase

from protos.shared.context_values import ContextValue
from raft import StorageFailed
from storage.sqlite import Connection, connection

FIRST_SCHEMA_VERSION: Final = 6
CHECKPOINT_SECONDS_MAX: Final = 1.0
_CHECKPOINT_RETRY_SECONDS: Final = 0.01

PARAMETER: Final = SQL("?")
"""A placeholder in a CompiledStatement. Its value goes to SQLite without the field's conversion."""
LIST_PARAMETER: Final = SQL("(SELECT value FROM json_each(?))")
"""A placeholder for `column.in_` in a CompiledSelect. Its value is a list of numbers or texts."""

_context: ContextVar[SqliteDatabase | None] = ContextVar("classroom database", default=None)
_dialect = Connection(":memory:")


class _ContextDatabase(DatabaseProxy):
    """Peewee reads `obj` for every query."""

    @property
    def obj(self) -> SqliteDatabase | None:
        return _context.get()

    @obj.setter
    def obj(self, value: object) -> None:
        """Peewee's constructor sets None."""


current_database: Final = _ContextDatabase()


class BaseModel(Model):
    """Base of every model of classroom.db."""

    class Meta:
        database = current_database
        legacy_table_names = False
        """The table of GradeVersion is grade_version. A renamed model needs its old `table_name`."""
        since = FIRST_SCHEMA_VERSION
        """The version of the schema that added the table."""
        derived = False
        """Whether the rows follow from others. The state hash leaves them out."""

    @classmethod
    def create(cls, **values: object) -> Self:
        """Inserts a row with a cached statement. Peewee would translate the same INSERT again for every
        row."""
        row = cls(**values)
        data: dict[str, Any] = row.__data__
        sql, fields = _insert_statement(cls, tuple(data))
        database = bound_database()
        cursor = database.execute_sql(sql, [field.db_value(data[field.name]) for field in fields])
        if cls._meta.auto_increment:
            row._pk = database.last_insert_id(cursor)  # type: ignore[attr-defined]
        return row

    @classmethod
    def get(cls, *query: Any, **filters: Any) -> Self:
        """Looks a primary key up with a cached statement. Peewee calls this for `get_by_id` and
        `get_or_none`, and whenever code follows a foreign key, as in `submission.assignment`."""
        key: Any = cls._meta.primary_key
        match query:
            case [Expression(lhs=column, op=OP.EQ, rhs=int() | str() as value)] if (
                column is key and not filters
            ):
                row: Self | None = _select_by_key(cls).row(key.db_value(value))
                if row is None:
                    raise cls.DoesNotExist(f"no {cls.__name__} has this key")
                return row
        return super().get(*query, **filters)


@cache
def _select_by_key(model: type[BaseModel]) -> CompiledSelect[Any]:
    return CompiledSelect(model.select().where(model._meta.primary_key == PARAMETER))


@cache
def _insert_statement(model: type[BaseModel], names: tuple[str, ...]) -> tuple[str, tuple[Field, ...]]:
    """The statement, and the fields in the order of its parameters."""
    fields = tuple(field for field in model._meta.sorted_fields if field.name in names)
    sql, _ = _dialect.get_sql_context().sql(model.insert(dict.fromkeys(fields, PARAMETER))).query()
    return sql, fields


def bound_to(database: SqliteDatabase) -> ContextValue[SqliteDatabase]:
    """Run the queries of this thread and task on `database`."""
    return ContextValue(_context, database)


def bound_database() -> SqliteDatabase:
    """The database of the enclosing `bound_to`. Raises LookupError outside of one."""
    database = _context.get()
    if database is None:
        raise LookupError("no classroom is being read or applied here")
    return database


class EntryChanges:
    """Wraps each log entry of a transaction, and undoes its changes if an exception leaves the `with` block.

    A savepoint makes SQLite copy every page that the entry changes, which is a fifth of a small command's
    time. Most refused entries have changed nothing, so a batch can go without: `is_spoiled` then tells that
    changes could not be undone, and the caller must roll back and repeat the batch with savepoints."""

    __slots__ = ("_changes_before", "_connection", "_database", "_has_savepoints", "_token", "is_spoiled")

    def __init__(self, database: SqliteDatabase, *, has_savepoints: bool) -> None:
        self._database = database
        self._connection = database.connection()
        self._has_savepoints = has_savepoints
        self.is_spoiled = False

    def __enter__(self) -> None:
        self._changes_before = self._connection.total_changes
        if self._has_savepoints:
            self._database.execute_sql("SAVEPOINT entry")
        self._token = _entry.set(self)

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        _entry.reset(self._token)
        if kind is not None:
            self.undo()
        if self._has_savepoints:
            self._database.execute_sql("RELEASE entry")

    def undo(self) -> None:
        if self._has_savepoints:
            self._database.execute_sql("ROLLBACK TO entry")
        elif self._connection.total_changes != self._changes_before:
            self.is_spoiled = True


_entry: ContextVar[EntryChanges] = ContextVar("log entry")


def undo_entry_changes() -> None:
    """Undo all changes of the entry that is being applied. It can then make others."""
    _entry.get().undo()


def open_database(path: Path, *, read_only: bool) -> SqliteDatabase:
    """Open a connection. Any thread may use it, but only one at a time.

    In WAL mode readers keep their snapshot while the writer goes on. With `synchronous=NORMAL` a power cut
    may undo the newest transactions, always whole ones; the node then applies their log entries again.
    """
    pragmas: dict[str, object] = {
        "journal_mode": "wal",
        "synchronous": "normal",
        "foreign_keys": "on",
        "journal_size_limit": 64 << 20,
    }
    if read_only:
        pragmas["query_only"] = "on"
    else:
        pragmas["wal_autocheckpoint"] = 4000  # pages: about every 16 MB
        pragmas["cache_size"] = -16_000  # KiB: enough for the index of the stored outcomes
    database = connection(path, pragmas)
    database.connect()
    return database


class CompiledStatement:
    """A query that Peewee translates once, because that takes it ten times longer than SQLite needs to run
    it. For the queries of frequent commands. Write other queries where they are used."""

    __slots__ = ("_sql",)

    def __init__(self, query: Query) -> None:
        """Every value in the query must be a PARAMETER."""
        sql, values = _dialect.get_sql_context().sql(query).query()
        if values:
            raise ValueError(f"these values are not parameters: {values}")
        self._sql: str = sql

    def first(self, *values: object) -> tuple[Any, ...] | None:
        """The first row. The values are in the order of the statement's parameters."""
        row: tuple[Any, ...] | None = bound_database().execute_sql(self._sql, values).fetchone()
        return row

    def run(self, *values: object) -> int:
        """Returns the number of changed rows."""
        return int(bound_database().execute_sql(self._sql, values).rowcount)


def insert_of(model: type[BaseModel]) -> Any:
    """An INSERT for a CompiledStatement, with a parameter for each column in the order of the model."""
    return model.insert(dict.fromkeys(model._meta.sorted_fields, PARAMETER))


class CompiledSelect[Row: Model](CompiledStatement):
    """A CompiledStatement for frequent reads that return models. Values that are not parameters become part
    of the statement."""

    __slots__ = ("_query", "_row_of")

    def __init__(self, query: ModelSelect[Row]) -> None:
        # Peewee's option writes values into the SQL.
        context = _dialect.get_sql_context(value_literals=True)
        self._sql, _ = context.sql(query).query()
        self._query: Any = query
        self._row_of: Callable[[Any], Row] | None = None

    def rows(self, *values: object) -> Iterator[Row]:
        return self._rows(self.tuples(*values))

    def rows_with(self, **values: object) -> Iterator[Row]:
        """For a query whose parameters have names, as `SQL(":name")`. It need not use all of them."""
        return self._rows(bound_database().execute_sql(self._sql, values))

    def _rows(self, cursor: Any) -> Iterator[Row]:
        if self._row_of is None:  # Peewee would match the columns with the fields again for each query
            reader = self._query._get_cursor_wrapper(cursor)
            reader.initialize()
            reader.cursor = None  # an unfinished one would keep its snapshot
            self._row_of = _row_maker(reader, self._query.model)
        return map(self._row_of, cursor)

    def row(self, *values: object) -> Row | None:
        """The first row. All are read, because an unfinished cursor would keep its snapshot."""
        return next(iter(list(self.rows(*values))), None)

    def tuples(self, *values: object) -> Any:
        """The cursor with the values as SQLite stores them."""
        plain = [json.dumps(value) if isinstance(value, list) else value for value in values]
        return bound_database().execute_sql(self._sql, plain)


def _row_maker[Row: Model](reader: Any, model: type[Row]) -> Callable[[Any], Row]:
    """Peewee sets each field of a row through its descriptor, which takes longer than the statement."""
    make: Callable[[Any], Row] = reader.process_row
    if getattr(reader, "constructor", None) is not model:
        return make
    if not model._meta.fields.keys() >= set(reader.unique_columns):
        return make
    values_of = super(type(reader), reader).process_row

    def with_own_fields(values: Any) -> Row:
        row = model(__no_default__=1)
        row.__data__.update(values_of(values))
        return row

    return with_own_fields


class ConnectionPool:
    """Read-only connections to one file. The pool grows with the number of concurrent readers."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._idle: list[SqliteDatabase] = []
        self._lock = Lock()
        self._is_closed = False

    def take(self) -> SqliteDatabase:
        """A connection for exclusive use until `give_back`. Raises StorageFailed if the pool is closed."""
        with self._lock:
            if self._is_closed:
                raise StorageFailed(f"{self._path} is closed")
            if self._idle:
                return self._idle.pop()
        return open_database(self._path, read_only=True)

    def give_back(self, database: SqliteDatabase) -> None:
        with self._lock:
            if not self._is_closed:
                self._idle.append(database)
                return
        database.close()

    def close(self) -> None:
        """Connections in use are closed when they are given back."""
        with self._lock:
            self._is_closed = True
            idle, self._idle = self._idle, []
        for database in idle:
            database.close()


def checkpoint(database: SqliteDatabase, log_lock: Lock) -> bool:
    """Make the commits before this call durable, without blocking readers.

    `log_lock`: held by every transaction that writes. Before 3.51.3, SQLite can corrupt the file if a commit
    reuses the write-ahead log while another connection runs a checkpoint: sqlite.org/wal.html#walresetbug.

    SQLite syncs the write-ahead log before it copies frames from it into the database, and the database
    before it reuses the log. So a copied frame survives a power cut. Copying stops at the first frame that a
    reader's snapshot does not include: False if a reader or a writer took longer than CHECKPOINT_SECONDS_MAX.
    Raises PeeweeException.
    """
    deadline = time.monotonic() + CHECKPOINT_SECONDS_MAX
    wanted: int | None = None
    while log_lock.acquire(timeout=max(0.0, deadline - time.monotonic())):
        try:
            _, frames, copied = database.execute_sql("PRAGMA wal_checkpoint(PASSIVE)").fetchone()
        finally:
            log_lock.release()
        # Negative: another checkpoint is running. Fewer frames than before: the log has been reused.
        if frames >= 0:
            wanted = frames if wanted is None else wanted
            if copied >= wanted or frames < wanted:
                return True
        if time.monotonic() > deadline:
            return False
        time.sleep(_CHECKPOINT_RETRY_SECONDS)
    return False
