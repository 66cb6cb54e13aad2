"""Changes a log's database behind its store."""

import sqlite3
from contextlib import closing
from pathlib import Path


def edit(path: Path, statement: str, *values: object) -> None:
    with closing(sqlite3.connect(path)) as database, database:
        database.execute(statement, values)
