"""Excel workbooks (xlsx): the rows of the first sheet with a table, as text, and writing such a file.

openpyxl is imported where it is used: it takes longer to load than the rest of the bot.
"""

from __future__ import annotations

import io
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from bot.core.command import BadFiles
from bot.core.i18n import _
from bot.core.richtext import without_control_characters
from documents import text_files
from documents.archives import Archive, ArchiveError, Fault, has_member

MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
UNPACKED_BYTES_MAX = 32 * 1024 * 1024
ELEMENTS_MAX = 600_000
"""The limit for the elements of all XML parts together. A cell has two or three, and openpyxl needs hundreds
of bytes for each."""
_NOT_IN_XML = re.compile(r"[\ud800-\udfff\ufffe\uffff]")
"""The characters that XML forbids, besides control characters."""


def is_workbook(content: bytes) -> bool:
    return has_member(content, "xl/workbook.xml")


def read_rows(content: bytes, rows_max: int) -> list[tuple[int, tuple[str, ...]]]:
    """The number and the cells of each row, at most `rows_max` and one more. Raises BadFiles."""
    try:
        found: list[tuple[int, tuple[str, ...]]] = []
        reader = text_files.WorkbookRows()
        for sheet in opened(content).workbook().worksheets:
            rows = list(islice(reader.of(sheet), rows_max + 1))
            if any(sum(map(bool, cells)) > 1 for _, cells in rows):
                return rows
            found = found or rows
        return found
    except Exception as error:  # openpyxl fails in many ways on a file that is not as it expects
        if isinstance(error, ArchiveError) and error.fault in (Fault.TOO_LARGE, Fault.XML_ENTITIES):
            raise BadFiles(
                _("This workbook is too large. Send only the sheet that I need, as CSV.")
            ) from error
        raise BadFiles(_("I cannot read this workbook. Save it as CSV and send that file.")) from error


def opened(content: bytes) -> Archive:
    """Raises ArchiveError."""
    archive = Archive(content, UNPACKED_BYTES_MAX)
    if sum(part.count(b"<") - part.count(b"</") for _path, part in archive.xml_parts()) > ELEMENTS_MAX:
        raise ArchiveError(Fault.TOO_LARGE)
    return archive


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
