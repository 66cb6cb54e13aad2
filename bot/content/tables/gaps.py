"""Splits a table of grades into files without gaps. Canvas and Moodle clear a grade for each gap."""

from collections.abc import Sequence
from datetime import datetime

from bot.content.files.archives import ArchiveWriter
from bot.content.tables import csv_files
from bot.core.messages import OutgoingFile

FILES_MAX = 5
"""More are sent as one zip archive."""


def without_gaps(rows: Sequence[Sequence[str]], *, head_rows: int, scores: int, gap: str) -> list[bytes]:
    """The last `scores` columns have the grades. They share a table if the same students have scores."""
    first = len(rows[0]) - scores
    columns_by_rows: dict[tuple[int, ...], list[int]] = {}
    for column in range(first, len(rows[0])):
        if graded := tuple(at for at in range(head_rows, len(rows)) if rows[at][column] != gap):
            columns_by_rows.setdefault(graded, list(range(first))).append(column)
    return [
        csv_files.write([rows[at][column] for column in columns] for at in [*range(head_rows), *graded])
        for graded, columns in columns_by_rows.items()
    ]


def table_files(name: str, tables: Sequence[bytes], now: datetime) -> list[OutgoingFile]:
    if len(tables) == 1:
        return [OutgoingFile(f"{name}.csv", "text/csv", tables[0])]
    files = [OutgoingFile(f"{name}-{number}.csv", "text/csv", each) for number, each in enumerate(tables, 1)]
    if len(files) <= FILES_MAX:
        return files
    archive = ArchiveWriter()
    for file in files:
        archive.add(file.name, file.content, now)
    return [OutgoingFile(f"{name}.zip", "application/zip", archive.finish())]
