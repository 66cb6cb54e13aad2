"""The schema of classroom.db. From version 8 on, a migration adds the tables and columns whose models declare
that version.

Every table has an index, even where no query needs one. SQLite's pages have no checksums: a page that was
replaced by another one is detected because the table and its index no longer match.
"""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Final

from peewee import Database, Field, ForeignKeyField

from protos.lms_pb2 import POST_STATE_HELD
from storage.sqlite import Migration, Schema
from storage.state import sheet_index, unspaced_index
from storage.state.columns import version_of
from storage.state.connection import FIRST_SCHEMA_VERSION, BaseModel
from storage.state.models import MODELS
from storage.state.released_deeds import name_audit_commands
from storage.state.released_questions.migration import convert_questions, set_questions_aside
from storage.state.released_questions.schemas import index_questions, question_additions
from storage.state.released_schemas import create_version_6, migrate_to_7

STORED_AS: Final = {
    "AUTO": "integer",
    "INT": "integer",
    "BIGINT": "integer",
    "BOOL": "integer",
    "TEXT": "text",
    "BLOB": "blob",
}
"""SQLite's storage class for each type of Peewee field."""


def _infer_rules_version(database: Database) -> None:
    """Release 0.3.0 did not store the version in use. Only its rules, version 9, record who has signed in."""
    database.execute_sql(
        "UPDATE applied SET rules_version = 9 WHERE EXISTS (SELECT 1 FROM user WHERE arrived)"
    )


def _convert_to_13(database: Database) -> None:
    convert_questions(database)
    sheet_index.create(database)


def _date_unpublished_assignments(database: Database) -> None:
    database.execute_sql("UPDATE assignment SET unpublished_ms = created_ms WHERE awaited_week_id != ''")


_PREPARATIONS: Final[Mapping[int, Migration]] = {13: set_questions_aside}
"""By version: what a migration does before it adds tables."""
_CONVERSIONS: Final[Mapping[int, Migration]] = {
    8: name_audit_commands,
    9: _infer_rules_version,
    11: unspaced_index.create,
    12: index_questions,
    13: _convert_to_13,
    14: _date_unpublished_assignments,
}
"""By version: what a migration does besides adding tables and columns."""
_INDEXES: Final[Mapping[int, Mapping[str, str]]] = {
    8: {
        # Late days follow from few rows of large tables.
        "submission_time": "submission (assignment, submitted_ms)",
        "grade_version_late_days": "grade_version (late_days) WHERE late_days > 0",
        "grade_version_excused": "grade_version (excused) WHERE excused = 1",
        # Before it deletes a user, SQLite looks for rows that refer to them.
        "quiz_answer_user": "quiz_answer (student)",
        "extension_author": "extension (author)",
    },
    12: {
        "attempt_student": "attempt (student, lecture)",
    },
    13: {
        "thread_waiting": "thread (answered, recipient)",
        "post_author": "post (author, posted_ms)",
        "post_held": f"post (state) WHERE state = {POST_STATE_HELD}",
        "thread_mark_me_too": "thread_mark (thread, me_too) WHERE me_too = 1",
        "known_answer_newest": "known_answer (provisional, known_ms)",
    },
    14: {
        "announcement_time": "announcement (announced_ms)",
    },
}
"""The indexes that no model declares, by version and name."""


def _migrate(version: int, database: Database) -> None:
    if version in _PREPARATIONS:
        _PREPARATIONS[version](database)
    for statement in question_additions(version):
        database.execute_sql(statement)
    for model in MODELS:
        for statement in additions(model, version):
            database.execute_sql(statement)
    for name, definition in _INDEXES.get(version, {}).items():
        database.execute_sql(f"CREATE INDEX {name} ON {definition}")
    if version in _CONVERSIONS:
        _CONVERSIONS[version](database)


def additions(model: type[BaseModel], version: int) -> Iterator[str]:
    """The statements that add to a table what is new in this version. Foreign keys get an index, and columns
    with `index=True` or `unique=True`."""
    table = model._meta.table_name
    added = [field for field in model._meta.sorted_fields if version_of(field) == version]
    keys = model._meta.get_primary_keys()
    indexed = [field for field in added if (field.index or field.unique) and field is not keys[0]]
    if version_of(model) == version:
        key = ", ".join(f'"{field.column_name}"' for field in keys)
        has_row_id = len(keys) == 1 and STORED_AS[keys[0].field_type] == "integer"
        options = "" if has_row_id else " WITHOUT ROWID"
        columns = ", ".join(map(_definition, added))
        yield f'CREATE TABLE "{table}" ({columns}, PRIMARY KEY ({key})){options}'
        indexed = indexed or [keys[-1]]
    else:
        yield from (f'ALTER TABLE "{table}" ADD COLUMN {_definition(field)}' for field in added)
    for field in indexed:
        kind = "UNIQUE INDEX" if field.unique else "INDEX"
        yield f'CREATE {kind} "{table}_{field.column_name}" ON "{table}" ("{field.column_name}")'


def _definition(field: Field) -> str:
    sql = f'"{field.column_name}" {STORED_AS[field.field_type].upper()}'
    if not field.null:
        sql += " NOT NULL"
    if field.default is not None:
        sql += f" DEFAULT {_literal(field.default)}"
    if isinstance(field, ForeignKeyField):
        sql += f' REFERENCES "{field.rel_model._meta.table_name}"'
        if field.on_delete:
            sql += f" ON DELETE {field.on_delete}"
    return sql


def _literal(value: int | str | bytes) -> str:
    if isinstance(value, str):
        return "'" + value.replace("'", "''") + "'"
    return f"x'{value.hex()}'" if isinstance(value, bytes) else str(int(value))


_NEWEST: Final = max(
    *_CONVERSIONS, *(version_of(field) for model in MODELS for field in model._meta.sorted_fields)
)
SCHEMA: Final = Schema(
    first_version=FIRST_SCHEMA_VERSION,
    create=create_version_6,
    migrations=(migrate_to_7, *(partial(_migrate, version) for version in range(8, _NEWEST + 1))),
    digest="4d44eeec8b4189d4169615380223f7b4583ef524dded73397db14766609420b6",
)
