"""CSV files, workbooks, and the tables among a notebook's outputs."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any

from lxml import etree, html

from bot.adapters.web.viewer.elements import Element, element
from bot.core.phrases import excerpt
from bot.tables import workbooks
from documents import text_files

ROWS_MAX = 5_000
COLUMNS_MAX = 200
CELLS_MAX = 50_000
CELL_CHARACTERS_MAX = 2_000

_WITHOUT_RESULT = re.compile(rb"</f>(?!<v>[^<])")
_FORMAT_LITERAL = re.compile(r'"[^"]*"|[\\_*].')
_DECIMAL_COMMAS = re.compile(r"(?:-?\d++(?:,\d++)?([;\t]))+-?\d++(?:,\d++)?\r?$", re.MULTILINE)
"""A row such as 1,5;2,5. Without a header, the comma would seem to be the delimiter."""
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
    delimiter, text = text_files.delimiter(text)
    if numbers := _DECIMAL_COMMAS.match(text):
        delimiter = numbers[1]
    return table_element(csv.reader(io.StringIO(text, newline=""), delimiter=delimiter))


def workbook_table(content: bytes, sheet: int) -> tuple[Element, bool, list[str]]:
    """One sheet, whether it was cut, and the names of all visible sheets. Raises what openpyxl raises."""
    workbook = workbooks.opened(content).workbook(_with_uncalculated_formulas)
    sheets = [each for each in workbook.worksheets if each.sheet_state == "visible"]
    rows = text_files.WorkbookRows().of(sheets[min(sheet, len(sheets) - 1)], _with_percent)
    return *table_element(cells for _number, cells in rows), [each.title for each in sheets]


def _with_uncalculated_formulas(_path: str, part: bytes) -> bytes:
    """Programs other than spreadsheets save formulas without results. Such a cell shows its formula."""
    if not _WITHOUT_RESULT.search(part):
        return part
    root = etree.fromstring(part, etree.XMLParser(resolve_entities=False))
    for cell in root.findall(".//{*}c[{*}f]"):
        result, formula = cell.findtext("{*}v"), cell.find("{*}f")
        if result is None or (not result and cell.get("t") != "str"):
            formula.tag, formula.text = formula.tag.removesuffix("f") + "v", f"={formula.text or '…'}"
            cell[:] = [formula]
            cell.set("t", "str")
    return bytes(etree.tostring(root))


def _with_percent(cell: Any) -> object:
    """A workbook stores 25% as 0.25."""
    with suppress(IndexError):  # some programs name a style that they do not save
        if type(cell.value) in {int, float} and "%" in _FORMAT_LITERAL.sub("", cell.number_format or ""):
            return f"{100 * cell.value:.12g}%"
    return cell.value


def output_table(markup: str) -> tuple[Element, bool] | None:
    """The text of the only table in a piece of HTML, as pandas and R write it. None if cells span rows."""
    if markup.count("<table") != 1:
        return None
    try:
        table = html.document_fromstring(markup).find(".//table")
    except (etree.LxmlError, ValueError):
        return None
    if table is None or table.xpath(".//*[@rowspan > 1 or @colspan > 1]"):
        return None
    etree.strip_elements(table, "script", "style", with_tail=False)
    rows = (
        [" ".join(cell.text_content().split()) for cell in row.iter("th", "td")] for row in table.iter("tr")
    )
    shown = table_element(rows)
    return shown if shown[0].children else None
