"""What both databases share: how connections are made, and the version of a file's schema."""

import sqlite3
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

from peewee import Database, SqliteDatabase
from peewee import __exception_wrapper__ as peewee_errors  # type: ignore[attr-defined]

from storage.errors import UnsupportedSchema
from storage.sql_context import SqlContext

BUSY_SECONDS: Final = 10
"""How long a statement waits for another connection's lock."""
CACHED_STATEMENTS: Final = 512
"""For each connection. With Python's 128, SQLite would compile the same statements again and again."""
_DEFINITIONS: Final = "SELECT type, name, tbl_name, CAST(sql AS BLOB) FROM sqlite_master"
_VIRTUAL_TABLES: Final = "SELECT name FROM sqlite_master WHERE type = 'table' AND rootpage = 0"
_digests: dict[tuple[object, ...], str] = {}

Migration = Callable[[Database], None]
"""Written in SQL, not with models: they describe the newest schema, and a released migration never
changes."""


class Connection(SqliteDatabase):
    context_class = SqlContext

    def execute_sql(self, sql: str, params: Sequence[object] | None = None) -> Any:
        """Skips Peewee's log and hooks, which take longer than SQLite needs for a small statement."""
        opened: sqlite3.Connection | None = self._state.conn  # type: ignore[attr-defined]
        if opened is None:
            return super().execute_sql(sql, params)  # type: ignore[no-untyped-call]
        try:
            return opened.execute(sql, params or ())
        except sqlite3.Error:
            with peewee_errors:
                raise


def connection(path: Path | str, pragmas: Mapping[str, object], *, uri: bool = False) -> SqliteDatabase:
    """A connection that is not open yet. Any thread may use it, but only one at a time.

    With `uri`, `path` is a `file:` URI and may carry SQLite's open flags.
    """
    return Connection(
        str(path),
        # On macOS, fsync alone neither flushes the drive's cache nor keeps the order of writes.
        pragmas={"fullfsync": 1, **pragmas},
        thread_safe=False,
        autoconnect=False,
        check_same_thread=False,
        timeout=BUSY_SECONDS,
        cached_statements=CACHED_STATEMENTS,
        uri=uri,
    )


def execute_many(database: Database, sql: str, rows: Sequence[Sequence[object]]) -> None:
    """Runs the statement once with the values of each row."""
    with peewee_errors:
        database.connection().executemany(sql, rows)


def empty_wal(database: Database, seconds: float) -> bool:
    """Copy the write-ahead log into the file and truncate it. False if a reader takes more than `seconds`."""
    database.execute_sql(f"PRAGMA busy_timeout = {round(1000 * seconds)}")
    try:
        is_busy, _, _ = database.execute_sql("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()
    finally:
        database.execute_sql(f"PRAGMA busy_timeout = {1000 * BUSY_SECONDS}")
    return not is_busy


def vacuum(database: Database) -> bool:
    """Rewrite the file, so that it keeps nothing of deleted rows once its write-ahead log is emptied. False,
    with the file unchanged, if its folder or the temporary one has no room for that."""
    try:
        database.connection().execute("VACUUM")
    except sqlite3.OperationalError as error:
        if error.sqlite_errorcode & 0xFF not in {sqlite3.SQLITE_FULL, sqlite3.SQLITE_CANTOPEN}:
            raise
        return False
    return True


def schema_version(database: Database) -> int:
    """SQLite's `user_version`: 0 for an empty file."""
    return int(database.execute_sql("PRAGMA user_version").fetchone()[0])


@dataclass(frozen=True, slots=True)
class Schema:
    """`create` makes the tables of `first_version`; each migration leads to the next version."""

    first_version: int
    create: Migration
    migrations: tuple[Migration, ...] = ()
    digest: str = ""
    """`tables_digest` of the newest version. It saves running all migrations at every start to find it."""

    @property
    def version(self) -> int:
        """The newest version, which `migrate` leads to."""
        return self.first_version + len(self.migrations)

    def migrate(self, database: Database) -> None:
        """Create the tables or bring them up to date, one transaction for each version.

        Raises UnsupportedSchema for a file of a newer release, or of one from before `first_version`.
        """
        found = schema_version(database)
        if found > self.version or 0 < found < self.first_version:
            raise UnsupportedSchema(
                f"{database.database} has schema version {found}, but this release supports "
                f"{self.first_version} to {self.version}. Use the release that wrote the file"
            )
        steps = enumerate((self.create, *self.migrations), start=self.first_version)
        for version, step in steps:
            if version > found:
                with database.atomic():
                    step(database)
                    database.execute_sql(f"PRAGMA user_version = {version}")

    def matches(self, database: Database) -> bool:
        """Whether the tables are those of the file's version. If not, the file is corrupted: SQLite does not
        notice a changed letter in the name of a column. True for unsupported versions.

        Raises DatabaseError; UnicodeDecodeError if an error message of SQLite quotes corrupted text.
        """
        version = schema_version(database)
        if version == 0:
            return not _shape(database)
        if not self.first_version <= version <= self.version:
            return True
        found = tables_digest(database)
        return (version, found) == (self.version, self.digest) or found == _expected(self, version)


def tables_digest(database: Database) -> str:
    """Changes with any table, column, reference or index. It takes two statements for each table, so it is
    computed once for files with the same definitions."""
    definitions = tuple(database.execute_sql(_DEFINITIONS).fetchall())
    if definitions not in _digests:
        shape = "\n".join(sorted(map(ascii, _shape(database))))
        _digests[definitions] = sha256(shape.encode()).hexdigest()
    else:
        _open_virtual_tables(database)
    return _digests[definitions]


def _open_virtual_tables(database: Database) -> None:
    """Raises DatabaseError if the settings of a full-text index are corrupted, as `_shape` does."""
    for (name,) in database.execute_sql(_VIRTUAL_TABLES).fetchall():
        database.execute_sql(f'PRAGMA table_info("{name}")').fetchall()


@cache
def _expected(schema: Schema, version: int) -> str:
    database = SqliteDatabase(":memory:")
    released = schema.migrations[: version - schema.first_version]
    Schema(schema.first_version, schema.create, released).migrate(database)
    digest = tables_digest(database)
    database.close()
    return digest


def _shape(database: Database) -> frozenset[tuple[Any, ...]]:
    """Tables, columns, references and indexes. Not their SQL, which SQLite may write differently in another
    version for the tables of a full-text index."""
    objects = database.execute_sql("SELECT type, name, tbl_name FROM sqlite_master").fetchall()
    parts: list[tuple[Any, ...]] = list(objects)
    for kind, name, _ in objects:
        if kind == "table":
            for pragma in ("table_info", "foreign_key_list"):
                rows = database.execute_sql(f'PRAGMA {pragma}("{name}")').fetchall()
                parts += [(name, *row) for row in rows]
    return frozenset(parts)
