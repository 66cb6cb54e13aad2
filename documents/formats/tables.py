"""CSV files and Excel workbooks: each row is a line, and each section starts with the column names."""

from collections.abc import Iterable

from documents.formats import ZIP_SIGNATURE, Format, Reader
from documents.layout import CELL_BORDER, HEADER
from documents.model import Section, numbered_sections
from documents.office import open_archive
from documents.tables import Row, delimited, header_row, workbook
from documents.text import decode, plain_sections


def read_csv(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    return _sections(delimited.read_rows(decode(content)))


def read_workbook(content: bytes) -> list[Section]:
    """The visible cells of all sheets, with the results of formulas. Raises ExtractionError."""
    found = []
    for sheet in workbook.read_workbook(content, open_archive).sheets:
        found += [(sheet.name, section.text) for section in _sections(sheet.rows)]
    return [section for section in numbered_sections(found) if section.text]


def _sections(table: Iterable[Row]) -> list[Section]:
    rows = [[" ".join(cell.split()) for cell in row.visible] for row in table]
    rows = [row for row in rows if any(row)]
    lines = [CELL_BORDER.join(row).rstrip(" |") for row in rows]
    if len(lines) < 2:
        return plain_sections(lines)
    header = header_row(rows)
    lines[header] = HEADER + lines[header]
    return plain_sections(lines, header=lines[header])


CSV = Reader(Format.CSV, (".csv",), read_csv)
WORKBOOK = Reader(
    Format.WORKBOOK,
    (".xlsx",),
    read_workbook,
    signature=ZIP_SIGNATURE,
    unseen=lambda content: workbook.read_workbook(content, open_archive).hidden,
    related_endings=(".xlsm", ".xltx"),
    imports=("openpyxl",),
)
