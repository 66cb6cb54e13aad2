"""Writes Excel workbooks (xlsx).

openpyxl is imported where it is used: it takes longer to load than the rest of the bot.
"""

from __future__ import annotations

import io
import re
from collections.abc import Iterable, Sequence

from bot.core.richtext import without_control_characters

MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_NOT_IN_XML = re.compile(r"[\ud800-\udfff\ufffe\uffff]")
"""The characters that XML forbids, besides control characters."""


def write_workbook(title: str, rows: Iterable[Sequence[str | float | None]]) -> bytes:
    """Texts stay texts, also if they look like formulas."""
    from openpyxl import Workbook  # noqa: PLC0415
    from openpyxl.cell import WriteOnlyCell  # noqa: PLC0415

    def text_cell(text: str) -> object:
        cell = WriteOnlyCell(sheet, _NOT_IN_XML.sub("", without_control_characters(text)))
        cell.data_type = "s"
        return cell

    workbook = Workbook(write_only=True)
    sheet = workbook.create_sheet(title)
    sheet.freeze_panes = "A2"
    for row in rows:
        sheet.append([text_cell(value) if isinstance(value, str) else value for value in row])
    content = io.BytesIO()
    workbook.save(content)
    return content.getvalue()
