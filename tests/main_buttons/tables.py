"""Reads exported files, without the product's readers."""

import csv
import io
import re
import zipfile
from collections.abc import Iterator

from openpyxl import load_workbook

from bot.core.messages import Reply

type Row = dict[str, str]


def tables(reply: Reply) -> Iterator[list[Row]]:
    """Yields the rows of each attached table, also of those in an archive."""
    for file in reply.files:
        if file.name.endswith(".zip"):
            with zipfile.ZipFile(io.BytesIO(file.content)) as archive:
                yield from (csv_rows(archive.read(name)) for name in archive.namelist())
        elif file.name.endswith(".xlsx"):
            yield _workbook_rows(file.content)
        else:
            yield csv_rows(file.content)


def csv_rows(content: bytes) -> list[Row]:
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"))))


def as_csv(rows: list[Row]) -> bytes:
    text = io.StringIO()
    writer = csv.DictWriter(text, rows[0])
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue().encode()


def without_id(column: str) -> str:
    return re.sub(r" \(A\d+\)$", "", column)


def _workbook_rows(content: bytes) -> list[Row]:
    head, *rows = load_workbook(io.BytesIO(content)).active.values
    return [dict(zip(head, map(_cell_text, row), strict=True)) for row in rows]


def _cell_text(cell: str | float | None) -> str:
    return f"{cell:g}" if isinstance(cell, int | float) else cell or ""
