"""The full-text index for scripts without spaces, such as Chinese, Japanese and Thai.

SQLite takes a whole clause of such a script for one word. This index has each letter as a word, so a phrase
finds any part of a clause. Apply writes the index, but never reads it.
"""

from collections.abc import Iterable, Iterator

from peewee import Database

from documents.language.scripts import UNSPACED

TOKENIZER = "tokenize=\"porter unicode61 remove_diacritics 2 categories 'L* N* Co M*'\""
"""The vowels of Thai are marks, so those count as letters."""

Row = tuple[int, str, str]
"""The number, heading and text of a passage."""


def spaced(text: str) -> str:
    """Returns the text as the index has it."""
    return UNSPACED.sub(lambda run: f" {' '.join(run[0])} ", text)


def create(database: Database) -> None:
    """Creates the index with the stored passages."""
    database.execute_sql(
        f"CREATE VIRTUAL TABLE unspaced_index USING fts5 (heading, text, content='', {TOKENIZER})"
    )
    add(database, database.execute_sql("SELECT number, heading, text FROM passage"))


def add(database: Database, passages: Iterable[Row]) -> None:
    """Indexes those of the passages that have such a script."""
    for row in _entries(passages):
        database.execute_sql("INSERT INTO unspaced_index (rowid, heading, text) VALUES (?, ?, ?)", row)


def remove(database: Database, passages: Iterable[Row]) -> None:
    """Removes passages. FTS5 needs the text that was indexed, so a change of `spaced` needs a migration."""
    for row in _entries(passages):
        database.execute_sql(
            "INSERT INTO unspaced_index (unspaced_index, rowid, heading, text) VALUES ('delete', ?, ?, ?)",
            row,
        )


def _entries(passages: Iterable[Row]) -> Iterator[Row]:
    for number, heading, text in passages:
        if not (heading + text).isascii() and UNSPACED.search(heading + text):
            yield number, spaced(heading), spaced(text)
