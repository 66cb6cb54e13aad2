"""Compares the rows of chunks with a node's own folder, without the code that would repair it."""

import hashlib
from contextlib import suppress
from pathlib import Path

from storage.state.classroom import Classroom
from storage.state.models.files import Chunk

CHUNK_BYTES = 256 * 1024


def chunks_of(content: bytes) -> set[str]:
    """The names that its chunks have in a folder."""
    starts = range(0, len(content), CHUNK_BYTES)
    return {hashlib.sha256(content[start : start + CHUNK_BYTES]).hexdigest() for start in starts}


def intact_chunks(files: Path) -> set[str]:
    found = set()
    for path in files.glob("*/*"):
        with suppress(FileNotFoundError):  # a running node deletes and renames
            found |= {path.name} & chunks_of(path.read_bytes())
    return found


def chunk_rows(classroom: Classroom) -> set[str]:
    with classroom.reading():
        return {key.hex() for (key,) in Chunk.select(Chunk.sha256).tuples()}


def lost_chunks(classroom: Classroom) -> set[str]:
    return chunk_rows(classroom) - intact_chunks(classroom.files.path)
