"""Looks for corruption in classroom.db.

on opening         wrong names and types of tables and columns; some lost or misplaced pages
in the background  all lost or misplaced pages with rows; any change of an inline chunk

SQLite's pages have no checksums, and Python's driver cannot load the extension that adds them. So some damage
is not detected here, only by comparing the nodes' state hashes: changed letters or digits in a row, zeros at
the end of a long text, and a page that fell back to an older version without contradicting an index.
The hashes leave out the full-text indexes, where a misplaced page can go unnoticed and spoil a search.
"""

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from functools import cache, reduce
from operator import or_
from typing import Final

from peewee import SQL, fn

from storage.errors import StateCorrupted
from storage.state.blobs import inline_chunks, read_chunk
from storage.state.columns import STORED_AS
from storage.state.connection import BaseModel, CompiledSelect, bound_database
from storage.state.history import Progress, load_progress
from storage.state.models import MODELS
from storage.state.models.files import Chunk, FileChunk
from storage.state.models.materials import MaterialText, Passage

OPENING_SECONDS: Final = 0.5
"""How long opening the file may look for corruption. The check of a table is not interrupted."""
_GROWING: Final = (Chunk, FileChunk)
"""These grow with the size of the files, so only the background checks them."""
_CHUNKS_A_STEP: Final = 16
_INDEX_TABLES: Final = (
    *(
        f"{index}_{part}"
        for index in ("passage_index", "unspaced_index", "known_answer_index", "thread_index", "sheet_index")
        for part in ("data", "idx", "docsize", "config")
    ),
    "thread_index_content",
    "sheet_index_content",
)
"""The tables that SQLite keeps for the full-text indexes."""


def load_verified_progress() -> Progress:
    """How far the log has been applied. Raises StateCorrupted if this cannot be read."""
    progress = load_progress()
    try:
        if progress is not None:
            applied = progress.as_snapshot()
            # Every entry has a term, from 1 on.
            if applied.index == 0 or (applied.index > 0 and applied.term > 0):
                return progress
    except TypeError, ValueError:
        pass
    raise StateCorrupted("the applied index or its term is missing")


def verify_quickly() -> None:
    """Check the structure of as many tables as possible in OPENING_SECONDS. Raises StateCorrupted."""
    deadline = time.monotonic() + OPENING_SECONDS
    for table in (*_INDEX_TABLES, *(model._meta.table_name for model in MODELS if model not in _GROWING)):
        if time.monotonic() > deadline:
            return
        _verify_structure(table)


def verify_in_steps(reading: Callable[[], AbstractContextManager[None]]) -> Iterator[None]:
    """Verify everything in small steps, each in its own `reading`. Raises StateCorrupted."""
    for table in _INDEX_TABLES:
        with reading():
            _verify_structure(table)
        yield
    for model in MODELS:
        with reading():
            _verify_structure(model._meta.table_name)
            _verify_types(model)
            _verify_references(model._meta.table_name)
        yield
    key: bytes | None = b""
    while key is not None:
        with reading():
            key = _verify_chunks_after(key)
        yield
    number: int | None = 0
    while number is not None:
        with reading():
            number = _verify_material_after(number)
        yield


def _verify_structure(table: str) -> None:
    """Checks the pages of the table and its indexes, and that both contain the same rows."""
    (found,) = bound_database().execute_sql(f"PRAGMA integrity_check({table})").fetchone()
    if found != "ok":
        raise StateCorrupted(f"table {table} is damaged: {found}")


def _verify_types(model: type[BaseModel]) -> None:
    """Every value must have the type of its column. A page of another table may be valid in itself."""
    if _rows_with_wrong_types(model).first() is not None:
        raise StateCorrupted(f"table {model._meta.table_name} is damaged: a value has the wrong type")


@cache
def _rows_with_wrong_types(model: type[BaseModel]) -> CompiledSelect[BaseModel]:
    wrong = [
        fn.TYPEOF(field).not_in([STORED_AS[field.field_type], "null" if field.null else ""])
        for field in model._meta.sorted_fields
    ]
    return CompiledSelect(model.select(SQL("1")).where(reduce(or_, wrong)).limit(1))


def _verify_references(table: str) -> None:
    row = bound_database().execute_sql(f"PRAGMA foreign_key_check({table})").fetchone()
    if row is not None:
        raise StateCorrupted(f"table {table} is damaged: row {row[1]} refers to a missing {row[2]}")


def _verify_chunks_after(key: bytes) -> bytes | None:
    keys = list(inline_chunks(key, _CHUNKS_A_STEP))
    for sha256 in keys:
        read_chunk(sha256)
    return keys[-1] if keys else None


def _verify_material_after(number: int) -> int | None:
    """Every passage must be in the material's text, at its offset."""
    text = MaterialText.select().where(MaterialText.material > number).order_by(MaterialText.material).first()
    if text is None:
        return None
    passages = Passage.select().where(Passage.material == text.material_id)
    for passage in passages.iterator():
        if not text.text.startswith(passage.text, passage.offset):
            raise StateCorrupted(f"passage {passage.number} is not in the text of its material")
    return int(text.material_id)
