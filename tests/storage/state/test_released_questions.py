"""The questions of schema 12 become threads."""

import gzip
from contextlib import closing
from pathlib import Path

import pytest
from peewee import IntegrityError, SqliteDatabase

from storage.migrations.classroom_db import SCHEMA
from storage.sqlite import schema_version
from storage.state.connection import bound_to, open_database
from storage.state.models.personal_messages import UnmatchedAnswer
from storage.state.models.threads import Post
from storage.state.sets import tuples

pytestmark = pytest.mark.slow

RELEASED = Path(__file__).parents[1] / "fixtures" / "rules_13" / "classroom.db.gz"
MESSAGE = 9_000


def with_delayed_answer(folder: Path, packed: str) -> SqliteDatabase:
    """A database of release 0.7.0, with a message as release 0.6.0 wrote it."""
    path = folder / "classroom.db"
    path.write_bytes(gzip.decompress(RELEASED.read_bytes()))
    database = open_database(path, read_only=False)
    database.execute_sql(
        "INSERT INTO query (number, asker, text, recipient, answered, delay_reported, asked_ms, named, "
        "opened_id) VALUES (?, 'ann', 'Answer: a)', 2, 0, 0, 1, 1, ?)",
        (MESSAGE, packed),
    )
    return database


@pytest.mark.parametrize("choices", ["", "0", "0,2"])
def test_a_delayed_answer_is_unpacked_and_no_text_is_lost(tmp_path: Path, choices: str) -> None:
    with closing(with_delayed_answer(tmp_path, f"A1/2/3/4/{choices}")) as database, bound_to(database):
        tables = ("query", "follow_up", "answer")
        before = [text for table in tables for (text,) in database.execute_sql(f"SELECT text FROM {table}")]
        SCHEMA.migrate(database)
        assert tuples(UnmatchedAnswer.select()) == [(MESSAGE, 1, 2, 3, 4, choices)]
        assert sorted(post.text for post in Post.select()) == sorted(before)


def test_a_migration_that_fails_leaves_the_file_of_the_release(tmp_path: Path) -> None:
    with closing(with_delayed_answer(tmp_path, "A9999/0/0/1/")) as database:
        before = list(database.execute_sql("SELECT * FROM query"))
        with pytest.raises(IntegrityError):
            SCHEMA.migrate(database)
        assert (schema_version(database), SCHEMA.matches(database)) == (12, True)
        assert list(database.execute_sql("SELECT * FROM query")) == before
