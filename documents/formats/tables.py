"""CSV files and Excel workbooks: each row is a line, and each section starts with the column names."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable, Sequence

from documents import text_files
from documents.layout import CELL_BORDER, HEADER
from documents.model import Section, numbered_sections
from documents.office import open_archive
from documents.text import decode, plain_sections


def read_csv(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    delimiter, text = text_files.delimiter(decode(content))
    return _sections(csv.reader(io.StringIO(text, newline=""), delimiter=delimiter))


def read_workbook(content: bytes) -> list[Section]:
    """The tables of all sheets, with the results of formulas. Raises ExtractionError."""
    found = []
    rows = text_files.WorkbookRows()
    for sheet in open_archive(content).workbook().worksheets:
        table = (cells for _, cells in rows.of(sheet))
        found += [(sheet.title, section.text) for section in _sections(table)]
    return [section for section in numbered_sections(found) if section.text]


def _sections(table: Iterable[Sequence[str]]) -> list[Section]:
    rows = [[" ".join(cell.split()) for cell in row] for row in table]
    rows = [row for row in rows if any(row)]
    lines = [CELL_BORDER.join(row).rstrip(" |") for row in rows]
    if len(lines) < 2:
        return plain_sections(lines)
    header = text_files.header_row(rows)
    lines[header] = HEADER + lines[header]
    return plain_sections(lines, header=lines[header])
