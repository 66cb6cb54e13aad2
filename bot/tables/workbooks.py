"""Writes Excel workbooks (xlsx).

openpyxl is imported where it is used: it takes longer to load than the rest of the bot.
"""

from __future__ import annotations

import io
import re
from collections.abc import Iterable, Iterator, Sequence

from bot.core.richtext import without_control_characters

MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_NOT_IN_XML = re.compile(r"[\ud800-\udfff\ufffe\uffff]")
"""The characters that XML forbids, besides control characters."""


def write_workbook(title: str, rows: Iterable[Sequence[str | float]]) -> bytes:
    """Texts stay texts, also if they look like formulas."""
    from openpyxl import Workbook  # noqa: PLC0415

    workbook = Workbook(write_only=True)
    sheet = workbook.create_sheet(title)
    sheet.freeze_panes = "A2"
    for row in rows:
        sheet.append(list(_cells(sheet, row)))
    content = io.BytesIO()
    workbook.save(content)
    return content.getvalue()


def _cells(sheet: object, row: Sequence[str | float]) -> Iterator[object]:
    from openpyxl.cell import WriteOnlyCell  # noqa: PLC0415

    for value in row:
        if isinstance(value, str):
            cell = WriteOnlyCell(sheet, _NOT_IN_XML.sub("", without_control_characters(value)))
            cell.data_type = "s"
            yield cell
        else:
            yield value
