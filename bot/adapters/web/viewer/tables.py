"""CSV files, workbooks, and the tables among a notebook's outputs."""

import re
from collections.abc import Iterable, Sequence
from itertools import islice

from bot.core.phrases import excerpt
from documents.formats.html import html_blocks
from documents.model import Element, element, text_of, within
from documents.tables import COLUMNS_MAX, delimited
from documents.tables.workbook import read_workbook

ROWS_MAX = 5_000
CELLS_MAX = 50_000
CELL_CHARACTERS_MAX = 2_000

_NUMBER = re.compile(r"[-+−]?[\d.,]+(?:e[-+]?\d+)?\s?[%*]?|[-–]|NaN|")


def table_element(rows: Iterable[Sequence[str]]) -> tuple[Element, bool]:
    """The table, whose first row is the header, and whether it was cut."""
    read = list(islice((row[: COLUMNS_MAX + 1] for row in rows if any(row)), ROWS_MAX + 1))
    widest = max(map(len, read), default=1)
    width = min(widest, COLUMNS_MAX)
    kept = [[*row[:width], *[""] * (width - len(row))] for row in read[: min(ROWS_MAX, CELLS_MAX // width)]]
    # A column of numbers can have a few words, such as "excused".
    aligns = [
        {"align": "right"}
        if 5 * sum(not _NUMBER.fullmatch(row[at]) for row in kept[1:]) < len(kept) - 1
        else {}
        for at in range(width)
    ]
    shown = (
        element(
            "row", *(element("cell", _cell(text), **align) for text, align in zip(row, aligns, strict=True))
        )
        for row in kept
    )
    return element("table", *shown), len(kept) < len(read) or width < widest


def _cell(text: str) -> str:
    return text if len(text) <= CELL_CHARACTERS_MAX else excerpt(text, CELL_CHARACTERS_MAX)


def csv_table(text: str) -> tuple[Element, bool]:
    """Raises csv.Error."""
    return table_element(row.cells for row in delimited.read_rows(text))


def workbook_table(content: bytes, sheet: int) -> tuple[Element, bool, list[str]]:
    """One sheet, whether it was cut, and the names of all visible sheets. Raises ArchiveError."""
    sheets = read_workbook(content).sheets
    rows = sheets[min(sheet, len(sheets) - 1)].rows
    return *table_element(row.visible for row in rows), [each.name for each in sheets]


def output_table(markup: str) -> tuple[Element, bool] | None:
    """The text of the only table in a piece of HTML, as pandas and R write it. None if cells span rows."""
    if markup.count("<table") != 1:
        return None
    rows = [list(within(row, "cell")) for row in within(html_blocks(markup)[0], "row")]
    if any(max(cell.values["rows"], cell.values["columns"]) > 1 for row in rows for cell in row):
        return None
    shown = table_element([" ".join(text_of(cell).split()) for cell in row] for row in rows)
    return shown if shown[0].children else None
