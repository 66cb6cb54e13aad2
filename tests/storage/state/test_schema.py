"""The migrations make the tables that the models describe, and the state hash covers them all."""

import pytest
from peewee import AutoField, BlobField, ForeignKeyField, IntegrityError, SqliteDatabase, TextField

from storage.migrations.classroom_db import SCHEMA
from storage.migrations.classroom_db.declared import additions
from storage.sqlite import tables_digest
from storage.state.columns import since
from storage.state.connection import BaseModel, bound_to
from storage.state.models import MODELS
from storage.state.models.people import User


@pytest.mark.parametrize("model", MODELS, ids=lambda model: model.__name__)
def test_a_table_has_the_columns_and_the_key_of_its_model(
    database: SqliteDatabase,
    model: type[BaseModel],
) -> None:
    meta = model._meta
    columns = {column.name: column.null for column in database.get_columns(meta.table_name)}
    keys = {field.column_name for field in meta.get_primary_keys()}
    # SQLite calls a rowid key nullable, though it never is.
    assert {name: null for name, null in columns.items() if name not in keys} == {
        name: field.null for name, field in meta.columns.items() if name not in keys
    }
    assert set(database.get_primary_keys(meta.table_name)) == keys
    assert database.get_indexes(meta.table_name) or meta.table_name == "applied"  # which has one row


def test_every_table_is_replicated_or_derived_from_what_is(database: SqliteDatabase) -> None:
    derived = ("passage_index", "unspaced_index", "known_answer_index", "thread_index", "sheet_index")
    tables = {table for table in database.get_tables() if not table.startswith(derived)}
    assert tables == {model._meta.table_name for model in MODELS}


def test_the_schema_has_the_digest_of_the_tables_that_its_migrations_make(database: SqliteDatabase) -> None:
    digest = tables_digest(database)
    assert SCHEMA.digest == digest, f'Write digest="{digest}" in storage/migrations/classroom_db/__init__.py.'


def test_an_assignment_that_waited_for_its_week_stays_unpublished_after_the_upgrade() -> None:
    database = SqliteDatabase(":memory:")
    SCHEMA.create(database)
    *released, upgrade = SCHEMA.migrations[: 14 - SCHEMA.first_version]
    for migrate in released:
        migrate(database)
    for week in ("", "W1"):
        columns = "title, instructions, points, due_ms, author, created_ms, awaited_week_id"
        database.execute_sql(
            f"INSERT INTO assignment ({columns}) VALUES ('Lab', '', 1, 9, 'grace', 7, ?)", [week]
        )
    upgrade(database)
    assert database.execute_sql("SELECT unpublished_ms FROM assignment").fetchall() == [(None,), (7,)]
    database.close()


class Shelf(BaseModel):
    number = AutoField()
    order = TextField(default="it's", unique=True)
    owner = since(91, ForeignKeyField(User, column_name="owner", null=True, backref="+"))
    photo = since(92, BlobField(default=b"\xff"))

    class Meta:
        since = 90


def test_a_model_gets_its_table_and_later_columns_in_the_versions_that_it_declares(
    database: SqliteDatabase,
) -> None:
    def migrate(version: int) -> list[str]:
        for statement in additions(Shelf, version):
            database.execute_sql(statement)
        return [column.name for column in database.get_columns("shelf")]

    assert migrate(89) == []
    assert migrate(90) == ["number", "order"]
    database.execute_sql("INSERT INTO shelf DEFAULT VALUES")
    assert migrate(91) == ["number", "order", "owner"]
    migrate(92)
    with bound_to(database):
        assert list(Shelf.select().tuples()) == [(1, "it's", None, b"\xff")]
        with pytest.raises(IntegrityError, match="UNIQUE"):
            Shelf.create()
    assert [key.dest_table for key in database.get_foreign_keys("shelf")] == ["user"]
