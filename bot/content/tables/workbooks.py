"""Writes Excel workbooks (xlsx).

openpyxl is imported where it is used: it takes longer to load than the rest of the bot.
"""

import io
import re
from collections.abc import Iterable, Sequence

lazy from openpyxl import Workbook
lazy from openpyxl.cell import WriteOnlyCell

from bot.core.richtext import without_control_characters

MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_NOT_IN_XML = re.compile(r"[\ud800-\udfff\ufffe\uffff]")
"""The characters that XML forbids, besides control characters."""


def write_workbook(title: str, rows: Iterable[Sequence[str | float | None]]) -> bytes:
    """Texts stay texts, also if they look like formulas. Numbers get their shortest digits, because openpyxl
    would write 94.15 as 94.15000000000001."""

    def cell_of(value: str | float) -> object:
        is_text = isinstance(value, str)
        text = str(value) if is_text else str(value).removesuffix(".0")
        cell = WriteOnlyCell(sheet, _NOT_IN_XML.sub("", without_control_characters(text)))
        cell.data_type = "s" if is_text else "n"
        return cell

    workbook = Workbook(write_only=True)
    sheet = workbook.create_sheet(title)
    sheet.freeze_panes = "A2"
    for row in rows:
        sheet.append([None if value is None else cell_of(value) for value in row])
    content = io.BytesIO()
    workbook.save(content)
    return content.getvalue()
